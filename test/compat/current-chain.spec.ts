import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { readRecord, type ChainRecord } from '../../src/playground/cluster/compose/chain-record.js';
import { temporaryDirectory } from '../support/temp-dir.js';

it("a keeper follows the record of the current chain that 2.1.0 wrote into Compose's volume", () => {
  const volume = temporaryDirectory();
  const recorded = JSON.parse(readFileSync('test/compat/2.1.0-current-chain.json', 'utf8')) as ChainRecord;
  const chainFile = join(volume, recorded.chainFile);
  mkdirSync(dirname(chainFile), { recursive: true });
  writeFileSync(chainFile, '');
  writeFileSync(join(volume, 'current-chain.json'), JSON.stringify({ ...recorded, chainFile }));

  const record = readRecord(join(volume, 'lab.sock'), { nodeId: 'node-2', dataDir: '/data', rules: recorded.rules });

  expect(record?.name).toBe('lab-20270110-040933');
  expect(record?.overrides['node-2']).toMatchObject({
    MINICHAIN_NODE_DATA_DIR: '/lab/data/chains/lab-20270110-040933/node-2',
    MINICHAIN_COINS_ENABLED: 'true',
  });
});
