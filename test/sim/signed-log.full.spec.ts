import { readFileSync } from 'node:fs';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { verifyTlogProof, type TlogProven } from '../../src/client/client.js';
import { readCheckpoint } from '../../src/log/consensus/proofs/log/checkpoint.js';
import { LogQueries } from '../../src/log/node/members/log/log-queries.js';
import type { SignedLog } from '../../src/log/node/members/log/signed-log.js';
import { MembersService } from '../../src/log/node/members/members.service.js';
import { DATABASE } from '../../src/node/base/common/injection-keys.js';
import type { Database } from '../../src/node/base/storage/database.js';
import { signedLogOf } from '../support/members.js';
import { SimNetwork } from '../support/sim-network.js';
import { scaled } from '../support/scale.js';

const MEMBERS = ['acme', 'bolt', 'corp'];
const WEEK_MS = 7 * 86_400_000;
let net: SimNetwork;

const logOf = (name: string): SignedLog => signedLogOf(net.node(name));
const sql = (name: string, text: string): unknown => net.node(name).app.get<Database>(DATABASE).exec(text);

beforeEach(async () => {
  net = new SimNetwork({ settings: { NETWORK_NAME: 'members' } });
  await net.addMembers(MEMBERS, { bootstrap: MEMBERS });
  await net.inVersion(1);
  await net.signed();
});
afterEach(() => net.close());

async function proven(name: string, id: string): Promise<TlogProven> {
  await net.pass(10_000);
  const { app, chain } = net.node(name);
  return verifyTlogProof(app.get(LogQueries).prover()(chain.entries.find(id)!), readFileSync(net.listPath, 'utf8'));
}

it('checkpoints keep advancing during steady posts, with skewed clocks and blocks that arrive faster than votes', async () => {
  net.setConditions({ latencyMs: [50, 55] });
  net.jumpClock('bolt', 7_300);
  const sizes = new Set<number>();
  const samples = scaled(3, 6);
  for (let n = 1; n <= 200 * samples; n++) {
    await net.post(MEMBERS[n % 3]!, `entry ${n}`);
    await net.pass(50);
    if (n % 200 === 0) sizes.add(readCheckpoint(logOf('corp').signedNote()!).size);
  }
  expect(sizes.size).toBe(samples);
});

it("the proof of an entry backdated by a week shows the members' time, which later checkpoints do not change", async () => {
  for (const name of ['bolt', 'corp']) net.jumpClock(name, WEEK_MS);
  await net.pass(30_000);
  // Members prepare a backdated block only while the proposer rule is off.
  for (const { app } of net.nodes) app.get(MembersService).membership.presence.live = () => [];
  await net.pass(2_000);
  const now = Math.floor((net.clock.nowMs() + WEEK_MS) / 1000);
  const id = await net.post('acme', 'backdated');
  await net.mine('acme', 1);
  const { timeSeconds } = await proven('bolt', id);
  expect(now - net.node('bolt').chain.entries.find(id)!.node.time).toBeGreaterThan(6 * 86_400);
  expect(timeSeconds - now).toBeOneOf([0, 1]);
  await net.post('acme', 'later');
  expect((await proven('bolt', id)).timeSeconds).toBe(timeSeconds);
});

it('a checkpoint is on disk before its signature leaves the node', async () => {
  const kept: boolean[] = [];
  logOf('acme').onSigned = (note) => {
    const record = readFileSync(net.node('acme').config.members.votesPath!, 'utf8');
    kept.push(record.includes(JSON.stringify(readCheckpoint(note).text)));
  };
  await proven('bolt', await net.post('acme', 'paid'));
  expect(kept).toEqual([true]);
});

it('there is no proof without a quorum, and afterwards even a new follower serves it', async () => {
  await proven('acme', await net.post('acme', 'first'));
  net.partition(['acme'], ['bolt', 'corp']);
  const id = await net.post('acme', 'paid');
  await expect(proven('acme', id)).rejects.toMatchObject({ status: 409, code: 'block-unsigned' });
  net.heal();
  await net.converged();
  await net.final();
  await net.add('dora', { bootstrap: MEMBERS, settings: { MEMBERS_LIST: net.listPath } });
  expect((await proven('dora', id)).id).toBe(id);
});

it('a chain without a log is imported over several event-loop iterations, and signed without a new block', async () => {
  const id = await net.post('acme', 'old');
  for (let n = 0; n < 40; n++) await net.post('acme', String(n).padEnd(16_000));
  await proven('acme', id);
  for (const name of MEMBERS) {
    sql(
      name,
      "DROP TABLE log_tiles; DROP TABLE log_sizes; DROP TABLE log_signed; DELETE FROM meta WHERE key LIKE 'log%'",
    );
  }
  for (const name of MEMBERS) await net.kill(name);
  await net.restart('acme');
  const { height } = net.node('acme').chain.tip;
  expect(logOf('acme').log.height).toBeLessThan(height);
  await net.restart('bolt');
  expect((await proven('acme', id)).signed).toHaveLength(2);
  expect(logOf('acme').log.height).toBe(height);
});

it('a member whose log was changed on disk stops signing, and raises an alarm', async () => {
  await proven('acme', await net.post('acme', 'first'));
  sql('corp', 'UPDATE log_tiles SET hashes = randomblob(length(hashes))');
  const signed: string[] = [];
  logOf('corp').onSigned = (note) => signed.push(note);
  await proven('acme', await net.post('acme', 'second'));
  expect(signed).toEqual([]);
  expect(net.node('corp').app.get(MembersService).alarms).toEqual([expect.stringContaining('corp signs no proofs')]);
});
