import assert from 'node:assert/strict';
import { decodeBlock } from '../../../src/consensus/block.js';
import type { BlockNode } from '../../../src/consensus/block-tree.js';
import { HEADER_BYTES } from '../../../src/consensus/header.js';
import { hexOf } from '../../../src/log/node/members/gossip/vote-codec.js';
import { accept } from '../../support/chain-builders.js';
import { postAll } from '../../support/post-all.js';
import type { Scenario } from '../scenario.js';
import { Culprit } from './culprit.js';
import { DEPOSAL_MS, isVoteOrBlock } from './faults.js';
import { SimMemberMesh, isFinalAt, membersOf, nameOf } from './network.js';
import { checkIdle, checkNoPenalty } from './scenario.js';

const MINUTE_MS = 60_000;
/** Shorter than the wait after which a node asks its peers for what it lacks. */
const DIRECT_MS = 120;

function stopMining({ net }: SimMemberMesh, names: readonly string[]): void {
  for (const { miner } of names.map((name) => net.node(name)))
    miner.setSettings({ ...miner.settings, autoMine: false });
}

/** Lets blocks become final without this node, and makes them older than the rule would accept. */
async function leaveBehind(network: SimMemberMesh, name: string): Promise<BlockNode> {
  const { net } = network;
  const others = net.nodes.filter((node) => nameOf(node) !== name);
  const writer = others[0]!;
  net.partition(others.map(nameOf));
  for (let block = 0; block < 10; block++) await network.write(nameOf(writer), 1_500, others);
  net.clock.jumpWall(60 * MINUTE_MS);
  await net.pass(6_000);
  return writer.chain.tip;
}

async function catchUpWithoutVotes(network: SimMemberMesh, name: string): Promise<void> {
  const { net } = network;
  const { hash } = await leaveBehind(network, name);
  let dropped = ['votes', 'presence'];
  network.tap = (body, _, to) => (to === name && dropped.includes(body.$case) ? undefined : body);
  const { chain } = net.node(name);
  net.heal();
  await net.until('the node has the blocks', () => chain.tip.hash === hash, 20_000);
  dropped = ['votes'];
  await network.ruleIs('on');
  await net.pass(3_000);
  assert.equal(chain.tip.hash, hash);
  network.tap = undefined;
  await network.write(name, 5_000);
}

