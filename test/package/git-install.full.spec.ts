import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { it } from 'vitest';
import { temporaryDirectory } from '../support/temp-dir.js';
import { expectToWork, installed, run } from './installation.js';

it('minichain runs nodes and the client when installed from a git URL', async () => {
  const clone = join(temporaryDirectory(), 'minichain');
  run('.', 'git', 'clone', '--quiet', '--depth=1', pathToFileURL('.').href, clone);
  await expectToWork(installed(`git+file://${clone}`));
});
