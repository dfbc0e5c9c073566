import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { connect, type ClientHttp2Session } from 'node:http2';
import { join } from 'node:path';
import { freePort } from '../../support/free-port.js';
import { waitFor } from '../../support/wait.js';
import type { ComparedLog } from './writers.js';

const NODES = 3;
/** etcd's default for --max-txn-ops. */
const MAX_TRANSACTION_PUTS = 128;
/** Field numbers of etcd's rpc.proto. */
const FIELDS = { putKey: 1, putValue: 2, transactionSuccess: 2, operationPut: 2 };
const LENGTH_DELIMITED = 2;

/** Three etcd nodes with default settings. Each write is a gRPC Put of a new key. */
export class Etcd implements ComparedLog {
  readonly #sessions: readonly ClientHttp2Session[];
  readonly #writersSessions = new Map<number, ClientHttp2Session>();
  #keys = 0;

  private constructor(
    private readonly children: readonly ChildProcess[],
    private readonly urls: readonly string[],
  ) {
    this.#sessions = urls.map(openSession);
  }

  static async start(directory: string): Promise<Etcd> {
    if (spawnSync('etcd', ['--version']).error !== undefined) {
      throw new Error("this benchmark needs etcd: install Debian's package etcd-server");
    }
    const url = async () => `http://127.0.0.1:${await freePort()}`;
    const nodes = await Promise.all(
      Array.from({ length: NODES }, async (_, n) => ({ name: `etcd${n}`, client: await url(), peer: await url() })),
    );
    const cluster = nodes.map(({ name, peer }) => `${name}=${peer}`).join(',');
    const children = nodes.map(({ name, client, peer }) =>
      spawn(
        'etcd',
        [
          ...['--name', name, '--data-dir', join(directory, name), '--initial-cluster', cluster],
          ...['--listen-client-urls', client, '--advertise-client-urls', client],
          ...['--listen-peer-urls', peer, '--initial-advertise-peer-urls', peer],
        ],
        { stdio: 'ignore' },
      ),
    );
    process.once('exit', () => children.forEach((child) => child.kill('SIGKILL')));
    for (const { name, client } of nodes) {
      await waitFor(`${name} is healthy`, async () => (await fetch(`${client}/health`)).ok);
    }
    return new Etcd(
      children,
      nodes.map(({ client }) => client),
    );
  }

  get pids(): number[] {
    return this.children.flatMap(({ pid }) => pid ?? []);
  }

  write(writer: number, text: string): Promise<void> {
    return call(this.#sessions[writer % NODES]!, 'Put', this.#put(text));
  }

  writeWithOwnClient(writer: number, text: string): Promise<void> {
    const session = this.#writersSessions.get(writer) ?? openSession(this.urls[writer % NODES]!);
    this.#writersSessions.set(writer, session);
    return call(session, 'Put', this.#put(text));
  }

  /** A batch is too large for one transaction, so it is sent as several concurrent ones. */
  async writeBatches(node: number, batches: readonly (readonly string[])[]): Promise<void> {
    for (const batch of batches) {
      const puts = batch.map((text) => field(FIELDS.transactionSuccess, field(FIELDS.operationPut, this.#put(text))));
      const transactions: Buffer[] = [];
      while (puts.length > 0) transactions.push(Buffer.concat(puts.splice(0, MAX_TRANSACTION_PUTS)));
      await Promise.all(transactions.map((transaction) => call(this.#sessions[node]!, 'Txn', transaction)));
    }
  }

  async follower(): Promise<number> {
    const metrics = await (await fetch(`${this.urls[0]}/metrics`)).text();
    return /^etcd_server_is_leader 1$/m.test(metrics) ? 1 : 0;
  }

  async stop(): Promise<void> {
    for (const session of [...this.#sessions, ...this.#writersSessions.values()]) session.destroy();
    await Promise.all(this.children.filter((child) => child.kill('SIGKILL')).map((child) => once(child, 'close')));
  }

  #put(text: string): Buffer {
    return Buffer.concat([
      field(FIELDS.putKey, Buffer.from(`k${this.#keys++}`)),
      field(FIELDS.putValue, Buffer.from(text)),
    ]);
  }
}

function openSession(url: string): ClientHttp2Session {
  return connect(url).on('error', () => {});
}

function call(session: ClientHttp2Session, method: 'Put' | 'Txn', message: Buffer): Promise<void> {
  const frameHeader = Buffer.alloc(5);
  frameHeader.writeUInt32BE(message.length, 1);
  return new Promise((resolve, reject) => {
    session
      .request({
        ':method': 'POST',
        ':path': `/etcdserverpb.KV/${method}`,
        'content-type': 'application/grpc',
        te: 'trailers',
      })
      .on('response', (headers) => 'grpc-status' in headers && reject(new Error(String(headers['grpc-message']))))
      .on('trailers', (trailers: Record<string, string>) =>
        trailers['grpc-status'] === '0' ? resolve() : reject(new Error(trailers['grpc-message'])),
      )
      .on('error', reject)
      .resume()
      .end(Buffer.concat([frameHeader, message]));
  });
}

/**
 * Encodes a length-delimited protobuf field of less than 16 KiB. The client shares the cores with etcd, so it must
 * stay cheap.
 */
function field(number: number, content: Buffer): Buffer {
  const { length } = content;
  const varint = length < 0x80 ? [length] : [0x80 | (length & 0x7f), length >> 7];
  return Buffer.concat([Buffer.from([(number << 3) | LENGTH_DELIMITED, ...varint]), content]);
}
