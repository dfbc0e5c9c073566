import { cpSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import { isLocked, tryLock } from './file-lock.js';
import { DatabaseUnusableError } from './storage-errors.js';

it('a file is locked until its holder closes the lock', () => {
  const file = join(temporaryDirectory(), 'lock');
  const lock = tryLock(file)!;
  expect(isLocked(file)).toBe(true);
  lock.close();
  expect(isLocked(file)).toBe(false);
});

it('the files that a killed holder leaves are not locked', () => {
  const [held, left] = [temporaryDirectory(), temporaryDirectory()];
  const lock = tryLock(join(held, 'lock'))!;
  onTestFinished(() => lock.close());
  cpSync(held, left, { recursive: true });
  expect(readdirSync(left)).toContain('lock-journal');
  expect(isLocked(join(left, 'lock'))).toBe(false);
});

it('a corrupt file is not locked', () => {
  const file = join(temporaryDirectory(), 'lock');
  writeFileSync(file, 'no database'.repeat(100));
  expect(isLocked(file)).toBe(false);
});

it('a lock file that cannot be opened is an error, and does not count as free', () => {
  const file = join(temporaryDirectory(), 'lock');
  symlinkSync(file, file);
  expect(() => isLocked(file)).toThrow(DatabaseUnusableError);
});
