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
import { Inject, Injectable } from '@nestjs/common';
import type { Hash } from '../../../../consensus/codec.js';
import type { Poolable } from '../../../../consensus/transaction.js';
import type { Clock } from '../../../base/common/time/clock.js';
import { CLOCK } from '../../../base/common/injection-keys.js';
import { MempoolEvents } from '../mempool.events.js';

interface Place {
  readonly entry: Poolable;
  /** The backlog, or the segment of the queue that contains the entry. */
  readonly list: Set<Hash>;
  readonly bytesInWindow: number;
  /** The monotonic time at which the entry entered `list`. */
  readonly listedAtMs: number;
}

@Injectable()
export class MiningOrder {
  readonly #places = new Map<Hash, Place>();
  /** Each prepend() adds a segment at the front of the queue, so its cost depends only on the number of entries added. */
  #front: Set<Hash>[] = [];
  readonly #tail = new Set<Hash>();
  readonly #backlog = new Set<Hash>();
  #windowBytes: (() => number) | undefined;
  #bytesInWindow = 0;

  constructor(
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly events: MempoolEvents,
  ) {}

  get mayHoldEntriesBack(): boolean {
    return this.#windowBytes !== undefined;
  }

  get backlogSize(): number {
    return this.#backlog.size;
  }

  get queueSize(): number {
    return this.#places.size - this.#backlog.size;
  }

  /**
   * The monotonic time at which the first entry in mining order entered the queue, or Infinity if the mempool is
   * empty. An entry that returned from a disconnected block counts from its return.
   */
  get pendingSinceMs(): number {
    const [first] = this.ids();
    return first === undefined ? Infinity : this.#places.get(first)!.listedAtMs;
  }

  isQueued(id: Hash): boolean {
    return this.#places.has(id) && !this.#backlog.has(id);
  }

  /** Returns the size of the backlog if the entry waits in it, and otherwise undefined. */
  backlogWith(id: Hash): number | undefined {
    return this.#backlog.has(id) ? this.#backlog.size : undefined;
  }

  *ids(): Generator<Hash> {
    yield* this.queuedIds();
    yield* this.#backlog;
  }

  *queuedIds(): Generator<Hash> {
    for (const ids of this.#front) yield* ids;
    yield* this.#tail;
  }

  /** Limits the bytes of this node's entries in the queue. Call this before any peer connects. */
  useWindow(bytes: () => number): void {
    this.#windowBytes = bytes;
    for (const id of this.queuedIds()) this.#move(id, this.#backlog, false);
    this.share();
  }

  /** Adds an entry to the backlog. */
  append(entry: Poolable): void {
    this.#place(entry, this.#backlog, false);
  }

  /** Puts entries before all others, keeping their relative order. They count towards the window. */
  prepend(entries: readonly Poolable[]): void {
    if (entries.length === 0) return;
    const segment = new Set<Hash>();
    this.#front = [segment, ...this.#front.filter((ids) => ids.size > 0)];
    for (const entry of entries) this.#place(entry, segment, true);
  }

  delete(id: Hash): void {
    this.#unlist(id);
    this.#places.delete(id);
  }

  /**
   * Moves entries from the backlog to the queue until the window is full, and emits `queued`.
   * @param atOnce these entries overtake the ones that are held back, and do not count towards the window.
   */
  share(atOnce: readonly Hash[] = []): void {
    const entries: Poolable[] = [];
    if (this.mayHoldEntriesBack) {
      for (const id of atOnce) if (this.#backlog.has(id)) entries.push(this.#move(id, this.#tail, false));
    }
    const windowBytes = this.#windowBytes?.() ?? Infinity;
    for (const id of this.#backlog) {
      if (this.#bytesInWindow >= windowBytes) break;
      entries.push(this.#move(id, this.#tail, true));
    }
    if (entries.length > 0) this.events.emit('queued', { entries, isReturned: false });
  }

  #move(id: Hash, list: Set<Hash>, isInWindow: boolean): Poolable {
    const entry = this.#unlist(id);
    this.#place(entry, list, isInWindow);
    return entry;
  }

  #place(entry: Poolable, list: Set<Hash>, isInWindow: boolean): void {
    const bytesInWindow = isInWindow ? entry.bytes.length : 0;
    list.add(entry.id);
    this.#places.set(entry.id, { entry, list, bytesInWindow, listedAtMs: this.clock.monotonicMs() });
    this.#bytesInWindow += bytesInWindow;
  }

  #unlist(id: Hash): Poolable {
    const { entry, list, bytesInWindow } = this.#places.get(id)!;
    list.delete(id);
    this.#bytesInWindow -= bytesInWindow;
    return entry;
  }
}
