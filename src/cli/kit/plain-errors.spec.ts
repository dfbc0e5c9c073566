import { writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { temporaryDirectory } from '../../../test/support/temp-dir.js';
import * as loadChain from '../../node/core/chain/loading/load-chain.js';
import * as nodeKey from '../../node/core/peers/protocol/node-key.js';
import * as reindex from '../../node/maintenance/reindex.js';
import * as backupFile from '../../node/base/storage/backup/backup-file.js';
import * as dataDir from '../../node/base/storage/data-dir.js';
import * as storageErrors from '../../node/base/storage/storage-errors.js';
import { CliError } from './exit.js';
import { toCliError } from './plain-errors.js';

/** Names of all error classes that these modules export. Their messages say what to do, so they need no stack trace. */
const names = [backupFile, dataDir, loadChain, nodeKey, reindex, storageErrors]
  .flatMap((module) => Object.values<unknown>(module))
  .flatMap((value) => (typeof value === 'function' && value.prototype instanceof Error ? value.name : []));

describe('toCliError', () => {
  it.each(names)('reports a %s in one line', (name) => {
    expect(toCliError(Object.assign(new Error('what to do'), { name }))).toBeInstanceOf(CliError);
  });
});

it.each(['of another system', 'that is missing'])('reports a native module %s in one line', async (kind) => {
  const file = join(temporaryDirectory(), 'a.node');
  if (kind === 'of another system') writeFileSync(file, 'no program');
  const load = async (): Promise<unknown> => createRequire(import.meta.url)(file);
  expect(((await load().catch(toCliError)) as Error).message).toMatch(
    /^this system cannot load a part of minichain \(.*a\.node.*\): use the container image, or [^\n]*$/,
  );
});

it('keeps the stack trace of a programming error', () => {
  const mistake = new TypeError('x is not a function');
  expect(toCliError(mistake)).toBe(mistake);
});
