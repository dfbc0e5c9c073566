import { Inject, Injectable } from '@nestjs/common';
import type { BlockNode } from '../../../../consensus/block-tree.js';
import type { Clock } from '../../../base/common/time/clock.js';
import { Deadline } from '../../../base/common/time/deadline.js';
import { CLOCK } from '../../../base/common/injection-keys.js';
import { Heartbeat } from '../connections/heartbeat.js';
import { ExtensionSlot } from '../extension/peer-extension.js';
import { PeerTable } from '../peer-table.js';
import type { Peer } from '../peer.js';

/**
 * Minimum interval between the pings that announce our tip. At the lowest difficulties, one ping per block would exceed
 * the peers' rate limit.
 */
const TIP_INTERVAL_MS = 200;
/** The interval for peers that get the blocks from their sender. A peer that the sender left out learns of them this late. */
const SERVED_TIP_INTERVAL_MS = 1_000;

/** Spares peers the announcements that they are better off without, and tells them only this node's tip. */
@Injectable()
export class AnnouncementPacing {
  readonly #deadline: Deadline;
  /** Monotonic times at which the tip was last sent, and at which it is due. */
  #tipSentMs = -Infinity;
  #tipDueMs = Infinity;

  constructor(
    private readonly peers: PeerTable,
    private readonly heartbeat: Heartbeat,
    private readonly extension: ExtensionSlot,
    @Inject(CLOCK) private readonly clock: Clock,
  ) {
    this.#deadline = new Deadline(clock, () => this.#sendTip());
  }

  stop(): void {
    this.#deadline.cancel();
  }

  /** Returns those of the peers that lack the block to whom it should be sent now. */
  choose(lacking: readonly Peer[], { hash }: BlockNode): Peer[] {
    const policy = this.extension.current.blocks;
    const senders = this.peers.all.filter(({ announced }) => announced.has(hash));
    const unserved = lacking.filter((peer) => !senders.some((sender) => policy.isServedBy(peer, sender)));
    const chosen = unserved.filter((peer) => !peer.session.isBehind);
    // A peer with a congested link requests the blocks at its own pace once it knows the tip.
    if (chosen.length < unserved.length) this.sendTipSoon();
    if (unserved.length < lacking.length) this.sendTipSoon(SERVED_TIP_INTERVAL_MS);
    return chosen;
  }

  sendTipSoon(intervalMs = TIP_INTERVAL_MS): void {
    this.#tipDueMs = Math.min(this.#tipDueMs, this.#tipSentMs + intervalMs);
    this.#deadline.set(this.#tipDueMs);
  }

  #sendTip(): void {
    this.#tipSentMs = this.clock.monotonicMs();
    this.#tipDueMs = Infinity;
    for (const peer of this.peers.all) this.heartbeat.sendTip(peer);
  }
}
