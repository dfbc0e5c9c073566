import { Inject, Injectable } from '@nestjs/common';
import { ChainService } from '../chain/chain.service.js';
import { BlockDamagedError } from '../chain/store/block-damaged-error.js';
import type { Clock } from '../../base/common/clock.js';
import type { Service } from '../../base/common/lifecycle.js';
import { EventHub, type EventSource } from '../../base/common/event-hub.js';
import { Faults } from '../../base/common/faults.js';
import type { Logger } from '../../base/common/logger.js';
import type { Random } from '../../base/common/random.js';
import { CLOCK, DATABASE, LOGGER, NODE_CONFIG, RANDOM } from '../../base/common/injection-keys.js';
import { Turns } from '../../base/common/turns.js';
import { count, plural } from '../../../common/words.js';
import type { NodeConfig } from '../../base/config/node-config.js';
import type { Hash } from '../../../consensus/codec.js';
import type { KeyAndSignature } from '../../../consensus/ssh-signature.js';
import type { Entry, Transaction } from '../../../consensus/transaction.js';
import type { Database } from '../../base/storage/database.js';
import { CommitQueue } from './store/commit-queue.js';
import { EntryChecks, sliceEnd } from './intake/entry-checks.js';
import { EntryMaker, type EntryChoices } from './intake/entry-maker.js';
import { EntrySelection, type Selection } from './reorg/entry-selection.js';
import type { Admission, Submission } from './store/grouped-commit.js';
import { MempoolFullError, type MempoolEventMap, type PeerTransactionResult } from './mempool.events.js';
import { MempoolMetrics } from './reports/mempool.metrics.js';
import { MempoolStore } from './store/mempool.store.js';
import { Capacity, RETRY_AFTER_SECONDS, usageOf, type MempoolLimits, type MempoolUsage } from './intake/capacity.js';
import { Pool, type PoolEntry } from './pool.js';
import { Reconciler } from './reorg/reconciler.js';
import { TipFollower } from './follow-chain.js';

/**
 * Keeps the transactions that are waiting for a block. A transaction is removed only when a block contains it, and
 * returns if that block leaves the active chain. commit-queue.ts explains when a transaction is written to disk.
 */
@Injectable()
export class MempoolService implements Service {
  readonly #events: EventHub<MempoolEventMap>;
  readonly #pool: Pool;
  readonly #store: MempoolStore;
  readonly #reconciler: Reconciler;
  readonly #follower: TipFollower;
  readonly limits: MempoolLimits;
  readonly maker: EntryMaker;
  readonly #queue: CommitQueue;
  readonly #turns: Turns;
  readonly #selection: EntrySelection;
  readonly #checks: EntryChecks;
  readonly #log: Logger;

