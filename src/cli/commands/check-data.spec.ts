import { join } from 'node:path';
import { expect, it } from 'vitest';
import { acceptBatch, mineChain, openChain } from '../../../test/support/chain-builders.js';
import { run } from '../../../test/support/cli-rig.js';
import { forgedBody } from '../../../test/support/damage.js';
import { temporaryDirectory } from '../../../test/support/temp-dir.js';
import { DATABASE_FILE } from '../../node/base/storage/data-files.js';

it('`minichain check-data` lists each corrupt block and fails', async () => {
  const dataDir = temporaryDirectory();
  const check = (...more: string[]) => run(['check-data', '--data-dir', dataDir, ...more]);
  expect(await check()).toMatchObject({ code: 1, err: expect.stringMatching(/^minichain: .*node\.db/) });
  const node = openChain({ dataDir });
  acceptBatch(node.chain, mineChain(node.chain.genesis, 9, (index) => [`invoice ${index}: 500 EUR`]).blocks);
  expect(await check()).toEqual({ code: 0, out: `All 10 blocks in ${dataDir} are valid.\n`, err: '' });
  node.close();
  for (const index of [2, 6]) {
    forgedBody(`invoice ${index}: 500`, `invoice ${index}: 900`)(join(dataDir, DATABASE_FILE));
  }
  const { code, out, err } = await check();
  expect(code).toBe(1);
  expect(out).toMatch(/^block 3 .*Merkle root.*\nblock 7 .*Merkle root.*\n$/);
  expect(err).toMatch(/^minichain: 2 blocks of 10 corrupt\. Restart the node.*`minichain reindex`.*\n$/);
  expect(JSON.parse((await check('--json')).out)).toMatchObject({ blocks: 10, damaged: [{ index: 3 }, { index: 7 }] });
});
