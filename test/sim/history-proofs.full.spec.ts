import { createHash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { verifyHistoryProof } from '../../src/client/proofs/verify.js';
import { readStatement, requestText, statementText } from '../../src/log/consensus/history/statement.js';
import { fingerprintOfKey } from '../../src/log/consensus/membership/version.js';
import { publicKeyLine } from '../../src/consensus/ssh-signature.js';
import type { HistoryProof } from '../../src/log/node/members/history-proofs/history-proof-schemas.js';
import {
  ANSWER_RATE,
  MAX_OPEN_REQUESTS,
  MAX_REQUEST_AGE_BLOCKS,
  REQUEST_RATE,
} from '../../src/log/node/members/history-proofs/limits.js';
import { HistoryQueries } from '../../src/log/node/history/history-queries.js';
import { membershipOf } from '../support/members.js';
import { postAll } from '../support/post-all.js';
import { armourOf, signedEntry, testKey } from '../support/signing.js';
import { SimNetwork } from '../support/sim-network.js';

// The real limit takes too long to mine.
vi.mock('../../src/log/node/members/history-proofs/limits.js', async (importOriginal) => ({
  ...(await importOriginal<object>()),
  MAX_REQUEST_AGE_BLOCKS: 100,
}));

const HOUR_MS = 3_600_000;
const MEMBERS = ['acme', 'bolt', 'corp'];
const QUERY = { key: 'shipment/4711' };
let net: SimNetwork;

type Response = HistoryProof & { readonly status: number; readonly code?: string; readonly detail?: string };

const line = (key: string, options = ''): string => `${key} ${options}${publicKeyLine(testKey(key).publicKey)}\n`;
const genesis = (): string => net.nodes[0]!.chain.genesis.hash;
const indexOf = (node: string): HistoryQueries => net.node(node).app.get(HistoryQueries);
const signersOf = ({ signatures }: Response): string[] => signatures.map(({ member }) => member);
const request = (number: number): string => requestText({ query: QUERY, nonce: String(number).padStart(32, '0') });
const requests = (first: number, length: number): string[] => Array.from({ length }, (_, n) => request(first + n));
const nowSeconds = (): number => Math.floor(net.clock.nowMs() / 1000);

async function call(node: string, url: string, payload?: object): Promise<Response> {
  const sent = net.node(node).app.inject(payload ? { method: 'POST', url, payload } : { method: 'GET', url });
  const response = await net.clock.during(`${node} responds`, Promise.resolve(sent));
  return { ...response.json<HistoryProof>(), status: response.statusCode };
}

const prove = (node: string, query: object = QUERY, timeoutMs = 20_000): Promise<Response> =>
  call(node, `/history/proofs?timeoutMs=${timeoutMs}`, query);
const provePart = (node: string, part: string, query: object = QUERY): Promise<Response> =>
  call(node, `/history/proofs?part=${part}`, query);
const resume = (node: string, id: string): Promise<Response> => call(node, `/history/proofs/${id}`);

/** Posts texts that were signed outside any node, and returns their ids. */
async function postAs(key: string, ...texts: string[]): Promise<string[]> {
  const entries = texts.map((data) => ({ data, signed: signedEntry(data, genesis(), testKey(key)) }));
  await net.clock.during('the entries are stored', postAll(net.node('acme').mempool, entries));
  return entries.map(({ signed }) => signed.id);
}

async function statementsInLog(): Promise<number> {
  await net.pass(10_000);
  return [...indexOf('acme').entries({})].filter((entry) => entry && readStatement(entry.data)).length;
}

function jumpClocks(byMs: number): void {
  for (const name of MEMBERS) net.jumpClock(name, byMs);
}

/** Finalises a block that is dated ahead and then corrects the clocks. The time of later entries does not advance. */
async function dateChainAhead(byMs: number): Promise<void> {
  jumpClocks(byMs);
  await net.post('acme', 'dated ahead');
  await net.final();
  jumpClocks(-byMs);
}

/** Makes a node's index omit the first event of the shipment. */
function tamperWithIndex(node: string): void {
  const index = indexOf(node);
  const entries = index.entries.bind(index);
  vi.spyOn(index, 'entries').mockImplementation(function* (...parameters) {
    for (const entry of entries(...parameters)) if (entry?.data.includes('loaded') !== true) yield entry;
  });
}

beforeEach(async () => {
  net = new SimNetwork({ isRecording: true, settings: { NETWORK_NAME: 'members' } });
  await net.addMembers(MEMBERS, { bootstrap: MEMBERS });
  await net.inVersion(1);
  for (const event of ['loaded', 'delivered']) await net.post('acme', JSON.stringify({ ...QUERY, event }));
  await net.post('bolt', '{"key":"shipment/4712"}');
  await net.final();
});
afterEach(() => net.close());

it('all members sign the history up to the request, and later entries do not change that proof', async () => {
  const proof = await prove('bolt');
  expect(proof).toMatchObject({ status: 200, dissenters: [], missing: [] });
  expect(proof.history).toMatch(/^.*loaded.*\n.*delivered.*\n$/);
  const sha256 = createHash('sha256').update(proof.history).digest('hex');
  expect(readStatement(proof.statement)).toMatchObject({ requestId: proof.id, query: QUERY, count: 2, sha256 });
  expect(proof.signatures).toEqual(
    MEMBERS.map((member) => ({ member, signature: armourOf(proof.statement, genesis(), testKey(member)) })),
  );
  await net.post('acme', JSON.stringify({ ...QUERY, event: 'returned' }));
  await net.final();
  expect(await resume('corp', proof.id)).toEqual(proof);
});

it('an empty history proves absence', async () => {
  const proof = await prove('acme', { key: 'shipment/0', since: '2020-01-01' });
  expect(proof).toMatchObject({ status: 200, history: '' });
  expect(readStatement(proof.statement)).toMatchObject({ count: 0, query: { since: 1_577_836_800 } });
});

it('a member with a tampered index is outvoted, and named in the response and by every node', async () => {
  tamperWithIndex('corp');
  const proof = await prove('acme');
  expect(proof).toMatchObject({ status: 200, dissenters: ['corp'], missing: [] });
  expect(signersOf(proof)).toEqual(['acme', 'bolt']);
  await net.pass(5_000);
  expect(net.log.filter((text) => text.includes('corp was outvoted'))).toHaveLength(3);
  await net.stop('bolt');
  await net.restart('bolt');
  await net.pass(10_000);
  expect(net.log.filter((text) => text.includes('corp was outvoted'))).toHaveLength(3);
  expect(await prove('corp')).toMatchObject({ status: 409, code: 'history-disputed', dissenters: ['corp'] });
});

it('requests and statements by non-members have no effect', async () => {
  const [forged] = await postAs('mallory', request(1));
  await net.clock.during('the request is stored', net.node('acme').mempool.submit(request(2)));
  expect(await statementsInLog()).toBe(0);
  expect(await resume('acme', forged!)).toMatchObject({ status: 409, code: 'not-a-member' });
  await net.stop('corp');
  const proof = await prove('acme');
  expect(proof).toMatchObject({ status: 200, missing: ['corp'] });
  await postAs('mallory', proof.statement, statementText({ ...readStatement(proof.statement)!, count: 1 }));
  await net.final();
  expect(await resume('bolt', proof.id)).toEqual(proof);
});

it('invalid and overly broad queries are refused before anything is posted', async () => {
  const large = (number: number): string => JSON.stringify({ key: 'large', number }).padEnd(16_000);
  for (let first = 0; first < 550; first += 50) {
    await postAs('writer', ...Array.from({ length: 50 }, (_, offset) => large(first + offset)));
    await net.final();
  }
  const { tip } = net.node('acme').chain;
  for (const query of [{}, { since: 1 }, { key: 'large' }]) {
    const detail: unknown = expect.stringContaining('10,000 entries and 8 MiB');
    expect(await prove('acme', query)).toMatchObject({ status: 422, code: 'query-too-broad', detail });
  }
  for (const query of [{ key: '' }, { ...QUERY, nonce: '00' }, { ...QUERY, authors: [] }, { ...QUERY, since: 'May' }]) {
    expect(await prove('acme', query)).toMatchObject({ status: 400, code: 'invalid-request' });
  }
  expect(await resume('acme', '00'.repeat(32))).toMatchObject({ status: 404, code: 'request-not-found' });
  await net.pass(5_000);
  expect(net.node('acme').chain.tip).toBe(tip);
});

it.each([
  { limit: 'entries', length: 10_001, padding: '' },
  // A control character takes six bytes in a line.
  { limit: 'bytes', length: 100, padding: '\x01'.repeat(16_000) },
])(
  'a history with too many $limit is proven in parts with one cut-off',
  { timeout: 120_000 },
  async ({ length, padding }) => {
    await net.pass(60_000);
    const query = { since: nowSeconds() };
    for (let first = 0; first < length; first += 1_000) {
      const entries = Array.from({ length: Math.min(1_000, length - first) }, (_, at) => ({
        data: `${first + at}${padding}`,
      }));
      await net.clock.during('the entries are stored', postAll(net.node('acme').mempool, entries));
      await net.final();
    }
    const first = await provePart('acme', 'first', query);
    await net.post('acme', 'after the cut-off');
    await net.final();
    const last = await provePart('bolt', first.next!, query);
    expect(last).toMatchObject({ status: 200, next: null, dissenters: [], missing: [] });
    const { entries } = verifyHistoryProof([first, last], readFileSync(net.listPath));
    expect(entries.map(({ data }) => parseInt(data))).toEqual(Array.from({ length }, (_, at) => at));
    expect(await resume('corp', last.id)).toEqual(last);
    // The caller of a request for the whole history must never get a part.
    const [whole] = await postAs('corp', requestText({ query, nonce: '0'.repeat(32) }));
    expect(await resume('acme', whole!)).toMatchObject({ status: 422, code: 'query-too-broad' });
  },
);

it('a short history gets the statement of a whole history, even if parts are requested', async () => {
  const { statement, next } = await provePart('acme', 'first');
  expect([JSON.parse(statement), next]).toMatchObject([{ v: 1, count: 2 }, null]);
});

it('members sign no part whose cut-off is in the future, or under another version of the list', async () => {
  for (const height of [0, 1_000_000]) {
    expect(await provePart('acme', `0.1-${height}.2`)).toMatchObject({ status: 409, code: 'bad-cut-off' });
    const part = { start: { height: 0, index: 1 }, before: { height, index: 2 } };
    const [id] = await postAs('corp', requestText({ query: QUERY, part, nonce: '0'.repeat(32) }));
    expect(await resume('acme', id!)).toMatchObject({ status: 409, code: 'bad-cut-off' });
  }
  for (const part of ['', '2', 'null', '3.1-3.1', '3.0-4.1', `1.1-${'9'.repeat(30)}.1`]) {
    expect(await provePart('acme', part)).toMatchObject({ status: 400, code: 'invalid-request' });
  }
  expect(await statementsInLog()).toBe(0);
});

it('a node limits its requests, and stops posting them while none becomes final', async () => {
  const burst = await Promise.all(Array.from({ length: REQUEST_RATE.burst + 1 }, () => prove('acme', QUERY, 0)));
  expect(burst.filter(({ status }) => status !== 202)).toMatchObject([{ status: 429, code: 'rate-limited' }]);
  await net.pass(300_000);
  net.partition(['acme'], ['bolt', 'corp']);
  for (let count = 0; count < REQUEST_RATE.burst; count++) expect((await prove('acme', QUERY, 0)).status).toBe(202);
  await net.pass(60_000);
  expect((await prove('acme')).detail).toContain('are not final yet');
});

it('members answer only the latest requests of a flood, also after a restart', async () => {
  const ids = await postAs('corp', ...requests(0, MAX_OPEN_REQUESTS + 20));
  expect(await statementsInLog()).toBe(3 * MAX_OPEN_REQUESTS);
  expect((await resume('acme', ids.at(-1)!)).status).toBe(200);
  expect((await resume('acme', ids[0]!)).detail).toContain('no longer answer');
  await net.kill('bolt');
  await net.restart('bolt');
  expect(await statementsInLog()).toBe(3 * MAX_OPEN_REQUESTS);
});

it('a flood gains nothing from block times that race ahead, and does not delay other members', async () => {
  const startMs = net.clock.monotonicMs();
  for (let batch = 0; batch < 3; batch++) {
    jumpClocks(HOUR_MS);
    await postAs('corp', ...requests(batch * ANSWER_RATE.burst, ANSWER_RATE.burst));
    await net.pass(3_000);
  }
  expect((await prove('bolt', QUERY, 3_000)).status).toBe(200);
  const perMember = (await statementsInLog()) / 3 - 1;
  const refilled = ((net.clock.monotonicMs() - startMs) / 1000) * ANSWER_RATE.perSecond;
  expect(perMember).toBeGreaterThan(ANSWER_RATE.burst);
  expect(perMember).toBeLessThanOrEqual(ANSWER_RATE.burst + refilled);
  expect(net.log.filter((text) => text.includes('Requests by corp for history proofs'))).toHaveLength(3);
});

it('members keep answering while block time does not advance', async () => {
  await dateChainAhead(1.5 * HOUR_MS);
  await postAs('corp', ...requests(0, ANSWER_RATE.burst));
  await net.pass(30_000);
  expect(await prove('corp')).toMatchObject({ status: 200, missing: [] });
});

it('members answer a request whose block is dated hours behind, also after a restart', async () => {
  const gates = MEMBERS.map((name) => vi.spyOn(membershipOf(net.node(name)).gate, 'isOpen').mockReturnValue(false));
  const { id, status } = await prove('acme');
  expect(status).toBe(202);
  await net.kill('corp');
  jumpClocks(5 * HOUR_MS);
  await net.post('acme', 'dated correctly');
  await net.final();
  expect((await resume('acme', id)).detail).not.toContain('no longer answer');
  for (const gate of gates) gate.mockRestore();
  await net.restart('corp');
  await net.pass(30_000);
  expect(signersOf(await resume('acme', id))).toEqual(MEMBERS);
});

it('a member whose clock is hours ahead still answers', async () => {
  net.jumpClock('corp', 3 * HOUR_MS);
  expect(await prove('acme')).toMatchObject({ status: 200, missing: [] });
});

it('a member that syncs the chain answers only the latest requests, although its index trails', async () => {
  await net.kill('corp');
  const ids: string[] = [];
  for (let batch = 0; batch < 3; batch++) {
    ids.push(...(await postAs('acme', ...requests(batch * MAX_OPEN_REQUESTS, MAX_OPEN_REQUESTS))));
    await net.final();
  }
  await net.restart('corp');
  const { chain } = net.node('corp');
  let indexedHeight = chain.tip.height;
  const index = vi.spyOn(indexOf('corp'), 'indexedHeight', 'get').mockImplementation(() => indexedHeight);
  await net.final();
  indexedHeight = chain.entries.find(ids[0]!)!.node.height;
  await net.post('acme', 'another block');
  await net.pass(10_000);
  index.mockRestore();
  await net.pass(20_000);
  const answered = [
    ...indexOf('acme').entries({ authors: [fingerprintOfKey(membershipOf(net.node('corp')).gate.key!)] }),
  ].flatMap((entry) => (entry && readStatement(entry.data)?.requestId) ?? []);
  expect(answered).toEqual(ids.slice(-MAX_OPEN_REQUESTS).reverse());
});

it('while blocks are dated ahead, members sign for a period only when it has ended by their clocks', async () => {
  await dateChainAhead(1.5 * HOUR_MS);
  const query = { ...QUERY, until: nowSeconds() + 3_600 };
  expect(await prove('acme', query)).toMatchObject({ status: 503, code: 'not-signing' });
  const [id] = await postAs('corp', requestText({ query, nonce: '0'.repeat(32) }));
  expect(await statementsInLog()).toBe(0);
  expect((await resume('acme', id!)).detail).toContain('ends in the future');
  // The first range has ended, within the tolerance for clocks. The second reaches beyond the cut-off, and omits nothing.
  for (const until of [nowSeconds() + 60, nowSeconds() + 86_400]) {
    expect((await prove('corp', { ...QUERY, until })).status).toBe(200);
  }
  jumpClocks(HOUR_MS);
  expect((await resume('acme', id!)).status).toBe(200);
});

it('a follower refuses to request a proof and names the members, but serves their proofs', async () => {
  const proof = await prove('acme');
  await net.addMember('dora', { key: null, bootstrap: MEMBERS });
  await net.inVersion(1);
  expect(await prove('dora')).toMatchObject({ status: 409, code: 'not-a-member', members: MEMBERS });
  expect(await resume('dora', proof.id)).toEqual(proof);
});

it('a member answers recent requests after a restart, but not those that are too many blocks old', async () => {
  const gate = vi.spyOn(membershipOf(net.node('bolt')).gate, 'isOpen').mockReturnValue(false);
  await net.kill('corp');
  const old = await prove('acme');
  for (let block = 0; block < MAX_REQUEST_AGE_BLOCKS; block++) {
    await net.post('acme', `block ${block}`);
    await net.final();
  }
  gate.mockRestore();
  const recent = await prove('acme');
  await net.restart('corp');
  await net.pass(30_000);
  expect(signersOf(await resume('acme', recent.id))).toEqual(MEMBERS);
  expect((await resume('acme', old.id)).detail).toMatch(/no valid statement by bolt and corp.*no longer answer/);
});

it('members sign nothing while their gate is closed or their index is behind, and the 202 names them', async () => {
  const gate = vi.spyOn(membershipOf(net.node('bolt')).gate, 'isOpen').mockReturnValue(false);
  const index = vi.spyOn(indexOf('corp'), 'indexedHeight', 'get').mockReturnValue(0);
  expect(await prove('corp')).toMatchObject({ status: 503, code: 'history-indexing' });
  const pending = await prove('acme');
  expect(pending.status).toBe(202);
  expect(pending.detail).toContain('no valid statement by bolt and corp');
  gate.mockRestore();
  expect(signersOf(await resume('acme', pending.id))).toEqual(['acme', 'bolt']);
  index.mockRestore();
  await net.post('acme', 'another block');
  expect(await statementsInLog()).toBe(3);
});

it('an index that is briefly behind delays a proof, but does not refuse it', async () => {
  const index = vi.spyOn(indexOf('acme'), 'indexedHeight', 'get').mockReturnValue(0);
  net.clock.after(500, () => index.mockRestore());
  expect((await prove('acme')).status).toBe(200);
});

it('the version at the request decides who answers, and a key that was declared stolen does not count', async () => {
  const gate = vi.spyOn(membershipOf(net.node('bolt')).gate, 'isOpen').mockReturnValue(false);
  const before = await prove('acme');
  expect(signersOf(before)).toEqual(['acme', 'corp']);
  const stolen = `# stolen ${line('corp', 'valid-before="20260101Z" ')}`;
  writeFileSync(net.listPath, line('acme') + line('bolt') + line('dora') + stolen);
  await net.addMember('dora', { bootstrap: MEMBERS });
  await net.inVersion(2);
  gate.mockRestore();
  await net.pass(10_000);
  const after = await resume('dora', before.id);
  expect(after).toMatchObject({ statement: before.statement, missing: ['corp'] });
  expect(signersOf(after)).toEqual(['acme', 'bolt']);
  await postAs('corp', request(1));
  expect(await statementsInLog()).toBe(3);
  const next = await prove('dora');
  expect(signersOf(next)).toEqual(['acme', 'bolt', 'dora']);
  expect(readStatement(next.statement)?.listVersion).toBe(2);
});

it('retries a refused statement every 5 s, however many blocks become final in between', async () => {
  const submit = vi.spyOn(net.node('corp').mempool, 'submitUrgent').mockRejectedValue(new Error('mempool is full'));
  const startMs = net.clock.monotonicMs();
  await postAs('acme', request(1));
  for (let block = 0; block < 12; block++) {
    await net.post('acme', `block ${block}`);
    await net.final();
  }
  expect(submit).toHaveBeenCalled();
  expect(submit.mock.calls.length).toBeLessThanOrEqual(1 + (net.clock.monotonicMs() - startMs) / 5_000);
  submit.mockRestore();
  expect(await statementsInLog()).toBe(3);
});
