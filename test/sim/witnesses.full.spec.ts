import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Registry } from 'prom-client';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { REGISTRY } from '../../src/node/base/common/injection-keys.js';
import { publicKeyLine } from '../../src/consensus/ssh-signature.js';
import type { Node } from '../../src/node/node.js';
import { readSigners } from '../../src/consensus/proofs/allowed-signers.js';
import { readStatement } from '../../src/consensus/proofs/witness/statement.js';
import { verifyJsonProof, type Proven } from '../../src/consensus/proofs/work/verify-proof.js';
import { ProofQueries } from '../../src/node/work-proofs/proof-queries.js';
import { WitnessService } from '../../src/log/node/work-proofs/witness/witness.service.js';
import { chainData } from '../support/chain-builders.js';
import { entryText } from '../support/entry-text.js';
import { keyFileOf, testKey } from '../support/signing.js';
import { SimNetwork } from '../support/sim-network.js';
import { temporaryDirectory } from '../support/temp-dir.js';

/** Carol has no bootstrap nodes, so her node never considers itself cut off from the majority. */
const MEMBERS = ['alice', 'bob', 'carol'];

let net: SimNetwork;
let directory: string;

/** Writes the named key to the member's key file, which its node reads on start. */
function setKey(member: string, name: string): string {
  const path = join(directory, member);
  writeFileSync(path, keyFileOf(testKey(name)), { mode: 0o600 });
  return path;
}

beforeEach(async () => {
  directory = temporaryDirectory();
  net = new SimNetwork({ settings: { NETWORK_NAME: 'members', BLOCKCHAIN_MINE_EMPTY_BLOCKS: 'until_settled' } });
  for (const name of MEMBERS) {
    const bootstrap = name === 'carol' ? [] : ['carol'];
    await net.add(name, { bootstrap, autoMine: true, isDurable: true, settings: { WITNESS_KEY: setKey(name, name) } });
  }
  await net.meshed();
});

afterEach(() => net.close());

async function isAlarmed(node: Node): Promise<boolean> {
  const { values } = await node.app.get<Registry>(REGISTRY).getSingleMetric('minichain_witness_alarm')!.get();
  return values[0]!.value === 1;
}

/** Fetches a proof from this node, and verifies it against a signers list with these keys. */
async function prove(name: string, id: string, keys: readonly string[] = MEMBERS): Promise<Proven> {
  const queries = net.node(name).app.get(ProofQueries);
  const making = queries.json({ id, caller: new AbortController().signal }, 'signed');
  const { head, headers } = await net.clock.during('a proof is created', making);
  const lines = keys.map((key) => `${key.split('-')[0]} ${publicKeyLine(testKey(key).publicKey)}`);
  const signers = { lines: readSigners(lines.join('\n')) };
  return verifyJsonProof(JSON.stringify({ ...head, headers: [...headers] }), { signers });
}

/** Triggers the hourly signing directly, because simulating an hour takes 10 s. */
async function sign(...members: readonly string[]): Promise<void> {
  // A node needs this long to determine whether it is cut off.
  await net.pass(2_000);
  for (const member of members) {
    await net.clock.during(`${member} signs`, net.node(member).app.get(WitnessService).sign());
  }
}

it('a network with three witnesses becomes idle, and its proofs have all signatures', async () => {
  const id = await net.post('alice', 'Hello');
  for (let n = 0; n < 6; n++) {
    await net.pass(3_000);
    await net.post('bob', `more ${n}`);
  }
  await net.converged();
  const heights: number[] = [];
  for (let hour = 0; hour < 6; hour++) {
    await sign(...MEMBERS);
    await net.pass(5_000);
    await net.converged();
    heights.push(net.node('alice').chain.tip.height);
  }
  expect((await prove('carol', id)).signatures?.members).toMatchObject({ total: 3, needed: 2, notCounted: [] });
  expect(new Set(heights.slice(3)).size).toBe(1);
  expect(net.nodes.map(({ mempool }) => mempool.size)).toEqual([0, 0, 0]);
});

it('a reconnected witness does not sign its own branch while it fetches the better one', async () => {
  net.partition(['alice'], ['bob', 'carol']);
  const own = await net.post('alice', 'written while cut off');
  await net.mine('alice', 9);
  await net.post('bob', 'written by the others');
  await net.mine('bob', 60);
  await net.converged(['bob', 'carol']);
  for (const other of ['bob', 'carol']) net.link('alice', other, { latencyMs: [800, 800] });
  net.heal();
  const alice = net.node('alice');
  await net.until('alice learns of the better chain', () =>
    alice.peers.views.list().some(({ connected }) => connected),
  );
  // A node needs this long to determine whether it is cut off.
  await net.pass(1_100);
  expect(alice.chain.entries.find(own)).toBeDefined();
  await net.clock.during('alice signs', alice.app.get(WitnessService).sign());
  await net.converged();
  expect(await isAlarmed(alice)).toBe(false);
  expect(chainData(alice.chain).filter((text) => readStatement(text) !== undefined)).toEqual([]);
});

it('after a deep reorganisation the witness on the losing side raises an alarm, and resumes with a new key', async () => {
  net.partition(['alice', 'bob'], ['carol']);
  await net.post('carol', 'lost');
  await net.mine('carol', 7);
  await sign('carol');
  const id = await net.post('alice', 'kept');
  await net.mine('alice', 30);
  await net.converged(['alice', 'bob']);
  await sign('alice', 'bob');
  expect(await isAlarmed(net.node('carol'))).toBe(false);
  net.heal();
  await net.meshed();
  await net.converged();
  expect(await isAlarmed(net.node('carol'))).toBe(true);
  expect(await isAlarmed(net.node('alice'))).toBe(false);
  // Alice and Bob were cut off from their bootstrap node, so they signed nothing.
  const { chain, mempool } = net.node('alice');
  const texts = [...chainData(chain), ...mempool.list(0, 10).map(entryText)];
  expect(texts.filter((text) => readStatement(text) !== undefined)).toHaveLength(1);
  await net.post('alice', 'later');
  await net.mine('alice', 7);
  await net.converged();
  await sign(...MEMBERS);
  await net.mine('alice', 1);
  await net.converged();
  expect((await prove('carol', id)).signatures?.members).toMatchObject({ signed: ['alice', 'bob'], notCounted: [] });
  await net.stop('carol');
  setKey('carol', 'carol-2');
  await net.restart('carol');
  await net.meshed();
  await net.converged();
  await sign('carol');
  expect(await isAlarmed(net.node('carol'))).toBe(false);
  await net.mine('carol', 1);
  await net.converged();
  const { signatures } = await prove('bob', id, [...MEMBERS, 'carol-2']);
  expect(signatures?.members).toMatchObject({ signed: MEMBERS, total: 3 });
});
