import { computed, effect, signal } from '@preact/signals';
import { t } from '../../../common/texts.js';
import { keepAwake, letSleep } from './keep-awake.js';
import { keep, recall } from '../../../page/language/kept.js';
import type { FromMiner, ToMiner } from './messages.js';
import { submitNonce, LONG_NOTICE_MS, me, showNotice, textsLoaded, work } from './room.js';

const KEY = 'minichain mines';

export const isMining = signal(recall(KEY) !== undefined);
export const triesPerSecond = signal(0);
/** A recently computed hash, for display. */
export const lastTry = signal('');

/** A single worker keeps the phone responsive. More workers would heat the phone until it throttles. */
const worker = new Worker(new URL('./mine.ts', import.meta.url), { type: 'module' });
worker.addEventListener('message', ({ data }: MessageEvent<FromMiner>) => {
  if (data.kind === 'speed') triesPerSecond.value = data.triesPerSecond;
  else if (data.kind === 'try') lastTry.value = data.hash;
  else void submitNonce(data);
});
// Older browsers do not support module workers, so the worker fails to load there. Tell the user if that happens.
worker.addEventListener('error', () => void textsLoaded.then(() => showNotice(t('phone.old'), LONG_NOTICE_MS)));

/** Starts or stops mining. Call this from a user gesture. */
export function mine(isOn: boolean): void {
  isMining.value = isOn;
  keep(KEY, isOn ? 'yes' : undefined);
  if (isOn) keepAwake();
  else letSleep();
}

const job = computed<ToMiner>(() => {
  const { state } = me.value ?? {};
  return isMining.value && (state === 'here' || state === 'hidden') ? work.value : undefined;
});

effect(() => {
  if (job.value === undefined) lastTry.value = '';
  worker.postMessage(job.value, []);
});
