import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { connect, type ClientHttp2Session } from 'node:http2';
import { join } from 'node:path';
import { freePort } from '../../support/node-process.js';
import { waitFor } from '../../support/wait.js';
import type { ReplicatedLog } from './writers.js';

const NODES = 3;
const KEY_FIELD = 0x0a;
const VALUE_FIELD = 0x12;

/** Three etcd nodes with default settings. Each write is a gRPC Put of a new key. */
export class Etcd implements ReplicatedLog {
  #keys = 0;

  private constructor(
    private readonly children: readonly ChildProcess[],
    private readonly sessions: readonly ClientHttp2Session[],
  ) {}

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
      nodes.map(({ client }) => connect(client).on('error', () => {})),
    );
  }

  get pids(): number[] {
    return this.children.flatMap(({ pid }) => pid ?? []);
  }

  write(writer: number, text: string): Promise<void> {
    const message = Buffer.concat([field(KEY_FIELD, `k${this.#keys++}`), field(VALUE_FIELD, text)]);
    const frameHeader = Buffer.alloc(5);
    frameHeader.writeUInt32BE(message.length, 1);
    return new Promise((resolve, reject) => {
      this.sessions[writer % NODES]!.request({
        ':method': 'POST',
        ':path': '/etcdserverpb.KV/Put',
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

  async stop(): Promise<void> {
    for (const session of this.sessions) session.destroy();
    await Promise.all(this.children.filter((child) => child.kill('SIGKILL')).map((child) => once(child, 'close')));
  }
}

/** Encodes a protobuf string field. The text must be shorter than 128 bytes, so that its length fits in one byte. */
function field(tag: number, text: string): Buffer {
  return Buffer.concat([Buffer.of(tag, Buffer.byteLength(text)), Buffer.from(text)]);
}
