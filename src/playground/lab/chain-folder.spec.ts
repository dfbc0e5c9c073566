import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { temporaryDirectory } from '../../../test/support/temp-dir.js';
import { keepLessonChain } from './chain-folder.js';

it("a user's own lesson.txt beside a node's data is left alone", () => {
  const directory = temporaryDirectory();
  writeFileSync(join(directory, 'lesson.txt'), 'my notes');
  expect([keepLessonChain(directory), readdirSync(directory)]).toEqual([false, ['lesson.txt']]);
});
