import { afterEach, expect, it } from 'vitest';
import { REGISTRY } from '../../src/node/base/common/injection-keys.js';
import { MembersService } from '../../src/node/members/members.service.js';
import { memberFolder, writeMembers } from '../support/members.js';
import { SimNetwork } from '../support/sim-network.js';
import { censor, ignoreClaims, leadOf } from './mining-faults.js';

const MEMBERS = ['alice', 'bob', 'carol'];
let net: SimNetwork;
/** The miner of each block found after the set-up. */
let found: string[];

afterEach(() => net.close());

/** Starts three members and a follower, and makes alice the mining member. All times in this file are virtual. */
async function start({ latencyMs = 1, idle = [] as string[] } = {}): Promise<void> {
  net = new SimNetwork({ settings: { NETWORK_NAME: 'members' } });
  net.setConditions({ latencyMs: [latencyMs, latencyMs] });
  found = [];
  for (const name of [...MEMBERS, 'follower']) {
    const folder = MEMBERS.includes(name) && { MEMBERS_FOLDER: memberFolder(net.directory, name) };
    const { miner } = await net.add(name, {
      bootstrap: MEMBERS.filter((other) => other !== name),
      autoMine: !idle.includes(name),
      isDurable: true,
      settings: { MEMBERS_LIST: writeMembers(net.directory, MEMBERS), ...folder },
    });
    miner.events.on('sealed', () => found.push(name));
  }
  await net.meshed();
  await net.inVersion(1);
  await net.pass(20_000);
  leadOf(net.node('alice')).claimRole();
  await net.pass(2_000);
  found = [];
}

const miners = (): unknown[] => [...new Set(net.nodes.map(({ app }) => app.get(MembersService).view().miner))];
const aheadMs = (): number => net.node('alice').chain.tip.time * 1000 - net.clock.nowMs();

/** Posts an entry, and returns the milliseconds until it is final on that node. */
async function write(name: string): Promise<number> {
  const startMs = net.clock.monotonicMs();
  await net.post(name, `written at ${startMs}`);
  await net.final([name]);
  return net.clock.monotonicMs() - startMs;
}

async function writeEverywhere(rounds: number, pauseMs: number): Promise<void> {
  for (let round = 0; round < rounds; round++) {
    for (const { config } of net.nodes) await net.post(config.node.nodeId, `round ${round}`);
    await net.pass(pauseMs);
  }
  await net.final();
}

it.each([1, 100])('one member mines the entries of all nodes, on links of %i ms', async (latencyMs) => {
  await start({ latencyMs });
  const { height } = net.node('bob').chain.tip;
  await writeEverywhere(40, 90);
  expect(new Set(found)).toEqual(new Set(['alice']));
  expect(found).toHaveLength(net.node('bob').chain.tip.height - height);
  expect(miners()).toEqual(['alice']);
  const metrics = await net.node('follower').app.get(REGISTRY).metrics();
  expect(metrics).toMatch(/minichain_member_mining\{member="alice".*\} 1/);
  expect(metrics).toMatch(/minichain_member_mining\{member="bob".*\} 0/);
});

it('a single writer does not wait for the previous block to become final, and many writers do', async () => {
  await start({ latencyMs: 50 });
  for (const text of ['one', 'two', 'three']) {
    await net.post('alice', text);
    await net.pass(5);
  }
  expect(found).toHaveLength(3);
  await net.final();
  // Finality stalls from here on.
  net.partitionSilently(['alice'], ['bob', 'carol', 'follower']);
  found = [];
  await net.clock.during('two entries are stored', net.node('alice').mempool.submitAll(['four', 'five']));
  for (const text of ['six', 'seven', 'eight']) {
    await net.pass(5);
    await net.post('alice', text);
  }
  expect(found).toHaveLength(1);
  await net.pass(250);
  expect(found).toHaveLength(2);
  expect(net.node('alice').mempool.size).toBe(0);
});

