import { randomBytes } from 'node:crypto';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { hashFromBytes } from '../../src/consensus/codec.js';
import { sha256d } from '../../src/consensus/hash.js';
import { encodeTimestamp, resultOf, type OtsStep } from '../../src/consensus/proofs/bitcoin/ots-file.js';

const FIRST_HEIGHT = 900_000;
const HASH: OtsStep = { op: 'sha256' };
const append = (argument: Buffer): OtsStep => ({ op: 'append', argument });
const prepend = (argument: Buffer): OtsStep => ({ op: 'prepend', argument });

/** Returns the steps of a path up a Merkle tree with random siblings. */
function up(levels: number, ...then: OtsStep[]): OtsStep[] {
  return Array.from({ length: levels }, (_, at) => [(at % 2 ? append : prepend)(randomBytes(32)), ...then]).flat();
}

interface Reply {
  readonly status: number;
  readonly body: string | Buffer;
}

/**
 * Fake OpenTimestamps calendars and a fake Bitcoin JSON-RPC server on loopback, so that no test contacts the real
 * services.
 */
export class TimeServers {
  readonly #servers: Server[] = [];
  readonly #waiting = new Map<string, Buffer>();
  readonly #done = new Map<string, Buffer>();
  readonly #headers = [Buffer.alloc(80, 7)];
  /** The digests submitted to the calendars. */
  readonly submitted: Buffer[] = [];
  calendars: readonly string[] = [];
  /** URLs of the calendars that respond with an error. */
  readonly failing = new Set<string>();
  /** URL of the fake Bitcoin node, including user and password. */
  rpc = '';

  /** @param calendars the number of calendars to start. */
  static async start(calendars = 1): Promise<TimeServers> {
    const servers = new TimeServers();
    servers.calendars = await Promise.all(
      Array.from({ length: calendars }, () =>
        servers.#serve((origin, method, path, body) => servers.#calendar(origin, `${method} ${path}`, body)),
      ),
    );
    const rpc = await servers.#serve((_origin, _method, _path, body) => servers.#bitcoin(body));
    servers.rpc = rpc.replace('//', '//user:password@');
    return servers;
  }

  /**
   * Confirms all pending timestamps in fake Bitcoin blocks, as real calendars do every few hours. Returns the last
   * block's height.
   */
  confirm(): number {
    for (const [name, promised] of this.#waiting) {
      // Real paths are longer than this one, because a calendar's transaction covers up to 100,000 hashes and a Bitcoin
      // block has thousands of transactions.
      const transaction = [prepend(randomBytes(90)), append(Buffer.alloc(4)), HASH, HASH];
      const steps = [HASH, ...up(4, HASH), ...transaction, ...up(3, HASH, HASH)];
      const height = FIRST_HEIGHT + this.#headers.length;
      this.#done.set(name, encodeTimestamp([{ steps, attestation: { kind: 'bitcoin', height } }]));
      const header = Buffer.alloc(80);
      sha256d(this.#headers.at(-1)!).copy(header, 4);
      resultOf(promised, steps).copy(header, 36);
      header.writeUInt32LE(1_700_000_000, 68);
      this.#headers.push(header);
    }
    this.#waiting.clear();
    return FIRST_HEIGHT + this.#headers.length - 1;
  }

  close(): void {
    for (const server of this.#servers) {
      server.close();
      server.closeAllConnections();
    }
  }

  #calendar(uri: string, request: string, body: Buffer): Reply {
    if (this.failing.has(uri)) return { status: 503, body: 'out of order' };
    if (request === 'POST /digest') {
      this.submitted.push(body);
      const steps = [append(randomBytes(16)), HASH, ...up(3, HASH), prepend(randomBytes(4)), append(randomBytes(8))];
      const promised = resultOf(body, steps);
      this.#waiting.set(promised.toString('hex'), promised);
      return { status: 200, body: encodeTimestamp([{ steps, attestation: { kind: 'pending', uri } }]) };
    }
    const done = this.#done.get(request.replace('GET /timestamp/', ''));
    return done === undefined
      ? { status: 404, body: 'Pending confirmation in Bitcoin blockchain' }
      : { status: 200, body: done };
  }

  #bitcoin(body: Buffer): Reply {
    const { id, method, params } = JSON.parse(body.toString()) as { id: number; method: string; params: unknown[] };
    const hashes = this.#headers.map((header) => hashFromBytes(sha256d(header)));
    const [asked] = params;
    const results: Readonly<Record<string, () => unknown>> = {
      getblockcount: () => FIRST_HEIGHT + hashes.length - 1,
      getblockhash: () => hashes[Number(asked) - FIRST_HEIGHT],
      getblockheader: () => this.#headers[hashes.indexOf(String(asked))]?.toString('hex'),
    };
    const result = results[method]?.() ?? null;
    const error = result === null ? { code: -8, message: 'not there' } : null;
    return { status: error === null ? 200 : 500, body: JSON.stringify({ id, result, error }) };
  }

  /** Starts a server and returns its URL. */
  async #serve(answer: (origin: string, method: string, path: string, body: Buffer) => Reply): Promise<string> {
    const server = createServer((request, response) => {
      void buffer(request).then((received) => {
        const { status, body } = answer(origin, request.method!, request.url!, received);
        response.writeHead(status, { 'content-length': Buffer.byteLength(body) }).end(body);
      });
    });
    this.#servers.push(server);
    await new Promise<void>((resolve) => void server.listen(0, '127.0.0.1', resolve));
    const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    return origin;
  }
}
