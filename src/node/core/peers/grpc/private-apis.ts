import { constants } from 'node:http2';
import type { Socket } from 'node:net';
import type { Readable } from 'node:stream';
import type { TLSSocket } from 'node:tls';
import type { ServerDuplexStream } from '@grpc/grpc-js';

/**
 * The only uses of private members of Node.js and grpc-js. None has a public equivalent. If another version lacks a
 * member, the node keeps running and logs one warning that says what no longer works.
 */
export class PrivateApis {
  readonly #missing = new Set<string>();

  constructor(private readonly warn: (message: string) => void = (message) => process.emitWarning(message)) {}

  /**
   * Limits a stream's read buffer to one message. A paused stream would otherwise buffer sixteen messages of up to 8
   * MiB each. The public API can set the limit only when a stream is created, and it is grpc-js that creates this one.
   */
  limitReadBuffer(stream: Readable): void {
    const { _readableState: state } = stream as { _readableState?: { highWaterMark: number } };
    if (state !== undefined) state.highWaterMark = 1;
    if (stream.readableHighWaterMark === 1) return;
    this.#reportMissing('Readable._readableState of Node.js', 'each peer can make this node buffer up to 128 MiB');
  }

  /** Resets the HTTP/2 stream of an inbound call. This is the only way to cut off a client that does not read. */
  resetStream(stream: ServerDuplexStream<Uint8Array, Uint8Array>): void {
    const { call } = stream as unknown as { call?: { stream?: { close?(code: number): void } } };
    if (typeof call?.stream?.close === 'function') return call.stream.close(constants.NGHTTP2_CANCEL);
    this.#reportMissing(
      'call.stream of grpc-js',
      'a dropped peer that does not read keeps its stream and connection open',
    );
  }

  /** Returns the TCP socket of a TLS socket. After a failed handshake, only the TCP socket knows the remote address. */
  tcpSocketOf(socket: TLSSocket): Socket | undefined {
    const { _parent: parent } = socket as { _parent?: Socket | null };
    if (parent) return parent;
    this.#reportMissing(
      'TLSSocket._parent of Node.js',
      'failed TLS handshakes may be logged without an address or not at all',
    );
    return undefined;
  }

  /** Node.js marks its built-in diagnostics channels as experimental, so another version may rename one. */
  reportSilentChannel(name: string): void {
    this.#reportMissing(
      `The diagnostics channel ${name} of Node.js`,
      'inbound peers look idle and are disconnected again and again',
    );
  }

  #reportMissing(member: string, consequence: string): void {
    if (this.#missing.has(member)) return;
    this.#missing.add(member);
    this.warn(
      `${member} is not available in this version, so ${consequence}. Please report this to the maintainers of minichain`,
    );
  }
}
