import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { MembersService } from '../../src/log/node/members/members.service.js';
import { DATABASE } from '../../src/node/base/common/injection-keys.js';
import type { Database } from '../../src/node/base/storage/database.js';
import { openPastVotes } from '../../src/log/node/members/record/past-votes.store.js';
import { openSaveCounter } from '../../src/log/node/members/record/save-counter.store.js';
import { VoteFile, type KeptVotes } from '../../src/log/node/members/record/vote-file.js';
import { HealthService } from '../../src/node/api/ops/health.service.js';
import { membershipOf, writeMembers } from '../support/members.js';
import { DISK_FAULTS, type SimDisk } from '../support/sim-disk.js';
import { SimNetwork } from '../support/sim-network.js';
import { watchDisk } from './disk-watch.js';

const MEMBERS = ['acme', 'bolt', 'corp'];
const MONTH_MS = 30 * 86_400_000;
let net: SimNetwork;
/** The height after the founders' approvals. */
let start: number;
/** The disk of the member bolt. */
let disk: SimDisk;

const members = (name: string): MembersService => net.node(name).app.get(MembersService);
/** Returns the final height relative to `start`. */
const finalHeight = (name: string): number => members(name).finalBlock.height - start;
const reasons = (name: string): string[] => membershipOf(net.node(name)).obstacles.all.map(({ reason }) => reason);
const warnings = (name: string): string => net.node(name).app.get(HealthService).warnings().join('\n');

beforeEach(async () => {
  net = new SimNetwork({ settings: { NETWORK_NAME: 'members', BLOCKCHAIN_MAX_REORG_DEPTH: '6' } });
  disk = net.simulateDisk('bolt', net.createMemberFolder('bolt'));
  writeMembers(net.directory, MEMBERS);
  for (const name of MEMBERS) {
    await net.addMember(name, { bootstrap: MEMBERS, ...(name === 'bolt' && { dialect: watchDisk(net, name, disk) }) });
  }
  await net.meshed();
  await net.inVersion(1);
  start = net.nodes[0]!.chain.tip.height;
  await net.post('acme', 'first');
  await net.final();
  await net.signed();
});

afterEach(() => net.close());

it.each(DISK_FAULTS)(
  'with the fault "%s", a member stops voting, reports why, and resumes by itself',
  async (fault) => {
    await net.stop('corp');
    // After a pause, the first save of the record also writes to the database.
    await net.pass(1_000);
    const stop = net.node('bolt').chain.events.on('committed', () => (disk.fault = fault));
    await net.post('acme', 'pay 100 to X');
    await net.pass(200_000);
    stop();
    expect([finalHeight('acme'), finalHeight('bolt')]).toEqual([1, 1]);
    expect(warnings('bolt')).toMatch(/^members: bolt does not vote: .* cannot be written \(.*simulated disk fault\)/);
    expect(members('acme').summary).toMatch(/^block \d is not final: corp cannot be reached .*; bolt has not voted$/);
    expect(members('acme').health).toMatchObject({
      state: 'no-quorum',
      text: expect.stringContaining('bolt is reachable but cannot vote'),
    });
    disk.fault = undefined;
    await net.final(undefined, 5_000);
    await net.signed();
    expect([reasons('bolt'), net.violations]).toEqual([[], []]);
  },
);

it('a member that restarts after a failed sync makes its record durable before it relays the votes in it', async () => {
  disk.fault = 'record: sync fails';
  await net.post('acme', 'pay 100 to X');
  await net.until('bolt has tried to vote', () => reasons('bolt').includes('disk'));
  await net.pass(5_000);
  await net.kill('bolt');
  disk.fault = undefined;
  await net.restart('bolt');
  await net.final();
  expect(net.violations).toEqual([]);
});

it('a final block survives a power cut at a member that only voted for it', async () => {
  await net.stop('corp');
  const id = await net.post('acme', 'pay 100 to X');
  await net.until('the entry is final', () => finalHeight('acme') === 2);
  const loseUnsynced = disk.cutPower();
  for (const name of ['acme', 'bolt']) await net.kill(name);
  loseUnsynced();
  await net.restart('bolt');
  expect([net.node('bolt').chain.entries.find(id) !== undefined, net.violations]).toEqual([true, []]);
});

it.each([
  ['a save counter', (record: string) => record],
  ['no save counter', (record: string) => record.replaceAll(/,"saves":\d+/g, '')],
])('a member with an old record that has %s keeps the final block of its database', async (_, edit) => {
  await net.stop('corp');
  const path = join(net.memberFolderOf('bolt'), 'votes.json');
  const record = readFileSync(path, 'utf8');
  await net.post('acme', 'pay 100 to X');
  await net.final();
  const { hash } = members('bolt').finalBlock;
  for (const name of ['acme', 'bolt']) await net.stop(name);
  writeFileSync(path, edit(record));
  await net.restart('corp');
  await net.mine('corp', 3);
  await net.restart('bolt');
  await net.pass(60_000);
  expect([members('bolt').finalBlock.hash, reasons('bolt')]).toEqual([hash, ['record']]);
  await net.restart('acme');
  await net.post('corp', 'later');
  await net.final();
  expect([net.contradictions, net.violations]).toEqual([[], []]);
});

