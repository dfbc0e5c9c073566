import type { Registry } from 'prom-client';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { SimNetwork } from '../../../../test/support/sim-network.js';
import { DATABASE, REGISTRY } from '../../base/common/injection-keys.js';
import type { Database } from '../../base/storage/database.js';
import { MAX_BLOCK_ID } from '../../core/chain/store/chain.store.js';
import type { Node } from '../../node.js';
import { HealthService } from '../ops/health.service.js';

let net: SimNetwork;
let node: Node;

beforeEach(async () => {
  net = new SimNetwork({ isRecording: true });
  node = await net.add('a');
});

afterEach(() => {
  vi.restoreAllMocks();
  return net.close();
});

const warnings = (): string[] => node.app.get(HealthService).warnings();

it('a young node without members has no warning, and exports every counter but the rounds', async () => {
  await net.mine('a', 2);
  const { values } = await node.app.get<Registry>(REGISTRY).getSingleMetric('minichain_counter_used_ratio')!.get();
  expect(Object.fromEntries(values.map(({ labels, value }) => [labels['counter'], value]))).toEqual({
    heights: 3 / MAX_BLOCK_ID,
    block_ids: 3 / MAX_BLOCK_ID,
    database_pages: expect.closeTo(0) as number,
  });
  expect(warnings()).toEqual([]);
});

it('warns about the heights', () => {
  const { tip } = node.chain;
  vi.spyOn(node.chain, 'tip', 'get').mockReturnValue(Object.create(tip, { height: { value: 3.5e9 } }) as typeof tip);
  expect(warnings()).toEqual([expect.stringContaining('81 % of the block heights are used')]);
});

it('warns about the pages of the database', () => {
  const database = node.app.get<Database>(DATABASE);
  database.pragma(`max_page_count = ${database.pragma('page_count', { simple: true }) as number}`);
  expect(warnings()).toEqual([expect.stringContaining('100 % of the database pages are used')]);
});

it('logs one warning at 75 %, and another each time the percentage rises', async () => {
  const lastId = vi.spyOn(node.chain.blocks, 'lastId', 'get');
  for (const ratio of [0.749, 0.751, 0.759, 0.761]) {
    lastId.mockReturnValue(Math.round(ratio * MAX_BLOCK_ID));
    await net.pass(120_000);
  }
  expect(net.log.flatMap((line) => /\d+(?= % of the block ids)/.exec(line)?.[0] ?? [])).toEqual(['75', '76']);
});
