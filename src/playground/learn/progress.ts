// The chapters that the learner has played to their end.
import { signal } from '@preact/signals';
import { keep, recall } from '../../page/language/kept.js';
import type { ListedChapter } from './chapter.js';
import { addressOf, type Lesson } from './lessons.js';

/** For a browser that blocks storage, as it does in a sandboxed frame. */
const finishedNow = new Set<string>();
/** Counts the changes in this tab and in others, so that a component that shows progress is drawn again. */
const changes = signal(0);
if (typeof addEventListener === 'function') addEventListener('storage', () => changes.value++);

/** Each chapter has its own item, so that two tabs never overwrite each other's progress. */
function keyOf(lesson: Pick<Lesson, 'name'>, chapter: ListedChapter): string {
  return `finished chapter ${chapter.alias ?? addressOf(lesson, chapter)}`;
}

export function markFinished(lesson: Pick<Lesson, 'name'>, chapter: ListedChapter): void {
  finishedNow.add(keyOf(lesson, chapter));
  keep(keyOf(lesson, chapter), 'yes');
  changes.value++;
}

export function isFinished(lesson: Pick<Lesson, 'name'>, chapter: ListedChapter): boolean {
  void changes.value;
  return finishedNow.has(keyOf(lesson, chapter)) || recall(keyOf(lesson, chapter)) !== undefined;
}

/**
 * Returns the address of the first unfinished chapter, or the lesson's name if that is the first chapter or all are
 * finished. Links depend on progress, but addresses never do, because teachers hand them out.
 */
export function resumeAddress(lesson: Lesson): string {
  const next = lesson.chapters.find((chapter) => !isFinished(lesson, chapter));
  return next === undefined || next === lesson.chapters[0] ? lesson.name : addressOf(lesson, next);
}
