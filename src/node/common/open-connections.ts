import type { Socket } from 'node:net';
import { BoundedMap } from './bounded-map.js';
import { Places } from './client-places.js';
import { RateLimiter } from './token-bucket.js';

/**
 * The share of all connections that this machine itself may have open, for everything local has one address. Others may
 * have the same share together. So a tenth is kept for each: health checks from here are served however many come from there.
 */
const SHARE = 0.9;
/** Requests that are read and dropped for one client in a second. One that causes more is turned away. */
const MAX_DROPPED = 500;
/** A connection that the client replaces by a new one costs as much as so many of them. */
const RENEWAL_COST = 10;
const TURNED_AWAY_MS = 10_000;
/** Of those that were turned away last. */
const MAX_REMEMBERED = 10_000;

export interface ConnectionLimits {
  readonly total: number;
  /** Of one client that is not this machine itself. */
  readonly perAddress: number;
}

export interface OpenConnectionsInit {
  readonly limits: ConnectionLimits;
  /** Whose limit an address counts against; undefined for loopback. */
  readonly clientOf: (address: string) => string | undefined;
  /** Does a connection on which something is under way wait for its client, to send the rest or to read? */
  readonly isStalled?: (socket: Socket) => boolean;
  /** Ends a connection for which there is no room; without it, it is just closed. */
  readonly refuse?: (socket: Socket) => void;
}

interface State {
  readonly client: string | undefined;
  /** Requests or streams under way. */
  busy: number;
  /** On the monotonic clock; since nothing is under way. */
  idleSinceMs: number;
}

/**
 * The open connections of one server, in all and for each client address. At a limit a newcomer takes the place of an idle
 * connection, or else of one that is stalled. It is refused if the node is at work for all of them.
 */
export class OpenConnections {
  readonly #given: OpenConnectionsInit;
  readonly #places: Places<Socket>;
  readonly #states = new WeakMap<Socket, State>();
  readonly #waste = new RateLimiter(MAX_DROPPED);
  /** Until when each client is turned away, on the monotonic clock. */
  readonly #turnedAway = new BoundedMap<string, number>(MAX_REMEMBERED);
  #closedAtOnce = 0;
  #isClosed = false;

  constructor(given: OpenConnectionsInit) {
    const { total, perAddress } = given.limits;
    const share = Math.ceil(total * SHARE);
    this.#given = given;
    this.#places = new Places(
      { total, perClient: perAddress, local: share, remote: share },
      (socket) => (this.busyOn(socket) === 0 ? 2 : Number(given.isStalled?.(socket) === true)),
      (socket) => void socket.destroy(),
    );
  }

  get limits(): ConnectionLimits {
    return this.#given.limits;
  }

  get size(): number {
    return this.#places.size;
  }

  /** Connections closed to make room for a newcomer, since the start. */
  get evicted(): number {
    return this.#places.evicted;
  }

  /** Newcomers for which there was no room, since the start. */
  get refused(): number {
    return this.#places.refused + this.#closedAtOnce;
  }

  /** Takes a connection that was just accepted into account, or ends it. */
  add(socket: Socket): void {
    if (this.#isClosed || socket.remoteAddress === undefined) {
      socket.destroy();
      return;
    }
    const client = this.#given.clientOf(socket.remoteAddress);
    if (client !== undefined) {
      const nowMs = performance.now();
      if (nowMs < (this.#turnedAway.get(client) ?? 0)) {
        this.#closedAtOnce += 1;
        socket.destroy();
        return;
      }
      const { perClient, remote } = this.#places.limits;
      const renews = this.#places.countOf(client) >= Math.min(perClient, remote);
      if (renews && this.#waste.take(client, nowMs, RENEWAL_COST) > 0) this.#turnAway(client);
    }
    if (!this.#places.take(client, socket)) {
      if (this.#given.refuse === undefined) socket.destroy();
      else this.#given.refuse(socket);
      return;
    }
    this.#states.set(socket, { client, busy: 0, idleSinceMs: performance.now() });
    socket.once('close', () => this.#places.leave(socket));
  }

  /** A request or stream begins on the connection. */
  begin(socket: Socket): void {
    const state = this.#states.get(socket);
    if (state !== undefined) state.busy += 1;
  }

  /** It is over. */
  end(socket: Socket): void {
    const state = this.#states.get(socket);
    if (state === undefined) return;
    state.busy -= 1;
    state.idleSinceMs = performance.now();
  }

  /**
   * A request that came on this connection was dropped. Where a client sends many of them, what has just come on its other
   * connections may be more, so the quiet ones end. This machine itself is not turned away.
   */
  dropped(socket: Socket): void {
    const client = this.#states.get(socket)?.client;
    if (client === undefined || this.#waste.take(client, performance.now()) === 0) return;
    this.#turnAway(client);
    for (const other of this.#places.holdersOf(client)) if (this.busyOn(other) === 0) other.destroy();
  }

  /** How many are under way on the connection. */
  busyOn(socket: Socket): number {
    return this.#states.get(socket)?.busy ?? 0;
  }

  /** Is a request or stream under way on any connection? */
  get isBusy(): boolean {
    return [...this.#places.holders].some((socket) => this.busyOn(socket) > 0);
  }

  /** Closes the connections on which nothing has been under way for so long. */
  closeIdle(idleMs = 0): void {
    const sinceMs = performance.now() - idleMs;
    for (const socket of this.#places.holders) {
      const { busy, idleSinceMs } = this.#states.get(socket)!;
      if (busy === 0 && idleSinceMs <= sinceMs) socket.destroy();
    }
  }

  /** Closes all connections, and every newcomer. */
  closeAll(): void {
    this.#isClosed = true;
    for (const socket of this.#places.holders) socket.destroy();
  }

  /** Closing its newcomers at once costs a tenth of serving them. */
  #turnAway(client: string): void {
    this.#turnedAway.set(client, performance.now() + TURNED_AWAY_MS);
  }
}
