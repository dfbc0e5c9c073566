import { computed, effect, signal, type ReadonlySignal } from '@preact/signals';
import { t } from '../../../common/text/texts.js';
import { keepAwake, letSleep } from './keep-awake.js';
import { keep, recall } from '../../../page/language/kept.js';
import type { FromMiner, ToMiner } from './messages.js';
import { submitNonce, LONG_NOTICE_MS, me, showNotice, textsLoaded, work } from './room.js';

const KEY = 'minichain mines';

const ownIsMining = signal(recall(KEY) !== undefined);
export const isMining: ReadonlySignal<boolean> = ownIsMining;
const ownTriesPerSecond = signal(0);
export const triesPerSecond: ReadonlySignal<number> = ownTriesPerSecond;
const ownLastTry = signal('');
/** A recently computed hash, for display. */
export const lastTry: ReadonlySignal<string> = ownLastTry;

/** A single worker keeps the phone responsive. More workers would heat the phone until it throttles. */
const worker = new Worker(new URL('./mine.ts', import.meta.url), { type: 'module' });
worker.addEventListener('message', ({ data }: MessageEvent<FromMiner>) => {
  if (data.kind === 'speed') ownTriesPerSecond.value = data.triesPerSecond;
  else if (data.kind === 'try') ownLastTry.value = data.hash;
  else void submitNonce(data);
});
// Older browsers do not support module workers, so the worker fails to load there. Tell the user if that happens.
worker.addEventListener('error', () => void textsLoaded.then(() => showNotice(t('phone.old'), LONG_NOTICE_MS)));

/** Starts or stops mining. Call this from a user gesture. */
export function mine(isOn: boolean): void {
  ownIsMining.value = isOn;
  keep(KEY, isOn ? 'yes' : undefined);
  if (isOn) keepAwake();
  else letSleep();
}

const job = computed<ToMiner>(() => {
  const { state } = me.value ?? {};
  return isMining.value && (state === 'here' || state === 'hidden') ? work.value : undefined;
});

effect(() => {
  if (job.value === undefined) ownLastTry.value = '';
  worker.postMessage(job.value, []);
});
