import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { request as httpRequest } from 'node:http';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it, onTestFinished, vi } from 'vitest';
import { fencesOf } from '../../../../test/support/manual.js';
import { memberFolder, writeMembers } from '../../../../test/support/members.js';
import { needOf } from '../../../../test/support/programs.js';
import { copyBlocks, startRestApp, type RestApp } from '../../../../test/support/rest-app.js';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import { waitFor } from '../../../../test/support/wait.js';
import { MinichainClient, openOutbox, type Fetch, prepareEntry } from '../../../client/client.js';
import { readTlogProof } from '../../../log/consensus/proofs/log/tlog-proof.js';
import { HistoryProofsService } from '../../../log/node/members/history-proofs/history-proofs.service.js';
import { ChainLog } from '../../../log/node/members/log/chain-log.js';
import { MembersService } from '../../../log/node/members/members.service.js';
import { WaitingService } from './waiting.service.js';

const AUTO_MINE = { MINICHAIN_BLOCKCHAIN_AUTO_MINE: 'true' };

/** Starts the node of the first member; the other members never vote. Without names, the network has no members. */
async function startNode(names: readonly string[] = [], env: Record<string, string> = {}): Promise<RestApp> {
  const directory = temporaryDirectory();
  const members = names[0] && {
    MINICHAIN_MEMBERS_LIST: writeMembers(directory, names),
    MINICHAIN_MEMBERS_FOLDER: memberFolder(directory, names[0]),
  };
  const rest = await startRestApp({ MINICHAIN_NETWORK_NAME: 'members', ...members, ...env });
  onTestFinished(() => rest.close());
  return rest;
}

const urlOf = (rest: RestApp): string => `http://127.0.0.1:${rest.port}`;

async function metric(rest: RestApp, name: string): Promise<number> {
  return Number(new RegExp(`^minichain_${name}\\{.*\\} (.*)$`, 'm').exec((await rest.get('/metrics')).text)?.[1]);
}

/** The pending entries, without the member's signed approval of its list. */
function postedIds({ node: { mempool } }: RestApp): string[] {
  return mempool.ids().filter((id) => mempool.get(id)?.kind === 'data');
}

async function untilWaiting(rest: RestApp, requests: number, entries = 1): Promise<void> {
  await waitFor(
    `${requests} requests wait`,
    async () => (await metric(rest, 'waiting_requests')) === requests && postedIds(rest).length >= entries,
  );
}

/** Returns a `fetch` that records each request. */
function recording(requests: string[]): Fetch {
  return (url, init) => {
    const { pathname, searchParams } = new URL(url);
    requests.push(`${init.method} /${pathname.split('/')[1]} ${searchParams.get('wait') ?? ''}`.trim());
    return fetch(url, init);
  };
}

/** Starts the only member's node. Its window is full, so each further entry waits in the backlog. */
async function startWithFullWindow(): Promise<RestApp> {
  const rest = await startNode(['alice']);
  rest.node.mempool.order.useWindow(() => 0);
  return rest;
}