/** Situations other than the faults in faults.ts. */
export const CASES = {
  async 'members in a line'(network) {
    const { net, members, follower } = network;
    const line = [...members, follower];
    for (const [at, name] of line.entries()) {
      for (const other of line.filter((_, place) => Math.abs(place - at) > 1))
        net.node(name).peers.controls.refuse(other);
    }
    // The direct presence messages expire meanwhile.
    await net.pass(6_000);
    assert.deepEqual(
      net.nodes.map(({ peers }) => peers.views.summary().connected),
      [1, 2, 2, 2, 1],
    );
    assert.ok(
      net.nodes.every((node) => membersOf(node).proposerRule.isOn),
      'the rule is off',
    );
    for (const name of line) await network.write(name, DIRECT_MS);
  },

  async 'votes and blocks travel once'(network) {
    const { net } = network;
    const copies = new Map<string, number>();
    const count = (what: string): unknown => copies.set(what, (copies.get(what) ?? 0) + 1);
    network.tap = (body, _, to) => {
      if (body.$case === 'votes') for (const { signature } of body.value.votes) count(`vote ${hexOf(signature)} ${to}`);
      const blocks = [
        body.$case === 'blocks' ? body.value.blocks : [],
        body.$case === 'newBlock' ? body.value.block! : [],
        body.$case === 'newCompactBlock' ? body.value.header! : [],
      ];
      for (const { raw } of blocks.flat()) count(`block ${hexOf(raw.subarray(0, HEADER_BYTES))} ${to}`);
      return body;
    };
    for (const node of net.nodes) await network.write(nameOf(node), DIRECT_MS);
    network.tap = undefined;
    const repeated = [...copies].filter(([, times]) => times > 1).map(([what]) => what.split(' ')[0]);
    assert.ok(repeated.length === 0, `arrived more than once: ${repeated.join(', ')}`);
    assert.equal([...copies.keys()].filter((what) => what.startsWith('block')).length, 5 * 4);
    assert.ok(copies.size > 5 * 4 * 6, 'too few votes were counted');
  },

  async "a member's entries go only to the proposer, which sends them on in its block"(network) {
    const { proposer, successors } = network;
    const sent: string[] = [];
    network.tap = (body, from, to) => {
      if (body.$case === 'newTransactions') sent.push(`${from} to ${to}`);
      return body;
    };
    for (const name of [successors[0]!, proposer]) await network.write(name, DIRECT_MS);
    await network.net.pass(1_000);
    network.tap = undefined;
    assert.deepEqual(sent, [`${successors[0]} to ${proposer}`]);
  },

  async 'a node asks for what a sender left out'(network) {
    const { net, follower, proposer, successors } = network;
    await net.remove(successors[0]!);
    const isLeftOut = (from: string, to: string): boolean => from === proposer && to === follower;
    network.tap = (body, from, to) => (isLeftOut(from, to) && isVoteOrBlock(body) ? undefined : body);
    for (const name of successors.slice(1)) await network.write(name, 900);
    network.tap = undefined;
  },

  async 'a proposer puts an entry at the end of a long branch'(network) {
    const { net, proposer, successors } = network;
    await network.write(successors[0]!, 1_000);
    const culprit = new Culprit(network, proposer, net.random.fork());
    culprit.propose(900, (parent) => {
      const { chain } = culprit.node;
      if (chain.tip.hash === parent.hash) {
        for (let length = 0; length < 20; length++) culprit.publish(chain.tip);
        culprit.publish(chain.tip, culprit.pendingAfter(parent));
      }
      return chain.nodeAt(parent.height + 1)!;
    });
    await network.write(successors[0]!, DEPOSAL_MS);
    await culprit.remove();
  },

  async "a proposer shows an entry's block only to the member that accepted the entry"(network) {
    const { net, proposer, successors } = network;
    const origin = successors[0]!;
    const culprit = new Culprit(network, proposer, net.random.fork());
    const hidden = new Set<string>();
    const headerOf = (raw: Uint8Array): string => hexOf(raw.subarray(0, HEADER_BYTES));
    culprit.tamper((body, to) => {
      const isHidden = body.$case === 'newBlock' && hidden.has(headerOf(body.value.block!.raw));
      return to !== origin && (isHidden || ['blocks', 'newTransactions'].includes(body.$case)) ? undefined : body;
    });
    const hide = (parent: BlockNode): void => {
      const { chain, peers } = culprit.node;
      const block = chain.validator.verify(culprit.build(parent, culprit.pendingAfter(parent)));
      hidden.add(headerOf(block.bytes));
      peers.announce(block);
      chain.accept(block);
    };
    // The entry leaves the origin's mempool before its hold ends, and returns whenever the next proposal replaces the hidden block.
    culprit.propose(100, (parent) => {
      const proposal = culprit.publish(parent, [culprit.newEntry()]);
      const timer = net.clock.after(50, () => hide(proposal));
      culprit.onRemove(() => timer.cancel());
      return proposal;
    });
    const id = await net.post(origin, 'hidden');
    const { mempool } = net.node(origin);
    await net.until('the entry is in the hidden block', () => !mempool.has(id), 250);
    let isSent = false;
    const { tap } = network;
    network.tap = (body, from, to) => {
      isSent ||= from === origin && body.$case === 'newTransactions' && body.value.transactions.length > 0;
      return tap!(body, from, to);
    };
    await net.until('the returned entry is sent', () => isSent, 100);
    await net.until('the entry is final', () => successors.every((name) => isFinalAt(net.node(name), id)), DEPOSAL_MS);
    await culprit.remove();
  },

  async 'a member reveals an entry whose block does not become final'(network) {
    const { net, proposer, successors } = network;
    const [origin, other] = successors as [string, string];
    // Nobody else gets the block, and no node learns of it from the origin's tip.
    network.tap = (body, from, to) => {
      const isBlocked = from === proposer ? to !== origin || body.$case === 'votes' : body.$case === 'ping';
      return isBlocked ? undefined : body;
    };
    const id = await net.post(origin, 'mined at once');
    await net.until('another member has the entry', () => net.node(other).mempool.has(id), 950);
    network.tap = undefined;
  },

  async 'a proposer that stops hands over its entries'(network) {
    const { net, proposer, successors } = network;
    net.node(proposer).miner.setPaused('test', true);
    const id = await net.post(proposer, 'not mined yet');
    await net.stop(proposer);
    await net.until('the entry is final', () => isFinalAt(net.node(successors[0]!), id), 1_500);
    await net.remove(proposer);
  },

  async 'a proposer censors a burst of entries'(network) {
    const { net, proposer, successors } = network;
    const culprit = new Culprit(network, proposer, net.random.fork());
    culprit.propose(900, (parent) => culprit.publish(parent, [culprit.newEntry()]));
    const origin = net.node(successors[0]!);
    const lines = Array.from({ length: 1_000 }, (_, n) => `line ${n}`);
    await net.clock.during('the lines are stored', postAll(origin.mempool, lines));
    await network.write(successors[0]!, DEPOSAL_MS, [origin]);
    await culprit.remove();
  },

  async 'entries from two peers reach the proposer in one commit'(network) {
    const { net, proposer, successors } = network;
    const source = new Culprit(network, proposer, net.random.fork());
    const { mempool } = source.node;
    await net.pass(1_000);
    const accepted = Promise.all(successors.map((peer) => mempool.acceptFromPeer([source.newEntry()], peer)));
    await net.clock.during('the entries are stored', accepted);
    await net.final(undefined, DIRECT_MS);
  },

  async 'a follower mines 100 blocks on request'(network) {
    const { net, follower, proposer } = network;
    const blocks = await net.mine(follower, 100);
    await net.final(undefined, 30_000);
    assert.equal(net.node(proposer).chain.tip.hash, blocks.at(-1)!.hash);
    assert.equal(network.proposer, proposer);
  },

  async 'a proposer without auto_mine is skipped at once'(network) {
    const { net, follower, proposer, successors } = network;
    stopMining(network, [proposer, successors[0]!]);
    await net.pass(2_100);
    await network.write(follower, 300);
    assert.equal(network.proposer, successors[1]);
    const { lostRole } = membersOf(net.node(follower))
      .members()
      .find(({ name }) => name === proposer)!;
    assert.equal(lostRole?.reason, 'cannot-propose');
  },

  async 'without auto_mine, entries wait for a request'(network) {
    const { net, follower, members, successors } = network;
    stopMining(network, [...members, follower]);
    await net.pass(2_100);
    const before = [...network.votes];
    await net.post(follower, 'waits');
    await net.pass(5_000);
    assert.deepEqual([...network.votes], before);
    assert.ok(net.nodes.every(({ mempool }) => mempool.size === 1));
    await net.mine(successors[0]!, 1);
    await net.final(undefined, DIRECT_MS);
  },

  async 'a follower mines if no member does'(network) {
    stopMining(network, network.members);
    await network.net.pass(2_100);
    await network.write(network.follower, DIRECT_MS);
    await network.write(network.members[0]!, 5_000);
  },

  async 'blocks from a time without a quorum become final'(network) {
    const { net, members, follower } = network;
    net.partition([...members.slice(0, 2), follower], members.slice(2));
    await network.ruleIs('no-quorum');
    const blocks = await net.mine(members[0]!, 20);
    // The rule would not accept blocks that are this old.
    net.clock.jumpWall(60 * MINUTE_MS);
    net.heal();
    await net.meshed();
    await network.ruleIs('on');
    await net.final();
    assert.ok(net.node(follower).chain.isActive(blocks.at(-1)!), 'the blocks were dropped');
    await network.write(follower, 1_500);
  },

  async 'blocks from a long split without a quorum become final'(network) {
    const { net, members, follower } = network;
    net.partition([...members.slice(0, 2), follower], members.slice(2));
    await network.ruleIs('no-quorum');
    // The sides prepare different blocks, so their round can only time out. The timeout grows while they are apart.
    for (const name of [members[0]!, members[2]!]) await net.post(name, `written by ${name}`);
    await net.pass(70_000);
    const blocks = await net.mine(members[0]!, 20);
    net.heal();
    await net.meshed();
    await network.ruleIs('on');
    assert.ok(net.node(follower).chain.isFinal(blocks.at(-1)!), 'the blocks did not become final during the warm-up');
  },

  async 'a new node does not warm up while the rule is on'(network) {
    const { net, proposer } = network;
    // The proposer needs 4 s for these blocks, and reports a backlog meanwhile.
    await net.mine(proposer, 20);
    const newcomer = await network.add('newcomer');
    await net.until('the rule is on', () => membersOf(newcomer).proposerRule.isOn, 2_500);
  },

  async 'a node that was cut off catches up at full speed'(network) {
    const { net, follower, proposer, successors } = network;
    const others = net.nodes.filter((node) => nameOf(node) !== successors[0]);
    net.partition(others.map(nameOf));
    await net.post(successors[0]!, 'written alone');
    await net.mine(successors[0]!, 60);
    for (let block = 0; block < 40; block++) await network.write(proposer, 300, others);
    net.heal();
    await net.meshed();
    await net.final(undefined, 2_000);
    await network.write(follower, 300);
  },

  async 'a node that catches up does not take old blocks for side blocks'(network) {
    const { net, successors } = network;
    const name = successors[0]!;
    const { hash, height } = await leaveBehind(network, name);
    network.tap = (body, _, to) => (to === name && ['headers', 'blocks'].includes(body.$case) ? undefined : body);
    const { chain } = net.node(name);
    net.heal();
    await network.ruleIs('on');
    const source = net.node(network.proposer).chain;
    // The final block stays missing, as it does during most of a long sync.
    while (chain.tip.height < height - 1) {
      const block = decodeBlock(source.blocks.bytesOf(source.nodeAt(chain.tip.height + 1)!.hash)!);
      assert.equal(accept(chain, block).kind, 'extended');
      await net.pass(100);
      assert.equal(chain.tip.hash, block.hash);
    }
    network.tap = undefined;
    await net.until('the node has caught up', () => chain.finalBlock?.hash === hash, 60_000);
  },

  'a follower keeps old blocks if the rule turns on before the certificate arrives': (network) =>
    catchUpWithoutVotes(network, network.follower),

  'a former proposer keeps old blocks if the rule turns on before the certificate arrives': (network) =>
    catchUpWithoutVotes(network, network.proposer),

  async 'clocks 30 minutes apart turn the rule off'(network) {
    const { net, members, follower } = network;
    for (const name of members.slice(2)) net.jumpClock(name, 30 * MINUTE_MS);
    await network.ruleIs('clocks');
    const { members: seen, proposerRule } = membersOf(net.node(follower)).view();
    assert.deepEqual(
      seen.map(({ clockAheadSeconds }) => clockAheadSeconds),
      [0, 0, 1_800, 1_800],
    );
    assert.match(proposerRule!.summary, /no quorum has clocks within 8 minutes/);
    await network.write(follower, 1_500);
    for (const name of members.slice(2)) net.jumpClock(name, -30 * MINUTE_MS);
    await network.ruleIs('on');
    await network.write(follower, 1_500);
  },

  async 'a chain that is dated far ahead keeps growing'(network) {
    const { net, follower } = network;
    net.clock.jumpWall(90 * MINUTE_MS);
    await net.pass(2_500);
    for (let block = 0; block < 11; block++) await network.write(follower, 300);
    net.clock.jumpWall(-90 * MINUTE_MS);
    await net.pass(2_500);
    const [{ proposer }, { chain }, startMs] = [network, net.node(follower), net.clock.monotonicMs()];
    const { time } = chain.tip;
    for (let block = 0; block < 18; block++) await network.write(follower, 600);
    assert.equal(network.proposer, proposer);
    assert.ok((chain.tip.time - time) * 1000 < net.clock.monotonicMs() - startMs, 'the clock cannot catch up');
  },

  async 'links of one second'(network) {
    const { net, follower } = network;
    net.setConditions({ latencyMs: [900, 1_000] });
    for (let entry = 0; entry < 3; entry++) await network.write(follower, 45_000);
    net.setConditions();
    await net.pass(3_000);
  },
} satisfies Record<string, (network: SimMemberMesh) => Promise<void>>;

export type CaseName = keyof typeof CASES;

export const proposerCase = (name: CaseName): Scenario => ({
  name,
  nodes: 5,
  settings: { NETWORK_NAME: 'members' },
  async run(stage) {
    const network = await SimMemberMesh.start(stage);
    await CASES[name](network);
    for (const node of stage.net.nodes) await checkNoPenalty(node);
    await checkIdle(network, stage.net.nodes);
  },
});
