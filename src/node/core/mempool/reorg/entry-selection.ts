import { Inject, Injectable } from '@nestjs/common';
import { ChainService } from '../../chain/chain.service.js';
import { Turns } from '../../../base/common/time/turns.js';
import type { BlockNode } from '../../../../consensus/block-tree.js';
import type { Hash } from '../../../../consensus/codec.js';
import type { Poolable } from '../../../../consensus/transaction.js';
import type { PricedPayment } from '../../coins/fee-order.js';
import { PendingPayments } from '../../coins/pending-payments.js';
import { Pool } from '../pool.js';
import { AllowedByOwnRule } from './allowed-by-own-rule.js';
import { Reconciler } from './reconciler.js';

/** Entries for a block on `parent`, in mining order. */
export interface Selection {
  readonly parent: BlockNode;
  /** Empty in a network without coins. They precede the entries, and the template cuts both off at the block's size. */
  readonly payments: readonly PricedPayment[];
  readonly entries: Poolable[];
}

/**
 * Selects the entries for a new block. During reconciliation after a reorganisation, the mempool may contain entries
 * that are already in the chain. Those are looked up and left out, over as many event-loop iterations as needed. It may also
 * lack the entries of disconnected blocks. Those must be mined first, so the selection waits for them.
 */
@Injectable()
export class EntrySelection {
  readonly allowedByOwnRule: AllowedByOwnRule;

  constructor(
    private readonly chain: ChainService,
    private readonly pool: Pool,
    private readonly reconciler: Reconciler,
    private readonly turns: Turns,
    @Inject(PendingPayments) private readonly payments: PendingPayments | undefined,
  ) {
    this.allowedByOwnRule = new AllowedByOwnRule(chain, pool, payments);
  }

  async select(maxBytes: number, maxTransactions: number, maxPayments: number): Promise<Selection> {
    const { chain, pool, reconciler, turns } = this;
    let parent = chain.tip;
    const free = new Set<Hash>();
    const inChain = new Set<Hash>();
    for (;;) {
      while (reconciler.isReturning) await reconciler.nextStep();
      // The lookup results are valid for only one tip, so discard them if the tip has moved.
      if (parent !== chain.tip) {
        parent = chain.tip;
        free.clear();
        inChain.clear();
      }
      const mayMine = this.allowedByOwnRule.filter() ?? (() => true);
      const payments = this.payments?.select(Math.min(maxPayments, maxTransactions), mayMine) ?? [];
      const isWanted = (item: Poolable): boolean => item.kind !== 'payment' && !inChain.has(item.id) && mayMine(item);
      const entries = pool.select(maxBytes, maxTransactions - payments.length, isWanted);
      const unknown = reconciler.isOpen ? entries.map(({ id }) => id).filter((id) => !free.has(id)) : [];
      if (unknown.length === 0) return { parent, payments, entries };
      const found = await chain.entries.lookUpIncrementally(unknown, turns);
      for (const id of unknown) (found.has(id) ? inChain : free).add(id);
      await turns.next();
    }
  }
}
