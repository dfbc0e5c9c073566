import { isDeepStrictEqual } from 'node:util';
import { neighboursIn } from '../../../client/lab/lab-shapes.js';
import type { PeersService } from '../../../node/core/peers/peers.service.js';
import { LAB_REFUSALS } from '../refusals.js';
import { allOf, valueOf, type Groups, type LinkFault, type Setting } from '../state/lab-state.js';
import type { PeerAddress } from './cluster-port.js';
import type { SlowLinks } from './slow-links.js';

/** Bounds the strangers that are remembered, because a peer can connect under any name. */
const MAX_STRANGERS = 100;

/** A node's place in a shape. */
interface Place {
  readonly neighbours: readonly string[];
  /** All nodes of the shape. */
  readonly nodeIds: readonly string[];
}

type Peers = {
  readonly views: Pick<PeersService['views'], 'list'>;
  readonly controls: Pick<PeersService['controls'], 'refuse' | 'allow' | 'dialOnly' | 'dialFreely'>;
};

/** Derives from the lab's state whom this node refuses, whom it dials, and which of its links are slow. */
export class LabLinks {
  /** The ids of the nodes that this node refuses, each with the reason. */
  readonly #refused = new Map<string, string>();
  /**
   * Peers for which the partition or the shape has no place, oldest first. They are refused too, because they have no
   * lab and would carry blocks past the refused links.
   */
  #strangers: string[] = [];
  #faults: readonly LinkFault[] = [];
  #groups: Groups | undefined;
  #place: Place | undefined;

  constructor(
    private readonly nodeId: string,
    private readonly peers: Peers,
    private readonly slowLinks: Pick<SlowLinks, 'set'>,
  ) {}

  /** The peers that are refused because the partition or the shape has no place for them. */
  get keptOut(): string[] {
    return [...new Set(this.#strangers)].filter((nodeId) => this.#refused.has(nodeId) && !this.#hasPlace(nodeId));
  }

  get count(): { readonly cut: number; readonly slow: number; readonly groups: number } {
    const slow = this.#faults.filter(({ cut }) => !cut).length;
    return { cut: this.#cutOff().size, slow, groups: this.#groups?.length ?? 1 };
  }

  /** @param nodes all nodes of the cluster, in its order. */
  follow(settings: readonly Setting[], nodes: readonly PeerAddress[]): void {
    const [groupsBefore, placeBefore] = [this.#groups, this.#place];
    const { name = 'free', delayMs = 0 } = valueOf(settings, 'shape') ?? {};
    const nodeIds = nodes.map(({ nodeId }) => nodeId);
    const neighbours = neighboursIn(name, nodeIds, this.nodeId);
    this.#faults = allOf(settings, 'link').map(({ value }) => value);
    this.#groups = valueOf(settings, 'partition');
    this.#place = neighbours && { neighbours, nodeIds };
    // Both ends of a link delay each message, so each adds half of the shape's delay.
    this.slowLinks.set(this.#faults, nodeIds, delayMs / 2);

    const isMoved = !isDeepStrictEqual(this.#place, placeBefore);
    if (isMoved || !isDeepStrictEqual(this.#groups, groupsBefore)) this.#strangers = [];
    this.#applyCuts();
    for (const { id, connected } of this.peers.views.list()) if (connected && id !== null) this.connected(id);
    if (!isMoved) return;
    // This comes last, because a node dials each peer that it stops refusing. If dialling were already free, all would
    // choose the first peer. In a shape, a node needs addresses, because discovery cannot cross a refused link.
    if (neighbours === undefined) return this.peers.controls.dialFreely();
    this.peers.controls.dialOnly(nodes.flatMap(({ nodeId, address }) => (neighbours.includes(nodeId) ? address : [])));
  }

  /** Ends the session with a new peer if the partition or the shape has no place for it. */
  connected(nodeId: string): void {
    if (this.#hasPlace(nodeId)) return;
    this.#strangers = [...this.#strangers, nodeId].slice(-MAX_STRANGERS);
    this.#applyCuts();
  }

  #hasPlace(nodeId: string): boolean {
    return [this.#groups?.flat(), this.#place?.nodeIds].every((nodeIds) => nodeIds?.includes(nodeId) ?? true);
  }

  /** Refuses connections with the peers that should now be cut off, and allows them again with all others. */
  #applyCuts(): void {
    const wanted = this.#cutOff();
    for (const nodeId of this.#distant()) {
      wanted.set(
        nodeId,
        this.#place?.nodeIds.includes(nodeId) ? LAB_REFUSALS.noLinkInShape : LAB_REFUSALS.outsideShape,
      );
    }
    for (const [nodeId, reason] of wanted) {
      if (this.#refused.get(nodeId) === reason) continue;
      this.#refused.set(nodeId, reason);
      this.peers.controls.refuse(nodeId, 'lab', reason);
    }
    for (const nodeId of this.#refused.keys()) {
      if (wanted.has(nodeId)) continue;
      this.#refused.delete(nodeId);
      this.peers.controls.allow(nodeId, 'lab');
    }
  }

  /** Returns the reasons by node id. */
  #cutOff(): Map<string, string> {
    const groups = this.#groups ?? [];
    const own = groups.find((group) => group.includes(this.nodeId));
    const reasons = new Map<string, string>();
    if (own !== undefined) {
      for (const other of this.#strangers) if (!own.includes(other)) reasons.set(other, LAB_REFUSALS.noSide);
      for (const other of groups.filter((group) => group !== own).flat()) reasons.set(other, LAB_REFUSALS.otherSide);
    }
    for (const { peerId, cut } of this.#faults) if (cut) reasons.set(peerId, LAB_REFUSALS.cut);
    return reasons;
  }

  #distant(): string[] {
    if (this.#place === undefined) return [];
    const { neighbours, nodeIds } = this.#place;
    return [...nodeIds, ...this.#strangers].filter((id) => id !== this.nodeId && !neighbours.includes(id));
  }
}
