/*
 * The mempool has two parts. The queue is shared with peers. The backlog follows it in mining order, and no other node
 * knows of it. In a network without members, the backlog is always empty.
 *
 * With members, a posted entry starts in the backlog. It moves to the queue once the entries that this node has put
 * there fit into a window, and the window moves as they enter blocks. The proposer's queue therefore holds about one
 * window of each node, however much is waiting. That bounds the work of a round, and the wait of a quiet node's entry.
 *
 * The database does not record the parts, so all entries start in the backlog after a restart. One that a peer sends
 * again moves to the queue at once, because the peer's later entries would otherwise overtake it.
 */
import type { Clock } from '../../base/common/clock.js';
import type { Hash } from '../../../consensus/codec.js';
import { fingerprintOf } from '../../../consensus/ssh-signature.js';
import type { Entry } from '../../../consensus/transaction.js';
import type { MempoolUsage } from './intake/capacity.js';

/**
 * A pending transaction. `isAcknowledged` means that this node is responsible for it, either because it was posted
 * here or because it was in a block that a reorganisation disconnected.
 */
export interface PoolEntry {
  readonly transaction: Entry;
  readonly isAcknowledged: boolean;
  /** The primary key of its database row. Sequence numbers ascend in mining order. */
  readonly sequence: number;
}

interface PlacedEntry extends PoolEntry {
  isAcknowledged: boolean;
  /** The backlog, or the segment of the queue that contains the entry. */
  list: Set<Hash>;
  isInWindow: boolean;
  /** The monotonic times at which the entry entered the mempool and `list`. */
  readonly addedAtMs: number;
  listedAtMs: number;
}

/** The in-memory mempool, in mining order. */
export class Pool {
  /** In the order of arrival. */
  readonly #entries = new Map<Hash, PlacedEntry>();
  /** Each prepend() adds a segment at the front of the queue, so its cost depends only on the number of entries added. */
  #front: Set<Hash>[] = [];
  readonly #tail = new Set<Hash>();
  readonly #backlog = new Set<Hash>();
  /** The entries that have no row. commit-queue.ts explains when they are written. */
  readonly #unsaved = new Set<PlacedEntry>();
  /** Ids of signed entries, by the fingerprints of their keys. */
  readonly #authors = new Map<string, Set<Hash>>();
  readonly #acknowledged = { transactions: 0, bytes: 0 };
  readonly #gossiped = { transactions: 0, bytes: 0 };
  #windowBytes: (() => number) | undefined;
  #bytesInWindow = 0;

  constructor(private readonly clock: Pick<Clock, 'monotonicMs'>) {}

  get size(): number {
    return this.#entries.size;
  }

  get bytes(): number {
    return this.#acknowledged.bytes + this.#gossiped.bytes;
  }

  get acknowledged(): MempoolUsage {
    return this.#acknowledged;
  }

  get gossiped(): MempoolUsage {
    return this.#gossiped;
  }

  get hasWindow(): boolean {
    return this.#windowBytes !== undefined;
  }

  get backlogSize(): number {
    return this.#backlog.size;
  }

  /** See MempoolService.pendingSinceMs. */
  get pendingSinceMs(): number {
    const [first] = this.#ids();
    return first === undefined ? Infinity : this.#entries.get(first)!.listedAtMs;
  }

  get oldestAgeMs(): number {
    const [oldest] = this.#entries.values();
    return oldest === undefined ? 0 : this.clock.monotonicMs() - oldest.addedAtMs;
  }

  get unsaved(): ReadonlySet<PoolEntry> {
    return this.#unsaved;
  }

  /** The monotonic time at which the first unsaved entry entered the mempool, or Infinity if all are saved. */
  get unsavedSinceMs(): number {
    const [first] = this.#unsaved;
    return first?.addedAtMs ?? Infinity;
  }

  isQueued(id: Hash): boolean {
    return this.#entries.has(id) && !this.#backlog.has(id);
  }

  has(id: Hash): boolean {
    return this.#entries.has(id);
  }

  get(id: Hash): Entry | undefined {
    return this.#entries.get(id)?.transaction;
  }

  entryOf(id: Hash): PoolEntry | undefined {
    return this.#entries.get(id);
  }

