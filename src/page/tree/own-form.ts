import { computed, effect, signal } from '@preact/signals';
import { home } from '../model/network.js';
import { guests } from '../model/plug.js';
import { chapterAddress } from '../model/route.js';
import { framedColumns, isTooTallForCards, isTooWideForCards, setOwnForm } from './camera.js';
import { Tempo } from './tempo.js';

/** How often a fast chain is checked for having slowed down or stopped. */
const CHECK_MS = 5_000;
/** The columns of a tip and of the block that is being mined on it. */
const CALM_COLUMNS = 2;

const tipHash = computed(() => home.value?.tip?.hash);

/** In a race, the class wants to see many blocks and their miners. */
const isRace = computed(() => chapterAddress.value === undefined && (guests.value?.size ?? 0) > 0);

/**
 * Chooses cards, unless the chain is fast, a class is racing, or a fork is too large for them.
 * @returns a function that stops the updates.
 */
export function watchForm(): () => void {
  const tempo = new Tempo();
  const isFast = signal(false);
  let timer: ReturnType<typeof setTimeout> | undefined;
  const check = (): void => {
    clearTimeout(timer);
    isFast.value = tempo.isFast(performance.now());
    if (isFast.peek()) timer = setTimeout(check, CHECK_MS);
  };
  let isWide = false;
  const stops = [
    tipHash.subscribe(() => {
      tempo.addMove(performance.now());
      check();
    }),
    effect(() => {
      // A fork's width changes with every block, so the boxes stay until the nodes agree again.
      const isCalm = framedColumns.value <= CALM_COLUMNS;
      isWide = isTooWideForCards.value || (isWide && !isCalm);
      setOwnForm(isWide || isTooTallForCards.value || isFast.value || isRace.value ? 'boxes' : 'cards');
    }),
  ];
  return () => {
    clearTimeout(timer);
    for (const stop of stops) stop();
  };
}
