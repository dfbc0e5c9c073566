import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { afterEach, expect, it } from 'vitest';
import {
  missingSigners,
  recoveredVersion,
  type RecoveryPlan,
} from '../../src/log/consensus/membership/recovery-plan.js';
import { versionOf, versionZero, type ListedMember } from '../../src/log/consensus/membership/version.js';
import { publicKeyLine } from '../../src/consensus/ssh-signature.js';
import { parseConfig } from '../../src/node/base/config/load-config.js';
import type { NodeConfig } from '../../src/node/base/config/node-config.js';
import { MembersService } from '../../src/log/node/members/members.service.js';
import { readPlan, writePlan } from '../../src/log/node/maintenance/recover/plan-file.js';
import {
  installRecovery,
  planRecovery,
  reviewRecovery,
  signRecovery,
} from '../../src/log/node/maintenance/recover/recover-members.js';
import type { RecoveryRequest } from '../../src/log/node/maintenance/recover/recover-members.js';
import { runCli } from '../../src/run-cli.js';
import { run } from '../support/cli-rig.js';
import { testKey } from '../support/signing.js';
import { SimNetwork } from '../support/sim-network.js';

const THREE = ['acme', 'bolt', 'corp'];
const NETWORK = { NETWORK_NAME: 'members' };
let net: SimNetwork;

const line = (key: string, options = ''): string =>
  `${key.split('-')[0]} ${options}${publicKeyLine(testKey(key).publicKey)}\n`;
const listed = (name: string, key = name): ListedMember => ({
  name,
  key: Buffer.from(testKey(key).publicKey).toString('hex'),
});
const pathOf = (...parts: readonly string[]): string => join(net.directory, ...parts);
const members = (node: string): MembersService => net.node(node).app.get(MembersService);
const namesOf = (list: readonly ListedMember[]): string[] => list.map(({ name }) => name);

/** The environment of the commands that run while the node is stopped. */
function envOf(node: string): Record<string, string> {
  const folder = net.memberFolderOf(node);
  const member = { MEMBERS_LIST: pathOf(`${node}.txt`), ...(existsSync(folder) && { MEMBERS_FOLDER: folder }) };
  const settings = {
    ...NETWORK,
    ...member,
    NODE_NODE_ID: node,
    NODE_DATA_DIR: pathOf(node),
    BLOCKCHAIN_DIFFICULTY: '0',
  };
  return Object.fromEntries(Object.entries(settings).map(([name, value]) => [`MINICHAIN_${name}`, value]));
}

const configOf = (node: string): NodeConfig => parseConfig({ env: envOf(node) });

async function add(node: string, keys: readonly string[], key: string | null = node): Promise<void> {
  writeFileSync(pathOf(`${node}.txt`), keys.map((one) => line(one)).join(''));
  await net.addMember(node, { key, list: pathOf(`${node}.txt`), bootstrap: keys, settings: NETWORK });
}

async function found(keys: readonly string[]): Promise<void> {
  net = new SimNetwork();
  for (const key of keys) await add(key, keys);
  await net.inVersion(1);
}

async function stop(...nodes: readonly string[]): Promise<void> {
  for (const node of nodes) await net.stop(node);
}

/** Creates a plan on the first node, and has all nodes sign it in the given order. */
async function signed(request: RecoveryRequest, ...nodes: readonly [string, ...string[]]): Promise<RecoveryPlan> {
  let plan = await planRecovery(configOf(nodes[0]), request, Math.floor(net.clock.nowMs() / 1000));
  for (const node of nodes) plan = readPlan(writePlan(await signRecovery(configOf(node), plan)));
  return plan;
}

async function resume(plan: RecoveryPlan, ...nodes: readonly [string, ...string[]]): Promise<void> {
  for (const node of nodes) await installRecovery(configOf(node), plan);
  for (const node of nodes) await net.restart(node);
  await net.post(nodes[0], 'after the recovery');
  await net.inVersion(recoveredVersion(plan).number, nodes);
  await net.signed();
  expect(nodes.flatMap((node) => members(node).alarms)).toEqual([]);
}

afterEach(() => net.close());

it('recovers from version 0, and a follower installs the plan too', async () => {
  net = new SimNetwork();
  const five = [...THREE, 'dora', 'erin'];
  for (const key of five.slice(0, 4)) await add(key, five);
  await add('watcher', five, null);
  await net.post('acme', 'in version 0');
  await net.final();
  await stop(...five.slice(0, 4), 'watcher');
  const plan = await signed({ without: ['corp', 'dora', 'erin'] }, 'acme', 'bolt');
  expect(recoveredVersion(plan).past.map(namesOf)).toEqual([five]);
  await resume(plan, 'acme', 'bolt', 'watcher');
  expect(members('watcher').memberNames).toEqual(['acme', 'bolt']);
  expect(net.violations).toEqual([]);
});

