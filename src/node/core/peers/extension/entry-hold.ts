import type { BlockNode } from '../../../../consensus/block-tree.js';
import type { Clock, Timer } from '../../../base/common/time/clock.js';
import type { ChainService } from '../../chain/chain.service.js';
import type { MempoolService } from '../../mempool/mempool.service.js';

/** The hold delays replacing a faulty proposer, so it is short. */
const HOLD_MS = 200;

export interface EntryHoldDeps {
  readonly chain: Pick<ChainService, 'isFinal' | 'tip'>;
  readonly mempool: Pick<MempoolService, 'pendingSinceMs'>;
  readonly clock: Clock;
}

/**
 * Decides when new entries are held back from the peers that can wait. Those peers normally get the entries in a block,
 * which saves them a message and a commit. They must still learn of an entry that the proposer leaves waiting.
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

  get isOver(): boolean {
    const { clock, mempool } = this.deps;
    return this.isSuspended || clock.monotonicMs() >= mempool.pendingSinceMs + HOLD_MS;
  }

  /** Call this when a new block contains held entries. A proposer may have shown that block to nobody else. */
  noteMined(): void {
    this.#minedUpTo = this.deps.chain.tip;
    if (this.#timer === undefined) this.#expectFinal(this.#minedUpTo);
  }

  stop(): void {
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
