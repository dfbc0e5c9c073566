import { EventEmitter } from 'node:events';
import { chmodSync, rmSync } from 'node:fs';
import { createServer, type Socket } from 'node:net';
import { isDeepStrictEqual } from 'node:util';
import { processCommand } from '../../../common/chain-words/without-cluster.js';
import { VERSION } from '../../../common/version.js';
import type { ChildEnd } from '../processes/child-node.js';
import { ClusterRefusal } from '../cluster-refusal.js';
import { CONTAINER_ENDED, type Containers, type CurrentChain, type NodeProcess } from '../cluster.js';
import type { PlannedNode } from '../plan/plan-cluster.js';
import { deleteRecord, readRecord, writeRecord } from './chain-record.js';
import { KeeperChannel, type FromKeeper, type KeptNode, type Overrides, type ToKeeper } from './keeper-channel.js';

/** A container counts as paused after three seconds. */
const MAX_MISSED_BEATS = 6;

interface Keeper {
  readonly channel: KeeperChannel<FromKeeper, ToKeeper>;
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
  /** Why a node's keeper was last refused. It tries again twice a second, so only a new reason is printed. */
  readonly #refusals = new Map<string, string>();
  readonly #seen = new Set<string>();
  #first: KeptNode | undefined;

  constructor(
    private readonly socket: string,
    private readonly nodeIds: readonly string[],
    private readonly print: (text: string) => void,
  ) {
    const { promise, resolve } = Promise.withResolvers<KeptNode>();
    [this.first, this.#resolveFirst] = [promise, resolve];
  }

  get present(): string[] {
    return this.nodeIds.filter((nodeId) => this.#keepers.has(nodeId));
  }

  get recordedChain(): CurrentChain | undefined {
    return this.#first && readRecord(this.socket, this.#first);
  }

  record(chain: CurrentChain, plans: readonly PlannedNode[], firstPlans: readonly PlannedNode[]): void {
    const { chainFile } = plans[0]!;
    if (chainFile === undefined) return deleteRecord(this.socket);
    const overrides = plans.map((plan, i) => [plan.config.node.nodeId, overridesOf(plan, firstPlans[i]!)] as const);
    try {
      writeRecord(this.socket, {
        ...chain,
        rules: this.#first!.rules,
        chainFile,
        overrides: Object.fromEntries(overrides),
      });
    } catch (error) {
      deleteRecord(this.socket);
      this.print(
        `If the lab ends, the nodes open the first chain, because this one cannot be recorded: ${String(error)}`,
      );
    }
  }

  listen(): void {
    rmSync(this.socket, { force: true });
    createServer((socket) => this.#serve(socket)).listen(this.socket, () => chmodSync(this.socket, 0o600));
  }

  check(nodeId: string): void {
    const keeper = this.#keepers.get(nodeId);
    if (keeper !== undefined && !keeper.channel.isSilent) return;
    const refusal = this.#refusals.get(nodeId);
    if (refusal !== undefined) throw new ClusterRefusal('container-down', refusal, upCommand(nodeId));
    const state = keeper === undefined ? 'not running' : 'paused';
    // `start` needs a container. `up` would replace one that has overlays, unless the user repeats their -f options.
    const command = this.#seen.has(nodeId)
      ? processCommand('compose', keeper === undefined ? 'start' : 'resume', nodeId)
      : upCommand(nodeId);
    const message = `the container of ${nodeId} is ${state}: in the project's folder, run \`${command}\``;
    throw new ClusterRefusal('container-down', message, command);
  }

  start(plan: PlannedNode, first: PlannedNode): NodeProcess {
    const { channel, events } = this.#keepers.get(plan.config.node.nodeId)!;
    events.removeAllListeners();
    channel.send({ kind: 'start', overrides: overridesOf(plan, first) });
    return {
      ended: new Promise((resolve) => events.once('ended', resolve)),
      onMessage: (listener) => void events.on('message', listener),
      send: (message) => channel.send({ kind: 'message', message }),
      kill: (signal) => void channel.send({ kind: 'signal', signal }),
    };
  }

  #serve(socket: Socket): void {
    const channel: Keeper['channel'] = new KeeperChannel(socket, MAX_MISSED_BEATS);
    channel.once('message', (first) => {
      if (!('node' in first) || !this.#accepts(first.node, first.version)) return channel.close();
      this.#admit(first.node.nodeId, { channel, events: new EventEmitter() });
    });
  }

  #accepts(node: KeptNode, version: string): boolean {
    const { nodeId } = node;
    if (this.#keepers.has(nodeId)) return false;
    if (!this.nodeIds.includes(nodeId)) return this.#refuse(nodeId, `its id is not one of ${this.nodeIds.join(', ')}`);
    if (version !== VERSION) return this.#refuse(nodeId, 'it or the lab needs an upgrade: run `docker compose up -d`');
    this.#first ??= node;
    this.#resolveFirst(node);
    if (isDeepStrictEqual(node.rules, this.#first.rules)) return true;
    return this.#refuse(nodeId, `its settings give it another chain than ${this.#first.nodeId}`);
  }

  #refuse(nodeId: string, reason: string): false {
    const text = `${nodeId} runs without the lab, because ${reason}`;
    if (this.#refusals.get(nodeId) !== text) this.print(text);
    this.#refusals.set(nodeId, text);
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
    this.#refusals.delete(nodeId);
    this.events.emit('ready', nodeId);
  }
}

function upCommand(nodeId: string): string {
  return `docker compose up -d ${nodeId.replace('-', '')}`;
}

function overridesOf(plan: PlannedNode, first: PlannedNode): Overrides {
  const differing = Object.entries(plan.env).filter(([name, value]) => value !== first.env[name]);
  return Object.fromEntries(differing.map(([name, value]) => [name, value ?? null]));
}
