import { once } from 'node:events';
import { createServer, request, type IncomingMessage, type RequestOptions } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Readable } from 'node:stream';
import { json } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { serve } from '../../../../test/support/cli-rig.js';
import { freePort } from '../../../../test/support/free-port.js';
import { startRestApp, type RestApp } from '../../../../test/support/rest-app.js';
import { waitFor } from '../../../../test/support/wait.js';
import { readMessages } from '../../../client/follow/server-sent.js';
import { MAX } from '../../../client/lab/lab-limits.js';
import { MAX_STREAMS_PER_HOST, STREAM_HOST_HEADER } from '../../../node/api/events/stream-slots.js';
import { MAX_BODY_BYTES } from '../../../log/node/api/ingest/limits.js';
import { STREAM_HEADERS } from '../../../node/base/common/http/raw-response.js';
import { PeersService } from '../../../node/core/peers/peers.service.js';
import { LabNodes } from './lab-nodes.js';

const TOKEN = 'a'.repeat(32);
const PUBLIC_HOST = 'lab.example.org';
const [ALLOWED_BY_ONE, ALLOWED_BY_BOTH] = ['http://one.example', 'http://both.example'];
const SMALL_LIMIT_BYTES = 1_024;

let one: RestApp, two: RestApp, gate: RestApp;

/** Stands in for a node on another machine, which limits no forwarded stream by its caller. */
const remote = createServer((incoming, response) => {
  if (incoming.url === '/status') response.end(JSON.stringify({ nodeId: 'remote', key: 'key' }));
  else if (incoming.method === 'HEAD') response.end();
  else if (incoming.url === '/events') response.writeHead(200, { 'content-type': 'text/event-stream' }).write(':\n\n');
  else incoming.socket.resetAndDestroy();
});

const urlOf = ({ port }: { port: number }): string => `http://127.0.0.1:${port}`;

function start(nodeId: string, urls: readonly string[], env: Record<string, string>): Promise<RestApp> {
  const lab = { MINICHAIN_LAB_ENABLED: 'true', MINICHAIN_LAB_NODES: urls.join(',') };
  return startRestApp({ MINICHAIN_NODE_NODE_ID: nodeId, ...lab, ...env });
}

/** Unlike `fetch`, this can set the Host header and the caller's address. The connection lasts until the test ends. */
function send(node: RestApp, path: string, options: RequestOptions = {}, body?: string): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    const method = body === undefined ? 'GET' : 'POST';
    const outgoing = request(urlOf(node) + path, { method, agent: false, ...options }, resolve);
    onTestFinished(() => void outgoing.destroy());
    outgoing.on('error', reject).end(body);
  });
}

/** Serves an event stream without events until the test ends, and returns its address. */
async function startSilentNode(): Promise<string> {
  const server = createServer((_, response) => response.writeHead(200, STREAM_HEADERS).write(':\n\n'));
  onTestFinished(() => server.close().closeAllConnections());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return urlOf(server.address() as AddressInfo);
}

/** Opens node-1's combined stream until the test ends, and returns the kind of its first message about node-2. */
async function stateOfTwo(options: RequestOptions): Promise<string> {
  const stream = Readable.toWeb(await send(one, '/lab/events', options)) as ReadableStream<Uint8Array>;
  // Leaving a `for await` would close the stream.
  const messages = readMessages(stream, 30_000);
  for (;;) {
    const { url, kind } = JSON.parse((await messages.next()).value!.data ?? '{}');
    if (url === urlOf(two)) return kind;
  }
}

beforeAll(async () => {
  await once(remote.listen(0, '127.0.0.1'), 'listening');
  const [first, second] = [await freePort(), await freePort()];
  const urls = [first, second].map((port) => urlOf({ port }));
  one = await start('node-1', [...urls, urlOf(remote.address() as AddressInfo)], {
    MINICHAIN_NODE_HTTP_PORT: String(first),
    MINICHAIN_HTTP_ALLOWED_HOSTS: PUBLIC_HOST,
    MINICHAIN_HTTP_CORS_ORIGINS: `${ALLOWED_BY_ONE},${ALLOWED_BY_BOTH}`,
  });
  two = await start('node-2', urls, {
    MINICHAIN_NODE_HTTP_PORT: String(second),
    MINICHAIN_HTTP_CORS_ORIGINS: ALLOWED_BY_BOTH,
    MINICHAIN_HTTP_BODY_LIMIT_BYTES: String(SMALL_LIMIT_BYTES),
  });
  gate = await start('gate', urls, { MINICHAIN_HTTP_WRITE_TOKEN: TOKEN, MINICHAIN_HTTP_REQUIRE_READ_TOKEN: 'true' });
}, 60_000);

afterAll(async () => {
  await Promise.all([one.close(), two.close(), gate.close()]);
  remote.close().closeAllConnections();
});

