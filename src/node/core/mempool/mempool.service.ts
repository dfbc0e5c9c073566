import { Inject, Injectable } from '@nestjs/common';
import { ChainService } from '../chain/chain.service.js';
import { SIGNATURES_PER_ITERATION } from '../chain/signature-memory.js';
import { BlockDamagedError } from '../chain/store/block-damaged-error.js';
import type { Clock } from '../../base/common/clock.js';
import type { Service } from '../../base/common/lifecycle.js';
import { EventHub, type EventSource } from '../../base/common/event-hub.js';
import { Faults } from '../../base/common/faults.js';
import type { Logger } from '../../base/common/logger.js';
import type { Random } from '../../base/common/random.js';
import { CLOCK, DATABASE, LOGGER, NODE_CONFIG, RANDOM } from '../../base/common/injection-keys.js';
import { Turns } from '../../base/common/turns.js';
import type { NodeConfig } from '../../base/config/node-config.js';
import type { Hash } from '../../../consensus/codec.js';
import { RuleError } from '../../../consensus/rule-error.js';
import {
  createDataTransaction,
  encodeDataTransaction,
  type DataTransaction,
} from '../../../consensus/data-transaction.js';
import { encodeSignedTransaction, type SignedTransaction } from '../../../consensus/signed-entry.js';
import type { KeyAndSignature } from '../../../consensus/ssh-signature.js';
import type { Entry, Transaction } from '../../../consensus/transaction.js';
import type { Database } from '../../base/storage/database.js';
import { CommitQueue } from './commit-queue.js';
import { EntryChecks, sliceEnd } from './entry-checks.js';
import { EntrySelection, type Selection } from './entry-selection.js';
import type { Admission } from './grouped-commit.js';
import { MempoolFullError, type MempoolEventMap, type PeerTransactionResult } from './mempool.events.js';
import { MempoolMetrics } from './mempool.metrics.js';
import { MempoolStore } from './mempool.store.js';
import { RETRY_AFTER_SECONDS, hasCapacity, limitsForGossip, type MempoolLimits } from './policy.js';
import { Pool, type PoolEntry } from './pool.js';
import { Reconciler } from './reconciler.js';
import { TipFollower } from './tip-follower.js';

/** Optional fields that the submitter of an entry may set. With both set, the id is deterministic. */
export interface EntryChoices {
  /** Milliseconds since the epoch, 0..MAX_TIMESTAMP_MS. Defaults to now. */
  readonly timestampMs?: number | undefined;
  /** Defaults to random bytes. */
  readonly salt?: Uint8Array | undefined;
}

/** One item of a list of posted entries. It has its own timestamp and salt, or a signature. */
interface ListedEntry extends EntryChoices {
  readonly data: string;
  readonly signed?: KeyAndSignature | undefined;
}

/**
 * Charges the size of new entries to a quota, or throws to refuse them.
 * @returns a function that refunds the charge.
 */
export type Charge = (bytes: number) => () => void;

/**
 * Keeps the transactions that are waiting for a block. Every accepted transaction is on disk. A transaction is removed
 * only when a block contains it, and returns if that block leaves the active chain.
 */
@Injectable()
export class MempoolService implements Service {
  readonly #events: EventHub<MempoolEventMap>;
  readonly #pool: Pool;
  readonly #store: MempoolStore;
  readonly #reconciler: Reconciler;
  readonly #follower: TipFollower;
  readonly limits: MempoolLimits;
  readonly #queue: CommitQueue;
  readonly #turns: Turns;
  readonly #selection: EntrySelection;
  readonly #checks: EntryChecks;

