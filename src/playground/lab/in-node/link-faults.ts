import type { Clock, Timer } from '../../../node/base/common/clock.js';
import type { PeersService } from '../../../node/core/peers/peers.service.js';
import type { Partition } from './cluster-port.js';
import { LAB_REFUSALS } from '../refusals.js';
import type { SlowLinks } from './slow-links.js';

/** Bounds the strangers that are remembered, because a peer can connect under any name. */
const MAX_STRANGERS = 100;

interface LinkFault {
  readonly cut: boolean;
  readonly delayMs: number;
  readonly jitterMs: number;
}

interface TimedFault<T> {
  readonly fault: T;
  readonly endsAtMs: number;
  readonly timer: Timer;
  readonly lease: string | undefined;
}

/** A node's place in a shape. */
interface Place {
  readonly neighbours: readonly string[];
  /** All nodes of the shape. */
  readonly nodeIds: readonly string[];
}

interface LinkFaultsDeps {
  readonly nodeId: string;
  readonly peers: Pick<PeersService, 'list'> & {
    readonly controls: Pick<PeersService['controls'], 'refuse' | 'allow'>;
  };
  readonly slowLinks: Pick<SlowLinks, 'set'>;
  readonly clock: Clock;
  /** Called with a description when a fault expires. */
  readonly ended: (what: string) => void;
}

export class LinkFaults {
  readonly #deps: LinkFaultsDeps;
  readonly #links = new Map<string, TimedFault<LinkFault>>();
  /** The ids of the nodes that this node refuses because of a fault or the shape, each with the reason. */
  readonly #refused = new Map<string, string>();
  /**
   * Peers for which the partition or the shape has no place, oldest first. They are refused too, because they have no
   * lab and would carry blocks past the refused links.
   */
  #strangers: string[] = [];
  #partition: TimedFault<Partition['groups']> | undefined;
  #place: Place | undefined;

  constructor(deps: LinkFaultsDeps) {
    this.#deps = deps;
  }

