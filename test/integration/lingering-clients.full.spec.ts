import { once } from 'node:events';
import { connect as connectHttp2 } from 'node:http2';
import { connect, type Socket } from 'node:net';
import { afterEach, beforeAll, describe, expect, it } from 'vitest';
import { TestAuthority } from '../support/certs.js';
import { freePort } from '../support/free-port.js';
import type { NodeProcess } from '../support/node-process.js';
import { useNodeProcesses, useSharedProcesses, type NodeProcesses } from '../support/node-processes.js';
import { scaled } from '../support/scale.js';
import { waitFor } from '../support/wait.js';

/**
 * A node gives up its shutdown after 8 s and exits with code 1, which fails the test. The extra time allows for a busy
 * machine.
 */
const STOP_LIMIT_MS = 12_000;

const sockets: { destroy(): void }[] = [];

afterEach(() => {
  for (const socket of sockets.splice(0)) socket.destroy();
});

/** Connects a client that writes `text` and reads nothing unless `reads` is set. */
async function client(port: number, text = '', { reads = false } = {}): Promise<Socket> {
  const socket = connect({ port, host: '127.0.0.1', allowHalfOpen: true }).on('error', () => {});
  sockets.push(socket);
  await once(socket, 'connect');
  if (text !== '') socket.write(text);
  if (reads) socket.resume();
  else socket.pause();
  return socket;
}

/** A node with a port for JSON-RPC. */
interface Lingering extends NodeProcess {
  readonly rpcPort: number;
}

const USER = { RPC_USER: 'alice', RPC_PASSWORD: 'secret' };
const BASIC = `Authorization: Basic ${Buffer.from('alice:secret').toString('base64')}`;
const CALL = '{"method":"getblockcount"}';
const POST_RPC = (length: number): string =>
  `POST / HTTP/1.1\r\nHost: x\r\n${BASIC}\r\nContent-Length: ${length}\r\n\r\n`;

const GET = (path: string): string => `GET ${path} HTTP/1.1\r\nHost: x\r\n\r\n`;

/** Clients that leave something unfinished before the node is stopped. */
const CLIENTS: Readonly<Record<string, (node: Lingering) => Promise<unknown>>> = {
  'a silent connection': ({ httpPort }) => client(httpPort),
  'half a request header': ({ httpPort }) => client(httpPort, 'GET /status HTTP/1.1\r\nHos'),
  'half a request body': ({ httpPort }) =>
    client(httpPort, 'POST /blocks HTTP/1.1\r\nHost: x\r\nContent-Length: 100\r\n\r\n{"data"'),
  'a connection that is kept alive': async ({ httpPort }) => {
    const socket = await client(httpPort, GET('/status'));
    await new Promise((resolve) => socket.once('readable', resolve));
  },
  'a browser that shows /docs': async ({ httpPort }) => {
    for (const path of ['/docs', '/docs-json']) await client(httpPort, GET(path), { reads: true });
  },
  'a reader of a long chain that does not read': async (node) => {
    for (let n = 0; n < 60; n++) await node.submit(`${n} ${'x'.repeat(16_000)}`);
    await node.post('/mine', { blocks: 1 });
    for (let n = 0; n < 5; n++) await client(node.httpPort, GET('/chain?limit=1000').repeat(10));
  },
  'a caller that is waiting for mined blocks': ({ httpPort }) =>
    client(httpPort, 'POST /mine HTTP/1.1\r\nHost: x\r\nContent-Length: 15\r\n\r\n{"blocks":1000}'),
  'a silent gRPC connection': ({ p2pPort }) => client(p2pPort),
  'an HTTP/2 connection without a stream': async ({ p2pAddress }) => {
    const session = connectHttp2(`http://${p2pAddress}`).on('error', () => {});
    sockets.push(session);
    await once(session, 'remoteSettings');
  },
  'a gRPC peer that neither sends nor reads': async ({ p2pAddress }) => {
    const session = connectHttp2(`http://${p2pAddress}`).on('error', () => {});
    sockets.push(session);
    const head = { ':method': 'POST', ':path': '/minichain.v1.PeerService/Connect', te: 'trailers' };
    session.request({ ...head, 'content-type': 'application/grpc' }).on('error', () => {});
    await once(session, 'remoteSettings');
  },
  'a silent JSON-RPC connection': ({ rpcPort }) => client(rpcPort),
  'half a JSON-RPC call': ({ rpcPort }) => client(rpcPort, `${POST_RPC(100)}{"method"`),
  'a JSON-RPC connection that is kept alive': async ({ rpcPort }) => {
    const socket = await client(rpcPort, `${POST_RPC(CALL.length)}${CALL}`);
    await new Promise((resolve) => socket.once('readable', resolve));
  },
  'a JSON-RPC caller of many long batches that does not read': async (node) => {
    const batch = `[${Array<string>(2_500).fill('{"method":"getblockheader","params":["x"]}').join(',')}]`;
    for (let n = 0; n < 5; n++) await client(node.rpcPort, `${POST_RPC(batch.length)}${batch}`.repeat(10));
  },
  'a client that guesses the JSON-RPC password': ({ rpcPort }) =>
    client(rpcPort, `${POST_RPC(CALL.length).replace(BASIC, 'Authorization: Basic eA==')}${CALL}`.repeat(50)),
};

