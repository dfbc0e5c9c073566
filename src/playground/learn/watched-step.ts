import type { Step } from './chapter.js';
import { until, type Condition } from './until.js';

/** Returns a step without a button, which lasts while the lesson does `work`. */
export function watchedStep(
  shown: Pick<Step, 'text' | 'view' | 'waiting' | 'answersGuess'>,
  work: (ended: AbortSignal) => Promise<unknown>,
): Step {
  return { ...shown, act: work, hasHappened: () => true };
}

/**
 * Waits without a time limit.
 * @throws the signal's reason once the reader has left, so that the rest of the action does not run.
 */
export async function waitUntil(condition: Condition, ended: AbortSignal): Promise<void> {
  await until(condition, ended, Infinity);
  ended.throwIfAborted();
}
