import type { Clock } from '../../base/common/clock.js';
import type { Hash } from '../../../consensus/codec.js';
import { fingerprintOf } from '../../../consensus/ssh-signature.js';
import type { Entry } from '../../../consensus/transaction.js';

/**
 * A pending transaction. `isAcknowledged` means that this node has promised to keep it, either because it was posted
 * here or because it was in a block that a reorganisation disconnected.
 */
export interface PoolEntry {
  readonly transaction: Entry;
  readonly isAcknowledged: boolean;
  /** The primary key of its database row. Sequence numbers ascend in mining order. */
  readonly sequence: number;
}

interface PlacedEntry extends PoolEntry {
  /** The segment of `#order` that contains the entry. */
  readonly list: Set<Hash>;
  /** Monotonic time. */
  readonly addedAtMs: number;
}

/** The in-memory mempool, in mining order. */
export class Pool {
  readonly #entries = new Map<Hash, PlacedEntry>();
  /**
   * The ids in mining order, in segments. Each prepend() adds a segment at the front, so its cost depends only on the
   * number of entries added.
   */
  #order: Set<Hash>[] = [new Set()];
  /** Ids of signed entries, by the fingerprints of their keys. */
  readonly #authors = new Map<string, Set<Hash>>();
  #bytes = 0;
  #acknowledged = 0;

  constructor(private readonly clock: Pick<Clock, 'monotonicMs'>) {}

  get size(): number {
    return this.#entries.size;
  }

  get bytes(): number {
    return this.#bytes;
  }

  get acknowledgedCount(): number {
    return this.#acknowledged;
  }

  /** See MempoolService.pendingSinceMs. */
  get pendingSinceMs(): number {
    const [first] = this.#ids();
    return first === undefined ? Infinity : this.#entries.get(first)!.addedAtMs;
  }

  has(id: Hash): boolean {
    return this.#entries.has(id);
  }

  get(id: Hash): Entry | undefined {
    return this.#entries.get(id)?.transaction;
  }

  /** Returns the sequence numbers of these entries, skipping ids that are not in the pool. */
  sequencesOf(ids: readonly Hash[]): number[] {
    return ids.flatMap((id) => this.#entries.get(id)?.sequence ?? []);
  }

  ids(): Hash[] {
    return [...this.#ids()];
  }

  /** Returns these entries in mining order, skipping ids that are not in the pool. */
  inOrder(ids: Iterable<Hash>): Entry[] {
    const entries = [...ids].flatMap((id) => this.#entries.get(id) ?? []);
    return entries.sort((a, b) => a.sequence - b.sequence).map(({ transaction }) => transaction);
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

  append(entry: PoolEntry): void {
    this.#add(entry, this.#order.at(-1)!);
  }

  /** Puts entries before all others, keeping their relative order. */
  prepend(entries: readonly PoolEntry[]): void {
    if (entries.length === 0) return;
    const front = new Set<Hash>();
    // Drop empty segments, except the last one, which append() uses.
    this.#order = [front, ...this.#order.filter((ids, index) => ids.size > 0 || index === this.#order.length - 1)];
    for (const entry of entries) this.#add(entry, front);
  }

  /** Marks the entry as acknowledged. Does nothing if it is not in the pool. */
  acknowledge(id: Hash): void {
    const entry = this.#entries.get(id);
    if (entry === undefined || entry.isAcknowledged) return;
    this.#entries.set(id, { ...entry, isAcknowledged: true });
    this.#acknowledged++;
  }

  /** @returns whether the entry was in the pool. */
  delete(id: Hash): boolean {
    const entry = this.#entries.get(id);
    if (entry === undefined) return false;
    this.#entries.delete(id);
    entry.list.delete(id);
    this.#countAuthor(entry.transaction, 'delete');
    this.#count(entry, -1);
    return true;
  }

  *#ids(): Generator<Hash> {
    for (const ids of this.#order) yield* ids;
  }

  #add(entry: PoolEntry, list: Set<Hash>): void {
    this.#entries.set(entry.transaction.id, { ...entry, list, addedAtMs: this.clock.monotonicMs() });
    list.add(entry.transaction.id);
    this.#countAuthor(entry.transaction, 'add');
    this.#count(entry, 1);
  }

  #countAuthor(transaction: Entry, change: 'add' | 'delete'): void {
    if (transaction.kind !== 'signed') return;
    const author = fingerprintOf(transaction.publicKey);
    const ids = this.#authors.get(author) ?? new Set();
    ids[change](transaction.id);
    if (ids.size === 0) this.#authors.delete(author);
    else this.#authors.set(author, ids);
  }

  #count({ transaction, isAcknowledged }: PoolEntry, sign: 1 | -1): void {
    this.#bytes += sign * transaction.bytes.length;
    if (isAcknowledged) this.#acknowledged += sign;
  }
}