it.each([
  ['is killed', [], 'bob', () => net.kill('alice')],
  ['is cut off silently', [], 'bob', () => net.partitionSilently(['alice'], ['bob', 'carol', 'follower'])],
  ['is killed and its successor does not mine', ['bob'], 'carol', () => net.kill('alice')],
])('another member takes over within 1.5 s when the mining member %s', async (_, idle, successor, fail) => {
  await start({ idle });
  await fail();
  expect(await write('carol')).toBeLessThan(1_500);
  for (const name of ['bob', 'carol', 'follower']) expect(await write(name)).toBeLessThan(200);
  expect(new Set(found)).toEqual(new Set([successor]));
  net.heal();
  for (const name of net.dead) await net.restart(name);
  await net.final();
  await net.pass(20_000);
  expect(miners()).toEqual([successor]);
});

it('a follower mines when no member does, and waits only once', async () => {
  await start({ idle: ['bob', 'carol'] });
  await net.kill('alice');
  expect(await write('follower')).toBeGreaterThan(1_500);
  expect(await write('follower')).toBeLessThan(200);
});

it('a member that censors entries loses the role, and cannot keep reclaiming it', async () => {
  await start();
  censor(net.node('alice'));
  const slow: number[] = [];
  for (let round = 0; round < 6; round++) {
    leadOf(net.node('alice')).claimRole();
    await net.pass(50);
    const id = await net.post('carol', `unwanted ${round}`);
    let waitedMs = 0;
    // Alice keeps mining her own entries, so she does not appear silent.
    for (; !net.node('carol').chain.hasTransaction(id) && waitedMs < 10_000; waitedMs += 300) {
      await net.pass(150);
      await net.post('alice', `own ${round} ${waitedMs}`);
      await net.pass(150);
    }
    expect(waitedMs).toBeLessThan(4_000);
    if (waitedMs > 300) slow.push(round);
    await net.final();
  }
  expect(slow).toEqual([0, 1]);
});

it('a member that ignores claims still participates, but does not get the role', async () => {
  await start();
  ignoreClaims(net.node('carol'));
  await writeEverywhere(20, 90);
  expect(new Set(found)).toEqual(new Set(['alice', 'carol']));
  for (const id of net.acknowledged.keys()) expect(net.node('bob').chain.hasTransaction(id)).toBe(true);
  expect(leadOf(net.node('bob')).member).toBe('alice');
});

it('claims reach members that are not directly connected', async () => {
  await start();
  for (const [one, other] of [
    ['alice', 'bob'],
    ['alice', 'carol'],
    ['bob', 'carol'],
  ] as const) {
    net.node(one).peers.refuse(other);
  }
  leadOf(net.node('carol')).claimRole();
  await net.pass(100);
  await writeEverywhere(10, 90);
  expect(new Set(found)).toEqual(new Set(['carol']));
});

it('a request for blocks is served by any node, and does not move the role', async () => {
  await start();
  await net.mine('follower', 2);
  await net.final();
  await write('bob');
  expect(found).toEqual(['follower', 'follower', 'alice']);
});

it('block time stays within 60 s of the clock, at six blocks a second', async () => {
  await start();
  while (aheadMs() < 54_000) await net.mine('alice', 6);
  await net.final();
  let maxAheadMs = 0;
  net.node('alice').chain.events.on('tip', () => (maxAheadMs = Math.max(maxAheadMs, aheadMs())));
  for (let entry = 0; entry < 400; entry++) {
    if (entry === 300) found = [];
    await net.post('alice', `entry ${entry}`);
    await net.pass(30);
  }
  expect(maxAheadMs).toBeGreaterThan(56_000);
  expect(maxAheadMs).toBeLessThanOrEqual(60_000);
  expect(found.length).toBeGreaterThanOrEqual(16);
  expect(found.length).toBeLessThanOrEqual(20);
});

it('a chain that is far ahead of the clock keeps growing, slowly enough for the clock to catch up', async () => {
  await start();
  net.jumpClock('alice', -600_000);
  await net.mine('bob', 11);
  await net.final();
  await net.pass(2_000);
  const [before, startMs] = [net.node('alice').chain.tip.time, net.clock.monotonicMs()];
  found = [];
  for (let entry = 0; entry < 30; entry++) expect(await write('bob')).toBeLessThan(600);
  expect(new Set(found)).toEqual(new Set(['alice']));
  expect((net.node('alice').chain.tip.time - before) * 1000).toBeLessThan((net.clock.monotonicMs() - startMs) / 2);
});
