import { statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { linux } from '../../../test/support/programs.js';
import { temporaryDirectory } from '../../../test/support/temp-dir.js';
import { makeDirectory } from './make-directory.js';

it('creates missing parent directories, and leaves an existing directory unchanged', () => {
  const path = join(temporaryDirectory(), 'a', 'b', 'c');
  makeDirectory(path, 0o700);
  makeDirectory(path);
  expect(statSync(path).mode & 0o777).toBe(0o700);
});

it.skipIf(linux.isMissing)(`fails with the path in /proc, which allows no new directories${linux.note}`, () => {
  expect(() => makeDirectory('/proc/nope/certs')).toThrow(expect.objectContaining({ path: '/proc/nope' }));
});