async function start(processes: NodeProcesses): Promise<Lingering> {
  const rpcPort = await freePort();
  const node = await processes.create('node-1', { ...USER, RPC_PORT: String(rpcPort) });
  return Object.assign(await node.spawn().ready(), { rpcPort });
}

async function expectCleanStop(node: NodeProcess): Promise<void> {
  expect(await node.kill('SIGTERM', STOP_LIMIT_MS)).toBe(0);
  expect(node.output).not.toContain('Shutdown timed out');
  expect(node.output).toMatch(/ Stopped$/m);
}

/** Waits until one of the node's servers has `count` open connections. */
async function openConnections(node: NodeProcess, server: 'rest' | 'peers', count: number): Promise<void> {
  await waitFor(`${server} has ${count} connections`, async () => {
    const metrics = await (await fetch(`${node.url}/metrics`)).text();
    return metrics.includes(`minichain_open_connections{server="${server}",node="${node.nodeId}"} ${count}\n`);
  });
}

describe('a node that is asked to stop', () => {
  const processes = useNodeProcesses({ BLOCKCHAIN_DIFFICULTY: '4', BLOCKCHAIN_AUTO_MINE: 'false' });

  it('exits with code 0 in time, whatever its clients leave unfinished', async () => {
    const node = await start(processes);
    for (const open of Object.values(CLIENTS)) await open(node);
    await expectCleanStop(node);
  });

  // The test above shows whether any client blocks the shutdown. These tests show which one.
  it.each(scaled([], Object.keys(CLIENTS)))('exits with code 0 in time despite %s', async (name) => {
    const node = await start(processes);
    await CLIENTS[name]!(node);
    await expectCleanStop(node);
  });

  it('exits with code 0 in time despite an unfinished TLS handshake', async () => {
    const authority = await TestAuthority.create();
    const tls = await authority.settings(`${processes.path}/certs`, 'node-1');
    const node = await (await processes.create('node-1', tls)).spawn().ready();
    // The header of a TLS record with a 508-byte ClientHello, followed by only its first few bytes.
    const half = Buffer.from('1603010200010001fc0303', 'hex');
    for (let n = 0; n < 5; n++) {
      const socket = await client(node.p2pPort);
      socket.write(half);
    }
    await openConnections(node, 'peers', 5);
    await expectCleanStop(node);
  });

  it('completes a request in progress, and responds to new ones with 503', async () => {
    const node = await (await processes.create('node-1')).spawn().ready();
    const body = '{"data":"late"}';
    const head = `POST /blocks HTTP/1.1\r\nHost: x\r\nExpect: 100-continue\r\nContent-Length: ${body.length}\r\n\r\n`;
    const slow = await client(node.httpPort, head);
    await new Promise((resolve) => slow.once('readable', resolve));
    slow.write(body.slice(0, 5));
    const stopped = node.kill('SIGTERM', STOP_LIMIT_MS);
    await waitFor('the node is stopping', () => node.output.includes('Stopping on SIGTERM'));
    const answer = await fetch(`${node.url}/status`);
    expect([answer.status, answer.headers.get('connection')]).toEqual([503, 'close']);
    expect(await answer.json()).toMatchObject({ code: 'shutting-down' });
    let received = '';
    slow.on('data', (chunk) => (received += String(chunk))).resume();
    slow.write(body.slice(5));
    expect(await stopped).toBe(0);
    expect(received).toMatch(/^HTTP\/1\.1 202 /m);
  });
});

