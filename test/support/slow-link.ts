import { connect, createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { freePort } from './free-port.js';

/** The latency and bandwidth of a link. */
export interface SlowLinkConditions {
  readonly roundTripMs: number;
  /** Bandwidth in each direction, shared by all connections on the link. Unlimited by default. */
  readonly bytesPerSecond?: number;
  /** Whether each connection has that bandwidth to itself. Its bytes under way then do not count as buffered. */
  readonly isDedicated?: boolean;
  /** Maximum random extra delay per chunk. Chunks stay in order, as with TCP. */
  readonly jitterMs?: number;
}

/** Number of bytes that the simulated router buffers before it pauses the sender. */
const QUEUE_BYTES = 64 * 1024;
/** A dedicated link delivers pieces of this size. Loopback's pieces would each take a quarter of a second at 2 Mbit/s. */
const BURST_BYTES = 8 * 1024;

/** One direction of a link. */
class Direction {
  #freeAtMs = 0;
  #inFlight = 0;
  maxInFlight = 0;

  constructor(private readonly conditions: SlowLinkConditions) {}

  carry(from: Socket, to: Socket): void {
    const { roundTripMs, bytesPerSecond = Infinity, jitterMs = 0 } = this.conditions;
    const queueBytes = QUEUE_BYTES + (this.conditions.isDedicated ? (bytesPerSecond * roundTripMs) / 1_000 : 0);
    let waiting = 0;
    let lastAtMs = 0;
    // Timers with different delays may fire out of order. To keep the tasks in order, each timer runs the oldest
    // waiting task instead of the one that it was set for.
    const tasks: (() => void)[] = [];
    const later = (task: () => void): void => {
      const nowMs = performance.now();
      lastAtMs = Math.max(lastAtMs, this.#freeAtMs + roundTripMs / 2 + Math.random() * jitterMs);
      tasks.push(task);
      setTimeout(() => tasks.shift()!(), Math.max(0, lastAtMs - nowMs));
    };
    const take = (bytes: Buffer): void => {
      this.#freeAtMs = Math.max(this.#freeAtMs, performance.now()) + (bytes.length / bytesPerSecond) * 1_000;
      waiting += bytes.length;
      this.#inFlight += bytes.length;
      this.maxInFlight = Math.max(this.maxInFlight, this.#inFlight);
      if (bytesPerSecond < Infinity && waiting > queueBytes) from.pause();
      later(() => {
        waiting -= bytes.length;
        this.#inFlight -= bytes.length;
        if (waiting <= queueBytes) from.resume();
        if (to.writable) to.write(bytes);
      });
    };
    from.on('data', (bytes: Buffer) => {
      const step = this.conditions.isDedicated ? BURST_BYTES : bytes.length;
      for (let at = 0; at < bytes.length; at += step) take(bytes.subarray(at, at + step));
    });
    from.on('error', () => {}).on('close', () => later(() => to.destroy()));
  }
}

/** A TCP relay to local nodes that adds latency and limits bandwidth. */
export class SlowLink {
  readonly #there: Direction;
  readonly #back: Direction;
  readonly #servers: Server[] = [];
  readonly #sockets = new Set<Socket>();

  constructor(private readonly conditions: SlowLinkConditions) {
    this.#there = new Direction(conditions);
    this.#back = new Direction(conditions);
  }

  /** The peak number of bytes in flight in either direction. */
  get maxInFlight(): number {
    return Math.max(this.#there.maxInFlight, this.#back.maxInFlight);
  }

  /** Returns the address at which the node with this port can be reached through the link. */
  async to(port: number): Promise<{ readonly p2pAddress: string }> {
    const server = createServer((near) => {
      const far = connect(port, '127.0.0.1');
      for (const socket of [near, far]) {
        this.#sockets.add(socket.setNoDelay());
        socket.once('close', () => this.#sockets.delete(socket));
      }
      const { conditions } = this;
      (conditions.isDedicated ? new Direction(conditions) : this.#there).carry(near, far);
      (conditions.isDedicated ? new Direction(conditions) : this.#back).carry(far, near);
    });
    this.#servers.push(server);
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    return { p2pAddress: `127.0.0.1:${(server.address() as AddressInfo).port}` };
  }

  /**
   * Reserves an address for a node that is yet to be started and that others should reach only through the link.
   * Returns the address to dial and the settings that the node needs.
   */
  async reserveAddress(): Promise<{
    readonly p2pAddress: string;
    readonly settings: Readonly<Record<string, string>>;
  }> {
    const port = await freePort();
    const { p2pAddress } = await this.to(port);
    return { p2pAddress, settings: { NODE_P2P_PORT: String(port), NODE_ADVERTISED_ADDRESS: p2pAddress } };
  }

  close(): void {
    for (const server of this.#servers) server.close();
    for (const socket of this.#sockets) socket.destroy();
  }
}
