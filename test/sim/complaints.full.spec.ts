import { afterEach, expect, it } from 'vitest';
import { REGISTRY } from '../../src/node/base/common/injection-keys.js';
import type { Complaint, Members } from '../../src/log/node/members/members-schemas.js';
import { membershipOf } from '../support/members.js';
import { ScriptedPeer, serving } from '../support/scripted-peer.js';
import { SimNetwork } from '../support/sim-network.js';
import { addressOf } from '../support/sim-node.js';
import { SimMemberMesh, membersOf } from './proposer/network.js';

let net: SimNetwork;
let network: SimMemberMesh;

afterEach(() => net.close());

async function start(): Promise<void> {
  net = new SimNetwork({ seed: 1, settings: { NETWORK_NAME: 'members', BLOCKCHAIN_FAST_BLOCKS: 'true' } });
  net.setConditions({ latencyMs: [10, 10] });
  network = await SimMemberMesh.start({ net, names: ['a', 'b', 'c', 'd', 'follower'] });
}

/** Connects a peer without a key, and returns a function with which it reports overdue entries. */
async function connectShop(member: string): Promise<() => void> {
  const { chain } = net.node(member);
  const peer = new ScriptedPeer(net.net, 'shop', serving(chain));
  peer.dial(addressOf(member));
  peer.sayHello(chain.genesis, chain.tip, { features: ['finality', 'member-versions', 'proposer'] });
  await net.until('the peer is connected', () => peer.count('votes') > 0);
  const value = { heartbeat: undefined, links: undefined, hasOverdueEntries: true };
  return () => peer.session.notify({ $case: 'presence', value });
}

/** Posts two entries a second, and returns the proposers in the order of their terms. */
async function writeFor(seconds: number, beforeEach?: () => void): Promise<string[]> {
  const proposers = [network.proposer];
  for (let entry = 0; entry < 2 * seconds; entry++) {
    beforeEach?.();
    await network.write('b', 900);
    if (network.proposer !== proposers.at(-1)) proposers.push(network.proposer);
    await net.pass(500);
  }
  return proposers;
}

async function complaintsAt(name: string): Promise<Record<string, Complaint>> {
  const response = await net.node(name).app.inject({ method: 'GET', url: '/members' });
  const { members } = response.json<Members>();
  return Object.fromEntries(members.flatMap((member) => (member.complaint ? [[member.name, member.complaint]] : [])));
}

async function secondsOf(member: string, source: string): Promise<number> {
  const metrics = await net.node('follower').app.get(REGISTRY).metrics();
  const series = `^minichain_member_complaint_seconds_total\\{member="${member}",source="${source}".*\\} (.+)$`;
  return Number(new RegExp(series, 'm').exec(metrics)?.[1]);
}

it('a report that a follower does not repeat expires', async () => {
  await start();
  const { proposer } = network;
  const report = await connectShop(proposer);
  report();
  await writeFor(2);
  expect(Object.keys(await complaintsAt('follower'))).toEqual([proposer]);
  await writeFor(8);
  expect(await complaintsAt('follower')).toEqual({});
  expect(await writeFor(15)).toHaveLength(1);
});

it('a follower repeats its report for as long as its entries are overdue', async () => {
  await start();
  const withEntries = new Set(['newTransactions', 'transactions', 'mempool']);
  network.tap = (body, from) => (from === 'follower' && withEntries.has(body.$case) ? undefined : body);
  await net.post('follower', 'never arrives');
  await writeFor(4);
  const complaints = await complaintsAt('a');
  expect(Object.values(complaints).map(({ follower }) => follower)).toEqual(Array(4).fill('follower'));
  await writeFor(12);
  expect(await complaintsAt('a')).toEqual(complaints);
});

it('a member that complains for a follower keeps its turn as proposer', async () => {
  await start();
  const { proposer, successors } = network;
  const proposers = await writeFor(40, await connectShop(proposer));
  expect(proposers.slice(0, 5)).toEqual([proposer, ...successors, proposer]);
  const losses = net.nodes.flatMap((node) => membersOf(node).members()).flatMap(({ lostRole }) => lostRole ?? []);
  expect(losses).toEqual([]);
});

it('every node says who complains and for whom, and counts the time', async () => {
  await start();
  await writeFor(3, await connectShop('c'));
  const text = 'c complains for its follower shop that entries are overdue';
  for (const name of ['a', 'c', 'follower']) {
    expect(await complaintsAt(name)).toEqual({ c: { since: expect.any(String), follower: 'shop', text } });
  }
  expect(await secondsOf('c', 'follower')).toBeGreaterThan(2);
  expect([await secondsOf('c', 'own'), await secondsOf('a', 'follower')]).toEqual([0, 0]);
});

it("a member's own complaint takes precedence over that of its follower", async () => {
  await start();
  const report = await connectShop('c');
  await writeFor(1, report);
  Object.defineProperty(membershipOf(net.node('c')).voting.rule.entries, 'isMempoolOverdue', { value: true });
  await writeFor(1, report);
  expect(await complaintsAt('a')).toMatchObject({
    c: { follower: null, text: 'c complains that entries are overdue' },
  });
  expect(await secondsOf('c', 'own')).toBeGreaterThan(0);
});
