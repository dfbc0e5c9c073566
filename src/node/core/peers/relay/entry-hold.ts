import type { BlockNode } from '../../../../consensus/block-tree.js';
import type { Clock, Timer } from '../../../base/common/clock.js';
import type { ChainService } from '../../chain/chain.service.js';
import type { MempoolService } from '../../mempool/mempool.service.js';
import type { Peer } from '../link/peer.js';

/** Large blocks take longer, so each pending entry adds to the hold. The hold also delays replacing a faulty proposer. */
const HOLD_MS = 200;
const HOLD_MS_PER_ENTRY = 1;
const MAX_HOLD_MS = 700;

export interface EntryHoldDeps {
  readonly chain: Pick<ChainService, 'isFinal' | 'tip'>;
  readonly mempool: Pick<MempoolService, 'pendingSinceMs' | 'size'>;
  readonly clock: Clock;
  /** See PeerExtension.canWaitForEntries. */
  readonly canWait: (peer: Peer) => boolean;
}

/**
 * Decides when new entries are held back from the peers that can wait. Those peers normally get the entries in a block,
 * which saves them a message and a commit. They must still learn of every entry that the proposer does not make final.
 */
export class EntryHold {
  /** Set this while returned entries are unsent. Their wait restarts, so a proposer could keep renewing the hold. */
  isSuspended = false;
  /** The tip when held entries were last mined. */
  #minedUpTo: BlockNode | undefined;
  #timer: Timer | undefined;

  /** @param reveal makes the peers fetch the entries of this node's branch, unless they have that branch. */
  constructor(
    private readonly deps: EntryHoldDeps,
    private readonly reveal: () => void,
  ) {}

  appliesTo(peer: Peer): boolean {
    const { canWait, clock, mempool } = this.deps;
    const holdMs = Math.min(MAX_HOLD_MS, HOLD_MS + mempool.size * HOLD_MS_PER_ENTRY);
    return !this.isSuspended && clock.monotonicMs() < mempool.pendingSinceMs + holdMs && canWait(peer);
  }

  /** Call this when a new block contains held entries. A proposer may have shown that block to nobody else. */
  noteMined(): void {
    this.#minedUpTo = this.deps.chain.tip;
    if (this.#timer === undefined) this.#expectFinal(this.#minedUpTo);
  }

  stop(): void {
    this.isSuspended = true;
    this.#timer?.cancel();
  }

  #expectFinal(watched: BlockNode): void {
    const { chain, clock } = this.deps;
    this.#timer = clock.after(HOLD_MS, () => {
      const last = this.#minedUpTo ?? watched;
      this.#timer = undefined;
      if (chain.isFinal(watched) !== true) this.reveal();
      else if (chain.isFinal(last) !== true) this.#expectFinal(last);
    });
  }
}
