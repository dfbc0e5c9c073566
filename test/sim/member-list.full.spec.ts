import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import { approvalText } from '../../src/log/consensus/membership/approvals.js';
import { versionText } from '../../src/log/consensus/membership/version.js';
import { publicKeyLine } from '../../src/consensus/ssh-signature.js';
import { DATABASE } from '../../src/node/base/common/injection-keys.js';
import { MembersService } from '../../src/log/node/members/members.service.js';
import { membershipOf } from '../support/members.js';
import { signedEntry, testKey } from '../support/signing.js';
import { SimNetwork } from '../support/sim-network.js';

const THREE = ['acme', 'bolt', 'corp'];
let net: SimNetwork;

/** The key `bolt-2` is the second key of the member `bolt`. */
const line = (key: string, options = ''): string =>
  `${key.split('-')[0]} ${options}${publicKeyLine(testKey(key).publicKey)}\n`;
const lines = (...keys: readonly string[]): string => keys.map((key) => line(key)).join('');
const ended = (key: string): string => line(key, 'valid-before="20260101Z" ');
const fileOf = (node: string): string => join(net.directory, `${node}.txt`);
const members = (node: string): MembersService => net.node(node).app.get(MembersService);
const versionOf = (node: string): number => members(node).listSummary.version;
const give = (text: string, ...nodes: readonly string[]): void =>
  nodes.forEach((node) => writeFileSync(fileOf(node), text));

async function add(node: string, file: string, bootstrap: readonly string[], hasKey = true): Promise<void> {
  give(file, node);
  await net.addMember(node, { key: hasKey ? node : null, list: fileOf(node), bootstrap });
}

async function found(keys: readonly string[]): Promise<void> {
  net = new SimNetwork({ settings: { NETWORK_NAME: 'members' } });
  for (const key of keys) await add(key, lines(...keys), keys);
  await net.inVersion(1);
}

async function postUntilFinal(...nodes: readonly string[]): Promise<void> {
  await net.post(nodes[0]!, 'an entry');
  await net.final(nodes);
}

afterEach(async () => {
  const problems = [
    ...net.violations,
    ...net.contradictions,
    ...net.nodes.flatMap(({ app }) => app.get(MembersService).alarms),
  ];
  await net.close();
  if (problems.length > 0) throw new Error(problems.join('\n'));
});

it.each([[['acme']], [['acme', 'bolt']], [THREE]])(
  '%j add a member without a restart, and all export the same file',
  async (keys) => {
    await found(keys);
    await add('dora', lines(...keys, 'dora'), keys);
    await net.inVersion(1);
    expect(members('dora').warnings.join()).toContain('has no vote until the members have approved it');
    give(lines(...keys, 'dora'), ...keys);
    await net.inVersion(2);
    await postUntilFinal('dora', ...keys);
    await net.signed();
    expect(members('acme').memberNames).toEqual([...keys, 'dora']);
    expect(new Set([...keys, 'dora'].map((node) => members(node).export())).size).toBe(1);
    expect(members('dora').view()).toMatchObject({ pending: [], notes: [], file: { state: 'same' } });
  },
);

it('a chain that began without members becomes final as a whole, and then gets a proposer', async () => {
  net = new SimNetwork({ settings: { NETWORK_NAME: 'members' } });
  for (const name of THREE) await net.add(name, { bootstrap: THREE, isDurable: true });
  const { hash } = (await net.mine('acme', 200)).at(-1)!;
  await net.converged();
  for (const name of THREE) await net.remove(name);
  // The proposer rule would not accept blocks that are this old.
  net.clock.jumpWall(3_600_000);
  for (const name of THREE) await add(name, lines(...THREE), THREE);
  await net.until('the rule is on', () => THREE.every((name) => members(name).proposerRule.isOn));
  await postUntilFinal(...THREE);
  for (const { chain } of net.nodes) expect(chain.isFinal(chain.node(hash)!)).toBe(true);
});