  constructor(
    @Inject(DATABASE) database: Database,
    @Inject(NODE_CONFIG) config: NodeConfig,
    @Inject(CLOCK) clock: Clock,
    @Inject(RANDOM) random: Random,
    @Inject(LOGGER) log: Logger,
    private readonly chain: ChainService,
    faults: Faults,
    private readonly metrics: MempoolMetrics,
  ) {
    this.#events = new EventHub(faults.report);
    this.limits = config.mempool;
    this.#pool = new Pool(clock);
    this.#store = new MempoolStore(database);
    this.#reconciler = new Reconciler(chain, this.#store, this.#pool);
    this.#follower = new TipFollower({
      chain,
      clock,
      store: this.#store,
      pool: this.#pool,
      reconciler: this.#reconciler,
      metrics,
      fault: faults.report,
      removed: (mined) => {
        this.#announceQueued(this.#pool.release());
        this.#events.emit('removed', mined);
      },
      returned: (transactions) => this.#events.emit('added', { transactions, origin: undefined, isReturned: true }),
      prepended: (entries) => this.#events.emit('queued', { entries, isReturned: true }),
      reconciled: () => this.#events.emit('reconciled', undefined),
    });
    this.#turns = new Turns((task) => void clock.after(0, task));
    this.#selection = new EntrySelection({
      chain,
      pool: this.#pool,
      reconciler: this.#reconciler,
      turns: this.#turns,
      nextStep: () => this.#follower.nextStep(),
    });
    this.#checks = new EntryChecks({
      chain,
      metrics,
      hasCapacity: (entry) =>
        this.has(entry.id) || new Capacity(this.#pool, this.limits).fits('peer', usageOf([entry])),
    });
    this.maker = new EntryMaker({ chain, checks: this.#checks, clock, random, turns: this.#turns });
    chain.signatures.trust(this.#pool);
    this.#queue = new CommitQueue({
      pool: this.#pool,
      limits: this.limits,
      chain,
      store: this.#store,
      clock,
      metrics,
      fault: faults.report,
      added: (transactions, origin) => this.#events.emit('added', { transactions, origin, isReturned: false }),
      queued: (entries) => this.#announceQueued(entries),
    });
    this.#log = log.child({ module: 'mempool' });
    this.#load();
    metrics.watch(this);
  }

  get events(): EventSource<MempoolEventMap> {
    return this.#events;
  }

  get size(): number {
    return this.#pool.size;
  }

  /** Total encoded size of the pending entries. */
  get bytes(): number {
    return this.#pool.bytes;
  }

  get acknowledgedCount(): number {
    return this.#pool.acknowledged.transactions;
  }

  /** The number of entries that are not shared with peers yet. pool.ts explains the backlog and the queue. */
  get backlogSize(): number {
    return this.#pool.backlogSize;
  }

  get queueSize(): number {
    return this.size - this.backlogSize;
  }

  /** How long the oldest entry has been pending in this process, or 0. */
  get oldestAgeMs(): number {
    return this.#pool.oldestAgeMs;
  }

  /**
   * The monotonic time at which the first entry in mining order entered the queue, or Infinity if the mempool is
   * empty. An entry that returned from a disconnected block counts from its return.
   */
  get pendingSinceMs(): number {
    return this.#pool.pendingSinceMs;
  }

  has(id: Hash): boolean {
    return this.#pool.has(id);
  }

  get(id: Hash): Entry | undefined {
    return this.#pool.get(id);
  }

  /** Returns an entry that is pending, or that a reorganisation is about to return to the mempool. */
  find(id: Hash): Entry | undefined {
    return this.#pool.get(id) ?? this.#reconciler.find(id);
  }

  /**
   * Lists pending entries in mining order.
   * @param author if given, lists only entries signed by the key with this fingerprint.
   */
  list(offset: number, limit: number, author?: string): Entry[] {
    return this.#pool.list(offset, limit, author);
  }

  isQueued(id: Hash): boolean {
    return this.#pool.isQueued(id);
  }

  /** Returns the size of the backlog if the entry waits in it, and otherwise undefined. */
  backlogWith(id: Hash): number | undefined {
    return this.has(id) && !this.isQueued(id) ? this.backlogSize : undefined;
  }

  /** Returns the ids in the queue, in mining order. */
  ids(): Hash[] {
    return [...this.#pool.queuedIds()];
  }

  /** Limits the bytes of this node's entries in the queue. Call this before any peer connects. */
  useWindow(bytes: () => number): void {
    this.#pool.useWindow(bytes);
    this.fillWindow();
  }

  /** Call this if the window has grown although no entry was added or mined. */
  fillWindow(): void {
    this.#announceQueued(this.#pool.release());
  }

  /**
   * Whether the mempool is still being reconciled after a reorganisation. If so, some pending entries may already be in
   * the chain.
   */
  get isReconciling(): boolean {
    return this.#reconciler.isDue;
  }

  /**
   * Whether entries of disconnected blocks have yet to return. They precede the pending entries, so the mempool has a
   * gap until then.
   */
  get isReturning(): boolean {
    return this.#reconciler.isReturning;
  }

  /**
   * Selects entries, in mining order, for a block within these limits. Also returns the tip for which the selection is
   * valid. Waits while entries are returning.
   */
  select(maxBytes: number, maxEntries: number): Promise<Selection> {
    return this.#selection.select(maxBytes, maxEntries);
  }

  /**
   * Stores all of these entries from `maker` or none, and resolves once they are on disk. Calls are stored in order. An
   * entry that is already in the mempool or the chain is not added again.
   * @param alongside see Submission.
   * @throws MempoolFullError. Any other error is an internal fault.
   */
  post(transactions: readonly Entry[], alongside?: () => void): Promise<void> {
    return this.#post({ transactions, origin: undefined, isAtomic: true, alongside });
  }

  /** Makes an entry and posts it. */
  async submit(data: string, choices?: EntryChoices): Promise<Entry> {
    const entry = this.maker.make(data, choices);
    await this.post([entry]);
    return entry;
  }

  /** Like `submit`, but the entry overtakes the backlog and always fits. The caller must limit how many are pending. */
  async submitUrgent(data: string, signed: KeyAndSignature): Promise<void> {
    await this.#queue.submit({ transactions: [this.maker.make(data, { signed })], origin: undefined, isUrgent: true });
  }

  /** @throws MempoolFullError if this much would not fit now. */
  checkCapacity(more: MempoolUsage): void {
    if (new Capacity(this.#pool, this.limits).fits('post', more)) return;
    this.metrics.refused.inc({ reason: 'full' }, more.transactions);
    throw this.#fullError(more.transactions);
  }

  /** Returns the total size of those entries that are in neither the mempool nor the chain. */
  newBytesOf(entries: readonly Entry[]): number {
    const sizes = new Map(entries.filter(({ id }) => !this.#pool.has(id)).map(({ id, bytes }) => [id, bytes.length]));
    for (const id of this.chain.entries.confirmedAmong([...sizes.keys()])) sizes.delete(id);
    return sizes.values().reduce((sum, bytes) => sum + bytes, 0);
  }

  /**
   * Accepts a peer's transactions in order and returns the results. After the first one that does not fit, no more are
   * accepted. The promise rejects only on an internal fault.
   */
  async acceptFromPeer(transactions: readonly Transaction[], origin: string): Promise<PeerTransactionResult[]> {
    const results: PeerTransactionResult[] = [];
    for (let start = 0; start < transactions.length;) {
      // Yield to the event loop between slices. Awaiting #acceptSlice() is not enough: if a slice has no valid
      // transactions, it does not wait for a commit and so never yields.
      if (start > 0) await this.#turns.next();
      const end = sliceEnd(transactions, start);
      const slice = await this.#acceptSlice(transactions.slice(start, end), origin);
      results.push(...slice);
      if (slice.some(({ result }) => result === 'full')) break;
      start = end;
    }
    const refused = transactions.slice(results.length).map(({ id }) => ({ id, result: 'full' }) as const);
    this.metrics.refused.inc({ reason: 'full-for-gossip' }, refused.length);
    return [...results, ...refused];
  }

  stop(): void {
    this.#queue.close();
    this.#follower.stop();
    if (this.#pool.hasWindow) this.#warnOfPendingEntries();
  }

  /** Entries outside the backlog count too, because they may not have reached a peer yet. */
  #warnOfPendingEntries(): void {
    const { acknowledgedCount: acknowledged, backlogSize: backlog } = this;
    if (acknowledged === 0) return;
    this.#log.warn(
      { acknowledged, backlog },
      `This node's database may have the only copy of ${plural(acknowledged, 'pending entry', 'pending entries')} (${count(backlog)} in the backlog). ` +
        'Start the node again, or see "Save pending entries" in docs/backup.md before you delete its data',
    );
  }

  async #post(submission: Submission): Promise<void> {
    const admissions = await this.#queue.submit(submission);
    if (admissions.includes('full')) throw this.#fullError(submission.transactions.length);
  }

  async #acceptSlice(transactions: readonly Transaction[], origin: string): Promise<PeerTransactionResult[]> {
    const { valid, broken } = this.#checks.sort(transactions);
    const outcomes = valid.length > 0 ? await this.#queue.submit({ transactions: valid, origin }) : [];
    const admissions = new Map<Hash, Admission>();
    for (const [index, { id }] of valid.entries()) if (!admissions.has(id)) admissions.set(id, outcomes[index]!);
    return transactions.map(({ id }) => ({
      id,
      result: broken.get(id) ?? admissions.get(id) ?? 'full',
    }));
  }

  #announceQueued(entries: readonly Entry[]): void {
    if (entries.length > 0) this.#events.emit('queued', { entries, isReturned: false });
  }

  #fullError(refused: number): MempoolFullError {
    const many = refused === 1 ? '' : `, and has no space for ${refused} more`;
    return new MempoolFullError(`the mempool is full (${this.size} transactions)${many}`, RETRY_AFTER_SECONDS);
  }

  #load(): void {
    const stored = this.#store.load();
    const mined = this.#minedOf(stored.map(({ transaction }) => transaction.id));
    const isMined = ({ transaction }: PoolEntry): boolean => mined.has(transaction.id);
    this.#store.transact(() => this.#store.delete(stored.filter(isMined).map(({ sequence }) => sequence)));
    for (const entry of stored) if (!isMined(entry)) this.#pool.append(entry);
    this.#pool.markSaved();
    this.#pool.release();
    this.#follower.resume();
    if (mined.size > 0 || this.size > 0) {
      this.#log.info({ transactions: this.size, mined: mined.size }, `Mempool loaded: ${this.size} entries pending`);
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
