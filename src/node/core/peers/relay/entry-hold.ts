import type { BlockNode } from '../../../../consensus/block-tree.js';
import type { Entry } from '../../../../consensus/transaction.js';
import type { Clock, Timer } from '../../../base/common/clock.js';
import type { ChainService } from '../../chain/chain.service.js';
import type { MempoolService } from '../../mempool/mempool.service.js';
import type { Peer } from '../link/peer.js';

/** Large blocks take longer, so each pending entry adds to the hold. The hold also delays replacing a faulty proposer. */
const HOLD_MS = 200;
const HOLD_MS_PER_ENTRY = 1;
const MAX_HOLD_MS = 700;

export interface EntryHoldDeps {
  readonly chain: Pick<ChainService, 'isActive' | 'isFinal' | 'tip'>;
  readonly mempool: Pick<MempoolService, 'pendingSinceMs' | 'size'>;
  readonly clock: Clock;
  /** See PeerExtension.canWaitForEntries. */
  readonly canWait: (peer: Peer) => boolean;
}

interface Mined {
  readonly entry: Entry;
  /** A block whose branch contains the entry. */
  readonly block: BlockNode;
}

/**
 * Decides when new entries are held back from the peers that can wait. Those peers normally get the entries in a block,
 * which saves them a message and a commit. They must still learn of every entry that the proposer does not make final.
 */
export class EntryHold {
  /** Set this while returned entries are unsent. Their wait starts anew, so a proposer could renew the hold for ever. */
  isSuspended = false;
  #lastMined: Mined | undefined;
  #timer: Timer | undefined;

  /** @param reveal sends an entry of the active chain to the peers, which makes them fetch that branch's entries. */
  constructor(
    private readonly deps: EntryHoldDeps,
    private readonly reveal: (entry: Entry) => void,
  ) {}

  appliesTo(peer: Peer): boolean {
    const { canWait, clock, mempool } = this.deps;
    const holdMs = Math.min(MAX_HOLD_MS, HOLD_MS + mempool.size * HOLD_MS_PER_ENTRY);
    return !this.isSuspended && clock.monotonicMs() < mempool.pendingSinceMs + holdMs && canWait(peer);
  }

  /** Call this with the last held entry that a new block contains. A proposer may have shown that block to nobody else. */
  noteMined(entry: Entry): void {
    this.#lastMined = { entry, block: this.deps.chain.tip };
    if (this.#timer === undefined) this.#expectFinal(this.#lastMined);
  }

  stop(): void {
    this.isSuspended = true;
    this.#timer?.cancel();
  }

  #expectFinal(watched: Mined): void {
    const { chain, clock } = this.deps;
    this.#timer = clock.after(HOLD_MS, () => {
      const last = this.#lastMined ?? watched;
      this.#timer = undefined;
      // The entries of a block that has left the chain are sent as returned entries.
      if (chain.isFinal(last.block) === true || !chain.isActive(last.block)) return;
      if (chain.isFinal(watched.block) === true) this.#expectFinal(last);
      else this.reveal(last.entry);
    });
  }
}
