/*
 * Keeps the mempool in line with the active chain. A new block removes its entries. A reorganisation disconnects blocks,
 * and those of their entries that the new branch lacks return to the front of the mempool, to be mined again.
 *
 * A block that has just arrived is in memory, so its entries are removed at once. The other blocks that joined or left
 * the chain, and very large ones, are "unreconciled": #followReorganisation works through them afterwards, in steps.
 */
import { Injectable } from '@nestjs/common';
import type { Hash } from '../../../consensus/codec.js';
import type { SteppedJob } from '../../base/common/time/stepped-job.js';
import type { TipChange } from '../chain/chain.events.js';
import { ChainService } from '../chain/chain.service.js';
import { MempoolEvents } from './mempool.events.js';
import { MiningOrder } from './order/mining-order.js';
import { PoolPayments } from './payments/pool-payments.js';
import { Pool } from './pool.js';
import { planTipEffect, Reconciler, type TipEffect } from './reorg/reconciler.js';
import { MempoolMetrics } from './reports/mempool.metrics.js';
import { MempoolStore } from './store/mempool.store.js';
import { PoolStorage } from './store/pool-storage.js';

@Injectable()
export class ChainFollower {
  /** Carries each plan from the chain's `committing` event to its `committed` event. */
  readonly #effects = new WeakMap<TipChange, TipEffect>();
  readonly #reorganisation: SteppedJob;

  constructor(
    chain: ChainService,
    private readonly pool: Pool,
    private readonly order: MiningOrder,
    private readonly store: MempoolStore,
    private readonly storage: PoolStorage,
    private readonly reconciler: Reconciler,
    private readonly payments: PoolPayments,
    private readonly events: MempoolEvents,
    private readonly metrics: MempoolMetrics,
  ) {
    chain.events.on('committing', (change) => this.#removeMinedFromDisk(change));
    chain.events.on('committed', (change) => this.#removeMinedFromMemory(change));
    this.#reorganisation = reconciler.runInSteps(() => this.#followReorganisation());
  }

  /** Runs inside the database transaction that stores the block, so a crash cannot separate the two. */
  #removeMinedFromDisk(change: TipChange): void {
    const effect = planTipEffect(change, this.pool);
    this.#effects.set(change, effect);
    this.storage.delete(effect.mined);
    this.reconciler.save(effect.unreconciled);
  }

  #removeMinedFromMemory(change: TipChange): void {
    // `mined`: the ids of the pending entries that the newly arrived blocks contain.
    const { mined, unreconciled, isBig } = this.#effects.get(change)!;
    this.#announceMined(this.#remove(mined));
    this.reconciler.add(unreconciled);
    // Most reorganisations are small, and end with their first step. If storing the new blocks took long (`isBig`),
    // other work runs first.
    if (isBig) this.#reorganisation.soon();
    else this.#reorganisation.now();
  }

  /** Handles the next entries of the blocks that left or joined the chain. It is called until none are left. */
  #followReorganisation(): void {
    // Each entry is looked up in the active chain. `mined`: it is there, but still pending. `unmined`: it is not there,
    // so it needs a block again. `finishedBlocks`: the blocks whose last entries this step handles.
    const { mined, unmined, finishedBlocks } = this.reconciler.nextEntries();
    const returned = unmined.filter(({ id }) => !this.pool.has(id));
    // A peer may have sent an unmined entry again in the meantime. That copy is too far back, so it is replaced.
    const outdated = [...mined, ...unmined.map(({ id }) => id)];
    const stored = this.reconciler.commit(finishedBlocks, () => {
      this.storage.delete(outdated);
      return this.store.prepend(unmined);
    });

    this.#remove(outdated);
    this.pool.prepend(stored);

    this.metrics.added.inc({ source: 'reorg' }, returned.length);
    if (unmined.length > 0) this.events.emit('queued', { entries: unmined, isReturned: true });
    this.#announceMined(mined);
    if (returned.length > 0) this.events.emit('added', { transactions: returned, origin: undefined, isReturned: true });
    if (!this.reconciler.isDue) this.events.emit('reconciled', undefined);
  }

  /** @returns the ids that were in the pool. */
  #remove(ids: readonly Hash[]): Hash[] {
    this.storage.forget(ids);
    // With coins, whatever changes the chain can also take away the inputs of a pending payment.
    this.payments.dropInvalidSoon();
    return ids.filter((id) => this.pool.delete(id));
  }

  #announceMined(mined: readonly Hash[]): void {
    if (mined.length === 0) return;
    this.metrics.mined.inc(mined.length);
    this.order.share();
    this.events.emit('removed', mined);
  }

  stop(): void {
    this.#reorganisation.cancel();
    this.payments.stop();
  }
}
