import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import type { Socket } from 'node:net';
import { every, type Clock, type Timer } from '../../../base/common/time/clock.js';
import { OpenConnections } from '../../../base/common/limits/open-connections.js';
import { TcpSockets } from '../../../base/common/limits/tcp-sockets.js';
import { unmapAddress } from '../../../base/config/address.js';
import { clientOf } from '../../../base/config/client-address.js';
import { PEER_SERVICE } from '../grpc/grpc-definition.js';
import { STREAM_CREATED, type CreatedStream } from '../grpc/grpc-link.js';

/** A connection without a stream is closed after this long. Nodes and health probes open a stream immediately. */
const IDLE_MS = 10_000;
const SWEEP_MS = 1_000;
/** Connections allowed in addition to those of peers, for nodes that are not peers yet and for health probes. */
export const MORE_THAN_PEERS = 128;
/** Limit per remote address. It allows for several nodes behind one router. */
export const MAX_PER_ADDRESS = 64;
/** A peer needs only one stream per connection, and a health probe needs one briefly. */
export const MAX_STREAMS_PER_CONNECTION = 8;

/**
 * Tracks and limits the TCP connections of a gRPC server, which grpc-js does not do. An unfinished TLS handshake or an
 * HTTP/2 connection without a stream never reaches a gRPC handler.
 */
export class GrpcConnections {
  readonly open: OpenConnections;
  readonly #sockets = new TcpSockets();
  /** The number of peer streams on each connection. */
  readonly #peerStreams = new WeakMap<Socket, number>();
  #sweep: Timer | undefined;

  /** @param onRefused called with the host of each connection that exceeds the limits. */
  constructor(
    maxPeers: number,
    private readonly clock: Clock,
    private readonly onRefused: (host: string) => void,
  ) {
    const limits = { total: maxPeers + MORE_THAN_PEERS, perAddress: MAX_PER_ADDRESS };
    // Connections without a peer stream can be evicted, so that health watchers and unfinished health checks cannot
    // lock out nodes.
    const isStalled = (socket: Socket): boolean => (this.#peerStreams.get(socket) ?? 0) === 0;
    this.open = new OpenConnections({ limits, clientOf, isStalled });
  }

  /** Starts counting the streams of each connection and closing idle connections. */
  start(): void {
    subscribe(STREAM_CREATED, this.#onStream);
    this.#sweep = every(this.clock, SWEEP_MS, () => this.open.closeIdle(IDLE_MS));
  }

  /**
   * Registers a newly accepted connection.
   * @returns false if it was closed because of the limits.
   */
  admit(socket: Socket): boolean {
    const { remoteAddress = '' } = socket;
    const refusedBefore = this.open.refused;
    this.open.add(socket);
    if (this.open.refused > refusedBefore) this.onRefused(unmapAddress(remoteAddress));
    if (socket.destroyed) return false;
    this.#sockets.add(socket);
    return true;
  }

  /** Closes all connections, whatever their state, and rejects new ones. */
  close(): void {
    unsubscribe(STREAM_CREATED, this.#onStream);
    this.#sweep?.cancel();
    this.open.closeAll();
  }

  readonly #onStream = (message: unknown): void => {
    const { stream, headers } = message as CreatedStream;
    const socket = stream.session && this.#sockets.beneath(stream.session.socket);
    if (socket === undefined) return;
    const isPeerStream = String(headers[':path']).startsWith(`/${PEER_SERVICE}/`);
    const count = (change: number): void => {
      if (isPeerStream) this.#peerStreams.set(socket, (this.#peerStreams.get(socket) ?? 0) + change);
    };
    count(1);
    this.open.begin(socket);
    stream.once('close', () => {
      count(-1);
      this.open.end(socket);
    });
  };
}
