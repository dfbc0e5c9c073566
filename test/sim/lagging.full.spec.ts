// A node with slow links accepts entries while it downloads a flood that the other nodes have made final.
import { expect, it, vi } from 'vitest';
import { MAX_LAG_BYTES } from '../../src/log/node/members/voting/plan.js';
import { membershipOf } from '../support/members.js';
import { scaled } from '../support/scale.js';
import { Load } from './backlog/load.js';
import { SimMemberMesh } from './proposer/network.js';
import { checkNoPenalty } from './proposer/scenario.js';
import { playScenario } from './scenario.js';

const SLOW_LINK = { latencyMs: [25, 26], bytesPerSecond: 60_000 } as const;
const MAX_BLOCK_BYTES = 256 * 1024;
const RECORD_BYTES = 2_000;

/** Runs the events in a network whose last node is a follower. All records must then become final, in order. */
async function play(nodes: number, events: (network: SimMemberMesh, load: Load) => Promise<void>): Promise<void> {
  const settings = {
    NETWORK_NAME: 'members',
    BLOCKCHAIN_FAST_BLOCKS: 'true',
    BLOCKCHAIN_MAX_BLOCK_BYTES: String(MAX_BLOCK_BYTES),
  };
  await playScenario(
    {
      name: 'lagging',
      nodes,
      settings,
      async run(stage) {
        const network = await SimMemberMesh.start(stage);
        const load = new Load(network, network.proposer);
        await events(network, load);
        stage.net.setConditions();
        await load.drained();
        for (const node of stage.net.nodes) await checkNoPenalty(node);
      },
    },
    { seed: 1 },
  );
}

/** Leaves the node with 4 MB to download. */
async function leaveBehind(
  { net, members, follower, proposer }: SimMemberMesh,
  load: Load,
  slow: string,
): Promise<void> {
  for (const other of [...members, follower]) if (other !== slow) net.link(slow, other, SLOW_LINK);
  load.recordBytes = 8_000;
  await load.fill(proposer, 500);
  await load.drained();
  load.recordBytes = RECORD_BYTES;
  await net.pass(3_000);
}

it.each(scaled(['member'], ['member', 'follower']))("a lagging %s's entries become final while it catches up", (kind) =>
  play(5, async (network, load) => {
    const { net, proposer } = network;
    const slow = kind === 'member' ? network.successors.at(-1)! : network.follower;
    await leaveBehind(network, load, slow);
    const floodHeight = net.node(proposer).chain.tip.height;
    // The second batch comes after presence messages have had the time to expire. Each takes 3.3 s on the link.
    for (let batch = 0; batch < 2; batch++) {
      await load.fill(slow, 100);
      await net.until('the records are final', () => load.waiting(slow) === 0, 6_000);
      await net.pass(3_000);
    }
    expect(net.node(slow).chain.tip.height).toBeLessThan(floodHeight);
  }),
);

it('a lagging node shares only a bounded part of its backlog', () =>
  play(5, async (network, load) => {
    const { net, follower } = network;
    await leaveBehind(network, load, follower);
    const { mempool } = net.node(follower);
    await load.fill(follower, 600);
    let mostBytes = 0;
    for (let look = 0; look < 100; look++, await net.pass(100)) {
      mostBytes = Math.max(mostBytes, mempool.queueSize * RECORD_BYTES);
    }
    expect(mostBytes).toBeGreaterThan(MAX_LAG_BYTES);
    expect(mostBytes).toBeLessThan(MAX_LAG_BYTES + MAX_BLOCK_BYTES);
  }));

it('one of three members cannot make the others lag with a false height', () =>
  play(4, async (network, load) => {
    const { net, follower } = network;
    const [honest, liar] = network.successors as [string, string];
    const membership = membershipOf(net.node(liar));
    const ownState = Reflect.getOwnPropertyDescriptor(Object.getPrototypeOf(membership) as object, 'ownState')!.get!;
    vi.spyOn(membership, 'ownState', 'get').mockImplementation(() => ({
      ...(ownState.call(membership) as typeof membership.ownState),
      finalHeight: 1_000_000,
    }));
    await net.pass(5_000);
    for (const name of [network.proposer, honest, follower]) {
      const { ruleSwitch, voting } = membershipOf(net.node(name));
      expect(ruleSwitch.vouchedHeight).toBe(1_000_000);
      expect(voting.plan).toMatchObject({ lagBytes: 0, minesOn: 'the certified block' });
    }
    await load.fill(honest, 100);
    expect(net.node(honest).mempool.order.backlogSize).toBeGreaterThan(50);
    await network.write(follower, 1_000);
  }));
