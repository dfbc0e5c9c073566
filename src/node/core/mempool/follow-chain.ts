import type { TipChange } from '../chain/chain.events.js';
import type { ChainService } from '../chain/chain.service.js';
import type { Clock } from '../../base/common/clock.js';
import { SteppedJob } from '../../base/common/stepped-job.js';
import type { BlockNode } from '../../../consensus/block-tree.js';
import type { Hash } from '../../../consensus/codec.js';
import { isEntry, type Entry } from '../../../consensus/transaction.js';
import type { MempoolMetrics } from './reports/mempool.metrics.js';
import type { MempoolStore } from './store/mempool.store.js';
import type { Pool } from './pool.js';
import type { Reconciler } from './reorg/reconciler.js';

const RECONCILE_RETRY_MS = 5_000;

/** Storing more entries than this takes tens of milliseconds. */
const BIG_ENTRIES = 1_000;
/** Deleting is cheaper, and reconciling would decode and look up each entry again. This covers a full block of records. */
const MAX_DELETED_ENTRIES = 5_000;

/** The effect of a tip change on the mempool. */
interface TipEffect {
  /** Entries that leave the mempool with the commit that moves the tip. */
  readonly mined: readonly Hash[];
  /** Blocks whose entries are reconciled afterwards, in bounded steps. */
  readonly unreconciled: readonly BlockNode[];
  /** Whether this commit stored more than BIG_ENTRIES transactions, and so has already taken a long time. */
  readonly isBig: boolean;
}

export interface TipFollowerOptions {
  readonly chain: Pick<ChainService, 'events' | 'state'>;
  readonly clock: Clock;
  readonly store: MempoolStore;
  readonly pool: Pool;
  readonly reconciler: Reconciler;
  readonly metrics: MempoolMetrics;
  readonly fault: (error: Error) => void;
  /** Called with entries that are now on the active chain. Like the next callbacks, it runs after the commit. */
  readonly removed: (mined: readonly Hash[]) => void;
  /** Called with entries that left the active chain and are pending again. */
  readonly returned: (entries: readonly Entry[]) => void;
  readonly prepended: (entries: readonly Entry[]) => void;
  readonly reconciled: () => void;
}

/**
 * Updates the mempool for each new tip. Cheap updates happen in the commit that moves the tip. Blocks that a
 * reorganisation connected or disconnected are reconciled afterwards, in steps.
 */
export class TipFollower {
  readonly #options: TipFollowerOptions;
  readonly #reconciling: SteppedJob;
  /**
   * The effect of each tip change. It is computed during the chain's `committing` event, and applied in memory during
   * the `committed` event.
   */
  readonly #effects = new WeakMap<TipChange, TipEffect>();
  #nextStep = Promise.withResolvers<void>();

  constructor(options: TipFollowerOptions) {
    this.#options = options;
    const { chain, clock, fault, reconciler } = options;
    this.#reconciling = new SteppedJob({
      clock,
      isDue: () => reconciler.isDue,
      step: () => this.#reconcile(),
      fault,
      retryMs: RECONCILE_RETRY_MS,
    });
    chain.events.on('committing', (change) => this.#saveEffect(change));
    chain.events.on('committed', (change) => this.#applyEffect(change));
    chain.events.on('repaired', (node) => {
      reconciler.retry(node);
      this.#reconciling.soon();
    });
  }

  /** Resumes the reconciliation that was unfinished when the process last ended. */
  resume(): void {
    const { chain, reconciler, store } = this.#options;
    reconciler.add(store.loadUnreconciled().map((blockId) => chain.state.nodeById(blockId)!));
    this.#reconciling.soon();
  }

  /** Resolves after the next successful step of the reconciliation. */
  nextStep(): Promise<void> {
    return this.#nextStep.promise;
  }

  stop(): void {
    this.#reconciling.cancel();
  }

  #saveEffect(change: TipChange): void {
    const { pool, store } = this.#options;
    const effect = planTipEffect(change, pool);
    this.#effects.set(change, effect);
    store.delete(pool.rowsOf(effect.mined));
    for (const { id } of effect.unreconciled) store.saveUnreconciled(id);
  }

  #applyEffect(change: TipChange): void {
    const { pool, reconciler } = this.#options;
    const { mined, unreconciled, isBig } = this.#effects.get(change)!;
    this.#reportMined(mined.filter((id) => pool.delete(id)));
    reconciler.add(unreconciled);
    // Most reorganisations are small, so running the first reconciliation step now usually finishes them. If the commit
    // stored big blocks, defer that step to keep this event-loop iteration short.
    if (isBig) this.#reconciling.soon();
    else this.#reconciling.now();
  }

  #reconcile(): void {
    const { metrics, reconciler } = this.#options;
    const { mined, returned, prepended } = reconciler.step();
    this.#nextStep.resolve();
    this.#nextStep = Promise.withResolvers();
    metrics.added.inc({ source: 'reorg' }, returned.length);
    if (prepended.length > 0) this.#options.prepended(prepended);
    this.#reportMined(mined);
    if (returned.length > 0) this.#options.returned(returned);
    if (!reconciler.isDue) this.#options.reconciled();
  }

  #reportMined(mined: readonly Hash[]): void {
    this.#options.metrics.mined.inc(mined.length);
    if (mined.length > 0) this.#options.removed(mined);
  }
}

/**
 * Plans the effect of a tip change on the mempool. Blocks that arrived with this commit are in memory, so their entries
 * leave the mempool immediately, unless there are too many. All other connected or disconnected blocks must first be
 * read from disk, so they are left for reconciliation.
 */
function planTipEffect({ connected, disconnected, arrived }: TipChange, pool: Pick<Pool, 'has'>): TipEffect {
  const mined: Hash[] = [];
  const unreconciled = [...disconnected];
  let stored = 0;
  for (const node of connected) {
    const block = arrived.get(node);
    stored += block?.transactions.length ?? 0;
    // The mempool table need not be queried, because the in-memory pool contains every entry in that table. While an
    // earlier tip's events are still being emitted, the pool may also contain entries that the table no longer has.
    const waiting = block?.transactions.filter((item) => isEntry(item) && pool.has(item.id)) ?? [];
    if (block === undefined || mined.length + waiting.length > MAX_DELETED_ENTRIES) unreconciled.push(node);
    else for (const { id } of waiting) mined.push(id);
  }
  return { mined, unreconciled, isBig: stored > BIG_ENTRIES };
}
