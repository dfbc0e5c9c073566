import { subscribe } from 'node:diagnostics_channel';
import type { Http2Session, Http2Stream } from 'node:http2';
import type { ServerDuplexStream } from '@grpc/grpc-js';
import { PEER_SERVICE_DEFINITION } from './grpc-definition.js';
import type { PrivateApis } from './private-apis.js';

/**
 * Initial receive window for an admitted peer. It is large enough to receive the largest block in two round trips, and
 * amounts to 4 s of data at 1 Mbit/s.
 */
const FIRST_WINDOW_BYTES = 512 * 1024;
/**
 * The receive window grows only if throughput has increased by this factor since the window last grew. On a slow link a
 * larger window would only make more data queue up.
 */
const MIN_SPEEDUP = 1.25;
/**
 * The throughput below which a link counts as slow: one initial window per second. Real round trips take less than a
 * second, so a slower link is limited by its bandwidth and not by its latency.
 */
const SLOW_BYTES_PER_MS = FIRST_WINDOW_BYTES / 1_000;
/** Minimum interval between measurements, except while the window is growing. */
const MEASURE_EVERY_MS = 50;
/** A measurement also waits until this part of the window has arrived, so that small messages cause hardly any pings. */
const MEASURE_EVERY_PART = 1 / 4;

/** The diagnostics channel on which Node publishes each inbound HTTP/2 stream. */
export const STREAM_CREATED = 'http2.server.stream.created';

/** The diagnostics message that Node publishes for each new HTTP/2 stream. */
export interface CreatedStream {
  readonly stream: Http2Stream;
  readonly headers: Readonly<Record<string, unknown>>;
}

/**
 * Tunes the receive window of the HTTP/2 connection that carries a gRPC stream. grpc-js does not expose the connection,
 * so it is obtained from Node's diagnostics_channel. If that fails, the link keeps HTTP/2's default window of 65,535
 * bytes per round trip.
 */
export class GrpcLink {
  #http2: Http2Session | undefined;
  #windowBytes = 0;
  #maxWindowBytes = 0;
  /** The throughput that was measured when the window last grew. */
  #bytesPerMs = SLOW_BYTES_PER_MS;
  #isMeasuring = false;
  #measuredAtMs = -Infinity;
  #unmeasuredBytes = 0;

  /** Bytes received on the connection, or undefined if the connection is not available. */
  get receivedBytes(): number | undefined {
    return this.#http2?.destroyed === false ? this.#http2.socket.bytesRead : undefined;
  }

  /** Lets the receive window grow up to `maxBytes`, if the link's bandwidth and latency call for it. */
  widen(maxBytes: number): void {
    this.#maxWindowBytes = maxBytes;
    this.#setWindow(Math.min(maxBytes, FIRST_WINDOW_BYTES));
  }

  attach(http2: Http2Session): void {
    this.#http2 = http2;
  }

  /**
   * Call this after a message has arrived. It measures the link and may grow the window: if one round trip delivers
   * half the window or more, the window may be the bottleneck.
   */
  received(bytes: number): void {
    this.#unmeasuredBytes += bytes;
    const isBusy = this.#unmeasuredBytes >= this.#windowBytes * MEASURE_EVERY_PART;
    if (!isBusy || this.#windowBytes >= this.#maxWindowBytes) return;
    if (performance.now() - this.#measuredAtMs >= MEASURE_EVERY_MS) this.#measure();
  }

  #measure(): void {
    const http2 = this.#http2;
    if (this.#isMeasuring || http2 === undefined || http2.destroyed || http2.closed) return;
    this.#unmeasuredBytes = 0;
    const before = http2.socket.bytesRead;
    this.#isMeasuring = http2.ping((error, roundTripMs) => {
      this.#isMeasuring = false;
      this.#measuredAtMs = performance.now();
      if (error !== null || http2.destroyed) return;
      const bytes = http2.socket.bytesRead - before;
      const bytesPerMs = bytes / roundTripMs;
      if (bytes < this.#windowBytes / 2 || bytesPerMs < this.#bytesPerMs * MIN_SPEEDUP) return;
      this.#bytesPerMs = bytesPerMs;
      this.#setWindow(Math.min(this.#maxWindowBytes, this.#windowBytes * 2));
      if (this.#windowBytes < this.#maxWindowBytes) this.#measure();
    });
  }

  #setWindow(bytes: number): void {
    const http2 = this.#http2;
    if (http2 === undefined || http2.destroyed || http2.closed) return;
    this.#windowBytes = bytes;
    http2.settings({ initialWindowSize: bytes });
    http2.setLocalWindowSize(bytes);
  }
}

/** The HTTP/2 sessions of inbound peers, by remote address in the format of grpc-js. */
const accepted = new Map<string, Http2Session>();

subscribe(STREAM_CREATED, (message) => {
  const { stream, headers } = message as CreatedStream;
  const { session } = stream;
  if (headers[':path'] !== PEER_SERVICE_DEFINITION.connect.path || session === undefined) return;
  const key = `${session.socket.remoteAddress}:${session.socket.remotePort}`;
  accepted.set(key, session);
  session.once('close', () => accepted.delete(key));
});

/** Returns the link that carries an inbound stream. */
export function linkOf(call: ServerDuplexStream<Uint8Array, Uint8Array>, privateApis: PrivateApis): GrpcLink {
  const link = new GrpcLink();
  const http2 = accepted.get(call.getPeer());
  if (http2 !== undefined) link.attach(http2);
  // grpc-js reports the address of a connection that has already closed as "unknown".
  else if (call.getPeer() !== 'unknown') privateApis.reportSilentChannel(STREAM_CREATED);
  return link;
}
