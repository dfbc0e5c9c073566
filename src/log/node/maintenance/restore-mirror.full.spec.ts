import { mkdirSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { run } from '../../../../test/support/cli-rig.js';
import { failCheckpoints } from '../../../../test/support/fail-checkpoints.js';
import { SimNetwork } from '../../../../test/support/sim-network.js';
import { ownKey } from '../../../../test/support/tlog.js';
import { verifyTlogProof } from '../../../client/client.js';
import { checkpointText, cosign, readCheckpoint } from '../../consensus/proofs/log/checkpoint.js';
import { LogQueries } from '../members/log/log-queries.js';

const MEMBERS = ['acme', 'bolt'];
const ENV = { MINICHAIN_NETWORK_NAME: 'members', MINICHAIN_BLOCKCHAIN_DIFFICULTY: '0' };
let net: SimNetwork;
let id: string;

const at = (path: string): string => join(net.directory, path);
const queries = (): LogQueries => net.node('acme').app.get(LogQueries);
const restore = (name: string, options = ['--members', net.listPath], env = ENV): ReturnType<typeof run> =>
  run(['restore', at('mirror'), '--data-dir', at(name), ...options], { env });

/** Mines a block with this many entries, and copies the log to the mirror folder. */
async function mirror(entries: number): Promise<void> {
  for (let n = 0; n < entries; n++) id = await net.post('acme', `entry ${n}`);
  await net.mine('acme', 1);
  await net.converged();
  await net.signed();
  rmSync(at('mirror'), { recursive: true, force: true });
  const { size } = readCheckpoint(queries().checkpoint());
  for (const name of size < 256 ? [`000.p/${size}`] : ['000', `001.p/${size - 256}`]) {
    const path = at(`mirror/tile/entries/${name}`);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, await queries().tile(`entries/${name}`));
  }
  writeFileSync(at('mirror/checkpoint'), queries().checkpoint());
}

beforeEach(async () => {
  net = new SimNetwork({ settings: { NETWORK_NAME: 'members' } });
  await net.addMembers(MEMBERS, { bootstrap: MEMBERS, autoMine: false });
  await net.meshed();
  await mirror(3);
});
afterEach(() => net.close());

it('members that lost all databases continue from a mirror, and proofs keep their original time', async () => {
  await mirror(260);
  const proven = (): unknown =>
    verifyTlogProof(queries().prover()(net.node('acme').chain.entries.find(id)!), readFileSync(net.listPath, 'utf8'));
  const [before, { hash }] = [proven(), net.node('acme').chain.tip];
  for (const name of MEMBERS) {
    await net.kill(name);
    net.eraseDisk(name);
    expect(await restore(name)).toMatchObject({ code: 0, out: expect.stringContaining(hash) });
  }
  await net.pass(3_600_000);
  for (const name of MEMBERS) await net.restart(name);
  await net.mine('bolt', 1);
  await net.converged();
  await net.signed();
  expect([proven(), net.node('acme').chain.finalBlock!.height, net.violations]).toEqual([before, 3, []]);
});

it('a mirror whose tiles are ahead of its checkpoint is restored up to the checkpoint', async () => {
  const older = queries().checkpoint();
  await mirror(260);
  writeFileSync(at('mirror/checkpoint'), older);
  expect((await restore('new')).out).toContain('tip at height 1 ');
});

it('a restore fails and leaves no database if the disk fills during the last checkpoint', async () => {
  failCheckpoints(at('new/node.db.restore'), 'SQLITE_FULL');
  expect(await restore('new')).toMatchObject({ code: 1, err: expect.stringContaining('no space is left') });
  expect(readdirSync(at('new')).filter((name) => name.startsWith('node.db'))).toEqual([]);
});

const TILE = 'mirror/tile/entries/000.p/5';
const edit = (path: string, change: (text: string) => string) => (): void =>
  writeFileSync(at(path), change(readFileSync(at(path), 'latin1')), 'latin1');

function signOtherLog(): void {
  const text = checkpointText(readCheckpoint(queries().checkpoint()).network, 5, Buffer.alloc(32));
  const lines = MEMBERS.map((name) => cosign(text, name, ownKey(name), 1));
  writeFileSync(at('mirror/checkpoint'), `${text}\n${lines.join('')}`);
}

it.each<[string, () => void, RegExp]>([
  ['a changed entry', edit(TILE, (text) => text.replace('entry 1', 'entry 9')), /not a valid mirror.*merkle/is],
  ['a truncated tile', edit(TILE, (text) => text.slice(0, -1)), /not a valid mirror/],
  ['entries that form no block', () => writeFileSync(at(TILE), Buffer.alloc(10)), /do not form a block/],
  ['a missing tile', () => rmSync(at(TILE)), /000\.p.5 does not exist/],
  ['too few signatures', edit('mirror/checkpoint', (text) => text.replace(/.+\n$/, '')), /too few members/],
  ['a changed checkpoint', edit('mirror/checkpoint', (text) => text.replace('\n5\n', '\n1\n')), /has not signed/],
  ['valid blocks that the members did not sign', signOtherLog, /not the 5 leaves that the members signed/],
])('a mirror with %s is rejected and leaves no database', async (_, damage, reason) => {
  damage();
  expect(await restore('new')).toMatchObject({ code: 1, err: expect.stringMatching(reason) });
  expect(readdirSync(at('new')).filter((name) => name.startsWith('node.db'))).toEqual([]);
});

it('explains the error for a missing member list, a wrong network and a missing checkpoint', async () => {
  expect((await restore('new', [])).err).toContain('add --members members.txt');
  expect((await restore('new', undefined, { ...ENV, MINICHAIN_NETWORK_NAME: 'x' })).err).toContain(
    'from network members',
  );
  rmSync(at('mirror/checkpoint'));
  expect((await restore('new')).err).toContain('a folder with a file "checkpoint"');
});