it('says that an entry waits in the backlog, until it has left the backlog', async () => {
  const rest = await startWithFullWindow();
  const { status, json } = await rest.post('/blocks?wait=final&timeoutMs=0', { data: ['first', 'second'] });
  const backlog = rest.node.mempool.order.backlogSize;
  expect([status, json]).toMatchObject([202, { status: 'pending', backlog }]);
  const id: string = json.ids[1];
  expect((await rest.get(`/transactions/${id}`)).json).toMatchObject({ backlog });
  const client = new MinichainClient(urlOf(rest));
  const detail = expect.stringMatching(/waits in the node's backlog of \d entries/);
  await expect(client.waitFor(id, { timeoutMs: 0 })).rejects.toMatchObject({ code: 'not-confirmed', detail });
  await expect(client.tlogProof(id, { timeoutMs: 0 })).rejects.toMatchObject({ code: 'entry-pending', detail });

  const read = rest.get(`/transactions/${id}?wait=final`);
  await untilWaiting(rest, 1, 0);
  await rest.post('/mine');
  expect((await read).status).toBe(200);
  expect((await read).json).not.toHaveProperty('backlog');
});

it('says that the request for a history proof waits in the backlog', async () => {
  const rest = await startNode(['alice']);
  await rest.post('/blocks', { data: 'first' });
  await rest.post('/mine');
  await waitFor('the block is final', () => rest.node.chain.finalBlock?.height === 1);
  rest.node.mempool.order.useWindow(() => 0);
  const proof = new MinichainClient(urlOf(rest)).proveHistory({ key: 'app' }, { timeoutMs: 1_000 });
  await expect(proof).rejects.toMatchObject({ detail: expect.stringContaining("waits in the node's backlog") });
});

it('responds to a waiting post and read once the entry is final', async () => {
  const rest = await startNode(['alice']);
  const post = rest.post('/blocks?wait=final', { data: 'Hello' });
  await untilWaiting(rest, 1);
  const id = postedIds(rest).at(-1);
  const read = rest.get(`/transactions/${id}?wait=final`);
  await untilWaiting(rest, 2);
  await rest.post('/mine');
  const json = { id, status: 'confirmed', block: { index: 1 }, confirmations: 1, final: true };
  expect(await post).toMatchObject({ status: 200, json });
  expect(await read).toMatchObject({ status: 200, json: { ...json, data: 'Hello' } });
  expect(await rest.get(`/transactions/${id}?wait=final`)).toMatchObject({ status: 200, json });
});

it('one post returns the proof of an entry, or the proofs of a list', async () => {
  const rest = await startNode(['alice'], AUTO_MINE);
  const { status, text, headers } = await rest.post('/blocks?wait=proof', { data: 'Hello' });
  expect([status, headers.get('content-type')]).toEqual([200, 'text/plain; charset=utf-8']);
  const { entry } = readTlogProof(text);
  expect(entry).toMatchObject({ data: 'Hello' });
  expect(readTlogProof((await rest.get(`/transactions/${entry.id}?wait=proof`)).text).entry.id).toBe(entry.id);
  const { json } = await rest.post('/blocks?wait=proof', { data: ['one', 'two'] });
  expect(json.proofs.map((proof: string) => readTlogProof(proof).entry.id)).toEqual(json.ids);
});

const need = needOf('bash', 'curl');

it.skipIf(need.isMissing)(`the curl call of the manual saves a proof${need.note}`, async () => {
  const [rest, cwd] = [await startNode(['alice'], AUTO_MINE), temporaryDirectory()];
  const fence = fencesOf('docs/rest.md').find(({ text }) => text.includes('wait=proof'));
  const command = String(fence?.text).replace('localhost:8091', urlOf(rest));
  expect((await promisify(execFile)('bash', ['--norc', '-c', command], { cwd })).stdout).toBe('200\n');
  const { entry } = readTlogProof(readFileSync(join(cwd, 'shipment.tlog-proof'), 'utf8'));
  expect(entry).toMatchObject({ data: 'shipment 17 loaded' });
});

it.each(['final', 'proof'])('wait=%s times out with the id while too few members vote', async (goal) => {
  const rest = await startNode(['alice', 'bob'], AUTO_MINE);
  const entry = { data: 'Hello', timestamp: 1, salt: '00' };
  const { id } = (await rest.post('/blocks?wait=confirmed', entry)).json;
  const late = { status: 202, json: { id, status: 'confirmed', final: false } };
  expect(await rest.post(`/blocks?wait=${goal}&timeoutMs=30`, entry)).toMatchObject(late);
  expect(await rest.get(`/transactions/${id}?wait=${goal}&timeoutMs=30`)).toMatchObject(late);
});

it('a list waits for all its entries', async () => {
  const rest = await startNode();
  const old = { data: 'old', timestamp: 1, salt: '00' };
  await rest.post('/blocks', old);
  await rest.post('/mine');
  const post = rest.post('/blocks?wait=2', { data: ['new', old] });
  await untilWaiting(rest, 1);
  await rest.post('/mine');
  await rest.post('/mine');
  expect(await post).toMatchObject({ status: 200, json: { block: { index: 2 }, confirmations: 2, final: null } });
});

it('a wait follows its entry through a reorganisation', async () => {
  const [rest, other] = [await startNode(), await startNode()];
  const post = rest.post('/blocks?wait=2', { data: 'Hello' });
  await untilWaiting(rest, 1);
  await rest.post('/mine');
  await other.post('/mine', { blocks: 3 });
  await copyBlocks(other, rest, 1, 3);
  await untilWaiting(rest, 1);
  await rest.post('/mine', { blocks: 2 });
  expect(await post).toMatchObject({ status: 200, json: { block: { index: 4 }, confirmations: 2 } });
});

it('a wait finds its entry in a side block that becomes active', async () => {
  const [rest, other] = [await startNode(), await startNode()];
  const entry = { data: 'Hello', timestamp: 1, salt: '00' };
  await rest.post('/mine');
  const post = rest.post('/blocks?wait=confirmed', entry);
  await untilWaiting(rest, 1);
  await other.post('/blocks', entry);
  await other.post('/mine', { blocks: 2 });
  await copyBlocks(other, rest, 1, 2);
  expect(await post).toMatchObject({ status: 200, json: { block: { hash: other.node.chain.nodeAt(1)?.hash } } });
});

it('a contradiction ends the waits for final entries, and names the entries', async () => {
  const rest = await startNode(['alice', 'bob']);
  const post = rest.post('/blocks?wait=final', { data: 'Hello' });
  await untilWaiting(rest, 1);
  const members = rest.node.app.get(MembersService);
  Object.defineProperty(members, 'isSplit', { value: true });
  members.membership.alarms.raiseContradiction('ab'.repeat(32));
  expect(await post).toMatchObject({ status: 409, json: { code: 'log-split', ids: [expect.any(String)] } });
  expect((await rest.post('/blocks?wait=proof', { data: 'more' })).json.code).toBe('log-split');
});

it.each([
  ['wait=final', 409, 'no member list'],
  ['wait=proof', 409, 'no member list'],
  ['wait=0', 400, 'expected confirmed, final, proof or a number'],
  ['wait=1&timeoutMs=55001', 400, 'from 0 to 55000'],
  ['timeoutMs=5', 400, 'add wait='],
])('a post with %s is refused, and stores nothing', async (query, status, words) => {
  const rest = await startNode();
  const json = { detail: expect.stringContaining(words) };
  expect(await rest.post(`/blocks?${query}`, { data: 'Hello' })).toMatchObject({ status, json });
  expect(rest.node.mempool.size).toBe(0);
});

it('a read does not wait for an unknown entry, or in another format', async () => {
  const rest = await startNode();
  const path = `/transactions/${'0'.repeat(64)}?wait=1`;
  expect([(await rest.get(path)).status, (await rest.get(`${path}&format=raw`)).status]).toEqual([404, 400]);
});

it('limits the number of waits, and frees a slot when a caller disconnects', async () => {
  const rest = await startNode([], { MINICHAIN_HTTP_MAX_WAITING_REQUESTS: '1' });
  const leave = new AbortController();
  const post = rest.fetch('/blocks?wait=1', { method: 'POST', body: '{"data":"Hello"}', signal: leave.signal });
  await untilWaiting(rest, 1);
  const refusal = { status: 503, json: { code: 'too-many-waiting' } };
  expect(await rest.post('/blocks?wait=1', { data: 'more' })).toMatchObject(refusal);
  expect(await metric(rest, 'waiting_requests_refused_total')).toBe(1);
  leave.abort();
  await expect(post).rejects.toThrow('aborted');
  await untilWaiting(rest, 0);
  expect(rest.node.mempool.size).toBe(1);
});

it('waits for entries and for history proofs share one limit', async () => {
  const rest = await startNode(['alice'], { MINICHAIN_HTTP_MAX_WAITING_REQUESTS: '1' });
  const post = rest.post('/blocks?wait=1', { data: 'Hello' });
  await untilWaiting(rest, 1);
  const refusal = { status: 503, json: { code: 'too-many-waiting' } };
  expect(await rest.post('/history/proofs', { key: 'a' })).toMatchObject(refusal);
  expect(await rest.get(`/history/proofs/${'0'.repeat(64)}`)).toMatchObject(refusal);
  expect(await metric(rest, 'waiting_requests_refused_total')).toBe(2);
  await new MinichainClient(urlOf(rest)).mine();
  await post;
});

it('responds to waiting callers on shutdown', async () => {
  const rest = await startRestApp();
  const post = rest.post('/blocks?wait=1', { data: 'Hello' });
  await untilWaiting(rest, 1);
  const [id] = rest.node.mempool.ids();
  await rest.close();
  expect(await post).toMatchObject({ status: 202, json: { id, status: 'pending' } });
});

it('serves other reads while 500 writers and 50 readers wait concurrently', { timeout: 60_000 }, async () => {
  const rest = await startNode(['alice']);
  const client = new MinichainClient(urlOf(rest), { timeoutMs: Infinity });
  const query = { wait: 'final', timeoutMs: 55_000 } as const;
  const { id } = await client.submit('first');
  const waits = [
    ...Array.from({ length: 500 }, (_, n) => client.ask('POST /blocks', { query, body: { data: `entry ${n}` } })),
    ...Array.from({ length: 50 }, () => client.ask('GET /transactions/:id', { query, params: { id } })),
  ];
  await untilWaiting(rest, 550, 501);
  expect((await client.transaction(id)).status).toBe('pending');
  await client.mine(2);
  expect(new Set((await Promise.all(waits)).map(({ body }) => body.final))).toEqual(new Set([true]));
});

it('the client writes a final entry with one request', async () => {
  const requests: string[] = [];
  const client = new MinichainClient(urlOf(await startNode(['alice'], AUTO_MINE)), { fetch: recording(requests) });
  const { id } = await client.submit('Hello', { final: true });
  expect(requests).toEqual(['POST /blocks final']);
  expect((await client.transaction(id)).final).toBe(true);
});

it('concurrent writers of one client share a request, and a refused entry fails alone', async () => {
  const requests: string[] = [];
  const client = new MinichainClient(urlOf(await startNode(['alice'], AUTO_MINE)), { fetch: recording(requests) });
  const receipts = await Promise.all(['one', 'two', 'two'].map((text) => client.submit(text, { final: true })));
  expect(requests).toEqual(['POST /blocks final']);
  const found = await Promise.all(receipts.map(({ id }) => client.transaction(id)));
  expect(found).toMatchObject(['one', 'two', 'two'].map((data) => ({ final: true, data })));
  expect(new Set(receipts.map(({ id }) => id)).size).toBe(3);

  const bad = { id: '00'.repeat(32), body: { data: 'bad', salt: 'not hex' } };
  const outcomes = await Promise.allSettled([bad, 'good'].map((entry) => client.submit(entry, { final: true })));
  expect(outcomes).toMatchObject([{ reason: { status: 400 } }, { value: { status: 'confirmed' } }]);
});

it('combined writers each get their own block', async () => {
  const client = new MinichainClient(urlOf(await startNode(['alice'], AUTO_MINE)));
  const early = prepareEntry('early');
  const { block } = await client.submit(early, { final: true });
  const acks = await Promise.all([early, 'late'].map((entry) => client.submit(entry, { final: true })));
  const late = await client.transaction(acks[1]!.id);
  expect(acks).toMatchObject([
    { final: true, block },
    { final: true, block: late.block },
  ]);
});

it('the proofs of a list stop at the timeout, and parse their block once', async () => {
  const rest = await startNode(['alice'], AUTO_MINE);
  const list = { data: Array.from({ length: 300 }, (_, n) => `entry ${n}`), timestamp: 0, salt: '00' };
  const { ids, block } = (await rest.post('/blocks?wait=final', list)).json;
  await rest.post('/blocks?wait=proof', { data: 'a later block' });
  onTestFinished(() => void vi.restoreAllMocks());
  const parse = vi.spyOn(ChainLog.prototype, 'leavesAt');
  parse.mockImplementationOnce(function (this: ChainLog, height) {
    const now = performance.now.bind(performance);
    vi.spyOn(performance, 'now').mockImplementation(() => now() + 26_000);
    parse.mockClear();
    return this.leavesAt(height);
  });
  const late = await rest.post('/blocks?wait=proof', list);
  expect([late.status, late.json.final, late.json.proofs]).toEqual([202, true, undefined]);
  const { proofs } = (await rest.post('/blocks?wait=proof', list)).json;
  expect(proofs.map((proof: string) => readTlogProof(proof).entry.id)).toEqual(ids);
  expect(parse.mock.calls.filter(([height]) => height === block.index)).toHaveLength(1);
});

it('the lookups for a list stop at the timeout', async () => {
  const rest = await startNode();
  const post = rest.post('/blocks?wait=1', { data: ['a', 'b', 'c'] });
  await untilWaiting(rest, 1, 3);
  onTestFinished(() => void vi.restoreAllMocks());
  const { chain } = rest.node;
  vi.spyOn(chain.entries, 'blockOf').mockImplementationOnce((id) => {
    const now = performance.now.bind(performance);
    vi.spyOn(performance, 'now').mockImplementation(() => now() + 26_000);
    return chain.entries.blockOf(id);
  });
  await new MinichainClient(urlOf(rest)).mine();
  expect(await post).toMatchObject({ status: 202, json: { status: 'pending' } });
});

it.each([
  ['/blocks?wait=1&timeoutMs=55000', '{"data":"slow"}', 202, () => vi.spyOn(WaitingService.prototype, 'wait')],
  // This node does not mine, so its member list is not in the log yet.
  ['/history/proofs?timeoutMs=55000', '{"key":"slow"}', 409, () => vi.spyOn(HistoryProofsService.prototype, 'request')],
])('the timeout of %s starts when the request arrives, before its body', async (path, body, status, spyOnWait) => {
  const rest = await startNode(['alice']);
  const wait = spyOnWait();
  const post = httpRequest(urlOf(rest) + path, {
    method: 'POST',
    headers: { expect: '100-continue' },
  });
  await once(post, 'continue');
  const now = performance.now.bind(performance);
  vi.spyOn(performance, 'now').mockImplementation(() => now() + 55_000);
  onTestFinished(() => void vi.restoreAllMocks());
  const [response] = await once(post.end(body), 'response');
  expect(response.resume().statusCode).toBe(status);
  expect(wait.mock.lastCall).toContainEqual(expect.objectContaining({ timeoutMs: 0 }));
});

it('the client waits for an entry that reaches the node just after the first request', async () => {
  const url = urlOf(await startNode(['alice'], AUTO_MINE));
  const entry = prepareEntry('posted elsewhere');
  const late: typeof fetch = async (address, init) => {
    const response = await fetch(address, init);
    if (response.status === 404) setImmediate(() => void new MinichainClient(url).submit(entry));
    return response;
  };
  expect(await new MinichainClient(url, { fetch: late }).waitFor(entry.id)).toMatchObject({ status: 'confirmed' });
});

it('waitFor, tlogProof and the outbox use held requests', async () => {
  const rest = await startNode(['alice']);
  const requests: string[] = [];
  const client = new MinichainClient(urlOf(rest), { fetch: recording(requests) });
  const outbox = await openOutbox(client, temporaryDirectory());
  onTestFinished(() => outbox.close());
  await outbox.add('kept');
  const { id } = await client.submit('Hello');
  const waits = Promise.all([client.waitFor(id), client.tlogProof(id)]);
  const expected = ['1', 'proof', 'final'].map((goal) => `GET /transactions ${goal}`);
  await waitFor('all three wait', () => expected.every((request) => requests.includes(request)));
  await client.mine();
  const [{ block }, proof] = await waits;
  expect([block.index, readTlogProof(proof).entry.id]).toEqual([1, id]);
  await waitFor('the outbox has its receipt', () => outbox.waiting === 0);
});
