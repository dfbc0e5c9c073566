import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { MembersService } from '../../src/log/node/members/members.service.js';
import { SimNetwork } from '../support/sim-network.js';

const MEMBERS = ['alice', 'bob', 'carol'];
let net: SimNetwork;
/** The height after the founders' approvals. */
let start: number;

const members = (name: string): MembersService => net.node(name).app.get(MembersService);
const votesOf = (name: string): string => join(net.memberFolderOf(name), 'votes.json');
const alarms = (): string[] => net.nodes.flatMap(({ app }) => app.get(MembersService).alarms);

beforeEach(async () => {
  net = new SimNetwork({ settings: { NETWORK_NAME: 'members' } });
  await net.addMembers(MEMBERS);
  await net.meshed();
  await net.inVersion(1);
  start = net.nodes[0]!.chain.tip.height;
});

afterEach(() => net.close());

/** Posts an entry, and waits until it is final on these nodes. */
async function final(...names: readonly string[]): Promise<void> {
  const { height } = net.node(names[0]!).chain.tip;
  await net.post(names[0]!, `after block ${height}`);
  await net.until(`an entry is final for ${names.join(', ')}`, () =>
    names.every((name) => {
      const { finalBlock } = members(name);
      return finalBlock.height > height && finalBlock === net.node(name).chain.tip;
    }),
  );
}

it('a member without its vote record does not vote until both other members have returned its votes', async () => {
  await final(...MEMBERS);
  await net.kill('carol');
  await net.kill('bob');
  rmSync(votesOf('carol'));
  await net.restart('carol');
  await net.post('alice', 'waits');
  await net.pass(60_000);
  expect(members('carol').problem).toBe(
    'carol does not vote: its vote record is missing or old. It waits for bob to respond (see docs/log/recovery.md)',
  );
  expect(members('alice').finalBlock.height).toBe(start + 1);
  expect(members('alice').summary).toMatch(
    /^block \d is not final: bob cannot be reached since \d\d:\d\d UTC; carol has not voted$/,
  );
  await net.restart('bob');
  await final(...MEMBERS);
  expect([members('carol').problem, ...alarms()]).toEqual([undefined]);
});

it('a member restored from an old snapshot does not equivocate, even if it is isolated at first', async () => {
  await final(...MEMBERS);
  const { dataDir } = net.node('carol').config.node;
  await net.stop('carol');
  for (const path of [dataDir, net.memberFolderOf('carol')]) cpSync(path, `${path}.old`, { recursive: true });
  await net.restart('carol');
  await net.meshed();
  await final(...MEMBERS);
  await net.kill('carol');
  for (const path of [dataDir, net.memberFolderOf('carol')]) {
    rmSync(path, { recursive: true });
    cpSync(`${path}.old`, path, { recursive: true });
  }
  net.partition(['alice', 'bob'], ['carol']);
  await net.restart('carol');
  await net.mine('carol', 1);
  await net.pass(30_000);
  net.heal();
  await net.meshed();
  await final(...MEMBERS);
  expect(alarms()).toEqual([]);
});

it('setting the clock back neither hides a missing member nor reports the others as missing', async () => {
  await final(...MEMBERS);
  await net.pass(130_000);
  await net.kill('bob');
  net.jumpClock('alice', -3_600_000);
  for (let step = 0; step < 13; step++) {
    await net.pass(10_000);
    expect(members('alice').summary).not.toMatch(/alice|carol/);
  }
  expect(members('alice').summary).toContain('bob cannot be reached');
});

it('members that have all lost a final block report it, and resume only when all delete their records', async () => {
  const paths = net.nodes.map(({ config }) => config.node.dataDir);
  for (const name of MEMBERS) await net.stop(name);
  for (const path of paths) cpSync(path, `${path}.old`, { recursive: true });
  for (const name of MEMBERS) await net.restart(name);
  await final(...MEMBERS);
  const { hash } = members('alice').finalBlock;
  for (const name of MEMBERS) await net.stop(name);
  for (const path of paths) {
    rmSync(path, { recursive: true });
    cpSync(`${path}.old`, path, { recursive: true });
  }
  for (const name of MEMBERS) await net.restart(name);
  await net.post('alice', 'waits');
  await net.pass(60_000);
  expect(members('alice').summary).toBe(
    `block ${start} is final; this node lacks block ${hash}, which the members have voted for. If all members were restored from older backups, nobody has it: see docs/log/recovery.md`,
  );
  for (const name of MEMBERS) await net.stop(name);
  for (const name of MEMBERS) rmSync(votesOf(name));
  for (const name of MEMBERS) await net.restart(name);
  await final(...MEMBERS);
  await net.signed();
  expect(alarms()).toEqual([]);
});