it('the database counts the first save after a pause at once, and the rest of the round in one commit', async () => {
  await net.pass(1_000);
  const database = net.node('bolt').app.get<Database>(DATABASE);
  const [counter, { voting }] = [openSaveCounter(database), membershipOf(net.node('bolt'))];
  const { id } = membershipOf(net.node('bolt')).version;
  const pastVotes = openPastVotes(database, id, net.node('bolt').chain.genesis.hash);
  const written = (): unknown[] => [counter.load(), pastVotes.lastFinal()[0]?.round];
  const [saves, round] = [counter.load(), voting.finalRound];
  const atFinal: unknown[] = [];
  members('bolt').events.on('stepped', () => {
    if (voting.finalRound > round && atFinal.length === 0) atFinal.push(...written());
  });
  await net.post('acme', 'pay 100 to X');
  await net.final();
  await net.pass(1_000);
  const record = new VoteFile(join(net.memberFolderOf('bolt'), 'votes.json')).load(net.node('bolt').chain.genesis.hash);
  expect(atFinal).toEqual([saves + 1, round]);
  expect(written()).toEqual([(record as KeptVotes).saves, voting.finalRound]);
});

it('max_reorg_depth does not keep members from agreeing', async () => {
  await net.stop('corp');
  net.partition(['acme'], ['bolt']);
  await net.mine('acme', 8);
  await net.mine('bolt', 10);
  net.heal();
  await net.final();
  expect(finalHeight('acme')).toBe(11);
});

it('members do not prepare blocks that are too far ahead of their clocks', async () => {
  net.partition(['acme'], ['bolt'], ['corp']);
  net.jumpClock('acme', MONTH_MS);
  await net.stop('bolt');
  await net.mine('acme', 1);
  net.jumpClock('acme', -MONTH_MS);
  const future = net.node('acme').chain.tip.hash;
  const cast: string[] = [];
  members('acme').events.on('votes', (votes) => cast.push(...votes.map(({ hash }) => hash)));
  expect(reasons('acme')).toEqual(['future-block']);
  // Mines two blocks, because with equal work the smaller hash would decide whether acme leaves its block.
  await net.mine('corp', 2);
  net.heal();
  await net.until('a block is final', () => finalHeight('acme') > 1);
  expect(cast).not.toEqual([]);
  expect(cast).not.toContain(future);
});

it('every node reports final blocks from the future as the reason why the chain has stopped', async () => {
  for (const name of ['acme', 'bolt']) net.jumpClock(name, MONTH_MS);
  await net.mine('acme', 7);
  await net.final(['acme', 'bolt']);
  for (const name of ['acme', 'bolt']) net.jumpClock(name, -MONTH_MS);
  await net.pass(10_000);
  expect(warnings('acme')).toMatch(/members: final block \d is from the future \(\d{4}-/);
  expect(members('corp').summary).toContain('a block that the other members follow is from the future');
});

it('after a contradiction a member casts no votes and serves no proofs, even after a restart', async () => {
  net.partition(['acme', 'bolt'], ['corp', 'twin']);
  for (const name of ['acme', 'bolt']) await net.stop(name);
  cpSync(net.memberFolderOf('acme'), net.createMemberFolder('twin', 'acme'), { recursive: true });
  for (const name of ['acme', 'bolt']) await net.restart(name);
  await net.addMember('twin', { key: 'acme', bootstrap: MEMBERS });
  const id = await net.post('bolt', 'one');
  await net.post('corp', 'other');
  await net.final(['acme', 'bolt']);
  await net.final(['corp', 'twin']);
  net.heal();
  await net.until('bolt detects the contradiction', () => reasons('bolt').includes('contradiction'));
  net.partition(['acme'], ['bolt'], ['corp', 'twin']);
  await net.kill('bolt');
  const { app } = await net.restart('bolt');
  const cast: unknown[] = [];
  members('bolt').events.on('votes', (votes) => cast.push(...votes));
  expect(members('bolt').alarms[0]).toContain('contradicts the final block');
  net.heal();
  await net.mine('bolt', 1);
  await net.pass(60_000);
  expect(cast).toEqual([]);
  expect(members('bolt').summary).toMatch(/^the log is split/);
  expect(members('bolt').health?.state).toBe('split');
  expect(warnings('bolt')).toMatch(/^members: other members made block .*\nmembers: acme has signed two votes/);
  for (const format of ['tlog', 'json']) {
    const response = await app.inject(`/transactions/${id}/proof?format=${format}`);
    expect([response.statusCode, response.json()]).toMatchObject([409, { code: 'log-split' }]);
  }
  const query = { key: 'shipment/4711' };
  const refusal = await app.inject({ method: 'POST', url: '/history/proofs', payload: query });
  expect([refusal.statusCode, refusal.json()]).toMatchObject([409, { code: 'log-split' }]);
  const { gate, voting } = membershipOf(net.node('bolt'));
  const statement = {
    requestId: id,
    query,
    before: { height: 2, index: 1 },
    time: 0,
    listVersion: 1,
    count: 0,
    sha256: id,
  };
  expect(gate.isOpen(voting.state)).toBe(false);
  expect(gate.signHistoryRequest({ query, nonce: '00'.repeat(16) }, voting.state)).toBeUndefined();
  expect(gate.signHistoryStatement(statement, voting.state)).toBeUndefined();
});
