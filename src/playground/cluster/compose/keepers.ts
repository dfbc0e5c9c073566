import { EventEmitter } from 'node:events';
import { chmodSync, rmSync } from 'node:fs';
import { createServer, type Socket } from 'node:net';
import { isDeepStrictEqual } from 'node:util';
import { processCommand } from '../../../common/without-cluster.js';
import type { ChildEnd } from '../child-node.js';
import { ClusterRefusal } from '../cluster-refusal.js';
import { CONTAINER_ENDED, type Containers, type NodeProcess } from '../cluster.js';
import type { PlannedNode } from '../plan-cluster.js';
import { KeeperChannel, type FromKeeper, type KeptNode, type Overrides, type ToKeeper } from './keeper-channel.js';

/** A container counts as paused after three seconds. */
const MAX_MISSED_BEATS = 6;

interface Keeper {
  readonly channel: KeeperChannel<FromKeeper, ToKeeper>;
  /** The variables with which its node was running when it connected. */
  readonly overrides: Overrides;
  /** The events of the node's current process. */
  readonly events: EventEmitter<{ message: [unknown]; ended: [ChildEnd] }>;
}

/** The lab's end of the connections to the keepers. All keepers that it accepts have the same first chain. */
export class Keepers implements Containers {
  /** `ready`: a container has started or is no longer paused. `none`: the last container has ended. */
  readonly events = new EventEmitter<{ ready: [nodeId: string]; paused: [nodeId: string]; none: [] }>();
  /** The node of the first keeper that connects. */
  readonly first: Promise<KeptNode>;
  readonly #resolveFirst: (node: KeptNode) => void;
  readonly #keepers = new Map<string, Keeper>();
  /** A refused keeper tries again twice a second, so each reason is printed once. The containers bound this set. */
  readonly #refusals = new Set<string>();
  readonly #seen = new Set<string>();
  #first: KeptNode | undefined;

  constructor(
    private readonly nodeIds: readonly string[],
    private readonly print: (text: string) => void,
  ) {
    const { promise, resolve } = Promise.withResolvers<KeptNode>();
    [this.first, this.#resolveFirst] = [promise, resolve];
  }

  get present(): string[] {
    return this.nodeIds.filter((nodeId) => this.#keepers.has(nodeId));
  }

  /** The chain of the lab on which most nodes were running when they connected, or undefined for the first chain. */
  get chainName(): string | undefined {
    const names = [...this.#keepers.values()].map(({ overrides }) => overrides['MINICHAIN_NETWORK_NAME'] ?? undefined);
    const countOf = (name: string | undefined): number => names.filter((other) => other === name).length;
    return names.toSorted((a, b) => countOf(b) - countOf(a))[0];
  }

  listen(path: string): void {
    rmSync(path, { force: true });
    createServer((socket) => this.#serve(socket)).listen(path, () => chmodSync(path, 0o600));
  }

  check(nodeId: string): void {
    const keeper = this.#keepers.get(nodeId);
    if (keeper !== undefined && !keeper.channel.isSilent) return;
    const state = keeper === undefined ? 'not running' : 'paused';
    // `start` needs a container. `up` would replace one that has overlays, unless the user repeats their -f options.
    const command = this.#seen.has(nodeId)
      ? processCommand('compose', keeper === undefined ? 'start' : 'resume', nodeId)
      : `docker compose up -d ${nodeId.replace('-', '')}`;
    const message = `the container of ${nodeId} is ${state}: in the project's folder, run \`${command}\``;
    throw new ClusterRefusal('container-down', message, command);
  }

  start(plan: PlannedNode, first: PlannedNode): NodeProcess {
    const { channel, events } = this.#keepers.get(plan.config.node.nodeId)!;
    const differing = Object.entries(plan.env).filter(([name, value]) => value !== first.env[name]);
    const overrides = Object.fromEntries(differing.map(([name, value]) => [name, value ?? null]));
    events.removeAllListeners();
    channel.send({ kind: 'start', overrides });
    return {
      ended: new Promise((resolve) => events.once('ended', resolve)),
      onMessage: (listener) => void events.on('message', listener),
      send: (message) => channel.send({ kind: 'message', message }),
      kill: (signal) => void channel.send({ kind: 'signal', signal }),
    };
  }

  #serve(socket: Socket): void {
    const channel: Keeper['channel'] = new KeeperChannel(socket, MAX_MISSED_BEATS);
    channel.once('message', (hello) => {
      if (hello.kind !== 'hello' || !this.#accepts(hello.node)) return channel.close();
      this.#admit(hello.node.nodeId, { channel, overrides: hello.overrides, events: new EventEmitter() });
    });
  }

  #accepts(node: KeptNode): boolean {
    const { nodeId } = node;
    if (this.#keepers.has(nodeId)) return false;
    if (!this.nodeIds.includes(nodeId)) return this.#refuse(nodeId, `its id is not one of ${this.nodeIds.join(', ')}`);
    this.#first ??= node;
    this.#resolveFirst(node);
    if (isDeepStrictEqual(node.rules, this.#first.rules)) return true;
    return this.#refuse(nodeId, `its settings give it another chain than ${this.#first.nodeId}`);
  }

  #refuse(nodeId: string, reason: string): false {
    const text = `${nodeId} runs without the lab, because ${reason}`;
    if (!this.#refusals.has(text)) this.print(text);
    this.#refusals.add(text);
    return false;
  }

  #admit(nodeId: string, keeper: Keeper): void {
    const { channel, events } = keeper;
    channel.on('message', (message) => {
      if (message.kind === 'message') events.emit('message', message.message);
      else if (message.kind === 'ended') events.emit('ended', message.end);
    });
    channel.on('silent', () => this.events.emit('paused', nodeId));
    channel.on('back', () => this.events.emit('ready', nodeId));
    channel.on('close', () => {
      this.#keepers.delete(nodeId);
      events.emit('ended', CONTAINER_ENDED);
      if (this.#keepers.size === 0) this.events.emit('none');
    });
    this.#keepers.set(nodeId, keeper);
    this.#seen.add(nodeId);
    this.events.emit('ready', nodeId);
  }
}
