import { closeSync, openSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import { isFile, isNamedFile } from './files.js';

it('isNamedFile accepts a file by its name, but not through its descriptor', () => {
  const path = join(temporaryDirectory(), 'proof');
  const descriptor = openSync(path, 'w');
  onTestFinished(() => closeSync(descriptor));
  const alias = `/dev/fd/${descriptor}`;

  expect([isFile(path), isNamedFile(path)]).toEqual([true, true]);
  expect([isFile(alias), isNamedFile(alias)]).toEqual([true, false]);
});
