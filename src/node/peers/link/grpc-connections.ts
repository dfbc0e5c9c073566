import type { Http2Server, IncomingHttpHeaders, ServerHttp2Session, ServerHttp2Stream } from 'node:http2';
import type { Socket } from 'node:net';
import type { Server } from '@grpc/grpc-js';
import { every, type Clock, type Timer } from '../../common/clock.js';
import { OpenConnections } from '../../common/open-connections.js';
import { clientOf } from '../../config/client-address.js';
import { PEER_SERVICE } from './grpc-definition.js';

/** A connection without a stream is closed after this long. Nodes and probes open a stream immediately. */
const IDLE_MS = 10_000;
const SWEEP_MS = 1_000;
/** Connections allowed in addition to those of peers, for new nodes and probes. */
export const MORE_THAN_PEERS = 128;
/** Limit per remote address. It allows for several nodes behind one router. */
const MAX_PER_ADDRESS = 64;
/** A peer needs one stream, and a probe needs one briefly. */
export const MAX_STREAMS_PER_CONNECTION = 8;

/**
 * Tracks and limits the TCP connections of a gRPC server, which grpc-js does not do. An unfinished TLS handshake or an
 * HTTP/2 connection without a stream never reaches a gRPC handler.
 */
export class GrpcConnections {
  readonly open: OpenConnections;
  /** The raw sockets by remote address and port. HTTP/2 and TLS do not expose their underlying socket. */
  readonly #sockets = new Map<string, Socket>();
  /** The number of peer streams on each connection. */
  readonly #peerStreams = new WeakMap<Socket, number>();
  #sweep: Timer | undefined;

  constructor(
    maxPeers: number,
    private readonly clock: Clock,
  ) {
    const limits = { total: maxPeers + MORE_THAN_PEERS, perAddress: MAX_PER_ADDRESS };
    // Connections without a peer stream can be evicted, so that health watchers and unfinished health checks cannot
    // lock out nodes.
    const isStalled = (socket: Socket): boolean => (this.#peerStreams.get(socket) ?? 0) === 0;
    this.open = new OpenConnections({ limits, clientOf, isStalled });
  }

  /** `server` must be listening already. */
  watch(server: Server): void {
    for (const http2Server of http2ServersOf(server)) {
      http2Server.prependListener('connection', (socket: Socket) => {
        const key = keyOf(socket);
        this.#sockets.set(key, socket);
        socket.once('close', () => this.#sockets.delete(key));
        this.open.add(socket);
      });
      http2Server.on('stream', (stream: ServerHttp2Stream, headers: IncomingHttpHeaders) =>
        this.#watchStream(stream, headers[':path']?.startsWith(`/${PEER_SERVICE}/`) === true),
      );
    }
    this.#sweep = every(this.clock, SWEEP_MS, () => this.open.closeIdle(IDLE_MS));
  }

  /** Closes all connections, whatever their state, and rejects new ones. */
  close(): void {
    this.#sweep?.cancel();
    this.open.closeAll();
  }

  #watchStream(stream: ServerHttp2Stream, isOfPeer: boolean): void {
    const socket = this.#sockets.get(keyOf(stream.session!.socket));
    if (socket === undefined) return;
    const count = (change: number): void => {
      if (isOfPeer) this.#peerStreams.set(socket, (this.#peerStreams.get(socket) ?? 0) + change);
    };
    count(1);
    this.open.begin(socket);
    stream.once('close', () => {
      count(-1);
      this.open.end(socket);
    });
  }
}

/** The servers below a gRPC server, one for each address; grpc-js hides them. */
export function http2ServersOf(server: Server): Iterable<Http2Server> {
  const { http2Servers } = server as unknown as { http2Servers?: ReadonlyMap<Http2Server, unknown> };
  return http2Servers?.keys() ?? [];
}

function keyOf({ remoteAddress, remotePort }: Socket | ServerHttp2Session['socket']): string {
  return `${remoteAddress} ${remotePort}`;
}
