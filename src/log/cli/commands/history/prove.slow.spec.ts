import { mkdirSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { ID, run, serve, type Reply } from '../../../../../test/support/cli-rig.js';
import { signedHistory, threeParts, type SignedHistory } from '../../../../../test/support/history-proof.js';
import { historyZip, zippedProof } from '../../../../../test/support/history-zip.js';
import { versionsOf } from '../../../../../test/support/member-versions.js';
import { temporaryDirectory } from '../../../../../test/support/temp-dir.js';
import { writeExport } from '../../../consensus/membership/export.js';

const SIGNERS = ['acme', 'bolt'];
const PROOF = signedHistory(SIGNERS);
const PENDING: Reply = { status: 202, body: { id: ID, detail: 'bolt has not signed' } };

const replyOf = (proof: SignedHistory): Reply => ({
  body: { id: ID, ...proof, dissenters: ['corp'], missing: ['dora'] },
});

/** Runs the command against a node that first responds with 202 and then with `reply`. */
async function prove(
  folder: string,
  reply: Reply,
  ...options: string[]
): Promise<Awaited<ReturnType<typeof run>> & { posts: number }> {
  let posts = 0;
  const url = await serve({
    'GET /members': () => ({ body: { members: [] } }),
    'GET /members/export': () => ({ body: writeExport(versionsOf([[...SIGNERS, 'corp']])) }),
    'POST /history/proofs': () => {
      posts++;
      return PENDING;
    },
    [`GET /history/proofs/${ID}`]: () => reply,
  });
  return { ...(await run(['history', 'shipment/4711', '--prove', folder, '--url', url, ...options])), posts };
}

it.each(['new', 'empty'])('fills a folder that is %s, and names dissenters and missing members', async (kind) => {
  const folder = join(temporaryDirectory(), 'proof');
  if (kind === 'empty') mkdirSync(folder);
  const { code, out, err, posts } = await prove(folder, replyOf(PROOF));
  expect(err).toMatch(/permanent entry[^]*corp signed a different history/);
  expect(out).toContain('No signature had arrived from dora');
  expect([code, posts]).toEqual([0, 1]);
  expect(readdirSync(folder)).toEqual(['acme.sig', 'bolt.sig', 'history.jsonl', 'statement.json']);
});

it.each(['.', 'earlier', 'absent/proof', 'earlier/proof', 'x'.repeat(300)])(
  'posts nothing if the folder cannot be written (%#)',
  async (name) => {
    const directory = temporaryDirectory();
    writeFileSync(join(directory, 'earlier'), '');
    expect(await prove(join(directory, name), replyOf(PROOF))).toMatchObject({ code: 2, posts: 0 });
    expect(readdirSync(directory)).toEqual(['earlier']);
  },
);

it.each<[string, Reply]>([
  ['another query', replyOf(signedHistory(SIGNERS, { query: { key: 'shipment/4711', until: 5 } }))],
  ['another request', replyOf(signedHistory(SIGNERS, { requestId: 'ef'.repeat(32) }))],
  ['does not match the statement', replyOf({ ...PROOF, history: '' })],
  ['does not match the statement', replyOf(signedHistory(SIGNERS, { count: 2 }))],
  ['do not form the whole', replyOf(threeParts()[0])],
  ['too few members', replyOf(signedHistory(['acme']))],
  ['not the proof of a history', { body: { id: ID } }],
  ['not signed in time: bolt has not signed', PENDING],
])('writes nothing after the failure "%s"', async (reason, reply) => {
  const directory = temporaryDirectory();
  const { code, err } = await prove(join(directory, 'proof'), reply, '--timeout', '1');
  expect(err).toContain(reason);
  expect([code, readdirSync(directory)]).toEqual([1, []]);
});

it('writes the same zip as the page, and posts nothing if the name is taken or unusable', async () => {
  const directory = temporaryDirectory();
  const zip = join(directory, 'proof.ZIP');
  const { out } = await prove(zip, replyOf(PROOF), '--json');
  expect(JSON.parse(out)).toMatchObject({ zip, count: 3 });
  for (const name of ['proof.ZIP', 'absent/a.zip', 'proof.ZIP/a.zip', `${'x'.repeat(300)}.zip`]) {
    expect(await prove(join(directory, name), replyOf(PROOF))).toMatchObject({ code: 2, posts: 0 });
  }
  expect(readdirSync(directory)).toEqual(['proof.ZIP']);
  expect(readFileSync(zip).equals(historyZip([PROOF], writeExport(versionsOf([[...SIGNERS, 'corp']]))))).toBe(true);
});

describe.each(['proof', 'proof.zip'])('a long history in %s', (name) => {
  const { list, fingerprint } = zippedProof();
  const [first, middle, last] = threeParts();
  const refusal = (status: number, code: string): Reply => ({ status, body: { code, detail: code } });
  const part = (proof: SignedHistory, next: string | null = 'more'): Reply => ({
    body: { id: ID, ...proof, dissenters: [], missing: [], next },
  });
  const proveFrom = async (directory: string, parts: Reply[]): ReturnType<typeof run> => {
    const replies = [...parts];
    const url = await serve({
      'GET /members': () => ({ body: { members: [] } }),
      'GET /members/export': () => ({ body: list }),
      'POST /history/proofs': () => refusal(422, 'query-too-broad'),
      'POST /history/proofs?part=first': () => replies.shift()!,
      'POST /history/proofs?part=more': () => replies.shift()!,
    });
    return run(['history', 'shipment/4711', '--prove', join(directory, name), '--url', url]);
  };

  it('is written in parts, despite the rate limit', async () => {
    const directory = temporaryDirectory();
    const { out } = await proveFrom(directory, [
      part(first),
      refusal(429, 'rate-limited'),
      part(middle),
      part(last, null),
    ]);
    expect(out).toMatch(/exactly 6 entries[^]*3 consecutive parts/);
    const members = join(directory, 'members.txt');
    writeFileSync(members, list);
    expect(
      (await run(['verify', join(directory, name), '--members', members, '--fingerprint', fingerprint])).code,
    ).toBe(0);
  });

  it.each([
    ['do not form the whole', [part(first), part(last, null)]],
    ['do not form the whole', [part(first), part(middle, null)]],
    ['bad-cut-off', [part(first), refusal(409, 'bad-cut-off')]],
  ])('leaves nothing after the failure "%s" (%#)', async (reason, replies) => {
    const directory = temporaryDirectory();
    const { code, err } = await proveFrom(directory, replies);
    expect(err).toContain(reason);
    expect([code, readdirSync(directory)]).toEqual([1, []]);
  });
});
