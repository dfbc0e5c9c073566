// The files that say what a folder of the lab's chains is, and whose.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { removeDurably } from '../../cli/kit/files/out-file.js';

export const CHAIN_FILE = 'chain.toml';
/** The presence of this file marks a chain as the lesson's. */
export const LESSON_FILE = 'lesson.txt';

/** Makes a lesson's chain the user's, so that no lesson deletes it. Returns false if the directory has no such chain. */
export function keepLessonChain(directory: string): boolean {
  if (![CHAIN_FILE, LESSON_FILE].every((file) => existsSync(join(directory, file)))) return false;
  removeDurably(join(directory, LESSON_FILE));
  return true;
}
