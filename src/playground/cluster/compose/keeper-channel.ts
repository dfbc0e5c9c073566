// The connection between a keeper and the lab: JSON lines over a socket in the volume that their containers share.
// The keeper imports this file, so it may import only json-lines.ts and types from the rest of the program.
import { EventEmitter } from 'node:events';
import type { Socket } from 'node:net';
import type { ToNode } from '../../lab/in-node/cluster-port.js';
import type { ChildEnd } from '../processes/child-node.js';
import { jsonLine, readJsonLines } from '../json-lines.js';

export const HEARTBEAT_MS = 500;
/** The list of added nodes that Prometheus reads. It is beside the socket. */
export const TARGETS_FILE = 'targets.json';

/** Variables that replace those of the container. Null unsets one. There are none on the first chain. */
export type Overrides = Readonly<Record<string, string | null>>;

/** What the container's own settings say about its node. */
export interface KeptNode {
  readonly nodeId: string;
  readonly dataDir: string;
  /** The variables that determine the genesis of its first chain. */
  readonly rules: Readonly<Record<string, string>>;
}

export type FromKeeper =
  /** The first message. The messages between a node and its cluster may differ in each version. */
  | { readonly kind: 'introduce'; readonly version: string; readonly node: KeptNode }
  | { readonly kind: 'message'; readonly message: unknown }
  | { readonly kind: 'ended'; readonly end: ChildEnd };

export type ToKeeper =
  /** Makes the node run with these variables, whatever it does now. */
  | { readonly kind: 'start'; readonly overrides: Overrides }
  | { readonly kind: 'signal'; readonly signal: NodeJS.Signals }
  | { readonly kind: 'message'; readonly message: ToNode };

/**
 * `docker compose pause` freezes a process without closing its sockets, so each end sends an empty line as a heartbeat.
 * Silence is counted in heartbeats, not in time, so that an end that was frozen itself does not blame the other.
 */
export class KeeperChannel<In, Out> extends EventEmitter<{ message: [In]; silent: []; back: []; close: [] }> {
  #missedBeats = 0;

  constructor(
    private readonly socket: Socket,
    private readonly maxMissedBeats: number,
  ) {
    super();
    const timer = setInterval(() => this.#beat(), HEARTBEAT_MS);
    // `close` follows every error.
    socket.on('error', () => undefined);
    readJsonLines(socket, (value, line) => this.#receive(value, line));
    socket.once('close', () => {
      clearInterval(timer);
      this.emit('close');
    });
  }

  get isSilent(): boolean {
    return this.#missedBeats >= this.maxMissedBeats;
  }

  /** Returns false if the connection is closed. */
  send(message: Out): boolean {
    if (this.socket.writable) this.socket.write(jsonLine(message));
    return this.socket.writable;
  }

  close(): void {
    this.socket.destroy();
  }

  #beat(): void {
    if (this.isSilent) return;
    if (this.socket.writable) this.socket.write('\n');
    this.#missedBeats += 1;
    if (this.#missedBeats === this.maxMissedBeats) this.emit('silent');
  }

  #receive(value: unknown, line: string): void {
    const wasSilent = this.isSilent;
    this.#missedBeats = 0;
    if (wasSilent) this.emit('back');
    if (line === '') return;
    // A process that is killed may leave half a line.
    if (value === undefined) this.close();
    else this.emit('message', value as In);
  }
}