it('releases two members that lost their records and wait for a member that is gone', async () => {
  await found([...THREE, 'dora']);
  await stop(...THREE);
  for (const name of ['acme', 'bolt']) {
    rmSync(pathOf('keys', name, 'votes.json'));
    await net.restart(name);
  }
  await net.until('acme waits for corp', () => members('acme').problem?.includes('for corp to respond') === true);
  await stop('acme', 'bolt', 'dora');
  await resume(await signed({ without: ['corp'] }, 'dora', 'acme', 'bolt'), 'acme', 'bolt', 'dora');
  expect([members('acme').problem, members('bolt').problem]).toEqual([undefined, undefined]);
});

it('a signer with a later version and a higher final block amends the plan, which voids earlier signatures', async () => {
  await found([...THREE, 'dora']);
  await stop('acme');
  const file = THREE.map((key) => line(key)).join('') + line('dora', 'valid-before="20260101Z" ');
  for (const node of ['bolt', 'corp', 'dora']) writeFileSync(pathOf(`${node}.txt`), file);
  await net.inVersion(2);
  await stop('bolt', 'corp', 'dora');
  const first = await signed({ without: ['corp', 'dora'] }, 'acme');
  expect((await reviewRecovery(configOf('bolt'), first)).amendments).toEqual(['later-versions', 'higher-final-block']);
  const amended = await signRecovery(configOf('bolt'), first);
  expect(namesOf(missingSigners(amended))).toEqual(['acme']);
  expect((await reviewRecovery(configOf('acme'), amended)).unknownVersions).toMatchObject([{ number: 2 }]);
  await resume(await signRecovery(configOf('acme'), amended), 'acme', 'bolt');
  expect(net.violations).toEqual([]);
});

it('keeps the lists of a losing branch, whose node fetches the chosen one although it has less work', async () => {
  await found(THREE);
  const fork = members('acme').finalBlock.height;
  await stop('bolt');
  cpSync(pathOf('bolt'), pathOf('twin'), { recursive: true });
  cpSync(pathOf('keys/bolt'), pathOf('keys/twin'), { recursive: true });
  net.partition(['acme', 'bolt'], ['corp', 'twin']);
  await net.restart('bolt');
  await add('twin', THREE, 'bolt');
  await net.post('acme', 'chosen');
  await net.final(['acme', 'bolt']);
  const file = line('acme', 'valid-before="20260101Z" ') + line('bolt') + line('corp');
  for (const node of ['corp', 'twin']) writeFileSync(pathOf(`${node}.txt`), file);
  await net.inVersion(2, ['corp', 'twin']);
  const dropped = await net.post('corp', 'losing');
  await net.mine('corp', 10);
  await net.final(['corp', 'twin']);
  const losingHeight = members('corp').finalBlock.height;
  const at = members('acme').finalBlock.hash;
  await stop(...THREE, 'twin');
  net.heal();
  const { losses } = await reviewRecovery(configOf('corp'), await signed({ at, without: ['bolt'] }, 'acme'));
  // Two approvals and one post.
  expect(losses).toEqual({ kind: 'dropped', from: fork + 1, to: losingHeight, entries: 3 });
  await expect(signed({ without: ['bolt'] }, 'acme', 'corp')).rejects.toThrow('contradict each other');
  const plan = await signed({ at, without: ['bolt'] }, 'acme', 'corp', 'acme');
  expect(recoveredVersion(plan).past.map(namesOf)).toEqual([['bolt', 'corp']]);
  await resume(plan, 'acme', 'corp');
  expect(net.node('acme').chain.entries.find(dropped)).toBeDefined();
  // The twin's abandoned version has the same number as the recovery.
  await net.restart('twin');
  await net.until('the twin warns', () => members('twin').warnings.join().includes('install their file here too'));
});

it('members that restored backups from before their version resume at a stored block', async () => {
  net = new SimNetwork();
  for (const key of ['acme', 'bolt']) await add(key, ['acme', 'bolt']);
  await net.inVersion(1);
  await stop('acme', 'bolt');
  for (const node of ['acme', 'bolt']) {
    net.eraseDisk(node);
    await net.restart(node);
    await net.stop(node);
  }
  await expect(signed({ without: ['bolt'] }, 'acme')).rejects.toThrow('lacks its final block');
  await resume(await signed({ at: '0' }, 'acme', 'bolt'), 'acme', 'bolt');
});

it('a sole member replaces its lost key', async () => {
  await found(['acme']);
  await stop('acme');
  rmSync(pathOf('keys/acme'), { recursive: true });
  net.createMemberFolder('acme', 'acme-2');
  await expect(signed({ without: ['acme'] }, 'acme')).rejects.toThrow('no member would remain');
  await expect(signed({ add: [listed('acme')] }, 'acme')).rejects.toThrow('was used before');
  await resume(await signed({ add: [listed('acme', 'acme-2')] }, 'acme'), 'acme');
});

