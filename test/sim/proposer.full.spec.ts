import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { decodeBlock } from '../../src/consensus/block.js';
import { LinkedNode } from '../../src/consensus/block-tree.js';
import { REGISTRY } from '../../src/node/base/common/injection-keys.js';
import { accept } from '../support/chain-builders.js';
import { scaled } from '../support/scale.js';
import { SimNetwork } from '../support/sim-network.js';
import { CASES, proposerCase, type CaseName } from './proposer/cases.js';
import { FAULT_NAMES } from './proposer/faults.js';
import { SimMemberMesh, membersOf, nameOf } from './proposer/network.js';
import { proposerWith } from './proposer/scenario.js';
import { playScenario } from './scenario.js';

it.each(FAULT_NAMES)('entries become final in time despite one faulty party: %s', async (fault) => {
  await expect(playScenario(proposerWith([fault]), { seed: 1 })).resolves.toMatchObject({ entries: 10 });
});

it.each(Object.keys(CASES) as CaseName[])('special case: %s', async (name) => {
  await expect(playScenario(proposerCase(name), { seed: 1 })).resolves.toBeDefined();
});

describe('the proposer of three members', () => {
  let net: SimNetwork;
  let network: SimMemberMesh;
  /** The miner of each block found after the set-up. */
  let found: string[];

  afterEach(() => net.close());

  async function start(latencyMs = 1): Promise<void> {
    net = new SimNetwork({ seed: 1, settings: { NETWORK_NAME: 'members' } });
    net.setConditions({ latencyMs: [latencyMs, latencyMs] });
    network = await SimMemberMesh.start({ net, names: ['alice', 'bob', 'carol', 'follower'] });
    found = [];
    for (const node of net.nodes) node.miner.events.on('sealed', () => found.push(nameOf(node)));
  }

  it.each(scaled([100], [1, 100]))('mines the entries of all nodes, on links of %i ms', async (latencyMs) => {
    await start(latencyMs);
    const { proposer, successors } = network;
    const { chain, app } = net.node('follower');
    const { height } = chain.tip;
    for (let round = 0; round < 20; round++) {
      for (const node of net.nodes) await net.post(nameOf(node), `round ${round}`);
      await net.pass(90);
    }
    await net.final();
    expect(new Set(found)).toEqual(new Set([proposer]));
    expect(found).toHaveLength(chain.tip.height - height);
    const metrics = await app.get(REGISTRY).metrics();
    expect(metrics).toMatch(new RegExp(`minichain_member_mining\\{member="${proposer}".*\\} 1`));
    expect(metrics).toMatch(new RegExp(`minichain_member_mining\\{member="${successors[0]}".*\\} 0`));
  });

  it('is named by GET /members, and so is the member that lost the role', async () => {
    await start();
    const { proposer, successors } = network;
    const [next, last] = successors as [string, string];
    const view = () => membersOf(net.node('follower')).view();
    expect(view()).toMatchObject({ miner: proposer, proposerRule: { isOn: true, proposer } });
    net.jumpClock(last, 90_000);
    await net.pass(2_100);
    await net.kill(proposer);
    await network.write(next, 1_500);
    expect(view()).toMatchObject({ miner: next, proposerRule: { isOn: true, proposer: next } });
    expect(Object.fromEntries(view().members.map((member) => [member.name, member]))).toMatchObject({
      [proposer]: {
        lostRole: { reason: 'no-block', text: `${proposer} lost the proposer's role: it proposed no block in time` },
      },
      [next]: { lostRole: null, clockAheadSeconds: 0 },
      [last]: { lostRole: null, clockAheadSeconds: 90 },
    });
    await net.kill(next);
    await network.ruleIs('no-quorum');
    expect(view().proposerRule).toEqual({
      isOn: false,
      proposer: null,
      summary: expect.stringMatching(/it needs 2 members, but \w+ is unreachable and \w+ is unreachable$/),
    });
  });

  it('is not reported missing by a member whose link to it is silently broken', async () => {
    await start();
    const { proposer, successors } = network;
    network.tap = (body, from, to) => (from === proposer && to === successors[0] ? undefined : body);
    await net.pass(8_000);
    const seen = membersOf(net.node(successors[0]!)).members();
    expect(seen.map(({ missingSince }) => missingSince)).toEqual([null, null, null]);
  });

  it('is shown as about to lose the role if it dies while the network is idle', async () => {
    await start();
    const { proposer } = network;
    await net.kill(proposer);
    await net.pass(8_000);
    const { summary } = membersOf(net.node('follower')).proposerRule;
    expect(summary).toBe(`${proposer}, which loses the role with the next entry`);
  });

  it("ends another member's clock warning once that clock is corrected", async () => {
    await start();
    const { proposer, successors } = network;
    const slow = successors[0]!;
    const others = net.nodes.filter((node) => nameOf(node) !== slow);
    net.jumpClock(slow, -3 * 3_600_000);
    await network.write(proposer, 1_500, others);
    await net.pass(5_000);
    expect(net.node(slow).peers.clockProblem).toContain('behind most peers');
    net.jumpClock(slow, 3 * 3_600_000);
    await network.write(proposer, 5_000);
    await net.pass(2_000);
    expect(net.node(slow).peers.clockProblem).toBeUndefined();
  });

  it('does not get the role back when it returns', async () => {
    await start();
    const { proposer, successors } = network;
    net.partitionSilently([...successors, 'follower']);
    await network.write('follower', 1_500, [net.node('follower')]);
    net.heal();
    await net.final();
    for (const node of net.nodes) await network.write(nameOf(node), 200);
    expect(net.nodes.map((node) => membersOf(node).view().miner)).not.toContain(proposer);
    expect(network.proposer).toBe(successors[0]);
  });

  it('is followed by a node that catches up without walking back over the blocks that it has synced', async () => {
    await start();
    const { proposer, successors } = network;
    const source = net.node(proposer);
    const { chain } = net.node('follower');
    net.partition([proposer, ...successors]);
    for (let block = 0; block < 100; block++) await network.write(proposer, 300, [source]);
    network.tap = (body, _, to) => (to === 'follower' && ['headers', 'blocks'].includes(body.$case) ? undefined : body);
    net.heal();
    await network.ruleIs('on');
    const towards = vi.spyOn(LinkedNode.prototype, 'towards');
    onTestFinished(() => towards.mockRestore());
    for (let height = chain.tip.height + 1; height < source.chain.tip.height; height++) {
      const block = decodeBlock(source.chain.blocks.bytesOf(source.chain.nodeAt(height)!.hash)!);
      expect(accept(chain, block).kind).toBe('extended');
      await net.pass(1);
    }
    const { calls, contexts } = towards.mock;
    const walks = calls.map(([height], call) => (contexts[call] as LinkedNode).height - height);
    expect(Math.max(...walks)).toBeLessThan(20);
  });

  /** Disconnects the follower, mines one block for each count in `entries`, and stores the blocks on `members`. */
  async function storeFollowerBranch(entries: readonly number[], members: readonly string[]): Promise<void> {
    const { chain, mempool, miner } = net.node('follower');
    net.partition(network.members);
    miner.setSettings({ ...miner.settings, autoMine: false });
    const blocks: Uint8Array[] = [];
    for (const count of entries) {
      const posts = Array.from({ length: count }, (_, at) => mempool.submit(`entry ${at}`));
      await net.clock.during('the follower stores the entries', Promise.all(posts));
      await net.mine('follower', 1);
      blocks.push(chain.blocks.bytesOf(chain.tip.hash)!);
    }
    for (const { chain: own } of members.map((name) => net.node(name))) {
      own.acceptBatch(blocks.map((bytes) => own.validator.verify(decodeBlock(bytes))));
    }
  }

  it('does not return to a branch whose entries it is mining again', async () => {
    await start();
    const node = net.node(network.proposer);
    const { height } = node.chain.tip;
    const heights: number[] = [];
    node.chain.events.on('tip', ({ tip }) => heights.push(tip.height - height));
    await storeFollowerBranch([1, 1, 1], [network.proposer]);
    // A busy machine can take longer to mine the block than the interval between reviews.
    membersOf(node).membership.voting.review();
    await net.until('the entries are final', () => heights.length > 2 && node.chain.isFinal(node.chain.tip) === true);
    expect(heights).toEqual([3, 0, 1]);
  });

  it('keeps the role when another node mines on request', async () => {
    await start();
    const { proposer } = network;
    await net.mine('follower', 2);
    await net.final();
    await network.write('bob', 200);
    expect(found).toEqual(['follower', 'follower', proposer]);
  });

  it('keeps block time within 60 s of the clock, at six blocks a second', async () => {
    await start();
    const { proposer } = network;
    const { chain } = net.node(proposer);
    const aheadMs = (): number => chain.tip.time * 1000 - net.clock.nowMs();
    // Blocks this far ahead would otherwise take hundreds of entries.
    net.clock.jumpWall(55_000);
    for (let block = 0; block < 11; block++) await network.write(proposer, 200);
    net.clock.jumpWall(-55_000);
    let maxAheadMs = 0;
    chain.events.on('tip', () => (maxAheadMs = Math.max(maxAheadMs, aheadMs())));
    for (let entry = 0; entry < 300; entry++) {
      if (entry === 200) found = [];
      await net.post(proposer, `entry ${entry}`);
      await net.pass(30);
    }
    expect(maxAheadMs).toBeGreaterThan(56_000);
    expect(maxAheadMs).toBeLessThanOrEqual(60_000);
    expect(found.length).toBeGreaterThanOrEqual(16);
    expect(found.length).toBeLessThanOrEqual(20);
  });
});
