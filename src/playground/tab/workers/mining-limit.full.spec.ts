import { afterEach, beforeEach, expect, it } from 'vitest';
import { SimNetwork } from '../../../../test/support/sim-network.js';
import type { Node } from '../../../node/node.js';
import { limitContinuousMining } from './mining-limit.js';

/** Without the limit, a miner with this rate finds tens of blocks a second. */
const FAST = 100;

let net: SimNetwork;
beforeEach(() => {
  net = new SimNetwork({ seed: 1 });
});
afterEach(() => net.close());

async function addLimited(name: string, bootstrap: string[] = []): Promise<Node> {
  const node = await net.add(name, { bootstrap });
  limitContinuousMining(node, net.clock);
  return node;
}

function mineContinuously({ miner }: Node, hashRate: number): void {
  miner.limitHashRate(hashRate);
  miner.setSettings({ autoMine: true, mineEmptyBlocks: 'always' });
}

it.each([[['a']], [['a', 'b', 'c']]])('holds the miners %j together to a few blocks a second', async (names) => {
  for (const name of names) await addLimited(name, name === 'a' ? [] : ['a']);
  await net.meshed();
  for (const node of net.nodes) mineContinuously(node, FAST);
  await net.pass(10_000);
  expect(net.node('a').chain.tip.height).toBeGreaterThan(10);
  expect(net.node('a').chain.tip.height).toBeLessThanOrEqual(55);
});

it('never pauses a miner that is slow enough', async () => {
  const node = await addLimited('a');
  const ends: string[] = [];
  node.miner.events.on('cancelled', ({ end }) => void ends.push(end));
  mineContinuously(node, 1);
  await net.clock.until('20 blocks', () => node.chain.tip.height >= 20, 200_000);
  expect(ends).toEqual([]);
});

it('does not delay blocks that are mined on request', async () => {
  const node = await addLimited('a');
  node.miner.limitHashRate(FAST);
  const startMs = net.clock.monotonicMs();
  await net.mine('a', 50);
  expect(net.clock.monotonicMs() - startMs).toBeLessThan(3_000);
});

it('does not resume a miner that is paused for another cause', async () => {
  const node = await addLimited('a');
  mineContinuously(node, FAST);
  await net.clock.until('the limit is reached', () => node.chain.tip.height >= 5);
  node.miner.setPaused('hidden', true);
  const { height } = node.chain.tip;
  await net.pass(5_000);
  expect(node.chain.tip.height).toBe(height);
  node.miner.setPaused('hidden', false);
  await net.clock.until('mining resumes', () => node.chain.tip.height > height);
});