  constructor(
    @Inject(DATABASE) database: Database,
    @Inject(NODE_CONFIG) config: NodeConfig,
    @Inject(CLOCK) private readonly clock: Clock,
    @Inject(RANDOM) private readonly random: Random,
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
      removed: (mined) => this.#events.emit('removed', mined),
      returned: (transactions) => this.#events.emit('added', { transactions, origin: undefined, isReturned: true }),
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
    const gossipLimits = limitsForGossip(this.limits);
    this.#checks = new EntryChecks({
      chain,
      metrics,
      hasCapacity: ({ bytes }) => {
        const usage = { transactions: this.size, bytes: this.bytes };
        return hasCapacity(usage, { transactions: 1, bytes: bytes.length }, gossipLimits);
      },
    });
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
    });
    this.#load(log.child({ module: 'mempool' }));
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
    return this.#pool.acknowledgedCount;
  }

  /**
   * The monotonic time at which the first entry in mining order entered the mempool, or Infinity if the mempool is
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

  /** Returns these entries in mining order, skipping ids that are not pending. */
  inOrder(ids: Iterable<Hash>): Entry[] {
    return this.#pool.inOrder(ids);
  }

  ids(): Hash[] {
    return this.#pool.ids();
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
   * Creates an entry from a posted string and resolves once it is on disk. An identical entry that is already in the
   * mempool or the chain is not added again.
   * @throws RuleError `bad-txn-data-encoding`, `bad-txn-data-empty`, `bad-txn-data-length` or `bad-txn-64-bytes`, or
   * MempoolFullError. Any other error is an internal fault, in which case the entry is not kept.
   */
  async submit(data: string, choices: EntryChoices = {}, charge?: Charge): Promise<DataTransaction> {
    const transaction = this.#create(data, choices);
    await this.#postCharged([transaction], charge);
    return transaction;
  }

  /**
   * Like submit(), for a string signed by its author. The key and signature determine the id.
   * @throws the errors of submit(), and RuleError `bad-sig-key`, `bad-sig-encoding` or `bad-sig`.
   */
  async submitSigned(data: string, signed: KeyAndSignature, charge?: Charge): Promise<SignedTransaction> {
    const transaction = this.#checks.checked(() => encodeSignedTransaction(data, signed));
    await this.#postCharged([transaction], charge);
    return transaction;
  }

  /**
   * Like submit(), for several strings. One commit stores all of them or none.
   * @param caller a signal that is aborted when the client disconnects. If that happens before the entries are queued
   * for the commit, nothing is stored.
   * @throws the errors of submit(), or the signal's abort reason. A RuleError's message and `data.index` identify the
   * rejected string.
   */
  async submitAll(
    data: readonly (string | ListedEntry)[],
    choices: EntryChoices = {},
    caller?: AbortSignal,
    charge?: Charge,
  ): Promise<Entry[]> {
    const transactions: Entry[] = [];
    let signatures = 0;
    const entries = data.map((item) => (typeof item === 'string' ? { ...choices, data: item } : item));
    for (const [index, { data: text, signed, ...own }] of entries.entries()) {
      if (signed !== undefined && ++signatures % SIGNATURES_PER_ITERATION === 0) await this.#turns.next(caller);
      try {
        const make = (): Entry => encodeSignedTransaction(text, signed!);
        transactions.push(signed === undefined ? this.#create(text, own) : this.#checks.checked(make));
      } catch (error) {
        if (!(error instanceof RuleError)) throw error;
        throw new RuleError(error.code, `data.${index}: ${error.message}`, { ...error.data, index });
      }
    }
    // An entry with a given salt or signature may have been posted and mined before. Checking that can mean reading a
    // different block for each entry, so spread the lookups over several event-loop iterations before the commit.
    if (entries.some(({ salt, signed }) => salt !== undefined || signed !== undefined)) {
      const ids = transactions.map(({ id }) => id);
      await this.chain.lookUpIncrementally(ids, this.#turns, caller);
      await this.#turns.next(caller);
    }
    await this.#postCharged(transactions, charge);
    return transactions;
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
  }

  /**
   * Posts entries and charges the new ones to the quota. Known entries are free, so a caller whose response was lost
   * can repeat its request.
   */
  async #postCharged(entries: readonly Entry[], charge: Charge | undefined): Promise<void> {
    if (charge === undefined) return this.#post(entries);
    const sizes = new Map(entries.filter(({ id }) => !this.#pool.has(id)).map(({ id, bytes }) => [id, bytes.length]));
    for (const id of this.chain.hasTransactions([...sizes.keys()])) sizes.delete(id);
    const refund = charge([...sizes.values()].reduce((sum, bytes) => sum + bytes, 0));
    try {
      await this.#post(entries);
    } catch (error) {
      refund();
      throw error;
    }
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

  async #post(transactions: readonly Entry[]): Promise<void> {
    const admissions = await this.#queue.submit({ transactions, origin: undefined, isAtomic: true });
    if (!admissions.includes('full')) return;
    const many = transactions.length === 1 ? '' : `, and has no space for ${transactions.length} more`;
    throw new MempoolFullError(`the mempool is full (${this.size} transactions)${many}`, RETRY_AFTER_SECONDS);
  }

  #create(data: string, { timestampMs = this.clock.nowMs(), salt }: EntryChoices): DataTransaction {
    return this.#checks.checked(() =>
      salt === undefined
        ? createDataTransaction(data, timestampMs, (length) => this.random.bytes(length))
        : encodeDataTransaction(data, timestampMs, salt),
    );
  }

  #load(log: Logger): void {
    const stored = this.#store.load();
    const mined = this.#minedOf(stored.map(({ transaction }) => transaction.id));
    const isMined = ({ transaction }: PoolEntry): boolean => mined.has(transaction.id);
    this.#store.transact(() => this.#store.delete(stored.filter(isMined).map(({ sequence }) => sequence)));
    for (const entry of stored) if (!isMined(entry)) this.#pool.append(entry);
    this.#follower.resume();
    if (mined.size > 0 || this.size > 0) {
      log.info({ transactions: this.size, mined: mined.size }, `Mempool loaded: ${this.size} entries pending`);
    }
  }

  #minedOf(ids: readonly Hash[]): ReadonlySet<Hash> {
    try {
      return this.chain.hasTransactions(ids);
    } catch (error) {
      if (!(error instanceof BlockDamagedError)) throw error;
      // Only a running node can repair the corrupt block, so start anyway and treat no pending entry as mined. That is
      // safe: a mined entry either left the mempool when its block was stored, or will leave it during reconciliation.
      return new Set();
    }
  }
}
