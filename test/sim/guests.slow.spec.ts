import { afterEach, beforeEach, expect, it } from 'vitest';
import { WorkDesk } from '../../src/playground/class/in-node/desk/work-desk.js';
import { SimulatedMiner } from '../support/simulated-miner.js';
import { eachEntryOnce, noViolations, oneTip, sameHashes, type Invariant } from '../support/sim-invariants.js';
import { SimNetwork } from '../support/sim-network.js';

const NODES = ['a', 'b', 'c'];
const INVARIANTS: readonly Invariant[] = [oneTip, sameHashes, eachEntryOnce, noViolations];

let net: SimNetwork;
beforeEach(() => {
  net = new SimNetwork();
});
afterEach(() => net.close());

it('loses no entry when the network splits and heals while guests mine for one node', async () => {
  const settings = { CLASS_PORT: '0', CLASS_SPACING_SECONDS: '1', LAB_ENABLED: 'true', BLOCKCHAIN_DIFFICULTY: '1' };
  for (const name of NODES) await net.add(name, { settings, bootstrap: name === 'a' ? [] : ['a'] });
  await net.meshed();
  const desk = net.node('a').app.get(WorkDesk);
  const miners = [400, 1_600, 6_400].map((speed, i) => new SimulatedMiner(desk, `guest ${i + 1}`, speed, speed));
  const mine = async (seconds: number): Promise<void> => {
    for (let step = 0; step < 2 * seconds; step++) {
      await net.pass(500);
      for (const miner of miners) miner.mine(500);
      if (net.random.below(4) === 0) await net.post(net.random.pick(NODES), `entry ${net.acknowledged.size}`);
    }
  };
  await mine(20);
  net.partition(['a'], ['b', 'c']);
  await mine(10);
  // The other side gets more work, so the guests' blocks will leave the chain.
  await net.mine('b', 60);
  net.heal();
  await mine(10);
  await net.converged();
  for (const check of INVARIANTS) for await (const problem of check(net)) expect.fail(problem);
  expect(miners.every(({ blocks }) => blocks > 0)).toBe(true);
});
