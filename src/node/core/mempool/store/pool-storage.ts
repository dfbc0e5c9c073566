/*
 * A posted entry is on disk before it enters the mempool, and thus before any peer or block has it.
 *
 * With members, most entries are in a block within milliseconds, so their rows would be deleted as soon as they were
 * written. A peer's entry therefore stays unsaved, in memory only. That is safe, because the peer sends its queue again
 * in each session. Every commit writes all unsaved entries, so a posted entry never reaches the disk without the entries
 * before it.
 */
import { Inject, Injectable } from '@nestjs/common';
import { contentsOf, describeContents } from '../../../../common/chain-words/contents.js';
import { count, plural } from '../../../../common/text/words.js';
import type { Hash } from '../../../../consensus/codec.js';
import { LOGGER } from '../../../base/common/injection-keys.js';
import type { Logger } from '../../../base/common/logging/logger.js';
import { ChainService } from '../../chain/chain.service.js';
import { BlockDamagedError } from '../../chain/store/block-damaged-error.js';
import { MiningOrder } from '../order/mining-order.js';
import { Pool, type PoolEntry } from '../pool.js';
import { MempoolMetrics } from '../reports/mempool.metrics.js';
import { GroupedCommit, type Request } from './grouped-commit.js';
import { MempoolStore } from './mempool.store.js';

/** A mempool that is larger than this writes each entry at once, which bounds the unsaved part of a commit. */
const UNSAVED_ENTRIES = 10_000;
const UNSAVED_BYTES = 4 * 1024 * 1024;

/** Fills the pool at start-up, and decides which of its entries are on disk. */
@Injectable()
export class PoolStorage {
  /** Set this only where entries are mined within milliseconds, and peers send theirs again in each session. */
  mayDeferPeerEntries = false;
  /** The pending entries that have no row, in the order of arrival. */
  readonly #unsaved = new Map<Hash, PoolEntry>();
  readonly #log: Logger;

  constructor(
    private readonly store: MempoolStore,
    private readonly pool: Pool,
    private readonly order: MiningOrder,
    private readonly chain: ChainService,
    private readonly metrics: MempoolMetrics,
    @Inject(LOGGER) log: Logger,
  ) {
    this.#log = log.child({ module: 'mempool' });
    this.#load();
  }

  /** The monotonic time at which the first unsaved entry entered the mempool, or undefined if all are saved. */
  get unsavedSinceMs(): number | undefined {
    const [first] = this.#unsaved.keys();
    return first === undefined ? undefined : this.pool.entryOf(first)?.addedAtMs;
  }

  newGroup(requests: readonly Request[]): GroupedCommit {
    return new GroupedCommit(requests, this.store);
  }

  /** Writes the group after all unsaved entries, unless it may stay unsaved too. */
  write(group: GroupedCommit): void {
    const isSmall = this.pool.size < UNSAVED_ENTRIES && this.pool.bytes < UNSAVED_BYTES;
    if (this.mayDeferPeerEntries && isSmall && !group.hasPost) {
      for (const [id, entry] of group.added) this.#unsaved.set(id, entry);
      return;
    }
    const entries = [...this.#unsaved.values(), ...group.added.values()];
    const startedMs = performance.now();
    this.store.transact(() => this.#writeRows(entries, group), group.hasPost ? 'now' : 'soon');
    group.isWritten = true;
    this.store.checkFiles();
    this.#unsaved.clear();
    if (entries.length === 0) return;
    this.metrics.commitSize.observe(entries.length);
    this.metrics.commitSeconds.observe((performance.now() - startedMs) / 1000);
  }

  /** Deletes the rows of those of these entries that have one. Call this inside a transaction, and forget() after it. */
  delete(ids: readonly Hash[]): void {
    this.store.delete(ids.flatMap((id) => (this.#unsaved.has(id) ? [] : (this.pool.entryOf(id)?.sequence ?? []))));
  }

  forget(ids: readonly Hash[]): void {
    for (const id of ids) this.#unsaved.delete(id);
  }

  /** Warns if entries may have been held back. Those in the queue count too, because a peer may not have them yet. */
  warnOfOnlyCopies(): void {
    const acknowledged = this.pool.acknowledged.transactions;
    const backlog = this.order.backlogSize;
    if (!this.order.mayHoldEntriesBack || acknowledged === 0) return;
    this.#log.warn(
      { acknowledged, backlog },
      `This node's database may have the only copy of ${plural(acknowledged, 'pending entry', 'pending entries')} (${count(backlog)} in the backlog). ` +
        'Start the node again, or see "Save pending entries" in docs/backup.md before you delete its data',
    );
  }

  #writeRows(entries: readonly PoolEntry[], group: GroupedCommit): void {
    for (const entry of entries) this.store.save(entry);
    for (const id of group.postedAgain) {
      const entry = group.added.get(id) ?? this.pool.entryOf(id);
      if (entry?.isAcknowledged === false) this.store.save({ ...entry, isAcknowledged: true });
    }
    for (const write of group.alongside) write();
  }

  #load(): void {
    const { pool, store } = this;
    const stored = store.load();
    const mined = this.#minedOf(stored.map(({ transaction }) => transaction.id));
    const isMined = ({ transaction }: PoolEntry): boolean => mined.has(transaction.id);
    store.transact(() => store.delete(stored.filter(isMined).map(({ sequence }) => sequence)));
    for (const entry of stored) if (!isMined(entry)) pool.append(entry);
    this.order.share();
    if (mined.size > 0 || pool.size > 0) {
      const contents = contentsOf(pool.list(0, Infinity));
      const { payments } = contents;
      const facts = { transactions: pool.size, ...(payments > 0 && { payments }), mined: mined.size };
      this.#log.info(facts, `Mempool loaded: ${describeContents(contents)} pending`);
    }
  }

  #minedOf(ids: readonly Hash[]): ReadonlySet<Hash> {
    try {
      return this.chain.entries.confirmedAmong(ids);
    } catch (error) {
      if (!(error instanceof BlockDamagedError)) throw error;
      // Only a running node can repair the corrupt block, so start anyway and treat no pending entry as mined. That is
      // safe: a mined entry either left the mempool when its block was stored, or will leave it during reconciliation.
      return new Set();
    }
  }
}
