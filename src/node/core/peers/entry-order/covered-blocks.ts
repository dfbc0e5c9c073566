import { Inject, Injectable } from '@nestjs/common';
import type { Hash } from '../../../../consensus/codec.js';
import type { Clock } from '../../../base/common/time/clock.js';
import { CLOCK } from '../../../base/common/injection-keys.js';
import { ChainService } from '../../chain/chain.service.js';
import { BlockOrder } from '../block-transfer/block-order.js';
import { ExtensionSlot } from '../extension/peer-extension.js';
import type { Peer } from '../peer.js';
import type { PeerTip } from '../protocol/wire.js';
import { SeenCache } from '../sessions/seen-cache.js';
import { nextEvent } from './next-event.js';

const REMEMBERED_BLOCKS = 1_024;
/** How long to wait for the next block on the way to a peer's tip. */
const BLOCK_WAIT_MS = 500;
/** Limit on the whole wait, unless the block is in transit. The chain may be growing on another branch. */
const MAX_WAIT_MS = 2_000;

/**
 * A block is covered if this node has all entries of the block and of its ancestors, in the active chain or in the
 * mempool. A peer's pending entries follow those in its chain, so they leave no gap once the peer's tip is covered.
 */
@Injectable()
export class CoveredBlocks {
  /** Covered blocks that may be outside the active chain. */
  readonly #others = new SeenCache(REMEMBERED_BLOCKS);
  /** The last tip of each peer that did not arrive in time. It is not waited for again. */
  readonly #overdue = new WeakMap<Peer, Hash>();

  constructor(
    private readonly chain: ChainService,
    private readonly order: BlockOrder,
    private readonly extension: ExtensionSlot,
    @Inject(CLOCK) private readonly clock: Clock,
  ) {
    chain.events.on('tip', ({ disconnected }) => {
      for (const { hash } of disconnected.slice(0, REMEMBERED_BLOCKS)) this.add(hash);
    });
  }

  has(hash: Hash): boolean {
    if (this.#others.has(hash)) return true;
    const node = this.chain.node(hash);
    return node !== undefined && this.chain.isActive(node);
  }

  add(hash: Hash): void {
    this.#others.add(hash);
  }

  /** Waits while the active chain is growing or the peer's tip is arriving, and reports whether that tip is covered. */
  async reach(peer: Peer, tip: PeerTip): Promise<boolean> {
    const { chain, clock } = this;
    const startMs = clock.monotonicMs();
    const latestMs = startMs + MAX_WAIT_MS;
    let highest = -1;
    let endMs = 0;
    while (!peer.session.isClosed) {
      if (this.has(tip.hash)) return true;
      if (chain.tip.height > highest) {
        highest = chain.tip.height;
        endMs = clock.monotonicMs() + BLOCK_WAIT_MS;
      }
      if (highest + 1 >= tip.length || this.#overdue.get(peer) === tip.hash) break;
      const leftMs = Math.min(latestMs, endMs) - clock.monotonicMs();
      if (leftMs > 0 && (await nextEvent(chain.events, 'tip', clock, leftMs))) continue;
      if (this.extension.current.entries.isInTransit(clock.monotonicMs() - startMs)) {
        await nextEvent(chain.events, 'tip', clock, BLOCK_WAIT_MS);
      } else if (endMs < latestMs && this.order.isInProgress(tip.hash)) endMs = latestMs;
      else break;
    }
    this.#overdue.set(peer, tip.hash);
    return false;
  }
}
