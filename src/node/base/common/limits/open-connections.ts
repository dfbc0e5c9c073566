import type { Socket } from 'node:net';
import { BoundedMap } from './bounded-map.js';
import { Slots } from './client-slots.js';
import { RateLimiter } from './token-bucket.js';

/**
 * The fraction of the total connection limit that the local machine may use. All local clients share one address, so
 * the per-address limit does not apply to them. All remote clients together may also use at most this fraction. A tenth
 * of the connections is thus reserved for local clients and a tenth for remote ones, so local health checks are served
 * however many remote clients connect.
 */
const SHARE = 0.9;
/**
 * Maximum number of one client's requests that the server may drop per second (see dropped()). A client that exceeds
 * this rate is blocked.
 */
const MAX_DROPPED = 500;
/** If a client at its connection limit opens another connection, that counts as this many dropped requests. */
const RENEWAL_COST = 10;
const BLOCK_MS = 10_000;
/** Maximum number of blocked clients to remember. The most recently blocked ones are kept. */
const MAX_REMEMBERED = 10_000;

export interface ConnectionLimits {
  readonly total: number;
  /** Limit for each remote client. */
  readonly perAddress: number;
}

export interface OpenConnectionsInit {
  readonly limits: ConnectionLimits;
  /** Maps an address to the client whose limit it counts against. Returns undefined for loopback. */
  readonly clientOf: (address: string) => string | undefined;
  /** Reports whether a busy connection is waiting for its client to finish sending a request or to read a response. */
  readonly isStalled?: (socket: Socket) => boolean;
  /** Rejects a connection that exceeds the limits. By default the socket is simply closed. */
  readonly refuse?: (socket: Socket) => void;
}

interface State {
  readonly client: string | undefined;
  /** Number of requests or streams in progress. */
  busy: number;
  /** When the connection last became idle, on the monotonic clock. */
  idleSinceMs: number;
}

/**
 * Tracks and limits the open connections of one server, in total and per client address. At a limit, a new connection
 * evicts an idle one or, failing that, a stalled one. The new connection is refused if all others are active.
 */
export class OpenConnections {
  readonly #deps: OpenConnectionsInit;
  readonly #slots: Slots<Socket>;
  readonly #states = new WeakMap<Socket, State>();
  readonly #waste = new RateLimiter(MAX_DROPPED);
  /** When the block on each client expires, on the monotonic clock. */
  readonly #blockedUntilMs = new BoundedMap<string, number>(MAX_REMEMBERED);
  #refusedWhileBlocked = 0;
  #isClosed = false;

  constructor(deps: OpenConnectionsInit) {
    const { total, perAddress } = deps.limits;
    const share = Math.ceil(total * SHARE);
    this.#deps = deps;
    this.#slots = new Slots(
      { total, perClient: perAddress, local: share, remote: share },
      (socket) => (this.busyOn(socket) === 0 ? 2 : Number(deps.isStalled?.(socket) === true)),
      (socket) => void socket.destroy(),
    );
  }

  get limits(): ConnectionLimits {
    return this.#deps.limits;
  }

  get size(): number {
    return this.#slots.size;
  }

  get evicted(): number {
    return this.#slots.evicted;
  }

  get refused(): number {
    return this.#slots.refused + this.#refusedWhileBlocked;
  }

  /** Registers a newly accepted connection, or closes it if it is not admitted. */
  add(socket: Socket): void {
    if (this.#isClosed || socket.remoteAddress === undefined) {
      socket.destroy();
      return;
    }
    const client = this.#deps.clientOf(socket.remoteAddress);
    if (client !== undefined) {
      const nowMs = performance.now();
      if (nowMs < (this.#blockedUntilMs.get(client) ?? 0)) {
        this.#refusedWhileBlocked += 1;
        socket.destroy();
        return;
      }
      const { perClient, remote } = this.#slots.limits;
      const renews = this.#slots.countOf(client) >= Math.min(perClient, remote);
      if (renews && this.#waste.take(client, nowMs, RENEWAL_COST) > 0) this.#block(client);
    }
    if (!this.#slots.take(client, socket)) {
      if (this.#deps.refuse === undefined) socket.destroy();
      else this.#deps.refuse(socket);
      return;
    }
    this.#states.set(socket, { client, busy: 0, idleSinceMs: performance.now() });
    socket.once('close', () => this.#slots.leave(socket));
  }

  begin(socket: Socket): void {
    const state = this.#states.get(socket);
    if (state !== undefined) state.busy += 1;
  }

  end(socket: Socket): void {
    const state = this.#states.get(socket);
    if (state === undefined) return;
    state.busy -= 1;
    state.idleSinceMs = performance.now();
  }

  /**
   * Records that a request on this connection was dropped. A client with too many dropped requests is blocked. Its idle
   * connections are closed too, because more requests may already have arrived on them. The local machine is never
   * blocked.
   */
  dropped(socket: Socket): void {
    const client = this.#states.get(socket)?.client;
    if (client === undefined || this.#waste.take(client, performance.now()) === 0) return;
    this.#block(client);
    for (const other of this.#slots.holdersOf(client)) if (this.busyOn(other) === 0) other.destroy();
  }

  busyOn(socket: Socket): number {
    return this.#states.get(socket)?.busy ?? 0;
  }

  get isBusy(): boolean {
    return [...this.#slots.holders].some((socket) => this.busyOn(socket) > 0);
  }

  closeIdle(idleMs = 0): void {
    const sinceMs = performance.now() - idleMs;
    for (const socket of this.#slots.holders) {
      const { busy, idleSinceMs } = this.#states.get(socket)!;
      if (busy === 0 && idleSinceMs <= sinceMs) socket.destroy();
    }
  }

  /** Closes all connections and rejects any new ones. */
  closeAll(): void {
    this.#isClosed = true;
    for (const socket of this.#slots.holders) socket.destroy();
  }

  /**
   * Blocks a client for a while. Its new connections are then closed immediately, which costs a tenth as much as
   * serving them.
   */
  #block(client: string): void {
    this.#blockedUntilMs.set(client, performance.now() + BLOCK_MS);
  }
}