describe('1,000 silent connections', () => {
  const processes = useNodeProcesses();

  it('to the REST and peer ports do not lock out other clients', async () => {
    const [node, other] = [await processes.create('node-1'), await processes.create('node-2')];
    await node.spawn().ready();
    for (const port of [node.httpPort, node.p2pPort]) for (let n = 0; n < 1_000; n++) await client(port);
    expect((await fetch(`${node.url}/health/live`)).status).toBe(200);
    await other.spawn([node]).ready();
    await other.connectedTo(node);
    const metrics = await (await fetch(`${node.url}/metrics`)).text();
    const value = (name: string, server: string): number =>
      Number(new RegExp(`^${name}\\{server="${server}",node="node-1"\\} (\\d+)$`, 'm').exec(metrics)?.[1]);
    for (const server of ['rest', 'peers']) {
      expect(value('minichain_open_connections', server)).toBeLessThanOrEqual(901);
      expect(value('minichain_connections_evicted_total', server)).toBeGreaterThan(50);
    }
  });

  it('without a stream are closed automatically on the peer port', async () => {
    const node = await (await processes.create('node-1')).spawn().ready();
    const silent = await client(node.p2pPort, '', { reads: true });
    const session = connectHttp2(`http://${node.p2pAddress}`).on('error', () => {});
    sockets.push(session);
    await waitFor('both are closed', () => silent.readableEnded && session.destroyed, 30_000);
  });
});

describe('callers of POST /mine', () => {
  const { create } = useSharedProcesses({ BLOCKCHAIN_DIFFICULTY: '4', BLOCKCHAIN_AUTO_MINE: 'false' });
  let node: NodeProcess;
  beforeAll(async () => {
    node = await (await create('node-1')).spawn().ready();
  });
  const statusOf = (): Promise<{ length: number; mining: { active: boolean } }> => node.get('/status');
  const lengthOf = async (): Promise<number> => (await statusOf()).length;
  /** Waits until the node mines another block. */
  const waitForNextBlock = async (): Promise<void> => {
    const before = await lengthOf();
    await waitFor('the chain grows', async () => (await lengthOf()) > before);
  };

  it.each([3, 50])('leave no work behind when they disconnect (%i callers)', async (count) => {
    const body = '{"blocks":1000}';
    const request = `POST /mine HTTP/1.1\r\nHost: x\r\nContent-Length: ${body.length}\r\n\r\n${body}`;
    const before = await lengthOf();
    const callers = await Promise.all(Array.from({ length: count }, () => client(node.httpPort, request)));
    await waitForNextBlock();
    for (const caller of callers) caller.destroy();
    await waitFor('mining has stopped', async () => !(await statusOf()).mining.active);
    const height = await lengthOf();
    expect(height - before).toBeLessThan(1_000);
    const { blocks } = await node.post<{ blocks: { index: number }[] }>('/mine', { blocks: 1 });
    expect(blocks.map(({ index }) => index)).toEqual([height]);
  });

  it('take turns, so that a request for many blocks does not starve the others', async () => {
    const body = '{"blocks":1000}';
    const request = `POST /mine HTTP/1.1\r\nHost: x\r\nContent-Length: ${body.length}\r\n\r\n${body}`;
    let answer = '';
    (await client(node.httpPort, request)).on('data', (chunk) => (answer += String(chunk)));
    await waitForNextBlock();
    const { blocks } = await node.post<{ blocks: { index: number }[] }>('/mine', { blocks: 3 });
    const [first, second, third] = blocks.map(({ index }) => index);
    expect([second! - first!, third! - second!]).toEqual([2, 2]);
    expect(answer).toBe('');
  });

  it('get 503 when too many are waiting', async () => {
    const body = '{"blocks":1000}';
    const request = `POST /mine HTTP/1.1\r\nHost: x\r\nContent-Length: ${body.length}\r\n\r\n${body}`;
    const answers: string[] = [];
    for (let n = 0; n < 17; n++) {
      const caller = await client(node.httpPort, request, { reads: true });
      caller.on('data', (chunk) => answers.push(String(chunk)));
    }
    await waitFor('one caller is rejected', () => answers.join('').includes('}'));
    const [head, json] = answers.join('').split('\r\n\r\n');
    expect(head).toMatch(/^HTTP\/1\.1 503 /);
    expect(head).toMatch(/^content-type: application\/problem\+json/im);
    expect(head).toMatch(/^retry-after: 5$/im);
    expect(JSON.parse(json!)).toMatchObject({ code: 'mine-queue-full', retryAfterSeconds: 5 });
  });
});
