// Four members and a follower under load. Large records and a high cost per entry stand in for backlogs that would take
// long to simulate.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { encodeMessage } from '../../../src/node/core/peers/protocol/messages.js';
import { membershipOf, writeMembers } from '../../support/members.js';
import type { SimNetwork } from '../../support/sim-network.js';
import { Culprit } from '../proposer/culprit.js';
import { SimMemberMesh, membersOf } from '../proposer/network.js';
import { checkNoPenalty } from '../proposer/scenario.js';
import type { Scenario } from '../scenario.js';
import { Load, MEMPOOL_RECORDS } from './load.js';

const MBIT = 125_000;
const MAX_BLOCK_BYTES = 512 * 1024;
const BUSY = { entryMs: 3 };

interface Cast {
  readonly net: SimNetwork;
  readonly network: SimMemberMesh;
  readonly load: Load;
  /** The members, in the order in which they get the role. The last one observes. */
  readonly order: readonly [string, string, string, string];
}

function atMost(what: string, value: number, limit: number): void {
  assert.ok(value <= limit, `${what}: ${value} is more than ${limit}`);
}

function limitLinks(net: SimNetwork, mbit: number): void {
  net.setConditions({ latencyMs: [50, 52], bytesPerSecond: mbit * MBIT });
}

async function overload({ net, load, order: [proposer, , third] }: Cast): Promise<void> {
  const senders = [proposer, third];
  net.setCosts(BUSY);
  net.setConditions({ latencyMs: [10, 20] });
  const patient = await load.measure(() => load.keepFilling(senders, 5_000, 50));
  await load.keepFilling(senders, 1_000);
  const eager = await load.measure(() => load.keepFilling(senders, 8_000));
  atMost('the patient rate', 0.9 * patient.perSecond, eager.perSecond);
  atMost('failed rounds', eager.failedRounds, 1);
}

async function slowLinks({ net, network, load, order: [, sender] }: Cast, mbit: number): Promise<void> {
  limitLinks(net, mbit);
  load.recordBytes = 500 * mbit;
  let bytes = 0;
  network.tap = (body, from, to) => {
    if (from !== network.follower && to !== network.follower)
      bytes += encodeMessage({ id: 0, inReplyTo: 0, body }).length;
    return body;
  };
  await load.keepFilling([sender], 3_000);
  bytes = 0;
  // Records become final a block at a time, so a shorter measurement varies by several percent with its start.
  const seconds = 24;
  const { perSecond, failedRounds } = await load.measure(() => load.keepFilling([sender], seconds * 1_000));
  atMost('70 % of the link', 0.7 * mbit * MBIT, perSecond * load.recordBytes);
  atMost('copies per member', bytes / (seconds * perSecond * load.recordBytes) / (network.members.length - 1), 1.5);
  atMost('failed rounds', failedRounds, 0);
}

async function split({ net, network, order }: Cast): Promise<void> {
  net.partition([...order.slice(0, 2), network.follower], order.slice(2));
  await network.ruleIs('no-quorum');
}