it('a change waits for a quorum and for every new key, lists the missing approvals, and can be withdrawn', async () => {
  await found(THREE);
  give(lines(...THREE, 'dora'), 'acme', 'bolt');
  await net.pass(10_000);
  expect(members('corp').listSummary.pending).toEqual([
    'version 2 adds dora; approved by acme and bolt, not yet by corp and dora',
  ]);
  await postUntilFinal(...THREE);
  give(lines(...THREE), 'acme', 'bolt');
  await net.pass(10_000);
  await add('dora', lines(...THREE, 'dora'), THREE);
  give(lines(...THREE, 'dora'), 'corp');
  await net.pass(30_000);
  expect(THREE.map(versionOf)).toEqual([1, 1, 1]);
  give(lines(...THREE, 'dora'), 'acme');
  await net.inVersion(2);
});

it('a new key approves again after the members withdraw a change and propose it again', async () => {
  await found(THREE);
  await add('dora', lines(...THREE, 'dora'), THREE);
  for (const keys of [[...THREE, 'dora'], THREE]) {
    give(lines(...keys), 'acme');
    await net.pass(10_000);
  }
  give(lines(...THREE, 'dora'), 'acme', 'bolt');
  await net.inVersion(2);
});

it('one change swaps a member, replaces a key and declares the old one stolen, after which the old keys do not count', async () => {
  await found([...THREE, 'erin']);
  const file = lines('acme', 'bolt-2', 'dora', 'erin') + `# stolen ${ended('bolt')}` + ended('corp');
  for (const node of ['bolt-2', 'dora']) await add(node, file, ['acme']);
  give(file, 'acme', 'corp', 'erin');
  await net.inVersion(2);
  expect(members('acme').export()).toMatch(/^# stolen bolt /m);
  for (const node of ['bolt-2', 'dora']) await net.stop(node);
  const { height } = members('acme').finalBlock;
  await net.post('acme', 'only two members and two retired keys');
  await net.pass(60_000);
  expect(members('acme').finalBlock.height).toBe(height);
  expect(members('bolt').warnings.join()).toContain('it is not in the list');
});

it('entries go straight to a proposer whose earlier node is still running with a retired key', async () => {
  await found(THREE);
  const successors = THREE.map((name) => `${name}-2`);
  // Every key is replaced in turn, because any member may end up as the proposer.
  for (const [at, successor] of successors.entries()) {
    const replaced = THREE.slice(0, at + 1);
    const file = replaced.map(ended).join('') + lines(...successors.slice(0, at + 1), ...THREE.slice(at + 1));
    await add(successor, file, THREE);
    await net.meshed();
    give(file, ...THREE, ...successors);
    await net.inVersion(at + 2);
  }
  await postUntilFinal(...successors, ...THREE);
  await net.pass(10_000);

  const proposer = `${members('acme-2').proposerRule.proposer}-2`;
  const writer = successors.find((node) => node !== proposer)!;
  const origins: (string | undefined)[] = [];
  net.node(proposer).mempool.events.on('added', ({ origin }) => origins.push(origin));
  await postUntilFinal(writer);
  expect(origins).toEqual([writer]);
});

it('members that are gone, or never started, are removed together', async () => {
  net = new SimNetwork({ settings: { NETWORK_NAME: 'members' } });
  const five = [...THREE, 'dora', 'erin'];
  for (const key of five) await add(key, lines(...five, 'fink', 'gale'), five);
  await postUntilFinal(...five);
  expect(members('acme').listSummary).toMatchObject({
    version: 0,
    pending: [expect.stringContaining('not yet by fink and gale')],
  });
  give(lines(...five) + ended('fink') + ended('gale'), ...five);
  await net.inVersion(1);
  expect(members('acme').memberNames).toEqual(five);
});

it('a stale file reverts nothing, and a malformed file leaves the list unchanged', async () => {
  await found([...THREE, 'dora']);
  give(lines(...THREE) + ended('dora'), ...THREE);
  await net.inVersion(2);
  give(lines(...THREE, 'dora'), 'acme', 'bolt');
  give(lines('acme', 'corp'), 'corp');
  await net.pass(30_000);
  expect(members('acme').view().file).toMatchObject({
    state: 'stale',
    problem: 'it gives a vote to a retired key of dora',
  });
  expect(members('corp').view().file).toMatchObject({
    state: 'stale',
    problem: 'it lacks the key of bolt, which is in force',
  });
  give(`${line('acme')}bolt\n`, 'acme');
  await net.pass(3_000);
  expect(members('acme').warnings).toEqual([expect.stringMatching(/acme\.txt .*line 2 .*keeps its current list$/)]);
  await postUntilFinal(...THREE);
  expect(THREE.map(versionOf)).toEqual([2, 2, 2]);
});

it('a member that was offline follows several handovers with its old file, and votes again', async () => {
  const four = [...THREE, 'dora'];
  await found(four);
  await net.stop('dora');
  await add('erin', lines(...four, 'erin'), THREE);
  give(lines(...four, 'erin'), ...THREE);
  await net.inVersion(2);
  give(lines('acme', 'bolt', 'dora', 'erin') + ended('corp'), ...THREE, 'erin');
  await net.inVersion(3);
  for (const node of ['bolt', 'corp']) await net.stop(node);
  await net.restart('dora');
  await net.inVersion(3);
  await postUntilFinal('acme', 'dora', 'erin');
});

/** Adds a member while corp is cut off, and then gives corp the new version, but none of the blocks. */
async function addWithoutCorp(newcomer: string): Promise<void> {
  const names = [...members('acme').memberNames, newcomer];
  const others = names.filter((name) => name !== 'corp');
  const next = versionOf('corp') + 1;
  net.partition(others);
  await add(newcomer, lines(...names), ['acme', 'bolt']);
  give(lines(...names), ...others);
  await net.inVersion(next, others);
  const { version, versions } = members('acme').membership;
  const endorsements = others.flatMap((node) => members(node).membership.endorse());
  members('corp').membership.acceptOffer(version.id, versions.slice(1).map(versionText), endorsements, () => {});
  expect(versionOf('corp')).toBe(next);
}

async function expectFinalBlockKeptWhenAdding(newcomer: string): Promise<void> {
  const { height } = members('corp').finalBlock;
  await addWithoutCorp(newcomer);
  expect(members('corp').finalBlock.height).toBe(height);
  await net.kill('corp');
  await net.restart('corp');
  expect(membershipOf(net.node('corp')).voting.missingFinalBlock).toBeDefined();
  expect(members('corp').finalBlock.height).toBe(height);
  net.heal();
  await postUntilFinal(...THREE);
}

it('a member that missed a handover keeps a final block whose commits it could not store', async () => {
  await found(THREE);
  await postUntilFinal(...THREE);
  const database = net.node('corp').app.get(DATABASE);
  database.exec('CREATE TEMP TRIGGER lose BEFORE INSERT ON past_votes BEGIN SELECT RAISE(IGNORE); END');
  await postUntilFinal(...THREE);
  database.exec('DROP TRIGGER lose');
  await expectFinalBlockKeptWhenAdding('dora');
});

it('a member that missed a handover keeps a final block that it knows only as the start of a version', async () => {
  await found(THREE);
  await addWithoutCorp('dora');
  net.heal();
  await net.final();
  await expectFinalBlockKeptWhenAdding('erin');
});

it('a follower that reaches only one node accepts the list based on relayed endorsements', async () => {
  await found([...THREE, 'dora']);
  give(lines(...THREE) + ended('dora'), ...THREE);
  await net.inVersion(2);
  await net.pass(61_000);
  net.partition(['acme', 'watcher']);
  await add('watcher', members('acme').export(), ['acme'], false);
  await net.inVersion(2, ['acme', 'watcher']);
  expect(members('watcher').export()).toBe(members('acme').export());
});

it('a member keeps the version in force when it loses its database, or its folder', async () => {
  await found(THREE);
  await postUntilFinal(...THREE);
  for (const node of ['bolt', 'corp']) await net.stop(node);
  rmSync(join(net.memberFolderOf('corp'), 'versions.json'));
  rmSync(join(net.memberFolderOf('corp'), 'votes.json'));
  net.eraseDisk('bolt');
  net.partition();
  for (const node of ['bolt', 'corp']) await net.restart(node);
  expect(THREE.map(versionOf)).toEqual([1, 1, 1]);
  net.heal();
  await postUntilFinal(...THREE);
});

it('approvals by unknown keys and malformed approvals have no effect', async () => {
  await found(THREE);
  const { chain, mempool } = net.node('acme');
  const { wish } = members('acme').membership;
  if (wish.kind === 'stale') throw new Error(wish.reason);
  const post = (data: string, key: string): Promise<unknown> =>
    net.clock.during('a post', mempool.submit(data, { signed: signedEntry(data, chain.genesis.hash, testKey(key)) }));
  for (let n = 0; n < 50; n++) {
    const own = { name: 'mallory', key: Buffer.from(testKey(`mallory-${n}`).publicKey).toString('hex') };
    await post(approvalText({ ...wish.proposal, members: [own] }, 1), `mallory-${n}`);
  }
  const removal = approvalText({ ...wish.proposal, members: wish.proposal.members.slice(1) }, 1);
  for (const key of THREE) await post(removal.replace('serial 1', 'serial 01'), key);
  await net.final();
  expect([membershipOf(net.node('bolt')).scan.counted, versionOf('bolt')]).toEqual([[], 1]);
});

it('a key moves to a new machine while a member that caught up with the last handover is down', async () => {
  await found([...THREE, 'dora']);
  await net.stop('bolt');
  give(lines(...THREE) + ended('dora'), ...THREE, 'dora');
  await net.inVersion(2);
  await net.remove('dora');
  await net.restart('bolt');
  await net.inVersion(2);
  await net.meshed();
  await net.pass(1_000);
  await net.kill('bolt');

  const file = lines('acme', 'bolt', 'corp-2') + ended('corp') + ended('dora');
  give(file, 'acme', 'corp');
  await add('corp-2', file, THREE);
  await net.inVersion(3);
});

it('approvals are remembered across a restart and a long chain', async () => {
  await found(THREE);
  const file = lines('acme', 'bolt') + ended('corp');
  give(file, 'acme');
  await net.pass(5_000);
  // Without a quorum the proposer rule is off, so that the blocks later become final together.
  net.partition(...THREE.map((name) => [name]));
  await net.pass(10_000);
  await net.mine('acme', 700);
  // The first quorum must include acme. Any other would turn the rule on, and then certify the blocks one by one.
  net.partition(['acme', 'bolt']);
  await net.final(['acme', 'bolt']);
  net.heal();
  await net.final();
  expect(members('corp').finalBlock.height).toBeGreaterThan(700);
  for (const node of THREE) await net.stop(node);
  give(file, 'bolt');
  for (const node of THREE) await net.restart(node);
  await net.inVersion(2);
});

it('two nodes with one key and different files do not fill the chain with approvals', async () => {
  await found([...THREE, 'dora']);
  net.equivocators.add('acme');
  await net.addMember('twin', {
    key: 'acme',
    list: fileOf('bolt'),
    bootstrap: THREE,
    autoMine: false,
    isDurable: false,
  });
  await net.inVersion(1);
  // Disables voting, because two nodes voting with one key would raise an alarm and intermittently close their signing
  // gates.
  for (const node of ['acme', 'twin']) membershipOf(net.node(node)).gate.vote = () => [];
  const { height } = net.node('acme').chain.tip;
  give(lines(...THREE, 'dora', 'erin'), 'acme');
  await net.pass(4_000);
  expect(net.node('acme').chain.tip.height - height).toBeOneOf([3, 4]);
});

it.each([
  ['outnumber the members', ['acme'], lines('acme'), ['bolt', 'corp', 'dora']],
  ['replace all keys', THREE, THREE.map(ended).join(''), ['acme-2', 'bolt-2', 'corp-2']],
])(
  'new keys that %s do not start a second series of versions among themselves',
  async (_, founders, oldLines, added) => {
    await found(founders);
    const file = oldLines + lines(...added);
    for (const node of added) await add(node, file, [...founders, ...added]);
    await net.post('acme', 'an entry');
    await net.pass(70_000);
    const known = members('acme').membership.versions.map(({ id }) => id);
    for (const node of added) expect(known).toContain(members(node).membership.version.id);

    // Given the current list, the new nodes adopt its versions, and then the change takes effect.
    give(members('acme').export(), ...added);
    await net.inVersion(1, undefined, 120_000);
    give(file, ...founders, ...added);
    await net.inVersion(2);
  },
);
