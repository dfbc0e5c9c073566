// The chapters that the learner has played to their end, by their numbers in the page's address.
import { keep, recall } from '../../page/language/kept.js';

/** For a browser that blocks storage, as it does in a sandboxed frame. */
const finishedNow = new Set<number>();

/** Each chapter has its own item, so that two tabs never overwrite each other's progress. */
const keyOf = (chapter: number): string => `finished chapter ${chapter}`;

export function markFinished(chapter: number): void {
  finishedNow.add(chapter);
  keep(keyOf(chapter), 'yes');
}

export function isFinished(chapter: number): boolean {
  return finishedNow.has(chapter) || recall(keyOf(chapter)) !== undefined;
}