describe('the nodes of a lab', () => {
  it('all get the group of the remaining nodes if a partition is sent through the relay', async () => {
    onTestFinished(async () => void (await two.post('/lab/heal')));
    await two.post('/lab/via/node-1/lab/partition', { groups: [['node-1']] });
    expect((await one.get('/lab')).json.groups).toEqual([['node-1'], ['node-2']]);
  });

  it('do not include a mere peer, which would ignore its share of the hash rate', async () => {
    const peer = { id: 'visitor', connected: true } as ReturnType<PeersService['views']['list']>[number];
    const list = vi.spyOn(two.node.app.get(PeersService).views, 'list').mockReturnValue([peer]);
    onTestFinished(() => list.mockRestore());
    expect((await two.fetch('/lab/links/visitor', { method: 'DELETE' })).status).toBe(200);
    expect((await two.post('/lab/shares', { shares: { visitor: 30 } })).json).toMatchObject({
      status: 404,
      detail: 'there is no node "visitor" here, only node-1, node-2',
    });
  });

  it('do not include a server whose status is null', async () => {
    const url = await serve({ 'GET /status': () => ({ body: null }) });
    const node = await start('node-3', [url], {});
    onTestFinished(() => node.close());
    expect((await node.post('/lab/heal')).json.missed).toEqual([
      { url, nodeId: null, reason: `the server at ${url} is not a minichain node` },
    ]);
  });

  it('can be many, and be added to an open stream, without a warning about listeners', async () => {
    const urls = await Promise.all(Array.from({ length: 2 * MAX.nodes }, startSilentNode));
    const node = await start('node-3', urls.slice(0, MAX.nodes), {});
    onTestFinished(() => node.close());
    const warn = vi.spyOn(process, 'emitWarning');
    onTestFinished(() => warn.mockRestore());
    const stream = Readable.toWeb(await send(node, '/lab/events')) as ReadableStream<Uint8Array>;
    const added = urls.slice(MAX.nodes).map((url) => ({ url, nodeId: url, state: 'running', isAdded: true }) as const);
    node.node.app.get(LabNodes).setAdded(added);
    const reported = new Set<string>();
    for await (const { data } of readMessages(stream, 30_000)) {
      if (reported.add(JSON.parse(data!).url).size === urls.length) break;
    }
    expect(reported).toEqual(new Set(urls));
    expect(warn).not.toHaveBeenCalled();
  });

  it('report their own time with their messages', async () => {
    const { startedMs, nowMs } = (await one.get('/lab/messages')).json;
    expect(nowMs).toBeGreaterThan(startedMs);
  });
});

describe('an oversized body', () => {
  it.each([
    ['with its length', '/blocks', 4 * 2 ** 20, {}],
    ['in chunks', '/blocks', 4 * 2 ** 20, { 'transfer-encoding': 'chunked' }],
    ['that only the other node finds too large', '/blocks', 900 * SMALL_LIMIT_BYTES, {}],
    ['of a log sender', '/ingest', MAX_BODY_BYTES + 2 ** 22, {}],
  ])('%s gets the same refusal directly and through another node', async (_name, path, bytes, headers) => {
    const body = 'x'.repeat(bytes);
    const direct = await json(await send(two, path, { headers }, body));
    expect(direct).toMatchObject({ status: 413, code: 'body-too-large' });
    // The reset that would lose the refusal is a race.
    for (let round = 0; round < 5; round++) {
      expect(await json(await send(one, `/lab/via/node-2${path}`, { headers }, body))).toEqual(direct);
    }
  });
});

describe('a page', () => {
  const post = (path: string, headers: object, body = '{"data":"x"}'): Promise<IncomingMessage> =>
    send(one, path, { headers: { 'content-type': 'application/json', ...headers } }, body);

  it.each([
    ['behind a proxy with plain HTTP', { host: PUBLIC_HOST, origin: `http://${PUBLIC_HOST}` }],
    ['in a codespace', { host: 'localhost:8091', origin: `https://${PUBLIC_HOST}`, 'sec-fetch-site': 'same-origin' }],
    ['at a published port', { host: 'localhost:18091', origin: 'http://localhost:18091' }],
  ])('of the forwarding node may use the other nodes %s', async (_name, headers) => {
    expect((await post('/lab/via/node-2/blocks', headers)).statusCode).toBe(202);
    expect((await post('/lab/via/node-2/lab/check', headers, '{}')).statusCode).toBe(200);
    expect(await json(await post('/lab/heal', headers, '{}'))).toMatchObject({ missed: [{ nodeId: 'remote' }] });
  });

  it.each([{}, { 'sec-fetch-site': 'cross-site' }])(
    'of another origin writes only if both allow it: %o',
    async (site) => {
      expect((await post('/lab/via/node-2/blocks', { origin: ALLOWED_BY_ONE, ...site })).statusCode).toBe(403);
      expect((await post('/lab/via/node-2/blocks', { origin: ALLOWED_BY_BOTH, ...site })).statusCode).toBe(202);
    },
  );

  it.each([
    [ALLOWED_BY_ONE, null, 'lost'],
    [ALLOWED_BY_BOTH, ALLOWED_BY_BOTH, 'joined'],
  ])('of %s reads only what both nodes share with it', async (origin, sharedWith, kind) => {
    const { headers } = await one.get('/lab/via/node-2/status', { origin });
    expect(headers.get('access-control-allow-origin')).toBe(sharedWith);
    // A caller with more rights is already reading.
    expect(await stateOfTwo({})).toBe('joined');
    expect(await stateOfTwo({ headers: { origin } })).toBe(kind);
  });
});

