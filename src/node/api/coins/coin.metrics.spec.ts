import { join } from 'node:path';
import { Registry } from 'prom-client';
import { expect, it, onTestFinished } from 'vitest';
import { acceptBatch, mineChain, openChain } from '../../../../test/support/chain-builders.js';
import { coinParams } from '../../../../test/support/coins.js';
import { flippedBit } from '../../../../test/support/damage.js';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import { DATABASE_FILE } from '../../base/storage/data-files.js';
import { CoinMetrics } from './coin.metrics.js';

it('a corrupt tip leaves the fees unknown, and does not fail the scrape', async () => {
  const options = { dataDir: temporaryDirectory(), params: coinParams };
  const before = openChain(options);
  acceptBatch(before.chain, mineChain(before.chain.genesis, 1, () => ['in the tip']).blocks);
  before.close();
  flippedBit('in the tip')(join(options.dataDir, DATABASE_FILE));
  const node = openChain(options);
  onTestFinished(() => node.close());
  const registry = new Registry();
  void new CoinMetrics(registry, node.chain);
  const text = await registry.metrics();
  expect(text).toMatch(/^minichain_coins_supply 50$/m);
  expect(text).toMatch(/^minichain_coins_tip_fees nan$/im);
});