const CASES = {
  overload,

  async 'overload with one member down'(cast) {
    await cast.net.remove(cast.order[1]);
    await overload(cast);
  },

  'links of 2 Mbit/s': (cast) => slowLinks(cast, 2),
  'links of 10 Mbit/s': (cast) => slowLinks(cast, 10),

  async 'links become slow during a flood'({ net, load, order: [, sender] }) {
    limitLinks(net, 50);
    await load.keepFilling([sender], 1_000);
    limitLinks(net, 1);
    atMost('the stall', (await load.measure(() => load.drained())).longestStallMs, 15_000);
  },

  async "votes overtake entries on one member's slow link"({ net, network, load, order: [proposer, sender] }) {
    net.link(proposer, sender, { bytesPerSecond: 2 * MBIT });
    // A window this large takes 2 s on the link.
    net.node(sender).mempool.order.useWindow(() => MAX_BLOCK_BYTES);
    const castAtMs = new Map<string, number>();
    const delays: number[] = [];
    membersOf(net.node(sender)).events.on('votes', ([vote]) => castAtMs.set(vote!.signature, net.clock.monotonicMs()));
    network.tap = (body, from, to) => {
      const isNew = from === sender && to === proposer && body.$case === 'votes';
      const signature = (isNew && body.value.votes[0]?.signature.toString('hex')) || '';
      if (castAtMs.has(signature)) delays.push(net.clock.monotonicMs() - castAtMs.get(signature)!);
      castAtMs.delete(signature);
      return body;
    };
    await load.fill(sender);
    await load.drained();
    assert.ok(delays.length > 10, 'too few votes were seen');
    atMost('the delay of a vote', Math.max(...delays), 450);
  },

  async 'disks become slow, and quick again'({ net, network, load, order: [, sender] }) {
    net.setCosts({ syncMs: 300 });
    await load.keepFilling([sender], 15_000, 50);
    atMost('failed rounds', (await load.measure(() => load.keepFilling([sender], 35_000, 50))).failedRounds, 2);
    net.setCosts({});
    await load.drained();
    for (let entry = 0; entry < 15; entry++) await network.write(sender, 2_000);
    for (const node of net.nodes) atMost('the timeout', membershipOf(node).voting.rule.timeoutMs, 1_010);
  },

  async 'a split ends with full mempools'(cast) {
    const { net, load, order } = cast;
    await split(cast);
    await load.keepFilling(order, 3_000);
    const mined = order.reduce((sum, name) => sum + load.waiting(name) - net.node(name).mempool.acknowledgedCount, 0);
    atMost('bytes mined on each side', (mined * load.recordBytes) / 2, 2.2 * MAX_BLOCK_BYTES);
    net.setCosts({ entryMs: 1 });
    net.heal();
    await net.meshed();
    const { failedRounds, longestStallMs } = await load.measure(() => load.drained());
    atMost('the stall', longestStallMs, 10_000);
    atMost('failed rounds', failedRounds, 4);
  },

  async 'long uncertified branches are undone once'(cast) {
    const { net, network, load, order } = cast;
    await split(cast);
    for (const name of [order[0], order[2], order[0], order[2]]) {
      await load.fill(name, load.waiting(name) + MEMPOOL_RECORDS);
      await net.mine(name, 3);
    }
    await net.pass(3_000);
    // Without headers, the warm-up ends before either side has the other's branch.
    network.tap = (body) => (body.$case === 'headers' ? { $case: 'unsupported', value: {} } : body);
    for (const { chain } of net.nodes) {
      const { hash } = chain.tip;
      chain.events.on('tip', ({ connected }) => {
        if (connected.some((block) => block.hash === hash)) net.violations.push('an undone branch was connected again');
      });
    }
    // Undoing a branch takes longer than the timeout, but presence messages still arrive in time.
    net.setCosts({ entryMs: 0.8 });
    net.heal();
    await net.meshed();
    await network.ruleIs('on');
    network.tap = undefined;
    atMost('the stall', (await load.measure(() => load.drained())).longestStallMs, 20_000);
  },

  async "others pass the proposer's flood"({ net, network, load, order: [proposer, quiet, down] }) {
    // Every signature of the remaining members is needed, including the proposer's.
    await net.remove(down);
    limitLinks(net, 0.8);
    await load.fill(proposer);
    await network.write(quiet, 5_000);
    await load.fill(proposer);
    const request = net
      .node(quiet)
      .app.inject({ method: 'POST', url: '/history/proofs?timeoutMs=9000', payload: { key: 'a' } });
    assert.equal((await net.clock.during('the history is proven', Promise.resolve(request))).statusCode, 200);
    await load.fill(proposer);
    assert.equal(membersOf(net.node(proposer)).view().health?.state, 'degraded');
    const list = writeMembers(net.directory, network.members);
    writeFileSync(list, readFileSync(list, 'utf8').replace(`${down} `, `${down} valid-before="20260101" `));
    await net.until('the list has changed', () => membershipOf(net.node(proposer)).version.number === 2);
    assert.ok(net.node(proposer).mempool.order.backlogSize > 0, 'the list change waited for the backlog');
  },

  async 'a proposer censors during a flood'({ net, network, load, order: [proposer, sender, quiet] }) {
    limitLinks(net, 2);
    const culprit = new Culprit(network, proposer, net.random.fork());
    culprit.propose(500, (parent) => {
      const flood = culprit.pendingAfter(parent).filter(({ data }) => data.startsWith('@'));
      return culprit.publish(parent, flood.slice(0, 16));
    });
    await load.fill(sender);
    await network.write(quiet, 15_000);
    await culprit.remove();
  },

  async 'nodes in a line restart'({ net, network, load, order }) {
    const line = [...order, network.follower];
    const narrow = (name: string): void => {
      const distant = line.filter((other) => Math.abs(line.indexOf(other) - line.indexOf(name)) > 1);
      for (const other of distant) net.node(name).peers.controls.refuse(other);
    };
    line.forEach(narrow);
    net.setConditions({ bytesPerSecond: 4 * MBIT });
    await net.pass(6_000);
    for (const name of [network.follower, order[2], order[1]]) await load.fill(name, 400);
    for (const name of [order[2], order[0], order[1]]) {
      await net.pass(net.random.below(3_000));
      await net.kill(name);
      await net.restart(name);
      narrow(name);
    }
  },

  async 'the origin of a backlog dies'({ net, load, order: [, origin, other] }) {
    limitLinks(net, 4);
    for (const name of [origin, other]) await load.fill(name);
    await net.pass(net.random.below(2_000));
    await net.kill(origin);
    await load.drained([other]);
    assert.ok(load.waiting(origin) > 0, 'the backlog did not wait at its origin');
    await net.restart(origin);
  },
} satisfies Record<string, (cast: Cast) => Promise<void>>;

export const BACKLOG_CASES = Object.keys(CASES) as (keyof typeof CASES)[];

/** The seed selects the case, so that consecutive seeds cover all of them. */
export const backlogWith = (cases: typeof BACKLOG_CASES): Scenario => ({
  name: 'backlog',
  nodes: 5,
  hasCosts: true,
  settings: {
    NETWORK_NAME: 'members',
    BLOCKCHAIN_FAST_BLOCKS: 'true',
    BLOCKCHAIN_MAX_BLOCK_BYTES: String(MAX_BLOCK_BYTES),
    MEMPOOL_MAX_TRANSACTIONS: String(MEMPOOL_RECORDS),
  },
  async run({ net }) {
    const network = await SimMemberMesh.start({ net, names: ['n1', 'n2', 'n3', 'n4', 'n5'] }, true);
    const order = [network.proposer, ...network.successors] as [string, string, string, string];
    const load = new Load(network, order[3]);
    const name = cases[net.seed % cases.length]!;
    net.note(`case: ${name}`);
    await CASES[name]({ net, network, load, order });
    await load.drained();
    for (const node of net.nodes) await checkNoPenalty(node);
  },
});

export const backlog = backlogWith(BACKLOG_CASES);