it('a member without a vote record can install a plan, and installing again completes an interrupted installation', async () => {
  await found(THREE);
  await stop(...THREE);
  rmSync(pathOf('keys/bolt/votes.json'));
  const plan = await signed({ without: ['corp'] }, 'acme', 'bolt');
  // This directory blocks writing the vote record, but not the versions file.
  mkdirSync(pathOf('keys/acme/votes.json.new'));
  await expect(installRecovery(configOf('acme'), plan)).rejects.toThrow('EISDIR');
  rmSync(pathOf('keys/acme/votes.json.new'), { recursive: true });
  // A node that fails to start keeps its lock until the process ends, so a copy is started.
  cpSync(pathOf('acme'), pathOf('copy'), { recursive: true });
  await expect(add('copy', THREE, null)).rejects.toThrow('was interrupted');
  await resume(plan, 'acme', 'bolt');
});

it('installing twice keeps the votes, and older plans are refused', async () => {
  await found(THREE);
  await stop(...THREE);
  const outrun = await signed({ without: ['corp'] }, 'acme', 'bolt');
  for (const node of THREE) await net.restart(node);
  await net.post('acme', 'the quorum was not lost after all');
  await net.final();
  await stop(...THREE);
  await expect(installRecovery(configOf('acme'), outrun)).rejects.toThrow("older than this node's final block");
  const plan = await signed({ without: ['corp'] }, 'acme', 'bolt');
  await resume(plan, 'acme', 'bolt');
  await stop('acme');
  const record = readFileSync(pathOf('keys/acme/votes.json'), 'utf8');
  expect(await installRecovery(configOf('acme'), plan)).toEqual({ kind: 'unchanged' });
  expect(readFileSync(pathOf('keys/acme/votes.json'), 'utf8')).toBe(record);
  await expect(installRecovery(configOf('acme'), outrun)).rejects.toThrow('older than the recovery');
  await expect(signRecovery(configOf('acme'), plan)).rejects.toThrow('already installed');
});

it('refuses a running node, a missing signature, a changed plan and another network', async () => {
  await found(THREE);
  await expect(signed({ without: ['corp'] }, 'acme')).rejects.toThrow('in use');
  await stop(...THREE);
  await expect(signed({ without: ['dora'] }, 'acme')).rejects.toThrow('dora is not a member');
  await expect(signed({ before: '0' }, 'acme')).rejects.toThrow('genesis cannot be dropped');
  await expect(signed({ at: '99' }, 'acme')).rejects.toThrow('has no block 99');
  await expect(planRecovery(configOf('acme'), { at: '1' }, 1)).rejects.toThrow('is from the future');
  const plan = await signed({ without: ['corp'] }, 'acme');
  const bolt = configOf('bolt');
  await expect(installRecovery(bolt, plan)).rejects.toThrow('lacks the signature of bolt');
  const changes: Partial<RecoveryPlan>[] = [{ without: [] }, { add: [listed('dora')] }, { time: plan.time + 1 }];
  for (const change of changes) await expect(signRecovery(bolt, { ...plan, ...change })).rejects.toThrow('was changed');
  expect(() => readPlan(writePlan(plan).replace('"add"', '"past": [], "add"'))).toThrow('is not a plan');
  const versions = [versionZero('ab'.repeat(32), [listed('bolt')])] as const;
  await expect(signRecovery(bolt, { ...plan, versions, signatures: [] })).rejects.toThrow('another network');
});

it('the command signs only after confirmation, and warns about lists that the node never had', async () => {
  await found(THREE);
  await stop(...THREE);
  const path = pathOf('our plan.json');
  const argv = ['member', 'recover', '--without', 'corp', '--out', path];
  const refused = await run(argv, { env: envOf('acme'), stdin: 'yes\n' });
  expect(refused).toMatchObject({ code: 1, err: expect.stringContaining('--yes') });
  expect(refused.out).toMatch(/lose their vote.*\n {2}SHA256:\S+ {2}corp\n/);
  const answer = (text: string): Promise<number> => {
    const stdin = Object.assign(Readable.from([text]), { isTTY: true });
    return runCli(argv, { env: envOf('acme'), stdin, stdout: { write() {} }, stderr: { write() {} } });
  };
  expect([await answer('no\n'), existsSync(path)]).toEqual([1, false]);
  expect([await answer('yes\n'), existsSync(path)]).toEqual([0, true]);
  expect((await run([...argv, '--yes'], { env: envOf('acme') })).err).toContain('may contain signatures');

  const plan = readPlan(readFileSync(path, 'utf8'));
  const next = { ...recoveredVersion(plan), members: [listed('acme', 'other')], recovery: undefined };
  writeFileSync(path, writePlan({ ...plan, abandoned: [versionOf(next, next.block, next.time)], signatures: [] }));
  const { out } = await run(['member', 'recover', '--sign', path], { env: envOf('bolt'), width: 80 });
  expect(out).toContain("Warning: this node never had the plan's version 2");
  expect(out).toContain('Warning: this node has never seen these keys');
  expect(out.split('\n').filter((text) => text.length > 80)).toEqual([]);
});
