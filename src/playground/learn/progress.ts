// The chapters that the learner has played to their end.
import { keep, recall } from '../../page/language/kept.js';
import type { ListedChapter } from './chapter.js';
import { addressOf, type Lesson } from './lessons.js';

/** For a browser that blocks storage, as it does in a sandboxed frame. */
const finishedNow = new Set<string>();

/** Each chapter has its own item, so that two tabs never overwrite each other's progress. */
function keyOf(lesson: Pick<Lesson, 'name'>, chapter: ListedChapter): string {
  return `finished chapter ${chapter.alias ?? addressOf(lesson, chapter)}`;
}

export function markFinished(lesson: Pick<Lesson, 'name'>, chapter: ListedChapter): void {
  finishedNow.add(keyOf(lesson, chapter));
  keep(keyOf(lesson, chapter), 'yes');
}

export function isFinished(lesson: Pick<Lesson, 'name'>, chapter: ListedChapter): boolean {
  return finishedNow.has(keyOf(lesson, chapter)) || recall(keyOf(lesson, chapter)) !== undefined;
}