// Only Linux has loopback addresses beyond 127.0.0.1 by default. A node counts them as remote hosts.
describe.runIf(process.platform === 'linux')('event streams', () => {
  const statusOf = async (node: RestApp, path: string, options: RequestOptions): Promise<number | undefined> =>
    (await send(node, path, { method: 'HEAD', ...options })).statusCode;

  it.each([
    ['/lab/events', '127.0.0.9'],
    ['/lab/via/node-2/events', '127.0.0.10'],
    ['/lab/via/remote/events', '127.0.0.11'],
  ])('of %s are limited per host, until they close', async (path, localAddress) => {
    const burst = Array.from({ length: MAX_STREAMS_PER_HOST + 3 }, () => send(one, path, { localAddress }));
    const streams = await Promise.all(burst);
    const refused = streams.filter(({ statusCode }) => statusCode !== 200);
    expect(await Promise.all(refused.map(json))).toMatchObject(
      Array.from({ length: 3 }, () => ({ code: 'too-many-streams' })),
    );
    expect(await statusOf(one, path, { localAddress: '127.0.0.20' })).toBe(200);
    for (const stream of streams) stream.destroy();
    await waitFor('a stream is free', async () => (await statusOf(one, path, { localAddress })) === 200);
  });

  it.each([
    ['/lab/events', '127.0.0.12'],
    ['/lab/via/node-2/events', '127.0.0.13'],
  ])("of %s count against the caller's host on the other node", async (path, localAddress) => {
    // The caller must not join the stream of this other host.
    await stateOfTwo({});
    for (let n = 1; n < MAX_STREAMS_PER_HOST; n++) await send(two, '/events', { localAddress });
    await send(one, path, { localAddress });
    await waitFor('node-2 refuses the host', async () => (await statusOf(two, '/events', { localAddress })) === 503);
    expect(await statusOf(two, '/events', { localAddress, headers: { [STREAM_HOST_HEADER]: 'other' } })).toBe(503);
    expect(await statusOf(two, '/events', {})).toBe(200);
  });

  it('of /lab/events take one stream of the other node for all callers of a host', async () => {
    const localAddress = '127.0.0.14';
    for (let n = 0; n < MAX_STREAMS_PER_HOST; n++) expect(await stateOfTwo({ localAddress })).toBe('joined');
    for (let n = 1; n < MAX_STREAMS_PER_HOST; n++) {
      expect((await send(two, '/events', { localAddress })).statusCode).toBe(200);
    }
  });

  it('of /lab/events are not shared by callers with a token', async () => {
    const [localAddress, headers] = ['127.0.0.15', { authorization: `Bearer ${TOKEN}` }];
    for (let n = 0; n < MAX_STREAMS_PER_HOST; n++) await stateOfTwo({ localAddress, headers });
    expect(await statusOf(two, '/events', { localAddress })).toBe(503);
  });

  it('of /lab/events close with their last caller, and open again for the next', async () => {
    const localAddress = '127.0.0.16';
    for (let n = 1; n < MAX_STREAMS_PER_HOST; n++) await send(two, '/events', { localAddress });
    for (let round = 0; round < 2; round++) {
      const stream = await send(one, '/lab/events', { localAddress });
      await waitFor('it is open', async () => (await statusOf(two, '/events', { localAddress })) === 503);
      stream.destroy();
      await waitFor('it is closed', async () => (await statusOf(two, '/events', { localAddress })) === 200);
    }
  });
});

describe('a caller who may not read', () => {
  const reader = { authorization: `Bearer ${TOKEN}` };

  it("gets the status of another node's public route, without the details", async () => {
    const reasons = vi.spyOn(two.health, 'reasons').mockReturnValue(['behind node-1']);
    onTestFinished(() => reasons.mockRestore());
    expect((await gate.get('/lab/via/node-2/health/live')).status).toBe(200);
    expect((await gate.get('/lab/via/node-2/health/ready', reader)).json.reasons).toEqual(['behind node-1']);
    const { status, text, headers } = await gate.get('/lab/via/node-2/health/ready');
    expect([status, headers.get('x-event-id')]).toEqual([503, null]);
    expect(text).not.toContain('node-1');
  });

  it('learns no name or address if a node is unknown or down', async () => {
    await gate.get('/lab/nodes', reader);
    await two.close();
    for (const [nodeId, status, secret] of [
      ['nobody', 404, 'node-2'],
      ['node-2', 502, urlOf(two)],
    ] as const) {
      const path = `/lab/via/${nodeId}/health/live`;
      expect(await gate.get(path, reader)).toMatchObject({ status, text: expect.stringContaining(secret) });
      expect(await gate.get(path)).toMatchObject({ status, text: expect.not.stringContaining(secret) });
    }
  });
});