  /** The faults on individual links, each with the peer's node id and the seconds remaining. */
  get links(): { readonly nodeId: string; readonly fault: LinkFault; readonly endsInSeconds: number }[] {
    return [...this.#links].map(([nodeId, { fault, endsAtMs }]) => ({
      nodeId,
      fault,
      endsInSeconds: this.#secondsTo(endsAtMs),
    }));
  }

  get partition(): Partition | undefined {
    if (this.#partition === undefined) return undefined;
    return { groups: this.#partition.fault, seconds: this.#secondsTo(this.#partition.endsAtMs) };
  }

  /** The peers that are refused because the partition or the shape has no place for them. */
  get keptOut(): string[] {
    return [...new Set(this.#strangers)].filter((nodeId) => this.#refused.has(nodeId) && !this.#hasPlace(nodeId));
  }

  get hasUnleased(): boolean {
    return [this.#partition, ...this.#links.values()].some((timed) => timed !== undefined && timed.lease === undefined);
  }

  get count(): { readonly cut: number; readonly slow: number } {
    const slow = [...this.#links.values()].filter(({ fault }) => !fault.cut).length;
    return { cut: this.#cutOff().size, slow };
  }

  /** Applies a partition, replacing any earlier partition. */
  divide({ groups, seconds, lease }: Partition): void {
    this.#partition?.timer.cancel();
    this.#partition = this.#timed(groups, seconds, lease, () => {
      this.#partition = undefined;
      return 'The network is reconnected';
    });
    this.#applyToAllPeers();
  }

  /** Refuses all but the neighbours, or stops doing so. A shape is no fault, so `restoreAll` keeps it. */
  confine(place: Place | undefined): void {
    this.#place = place;
    this.#applyToAllPeers();
  }

  /** Ends the session with a new peer if the partition or the shape has no place for it. */
  connected(nodeId: string): void {
    if (this.#hasPlace(nodeId)) return;
    this.#strangers = [...this.#strangers, nodeId].slice(-MAX_STRANGERS);
    this.#applyCuts();
  }

  /** Applies a fault to a link, replacing any earlier fault on that link. */
  disturb(nodeId: string, fault: LinkFault, seconds: number, lease?: string): void {
    this.#links.get(nodeId)?.timer.cancel();
    const timed = this.#timed(fault, seconds, lease, () => {
      this.#links.delete(nodeId);
      this.#deps.slowLinks.set(nodeId, undefined);
      return `The link with ${nodeId} is back to normal`;
    });
    this.#links.set(nodeId, timed);
    this.#deps.slowLinks.set(nodeId, fault.cut ? undefined : fault);
    this.#applyCuts();
  }

  /** Removes the fault on a link. Returns false if there was none. */
  restore(nodeId: string): boolean {
    const link = this.#links.get(nodeId);
    if (link === undefined) return false;
    link.timer.cancel();
    this.#links.delete(nodeId);
    this.#deps.slowLinks.set(nodeId, undefined);
    this.#applyCuts();
    return true;
  }

  /** Removes the faults that were set with this lease, or all faults if no lease is given. */
  restoreAll(lease?: string): void {
    const matchesLease = (fault?: TimedFault<unknown>): boolean => lease === undefined || fault?.lease === lease;
    if (matchesLease(this.#partition)) {
      this.#partition?.timer.cancel();
      this.#partition = undefined;
    }
    for (const [nodeId, link] of this.#links) if (matchesLease(link)) this.restore(nodeId);
    this.#applyCuts();
  }

  stop(): void {
    this.#partition?.timer.cancel();
    for (const { timer } of this.#links.values()) timer.cancel();
  }

  #timed<T>(fault: T, seconds: number, lease: string | undefined, end: () => string): TimedFault<T> {
    const { clock, ended } = this.#deps;
    const timer = clock.after(seconds * 1000, () => {
      const what = end();
      this.#applyCuts();
      ended(what);
    });
    return { fault, endsAtMs: clock.monotonicMs() + seconds * 1000, timer, lease };
  }

  #hasPlace(nodeId: string): boolean {
    return [this.#partition?.fault.flat(), this.#place?.nodeIds].every((nodeIds) => nodeIds?.includes(nodeId) ?? true);
  }

  #applyToAllPeers(): void {
    this.#strangers = [];
    this.#applyCuts();
    for (const { id, connected } of this.#deps.peers.list()) if (connected && id !== null) this.connected(id);
  }

  /** Refuses connections with the peers that should now be cut off, and allows them again with all others. */
  #applyCuts(): void {
    const { peers } = this.#deps;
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
      peers.controls.refuse(nodeId, 'lab', reason);
    }
    for (const nodeId of this.#refused.keys()) {
      if (wanted.has(nodeId)) continue;
      this.#refused.delete(nodeId);
      peers.controls.allow(nodeId, 'lab');
    }
  }

  /** Returns the reasons by node id. */
  #cutOff(): Map<string, string> {
    const { nodeId } = this.#deps;
    const groups = this.#partition?.fault ?? [];
    const own = groups.find((group) => group.includes(nodeId));
    const reasons = new Map<string, string>();
    if (own !== undefined) {
      for (const other of this.#strangers) if (!own.includes(other)) reasons.set(other, LAB_REFUSALS.noSide);
      for (const other of groups.filter((group) => group !== own).flat()) reasons.set(other, LAB_REFUSALS.otherSide);
    }
    for (const [other, { fault }] of this.#links) if (fault.cut) reasons.set(other, LAB_REFUSALS.cut);
    return reasons;
  }

  #distant(): string[] {
    if (this.#place === undefined) return [];
    const { neighbours, nodeIds } = this.#place;
    return [...nodeIds, ...this.#strangers].filter((id) => id !== this.#deps.nodeId && !neighbours.includes(id));
  }

  #secondsTo(endsAtMs: number): number {
    return Math.max(0, Math.ceil((endsAtMs - this.#deps.clock.monotonicMs()) / 1000));
  }
}
