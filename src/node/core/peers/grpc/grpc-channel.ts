import type { ClientDuplexStream, ServerDuplexStream } from '@grpc/grpc-js';
import { systemClock } from '../../../base/common/time/clock.js';
import { unmapAddress } from '../../../base/config/address.js';
import { certifiedNodeId } from './certificate.js';
import type { Channel, ChannelEvents } from '../sessions/channel.js';
import { ENDED_BY_PEER } from './dial-failure.js';
import type { GrpcLink } from './grpc-link.js';
import type { PrivateApis } from './private-apis.js';

const LINGER_MS = 1_000;
/**
 * Maximum number of bytes that a stream buffers before `send` signals backpressure. By default it would buffer sixteen
 * messages of up to 8 MiB each, and a ping would have to wait behind them.
 */
const MAX_UNWRITTEN_BYTES = 256 * 1024;
/**
 * A stream lets the event loop run after this many messages. grpc-js delivers all that have arrived without a break,
 * and one receive window holds thousands of small blocks. Each is cheap, but together they would take seconds.
 */
export const MAX_MESSAGES_AT_ONCE = 16;

type Stream = ClientDuplexStream<Uint8Array, Uint8Array> | ServerDuplexStream<Uint8Array, Uint8Array>;

/** Adapts a client or server gRPC stream to the Channel interface. */
export class GrpcChannel implements Channel {
  #closed = false;
  #isPaused = false;
  /** Messages to deliver before the event loop must run. At 0, the stream waits for that. */
  #messagesLeft = MAX_MESSAGES_AT_ONCE;
  #unwrittenBytes = 0;
  #drained = (): void => {};
  #remoteHost = 'unknown';
  #provenNodeId: string | undefined;

  /** @param release called once the stream has closed, to free its resources (the client of an outbound channel). */
  constructor(
    private readonly stream: Stream,
    private readonly link: GrpcLink,
    private readonly privateApis: PrivateApis,
    private readonly release: () => void = () => {},
  ) {
    // An 'error' without a listener would crash the process, and one may occur before the session opens the channel.
    stream.on('error', () => {});
    privateApis.limitReadBuffer(stream);
    this.#remoteHost = this.remoteHost;
  }

  /** The dialled host until the connection is established, and its IP address from then on, even after it closes. */
  get remoteHost(): string {
    const peer = this.stream.getPeer();
    if (peer !== 'unknown') this.#remoteHost = hostOfGrpcPeer(peer);
    return this.#remoteHost;
  }

  get provenNodeId(): string | undefined {
    return (this.#provenNodeId ??= certifiedNodeId(this.stream.getAuthContext()?.sslPeerCertificate));
  }

  get receivedBytes(): number | undefined {
    return this.link.receivedBytes;
  }

  widen(maxBytes: number): void {
    this.link.widen(maxBytes);
  }

  open(events: ChannelEvents): void {
    const closed = (reason: string): void => {
      if (this.#closed) return;
      this.#closed = true;
      this.release();
      events.closed(reason);
    };
    this.stream.on('data', (bytes: Uint8Array) => {
      this.link.received(bytes.length);
      this.#messagesLeft -= 1;
      if (this.#messagesLeft === 0) this.#yieldToEventLoop();
      if (!this.#closed) events.message(bytes);
    });
    this.#drained = () => {
      if (!this.#closed) events.drained();
    };
    this.stream.on('error', (error: Error & { details?: string }) => closed(error.details ?? error.message));
    this.stream.on('cancelled', () => closed('cancelled by the peer'));
    this.stream.on('end', () => {
      this.stream.end();
      closed(ENDED_BY_PEER);
    });
    this.stream.on('close', () => closed('stream closed'));
  }

  send(bytes: Uint8Array): boolean {
    if (this.#closed || this.stream.destroyed) return true;
    this.#unwrittenBytes += bytes.length;
    this.stream.write(bytes, () => {
      const wasFull = this.#unwrittenBytes > MAX_UNWRITTEN_BYTES;
      this.#unwrittenBytes -= bytes.length;
      if (wasFull && this.#unwrittenBytes <= MAX_UNWRITTEN_BYTES) this.#drained();
    });
    return this.#unwrittenBytes <= MAX_UNWRITTEN_BYTES;
  }

  pause(): void {
    this.#isPaused = true;
    this.stream.pause();
  }

  resume(): void {
    this.#isPaused = false;
    if (this.#messagesLeft > 0) this.stream.resume();
  }

  #yieldToEventLoop(): void {
    this.stream.pause();
    systemClock.after(0, () => {
      this.#messagesLeft = MAX_MESSAGES_AT_ONCE;
      if (!this.#isPaused) this.stream.resume();
    });
  }

  close(): void {
    if (this.stream.destroyed) return;
    this.stream.end();
    // Force the stream shut after a delay. A peer that does not read would otherwise keep it half-closed and block our
    // shutdown forever.
    systemClock.after(LINGER_MS, () => {
      if ('cancel' in this.stream) this.stream.cancel();
      else this.privateApis.resetStream(this.stream);
      this.stream.destroy();
    });
  }
}

/**
 * Extracts the host from getPeer(), which is "10.0.0.1:9", "::1:9" or "::ffff:10.0.0.1:9" on a server and "[::1]:9" on
 * a client.
 */
function hostOfGrpcPeer(peer: string): string {
  const host = peer.replace(/^dns:/, '').replace(/:\d+$/, '');
  return unmapAddress(host.replace(/^\[(.*)\]$/, '$1'));
}
