import type { Registry } from 'prom-client';
import { REGISTRY } from '../../src/node/base/common/injection-keys.js';
import type { Node } from '../../src/node/node.js';
import { grow, type Scenario } from './scenario.js';

const ROUNDS = 15;
/** Two entries of this size make a block large enough to be sent as a compact block. */
const TEXT = 'x'.repeat(10_000);

/** Relays blocks whose entries nearly all nodes already have, over lossy links. */
export const bigBlocks: Scenario = {
  name: 'big-blocks',
  nodes: 10,
  async run(stage) {
    const { net, dice, names } = stage;
    await grow(stage, names, () => ({ autoMine: false }));
    await net.pass(10_000);
    net.setConditions({ lossRate: 0.1, latencyMs: [5, 80] });
    for (let round = 0; round < ROUNDS; round++) {
      const count = 2 + dice.below(4);
      for (let n = 0; n < count; n++) await net.post(dice.pick(names), `${round} ${n} ${TEXT}`);
      await net.pass(dice.below(3_000));
      await net.mine(dice.pick(names), 1);
      await net.pass(dice.below(1_000));
    }
    const rebuilt = await Promise.all(net.nodes.map(rebuiltFromMempool));
    if (!rebuilt.some((count) => count > 0)) throw new Error('no block was rebuilt from a mempool');
  },
};

async function rebuiltFromMempool(node: Node): Promise<number> {
  const { values } = await node.app.get<Registry>(REGISTRY).getSingleMetric('minichain_compact_blocks_total')!.get();
  return values.find(({ labels }) => labels['from'] === 'mempool')!.value;
}
