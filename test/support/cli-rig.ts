import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { onTestFinished } from 'vitest';
import type { StoredBlock } from '../../src/node/core/chain/rest/chain-schemas.js';
import { runCli } from '../../src/run-cli.js';
import { encodeDataTransaction } from '../../src/consensus/data-transaction.js';
import type { Terminal } from '../../src/cli/kit/output/terminal.js';
import type { Status } from '../../src/node/api/ops/status-schemas.js';

export const HASH = 'ab'.repeat(32);
export const ID = 'cd'.repeat(32);

/** The status of a node that is in sync and has two peers. */
export const STATUS: Status = {
  nodeId: 'node-1',
  key: 'ab'.repeat(32),
  network: 'minichain',
  genesis: HASH,
  height: 12,
  length: 13,
  tip: HASH,
  final: null,
  chainWork: HASH,
  difficulty: 4,
  peers: { connected: 2, known: 2, problem: null },
  mempool: { transactions: 1, bytes: 2048, backlog: 0, oldestAgeSeconds: 0 },
  problems: [],
  mining: { auto: true, active: false, hashRate: 0, maxHashRate: 0, emptyBlocks: 'on_tie', settles: false },
  sync: {
    state: 'idle',
    progress: 1,
    height: 12,
    targetHeight: 12,
    blocksPerSecond: 0,
    etaSeconds: null,
    peer: null,
    isBehind: false,
    mayBeBehind: false,
  },
  class: false,
  version: '0.1.0',
  uptimeSeconds: 61,
};

/** A block with one entry, whose data would clear a terminal if printed unescaped. */
export const BLOCK: StoredBlock = {
  index: 12,
  hash: HASH,
  previousHash: HASH,
  merkleRoot: HASH,
  version: 1,
  time: 1_795_354_455,
  timestamp: '2026-11-22T13:14:15.000Z',
  bits: '1f00ffff',
  difficulty: 4,
  nonce: 4711,
  miner: 'node-2',
  size: 240,
  confirmations: 1,
  final: null,
  transactions: [
    { id: HASH, kind: 'coinbase', data: null, timestamp: null, salt: null },
    { id: ID, kind: 'data', data: 'Hi\u001b[2J', timestamp: '2026-11-22T13:14:14.000Z', salt: '' },
  ],
};

export interface Reply {
  readonly status?: number;
  readonly headers?: Record<string, string>;
  readonly body: unknown;
}

export type Route = (body: string, request: IncomingMessage) => Reply;

let server: Server | undefined;

function closeServer(): void {
  server?.closeAllConnections();
  server?.close();
  server = undefined;
}

/** Stops the current server and closes its connections immediately. */
export async function stopServing(): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<void>();
  server!.close(() => resolve());
  server!.closeAllConnections();
  await promise;
}

/** Stops accepting connections, but lets requests in progress finish. */
export function stopListening(): void {
  server!.close();
}

/** Restarts the server at the same address. */
export function serveAgain(url: string): Promise<boolean> {
  return listens(server!, Number(new URL(url).port));
}

/** Responds as a node does to POST /blocks with one entry. */
export const accept: Route = (body) => {
  const { data, timestamp, salt } = JSON.parse(body) as { data: string; timestamp: number; salt: string };
  const { id } = encodeDataTransaction(data, timestamp, Buffer.from(salt, 'hex'));
  return { status: 202, body: { id, status: 'pending' } };
};

/** The response to `?wait=` of a node that holds too many requests. The client then polls. */
const CANNOT_WAIT: ReturnType<Route> = {
  status: 503,
  headers: { 'retry-after': '60' },
  body: { detail: 'too many requests are waiting', code: 'too-many-waiting' },
};

function notFound({ url }: IncomingMessage): ReturnType<Route> {
  return { status: 404, body: { detail: `no route ${url}`, code: 'not-found' } };
}

/**
 * Starts a real HTTP server and returns its URL. Routes have keys such as "GET /status" or "GET /transactions/:id".
 * A key that ends in "=*" matches any value of the last parameter.
 */
export async function serve(routes: Record<string, Route>, ports: readonly number[] = [0]): Promise<string> {
  onTestFinished(closeServer);
  const own = createServer((request, response) => void answer(request, response));
  async function answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const body = await text(request);
    // Ignore `timeoutMs` when matching, because its value depends on the clock.
    const name = `${request.method} ${request.url}`.replace(/\?timeoutMs=\d+$|timeoutMs=\d+&(?=part=)/, '');
    const route = routes[name] ?? routes[name.replace(/[0-9a-f]{64}/, ':id')] ?? routes[name.replace(/=[^&]*$/, '=*')];
    const reply = route?.(body, request) ?? (name.includes('?wait=') ? CANNOT_WAIT : notFound(request));
    response.writeHead(reply.status ?? 200, { 'content-type': 'application/json', ...reply.headers });
    response.end(typeof reply.body === 'string' ? reply.body : JSON.stringify(reply.body));
  }
  server = own;
  for (const port of ports) if (await listens(own, port)) break;
  return `http://127.0.0.1:${(own.address() as AddressInfo).port}`;
}

/** Tries to listen on a port, and resolves to whether that succeeded. */
function listens(own: Server, port: number): Promise<boolean> {
  return new Promise((resolve) => {
    own.once('error', () => resolve(false));
    own.listen(port, '127.0.0.1', () => resolve(true));
  });
}

interface CommandOptions {
  readonly env?: Record<string, string>;
  readonly stdin?: string | Buffer | Readable;
  /** If set, standard error is a terminal of this width. */
  readonly columns?: number;
  /** If set, standard output is a terminal of this width. */
  readonly width?: number;
}

/** A running command's output so far, and a promise of its exit code. */
export interface Running {
  readonly out: string;
  readonly err: string;
  readonly code: Promise<number>;
}

export function begin(argv: readonly string[], { env = {}, stdin = '', columns, width }: CommandOptions = {}): Running {
  const written = { out: '', err: '' };
  const terminal: Terminal = {
    env,
    stdin: stdin instanceof Readable ? stdin : Readable.from(stdin.length > 0 ? [Buffer.from(stdin)] : []),
    stdout: {
      write: (text) => (written.out += textOf(text)),
      ...(width === undefined ? {} : { isTTY: true, columns: width }),
    },
    stderr: {
      write: (text) => (written.err += textOf(text)),
      ...(columns === undefined ? {} : { isTTY: true, columns }),
    },
  };
  const code = runCli(argv, terminal);
  return Object.assign(written, { code });
}

/** Converts output to a string, with one character per byte for binary output. */
function textOf(written: string | Uint8Array): string {
  return typeof written === 'string' ? written : Buffer.from(written).toString('latin1');
}

/** Runs a command to completion. */
export async function run(
  argv: readonly string[],
  options: CommandOptions = {},
): Promise<{ code: number; out: string; err: string }> {
  const running = begin(argv, options);
  const code = await running.code;
  return { code, out: running.out, err: running.err };
}
