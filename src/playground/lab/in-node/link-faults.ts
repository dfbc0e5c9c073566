import type { Clock, Timer } from '../../../node/common/clock.js';
import type { PeersService } from '../../../node/peers/peers.service.js';
import type { Partition } from './cluster-port.js';
import type { SlowLinks } from './slow-links.js';

/** The fault that is applied to one link. */
interface LinkFault {
  readonly cut: boolean;
  readonly delayMs: number;
  readonly jitterMs: number;
}

interface Lasting<T> {
  readonly fault: T;
  readonly endsAtMs: number;
  readonly timer: Timer;
  readonly lease: string | undefined;
}

interface LinkFaultsInit {
  readonly nodeId: string;
  readonly peers: Pick<PeersService, 'refuse' | 'allow'>;
  readonly slowLinks: Pick<SlowLinks, 'set'>;
  readonly clock: Clock;
  /** Called with a description when a fault expires. */
  readonly ended: (what: string) => void;
}

/** Tracks which of this node's links are cut or slow, and when each fault expires. */
export class LinkFaults {
  readonly #given: LinkFaultsInit;
  readonly #links = new Map<string, Lasting<LinkFault>>();
  /** Ids of the nodes whose connections this node currently refuses because of a fault. */
  readonly #refused = new Set<string>();
  #partition: Lasting<Partition['groups']> | undefined;

  constructor(given: LinkFaultsInit) {
    this.#given = given;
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

  /** The number of cut links and the number of slow links. */
  get count(): { readonly cut: number; readonly slow: number } {
    const slow = [...this.#links.values()].filter(({ fault }) => !fault.cut).length;
    return { cut: this.#refused.size, slow };
  }

  /** Applies a partition, replacing any earlier partition. */
  divide({ groups, seconds, lease }: Partition): void {
    this.#partition?.timer.cancel();
    this.#partition = this.#lasting(groups, seconds, lease, () => {
      this.#partition = undefined;
      return 'The network is whole again';
    });
    this.#settle();
  }

  /** Applies a fault to a link, replacing any earlier fault on that link. */
  disturb(nodeId: string, fault: LinkFault, seconds: number, lease?: string): void {
    this.#links.get(nodeId)?.timer.cancel();
    const lasting = this.#lasting(fault, seconds, lease, () => {
      this.#links.delete(nodeId);
      this.#given.slowLinks.set(nodeId, undefined);
      return `The link with ${nodeId} is as usual again`;
    });
    this.#links.set(nodeId, lasting);
    this.#given.slowLinks.set(nodeId, fault.cut ? undefined : fault);
    this.#settle();
  }

  /** Removes the fault on a link. Returns false if there was none. */
  mend(nodeId: string): boolean {
    const link = this.#links.get(nodeId);
    if (link === undefined) return false;
    link.timer.cancel();
    this.#links.delete(nodeId);
    this.#given.slowLinks.set(nodeId, undefined);
    this.#settle();
    return true;
  }

  /** Removes the faults that were set with this lease, or all faults if no lease is given. */
  mendAll(lease?: string): void {
    const isMeant = (fault?: Lasting<unknown>): boolean => lease === undefined || fault?.lease === lease;
    if (isMeant(this.#partition)) {
      this.#partition?.timer.cancel();
      this.#partition = undefined;
    }
    for (const [nodeId, link] of this.#links) if (isMeant(link)) this.mend(nodeId);
    this.#settle();
  }

  stop(): void {
    this.#partition?.timer.cancel();
    for (const { timer } of this.#links.values()) timer.cancel();
  }

  #lasting<T>(fault: T, seconds: number, lease: string | undefined, end: () => string): Lasting<T> {
    const { clock, ended } = this.#given;
    const timer = clock.after(seconds * 1000, () => {
      const what = end();
      this.#settle();
      ended(what);
    });
    return { fault, endsAtMs: clock.monotonicMs() + seconds * 1000, timer, lease };
  }

  /** Refuses the links that should now be cut, and allows the links that no longer should be. */
  #settle(): void {
    const { peers } = this.#given;
    const wanted = this.#cutOff();
    for (const nodeId of wanted) {
      if (this.#refused.has(nodeId)) continue;
      this.#refused.add(nodeId);
      peers.refuse(nodeId, 'lab');
    }
    for (const nodeId of this.#refused) {
      if (wanted.has(nodeId)) continue;
      this.#refused.delete(nodeId);
      peers.allow(nodeId, 'lab');
    }
  }

  #cutOff(): ReadonlySet<string> {
    const { nodeId } = this.#given;
    const groups = this.#partition?.fault ?? [];
    const own = groups.find((group) => group.includes(nodeId));
    const beyond = own === undefined ? [] : groups.filter((group) => group !== own).flat();
    const single = [...this.#links].filter(([, { fault }]) => fault.cut).map(([other]) => other);
    return new Set([...beyond, ...single]);
  }

  #secondsTo(endsAtMs: number): number {
    return Math.max(0, Math.ceil((endsAtMs - this.#given.clock.monotonicMs()) / 1000));
  }
}
