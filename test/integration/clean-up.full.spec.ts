import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, it } from 'vitest';
import { temporaryDirectory } from '../support/temp-dir.js';
import { waitFor } from '../support/wait.js';

const SPEC = `
  import { writeFileSync } from 'node:fs';
  import { ClusterProcess } from ${JSON.stringify(resolve('test/support/cluster-process.ts'))};
  it('fails', async () => {
    const cluster = await ClusterProcess.start(import.meta.dirname);
    writeFileSync(import.meta.dirname + '/urls', [1, 2, 3].map((n) => cluster.url(n)).join());
    throw new Error('before the cluster is stopped');
  });
`;

it('a failed test leaves no cluster running', async () => {
  const dir = temporaryDirectory();
  const config = join(dir, 'vitest.config.mjs');
  // The inner worker must choose its ports from this worker's share.
  const env = { VITEST_POOL_ID: process.env['VITEST_POOL_ID'] };
  const test = { dir, env, globals: true, testTimeout: 0, setupFiles: ['test/support/clean-up.ts'] };
  writeFileSync(join(dir, 'failing.spec.js'), SPEC);
  writeFileSync(config, `export default ${JSON.stringify({ test })}`);
  const args = ['node_modules/vitest/vitest.mjs', 'run', '--root', '.', '--config', config];
  expect(spawnSync(process.execPath, args, { encoding: 'utf8' }).stderr).toContain('before the cluster is stopped');
  for (const url of readFileSync(join(dir, 'urls'), 'utf8').split(',')) {
    await waitFor(`${url} has stopped`, () =>
      fetch(url).then(
        () => false,
        () => true,
      ),
    );
  }
});