  /** Returns the sequence numbers of those of these entries that are in the pool and have a row. */
  rowsOf(ids: readonly Hash[]): number[] {
    const rows: number[] = [];
    for (const id of ids) {
      const entry = this.#entries.get(id);
      if (entry !== undefined && !this.#unsaved.has(entry)) rows.push(entry.sequence);
    }
    return rows;
  }

  *queuedIds(): Generator<Hash> {
    for (const ids of this.#front) yield* ids;
    yield* this.#tail;
  }

  /** @param author if given, lists only entries signed by the key with this fingerprint. */
  list(offset: number, limit: number, author?: string): Entry[] {
    const listed: Entry[] = [];
    const theirs = author === undefined ? undefined : (this.#authors.get(author) ?? new Set());
    let position = 0;
    for (const id of theirs?.size === 0 ? [] : this.#ids()) {
      if (position >= offset + limit) break;
      if (theirs?.has(id) === false) continue;
      if (position++ >= offset) listed.push(this.get(id)!);
    }
    return listed;
  }

  /**
   * Selects, in order, the first entries that `isWanted` accepts. The selection ends at the first entry that does not
   * fit, because no later entry may overtake it.
   */
  select(maxBytes: number, maxEntries: number, isWanted: (entry: Entry) => boolean = () => true): Entry[] {
    const selected: Entry[] = [];
    let remainingBytes = maxBytes;
    for (const id of this.#ids()) {
      const transaction = this.get(id)!;
      if (!isWanted(transaction)) continue;
      if (transaction.bytes.length > remainingBytes || selected.length >= maxEntries) break;
      remainingBytes -= transaction.bytes.length;
      selected.push(transaction);
    }
    return selected;
  }

  /** Moves all entries to the backlog, and limits `release` from now on. */
  useWindow(bytes: () => number): void {
    this.#windowBytes = bytes;
    for (const id of this.queuedIds()) this.#move(this.#entries.get(id)!, this.#backlog, false);
  }

  /** Adds an unsaved entry to the backlog. */
  append(entry: PoolEntry): void {
    this.#unsaved.add(this.#add(entry, this.#backlog, false));
  }

  /** Call this once the rows of all unsaved entries are committed. */
  markSaved(): void {
    this.#unsaved.clear();
  }

  /** Puts saved entries before all others, keeping their relative order. They count towards the window. */
  prepend(entries: readonly PoolEntry[]): void {
    if (entries.length === 0) return;
    const segment = new Set<Hash>();
    this.#front = [segment, ...this.#front.filter((ids) => ids.size > 0)];
    for (const entry of entries) this.#add(entry, segment, true);
  }

  /** Moves entries from the backlog to the queue until the window is full, and returns them. */
  release(): Entry[] {
    const windowBytes = this.#windowBytes?.() ?? Infinity;
    const released: Entry[] = [];
    for (const id of this.#backlog) {
      if (this.#bytesInWindow >= windowBytes) break;
      released.push(this.#move(this.#entries.get(id)!, this.#tail, true));
    }
    return released;
  }

  /** Moves those of these entries that are in the backlog to the queue, past the window, and returns them. */
  enqueue(ids: readonly Hash[]): Entry[] {
    return ids.flatMap((id) => (this.#backlog.has(id) ? this.#move(this.#entries.get(id)!, this.#tail, false) : []));
  }

  /** Marks the entry as acknowledged. Does nothing if it is not in the pool. */
  acknowledge(id: Hash): void {
    const entry = this.#entries.get(id);
    if (entry === undefined || entry.isAcknowledged) return;
    this.#count(entry, -1);
    entry.isAcknowledged = true;
    this.#count(entry, 1);
  }

  /** @returns whether the entry was in the pool. */
  delete(id: Hash): boolean {
    const entry = this.#entries.get(id);
    if (entry === undefined) return false;
    this.#entries.delete(id);
    this.#unsaved.delete(entry);
    entry.list.delete(id);
    this.#countAuthor(entry.transaction, 'delete');
    this.#count(entry, -1);
    return true;
  }

  *#ids(): Generator<Hash> {
    yield* this.queuedIds();
    yield* this.#backlog;
  }

  #add({ transaction, isAcknowledged, sequence }: PoolEntry, list: Set<Hash>, isInWindow: boolean): PlacedEntry {
    const nowMs = this.clock.monotonicMs();
    const entry = {
      transaction,
      isAcknowledged,
      sequence,
      list,
      isInWindow,
      addedAtMs: nowMs,
      listedAtMs: nowMs,
    };
    this.#entries.set(transaction.id, entry);
    list.add(transaction.id);
    this.#countAuthor(transaction, 'add');
    this.#count(entry, 1);
    return entry;
  }

  #move(entry: PlacedEntry, list: Set<Hash>, isInWindow: boolean): Entry {
    const { transaction } = entry;
    this.#count(entry, -1);
    entry.list.delete(transaction.id);
    entry.list = list.add(transaction.id);
    entry.listedAtMs = this.clock.monotonicMs();
    entry.isInWindow = isInWindow;
    this.#count(entry, 1);
    return transaction;
  }

  #countAuthor(transaction: Entry, change: 'add' | 'delete'): void {
    if (transaction.kind !== 'signed') return;
    const author = fingerprintOf(transaction.publicKey);
    const ids = this.#authors.get(author) ?? new Set();
    ids[change](transaction.id);
    if (ids.size === 0) this.#authors.delete(author);
    else this.#authors.set(author, ids);
  }

  #count({ transaction, isAcknowledged, isInWindow }: PlacedEntry, sign: 1 | -1): void {
    const usage = isAcknowledged ? this.#acknowledged : this.#gossiped;
    usage.transactions += sign;
    usage.bytes += sign * transaction.bytes.length;
    if (isInWindow) this.#bytesInWindow += sign * transaction.bytes.length;
  }
}
