import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { MembersService } from '../../src/log/node/members/members.service.js';
import { membershipOf } from '../support/members.js';
import { SimNetwork } from '../support/sim-network.js';

const MEMBERS = ['alice', 'bob', 'carol'];
let net: SimNetwork;
/** The height after the founders' approvals. */
let start: number;

const members = (name: string): MembersService => net.node(name).app.get(MembersService);
/** Returns the final height relative to `start`. */
const finalHeight = (name: string): number => members(name).finalBlock.height - start;

beforeEach(async () => {
  net = new SimNetwork({ settings: { NETWORK_NAME: 'members' } });
  await net.addMembers(MEMBERS);
  await net.meshed();
  await net.inVersion(1);
  start = net.nodes[0]!.chain.tip.height;
});

afterEach(() => net.close());

/** Waits until all entries are final on these nodes. */
async function final(...names: readonly string[]): Promise<void> {
  await net.final(names);
  for (const name of names) expect(finalHeight(name)).toBeGreaterThan(0);
}

it('a posted entry becomes final on all nodes without further blocks', async () => {
  await net.post('alice', 'Hello');
  await final(...MEMBERS);
  expect(net.nodes.map(({ chain }) => chain.tip.height - start)).toEqual([1, 1, 1]);
});

it('no node follows a member that rewrites the log with more work, and that member returns to the final chain', async () => {
  const id = await net.post('alice', 'paid');
  await final(...MEMBERS);
  net.partition(['alice', 'bob'], ['carol']);
  await net.post('alice', 'more');
  await final('alice', 'bob');
  await net.mine('carol', 30);
  expect(finalHeight('carol')).toBe(1);
  const { height, hash } = net.node('alice').chain.tip;
  net.heal();
  await final(...MEMBERS);
  expect(net.node('carol').chain.tip.height).toBeLessThan(30);
  for (const { chain } of net.nodes) expect(chain.nodeAt(height)?.hash).toBe(hash);
  for (const { chain } of net.nodes) expect(chain.entries.find(id)).toBeDefined();
});

it('votes are on disk before they are sent, and a member that lost them first queries two other members', async () => {
  const path = join(net.memberFolderOf('alice'), 'votes.json');
  const late: unknown[] = [];
  const watch = (): unknown =>
    members('alice').events.on('votes', (votes) => {
      const kept = readFileSync(path, 'utf8');
      late.push(...votes.filter(({ signature }) => !kept.includes(signature)));
    });
  watch();
  await net.post('alice', 'Hello');
  await final(...MEMBERS);
  expect(late).toEqual([]);
  await net.kill('alice');
  rmSync(path);
  net.partition(['alice', 'bob'], ['carol']);
  await net.restart('alice');
  await net.post('bob', 'more');
  await net.pass(60_000);
  expect([!membershipOf(net.node('alice')).rebuild.isComplete, finalHeight('bob')]).toEqual([true, 1]);
  net.heal();
  await final(...MEMBERS);
  expect(finalHeight('bob')).toBe(2);
});

it('a tie is resolved without another block', async () => {
  net.partition(['alice'], ['bob'], ['carol']);
  await net.mine('alice', 1);
  await net.mine('bob', 1);
  net.heal();
  await final(...MEMBERS);
  await net.pass(60_000);
  expect(net.nodes.map(({ chain }) => chain.tip.height - start)).toEqual([1, 1, 1]);
});

it('a node that joins selects its tip once per batch of blocks, not once per block', async () => {
  await net.addMember('dave', { key: null, bootstrap: MEMBERS });
  await net.inVersion(1);
  net.partition(MEMBERS, ['dave']);
  await net.mine('alice', 150);
  await net.final(MEMBERS);
  const follow = vi.spyOn(net.node('dave').chain.branches, 'follow');
  net.heal();
  await final(...MEMBERS, 'dave');
  expect(follow.mock.calls.length).toBeLessThan(75);
});

it('a pinned block that contradicts a final block raises an alarm', async () => {
  await net.post('alice', 'Hello');
  await final(...MEMBERS);
  const wrong = `1=${'ab'.repeat(32)}`;
  await net.addMember('dave', { key: null, bootstrap: MEMBERS, settings: { BLOCKCHAIN_CHECKPOINTS: wrong } });
  await net.until('dave raises an alarm', () => members('dave').alarms.length > 0);
  expect(members('dave').alarms[0]).toMatch(
    /^a pinned block of this node \(blockchain\.checkpoints\) contradicts the members: /,
  );
});

it("two nodes with one key can split three members, who then name the key's owner and raise an alarm", async () => {
  await net.addMember('twin', { key: 'alice', bootstrap: MEMBERS });
  await net.post('bob', 'for all');
  await final(...MEMBERS, 'twin');
  // A node that sees unknown votes by its own key stops voting until the other members have responded.
  await net.pass(1_000);
  await net.until('both vote', () =>
    ['alice', 'twin'].every((name) => membershipOf(net.node(name)).rebuild.isComplete),
  );
  const sides = [
    ['alice', 'bob'],
    ['twin', 'carol'],
  ];
  net.partition(...sides);
  for (const side of sides) {
    await net.post(side[1]!, `for ${side.join(' ')}`);
    await final(...side);
  }
  // One side advances several rounds, and then a restart clears every node's memory.
  for (const text of ['one', 'two', 'three']) {
    await net.post('bob', text);
    await net.pass(5_000);
  }
  for (const name of sides.flat()) await net.kill(name);
  for (const name of sides.flat()) await net.restart(name);
  net.heal();
  const hasAlarm = (name: string, text: string): boolean => members(name).alarms.some((alarm) => alarm.includes(text));
  for (const text of ['alice has signed two votes that contradict each other', 'contradicts the final block'])
    await net.until(`all report that ${text}`, () => ['bob', 'carol'].every((name) => hasAlarm(name, text)));
  await net.pass(60_000);
  expect(net.contradictions).not.toEqual([]);
  expect(net.violations).toEqual([]);
});

it('no member returns to blocks from the future after a fast clock is corrected', async () => {
  net.jumpClock('carol', 3 * 3_600_000);
  await net.mine('carol', 1);
  const [future] = [net.node('carol').chain.tip];
  await net.pass(5_000);
  net.jumpClock('carol', -3 * 3_600_000);
  await net.post('alice', 'Hello');
  await final(...MEMBERS);
  await net.pass(60_000);
  for (const { chain } of net.nodes) expect(chain.tip.hash).not.toBe(future.hash);
});

it('a member that lost its votes stays on its chain until others respond, even if a stored branch has more work', async () => {
  await net.post('bob', 'for all');
  await final(...MEMBERS);
  net.partition(['alice'], ['bob', 'carol']);
  await net.post('bob', 'paid');
  await final('bob', 'carol');
  await net.mine('alice', 30);
  net.heal();
  await final(...MEMBERS);
  const { hash } = net.node('alice').chain.tip;
  await net.kill('alice');
  rmSync(join(net.memberFolderOf('alice'), 'votes.json'));
  net.partition(['alice'], ['bob', 'carol']);
  await net.restart('alice');
  await net.pass(5_000);
  expect([net.node('alice').chain.tip.hash, members('alice').finalBlock.hash]).toEqual([hash, hash]);
});
