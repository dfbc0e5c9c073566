import { randomBytes } from 'node:crypto';
import { connect as connectHttp2, type ClientHttp2Session, type ClientHttp2Stream } from 'node:http2';
import { connect } from 'node:net';
import { join } from 'node:path';
import { loadPackageDefinition } from '@grpc/grpc-js';
import { loadSync } from '@grpc/proto-loader';
import { afterEach } from 'vitest';
import { newHandshake, type TheirHello } from '../../support/handshake.js';
import { waitFor } from '../../support/wait.js';

/** A PeerMessage as @grpc/proto-loader represents it: `body` names the field of the oneof that is set. */
export type RawMessage = { readonly id?: number; readonly in_reply_to?: number; readonly body?: string } & Record<
  string,
  unknown
>;

interface Method {
  requestSerialize(message: RawMessage): Buffer;
  requestDeserialize(bytes: Buffer): RawMessage;
}

const PROTO_DIR = join(import.meta.dirname, '../../../proto');
const options = { includeDirs: [PROTO_DIR], keepCase: true, oneofs: true, longs: String };
const definition = loadSync('minichain/v1/peer.proto', options);
const { minichain } = loadPackageDefinition(definition) as unknown as {
  minichain: { v1: { PeerService: { service: { Connect: Method } } } };
};
const METHOD = minichain.v1.PeerService.service.Connect;
/** Size of the gRPC frame prefix: a compression flag and the message length. */
const PREFIX_BYTES = 5;
/** Larger messages are counted but not decoded, because an attacker has no use for their content. */
const DECODED_BYTES = 4 * 1024;
const WINDOW_BYTES = 16 * 1024 * 1024;

export interface RawHello extends Record<string, unknown> {
  readonly genesis_hash: Buffer;
  readonly node_id: string;
}

/** Encodes a message as a gRPC frame, which can be written any number of times. */
export function frameOf(message: RawMessage): Buffer {
  const bytes = METHOD.requestSerialize(message);
  const prefix = Buffer.alloc(PREFIX_BYTES);
  prefix.writeUInt32BE(bytes.length, 1);
  return Buffer.concat([prefix, bytes]);
}

/** A peer on a bare HTTP/2 stream that shares no code with the node. It can connect from any local address. */
export class RawPeer {
  isClosed = false;
  /** The small messages received so far, except pings and verdicts. */
  readonly received: RawMessage[] = [];
  receivedBytes = 0;
  receivedMessages = 0;
  sentBytes = 0;
  /** Called for every received message, whatever its size. */
  onMessage: () => void = () => {};
  readonly #http2: ClientHttp2Session;
  readonly #stream: ClientHttp2Stream;
  #buffered: Buffer[] = [];
  #bufferedBytes = 0;

  constructor(port: number, from: string) {
    const createConnection = () => connect({ host: '127.0.0.1', port, localAddress: from });
    const settings = { initialWindowSize: WINDOW_BYTES };
    this.#http2 = connectHttp2(`http://127.0.0.1:${port}`, { createConnection, settings });
    this.#http2.on('error', () => this.close()).on('close', () => this.close());
    this.#http2.on('connect', () => this.#http2.setLocalWindowSize(WINDOW_BYTES));
    this.#stream = this.#http2.request({
      ':method': 'POST',
      ':path': '/minichain.v1.PeerService/Connect',
      'content-type': 'application/grpc',
      te: 'trailers',
    });
    this.#stream.on('error', () => this.close()).on('close', () => this.close());
    this.#stream.on('end', () => this.close());
    this.#stream.on('data', (chunk: Buffer) => this.#read(chunk));
  }

  send(message: RawMessage): void {
    this.write(frameOf(message));
  }

  /** Returns false if the caller should wait for `drained` before writing again. */
  write(frame: Buffer): boolean {
    if (this.isClosed) return true;
    this.sentBytes += frame.length;
    return this.#stream.write(frame);
  }

  /** Resolves once the stream accepts more data or the session has ended. */
  async drained(): Promise<void> {
    if (this.isClosed) return;
    await new Promise<void>((resolve) => {
      const finish = (): void => {
        this.#stream.off('drain', finish).off('close', finish);
        resolve();
      };
      this.#stream.on('drain', finish).on('close', finish);
    });
  }

  /** Resolves once the session has ended. */
  async closed(): Promise<void> {
    if (this.isClosed) return;
    await new Promise<void>((resolve) => void this.#stream.once('close', resolve));
  }

  stopReading(): void {
    this.#stream.pause();
  }

  /** Exchanges Hello and Proof using a new key. Returns false if the node ended the session. */
  async greet(facts: RawHello): Promise<boolean> {
    const instance_nonce = String(randomBytes(8).readBigUInt64LE());
    const { hello, prove } = newHandshake({ protocol_version: 1, user_agent: 'attacker', ...facts, instance_nonce });
    this.send({ hello });
    const find = (body: string) => this.received.find((message) => message.body === body);
    await waitFor('the handshake completes or the session ends', () => this.isClosed || find('proof') !== undefined);
    if (this.isClosed) return false;
    this.send({ proof: prove(find('hello')!['hello'] as TheirHello) });
    return true;
  }

  close(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.#stream.destroy();
    this.#http2.destroy();
  }

  #read(chunk: Buffer): void {
    this.#buffered.push(chunk);
    this.#bufferedBytes += chunk.length;
    this.receivedBytes += chunk.length;
    for (;;) {
      if (this.#bufferedBytes < PREFIX_BYTES) return;
      if (this.#buffered[0]!.length < PREFIX_BYTES) this.#buffered = [Buffer.concat(this.#buffered)];
      const length = PREFIX_BYTES + this.#buffered[0]!.readUInt32BE(1);
      if (this.#bufferedBytes < length) return;
      const all = Buffer.concat(this.#buffered);
      this.#buffered = all.length > length ? [all.subarray(length)] : [];
      this.#bufferedBytes -= length;
      this.receivedMessages += 1;
      if (length <= DECODED_BYTES) this.#handle(METHOD.requestDeserialize(all.subarray(PREFIX_BYTES, length)));
      this.onMessage();
    }
  }

  #handle(message: RawMessage): void {
    if (message.body === 'ping') {
      this.send({ in_reply_to: message.id!, pong: { tip: (message['ping'] as { tip: unknown }).tip } });
    } else if (message.body !== 'verdict') this.received.push(message);
  }
}

/** Returns a factory for raw peers, which are closed after each test. */
export function useRawPeers() {
  const all: RawPeer[] = [];
  const closeAll = (): void => {
    for (const peer of all.splice(0)) peer.close();
  };
  afterEach(closeAll);
  return {
    closeAll,
    dial(port: number, from: string): RawPeer {
      const peer = new RawPeer(port, from);
      all.push(peer);
      return peer;
    },
  };
}
