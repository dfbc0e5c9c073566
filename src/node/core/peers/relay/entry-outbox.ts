import type { Hash } from '../../../../consensus/codec.js';
import type { Entry } from '../../../../consensus/transaction.js';
import type { Clock } from '../../../base/common/clock.js';
import type { ChainService } from '../../chain/chain.service.js';
import type { MempoolService } from '../../mempool/mempool.service.js';
import { usageOf } from '../../mempool/policy.js';
import type { Peer } from '../link/peer.js';
import { LIMITS, encodeTip } from '../link/wire.js';
import { LinkCredit } from './link-credit.js';

/** The size of a message to a peer with receipts. */
const SMALL_MESSAGE_BYTES = 32 * 1024;
const TRICKLE_MESSAGE_BYTES = 8 * 1024;
const TRICKLE_BYTES_PER_MS = 16;
/** A peer sends no receipt while its mempool is full, so this is long. */
const RECEIPT_TIMEOUT_MS = 30_000;

export interface EntryOutboxDeps {
  readonly chain: Pick<ChainService, 'tip'>;
  readonly clock: Clock;
  readonly hasReceipts: (peer: Peer) => boolean;
  readonly mempool: Pick<MempoolService, 'get' | 'ids'>;
}

/**
 * Sends the mempool's queue to one peer, in mining order. Entries that are mined before their turn are left out, so each
 * message names the tip that contains them.
 */
export class EntryOutbox {
  readonly #credit = new LinkCredit();
  /** A subset of the queue. */
  #unsent = new Set<Hash>();
  #isInOrder = true;
  #startsOver = false;
  /** Monotonic. */
  #trickleDueMs = 0;

  /** @param onReady called when there may be more to send. */
  constructor(
    private readonly peer: Peer,
    private readonly deps: EntryOutboxDeps,
    private readonly onReady: () => void,
  ) {}

  get isEmpty(): boolean {
    return this.#unsent.size === 0;
  }

  add(entries: readonly Entry[], isReturned: boolean): void {
    for (const { id } of entries) if (!this.peer.known.has(id)) this.#unsent.add(id);
    if (isReturned) this.#isInOrder = false;
  }

  /** Returns whether any of the entries was unsent. */
  remove(ids: readonly Hash[]): boolean {
    const before = this.#unsent.size;
    if (before > 0) for (const id of ids) this.#unsent.delete(id);
    return this.#unsent.size < before;
  }

  /** Assumes that the peer has none of the queue. */
  startOver(): void {
    this.#unsent = new Set(this.deps.mempool.ids());
    for (const id of this.#unsent) this.peer.known.delete(id);
    this.#startsOver = true;
    this.onReady();
  }

  /**
   * Sends entries until the link is busy, and returns their number.
   * @param isLastChance whether the session is about to end, so that no receipt can be awaited.
   */
  flush(isLastChance = false): number {
    const maxBytes = this.deps.hasReceipts(this.peer) ? SMALL_MESSAGE_BYTES : LIMITS.transactionsBytes;
    let count = 0;
    while (!this.isEmpty && !this.peer.session.isBehind) {
      if (!isLastChance && !this.#credit.isLeft) break;
      count += this.#sendNext(maxBytes).length;
    }
    return count;
  }

  /** Sends the oldest entries, at a rate that leaves even a slow link free for blocks. */
  trickle(): void {
    const nowMs = this.deps.clock.monotonicMs();
    if (nowMs < this.#trickleDueMs || this.peer.session.isBehind || !this.#credit.isLeft) return;
    this.#trickleDueMs = nowMs + usageOf(this.#sendNext(TRICKLE_MESSAGE_BYTES)).bytes / TRICKLE_BYTES_PER_MS;
  }

  /** Makes the peer fetch the entries of this node's branch, unless it has that branch. */
  revealTip(): void {
    void this.#send([]);
  }

  #sendNext(maxBytes: number): Entry[] {
    const { mempool } = this.deps;
    if (!this.#isInOrder) this.#unsent = new Set(mempool.ids().filter((id) => this.#unsent.has(id)));
    this.#isInOrder = true;
    const entries: Entry[] = [];
    let bytes = 0;
    for (const id of this.#unsent) {
      const entry = this.peer.known.has(id) ? undefined : mempool.get(id);
      bytes += entry?.bytes.length ?? 0;
      if (entries.length > 0 && (bytes > maxBytes || entries.length === LIMITS.transactions)) break;
      this.#unsent.delete(id);
      if (entry !== undefined) entries.push(entry);
    }
    for (const { id } of entries) this.peer.known.add(id);
    if (entries.length > 0) void this.#send(entries);
    return entries;
  }

  async #send(entries: readonly Entry[]): Promise<void> {
    const { chain, clock, hasReceipts } = this.deps;
    const { session } = this.peer;
    const transactions = entries.map(({ bytes }) => ({ raw: bytes }));
    const value = { transactions, tip: encodeTip(chain.tip), startsOver: this.#startsOver || undefined };
    const message = { $case: 'newTransactions', value } as const;
    this.#startsOver = false;
    if (!hasReceipts(this.peer)) return session.notify(message);
    const { bytes } = usageOf(entries);
    const sentAtMs = clock.monotonicMs();
    this.#credit.take(bytes);
    // A late receipt does not mean that the entries are lost. A peer that drops any asks this node to start over.
    await session.request(message, 'receipt', RECEIPT_TIMEOUT_MS).catch(() => undefined);
    if (session.isClosed) return;
    this.#credit.giveBack(bytes, clock.monotonicMs() - sentAtMs);
    if (!this.isEmpty) this.onReady();
  }
}
