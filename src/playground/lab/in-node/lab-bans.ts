import { lookup } from 'node:dns/promises';
import { Injectable } from '@nestjs/common';
import { EventFeed } from '../../../node/api/events/event-feed.js';
import { parseAddress } from '../../../node/base/config/address.js';
import type { Penalty } from '../../../node/core/peers/peers.events.js';
import { PeersService } from '../../../node/core/peers/peers.service.js';
import { LabNodes } from './lab-nodes.js';

const MAX_OUTSIDERS = 100;

/**
 * The penalties that this node has given the lab's other nodes, and the outside nodes that were sent a cheat.
 * Between containers a ban applies to an address, and
 * Compose assigns new addresses at each start. A stored ban could then hit any node, so these bans are not stored.
 */
@Injectable()
export class LabBans {
  /** The latest penalty by key. The lab's nodes and `#outsiders` bound it. */
  readonly #penalties = new Map<string, Penalty>();
  /** The ids of the outside nodes, oldest first. Their keys may change at each start. */
  #outsiders: readonly string[] = [];

  constructor(
    private readonly peers: PeersService,
    private readonly nodes: LabNodes,
    feed: EventFeed,
  ) {
    peers.events.on('penalised', (penalty) => {
      if (!this.#isOfLab(penalty) && !this.#outsiders.includes(penalty.nodeId)) return;
      this.#forgetOutsider(penalty.nodeId);
      this.#penalties.set(penalty.key, penalty);
      if (penalty.banned === undefined) return;
      peers.controls.endBanAtRestart(penalty.banned);
      feed.emit({ type: 'lab', change: 'link', text: `${penalty.nodeId} is banned: ${penalty.code}` });
    });
    // A ban on a former key does not apply to a node that has restarted.
    peers.events.on('connected', ({ nodeId }) => this.#forgetOutsider(nodeId));
  }

  /** Makes the lab lift the bans on an outside node too, even if they apply to its address. */
  include(outsider: string): void {
    const all = [...this.#outsiders.filter((nodeId) => nodeId !== outsider), outsider];
    for (const nodeId of all.slice(0, -MAX_OUTSIDERS)) this.#forgetOutsider(nodeId);
    this.#outsiders = all.slice(-MAX_OUTSIDERS);
  }

  /** The ids of those nodes that this node has banned. */
  get bannedIds(): string[] {
    return [...this.#penalties.values()].flatMap((penalty) => (this.#isInForce(penalty) ? penalty.nodeId : []));
  }

  penaltyOf(key: string): { readonly points: number; readonly isBanned: boolean } {
    const penalty = this.#penalties.get(key);
    return { points: penalty?.points ?? 0, isBanned: penalty !== undefined && this.#isInForce(penalty) };
  }

  /**
   * Lifts every ban on a lab node's key or current address, and on the included outside nodes, and dials again.
   * @param clusterIds the nodes of the cluster, which may not be in `LabNodes.listed` yet.
   */
  async lift(clusterIds: readonly string[] = []): Promise<void> {
    const ids = new Set([...clusterIds, ...this.nodes.listed.flatMap(({ nodeId }) => nodeId ?? [])]);
    const keys = this.nodes.listed.flatMap(({ key }) => key ?? []);
    const subjects = [...this.#penalties.values()].flatMap(({ banned }) => banned ?? []);
    this.#penalties.clear();
    for (const name of [...ids, ...keys, ...subjects, ...this.#outsiders]) this.peers.controls.pardon(name);
    if (this.peers.controls.bans().some(({ subject }) => subject.startsWith('host:'))) {
      const hosts = this.peers.views
        .list()
        .flatMap(({ id, address }) => (ids.has(id ?? '') ? (parseAddress(address)?.host ?? []) : []));
      // The name of a stopped container does not resolve.
      const found = await Promise.all(hosts.map((host) => lookup(host, { all: true }).catch(() => [])));
      for (const { address } of found.flat()) this.peers.controls.pardon(address);
    }
    this.peers.controls.redial();
  }

  /** Lifts the bans on all nodes of this machine, such as a learner's own. Only such nodes are banned by their key. */
  liftLocal(): void {
    const { controls } = this.peers;
    for (const { subject } of controls.bans()) if (subject.startsWith('node:')) controls.pardon(subject);
  }

  #isOfLab(penalty: Penalty): boolean {
    return this.nodes.listed.some(({ key }) => key === penalty.key);
  }

  #forgetOutsider(nodeId: string): void {
    for (const [key, penalty] of this.#penalties) {
      if (penalty.nodeId === nodeId && !this.#isOfLab(penalty)) this.#penalties.delete(key);
    }
  }

  #isInForce({ banned }: Penalty): boolean {
    return this.peers.controls.bans().some(({ subject }) => subject === banned);
  }
}
