import type { Hash } from '../../../../consensus/codec.js';
import type { NetworkKinds, Transaction } from '../../../../consensus/transaction.js';
import type { Clock } from '../../../base/common/time/clock.js';
import type { Turns } from '../../../base/common/time/turns.js';
import type { ChainService } from '../../chain/chain.service.js';
import type { MempoolService } from '../../mempool/mempool.service.js';
import type { Peer } from '../peer.js';
import { nextEvent } from './next-event.js';

/** Number of entries decoded or looked up per event-loop iteration. */
const SLICE_ENTRIES = 100;
/** Entries that do not fit are offered again when others leave the mempool, or after this long. */
const FULL_RETRY_MS = 1_000;

export interface EntryIntakeDeps {
  readonly chain: ChainService;
  readonly mempool: MempoolService;
  readonly clock: Clock;
  readonly turns: Turns;
  /** Offers entries to the mempool, and returns those from the first one that did not fit. */
  readonly offer: (peer: Peer, transactions: readonly Transaction[]) => Promise<Transaction[]>;
}

/** The transactions of one message that are new to this node. */
export interface Batch {
  readonly fresh: readonly Transaction[];
  /** Set if the rest of the message could not be read. */
  readonly failure?: { readonly error: unknown };
}

/** Reads the entries that peers send, and passes the new ones to the mempool. */
export class EntryIntake {
  readonly #deps: EntryIntakeDeps;
  /** The entries of all batches that have been read and not yet released. */
  readonly #arriving = new Map<Hash, Transaction>();

  constructor(deps: EntryIntakeDeps) {
    this.#deps = deps;
  }

  get network(): NetworkKinds {
    return this.#deps.chain.params;
  }

  /**
   * Returns the ids of the entries available for rebuilding a block. These include entries that are still being stored,
   * because a block can arrive right after its last entries.
   */
  availableIds(): Hash[] {
    return [...this.#deps.mempool.ids(), ...this.#arriving.keys()];
  }

  /** Returns an available entry, or undefined if it has since left the mempool. */
  availableEntry(id: Hash): Transaction | undefined {
    return this.#arriving.get(id) ?? this.#deps.mempool.get(id);
  }

  /** Marks the transactions as known to the peer, and picks the new ones. The caller must release the batch. */
  async read(peer: Peer, transactions: Iterable<Transaction>): Promise<Batch> {
    const fresh: Transaction[] = [];
    try {
      let slice: Transaction[] = [];
      for (const transaction of transactions) {
        if (slice.push(transaction) < SLICE_ENTRIES) continue;
        fresh.push(...(await this.#freshOf(peer, slice)));
        slice = [];
        await this.#deps.turns.next();
      }
      fresh.push(...(await this.#freshOf(peer, slice)));
      return { fresh };
    } catch (error) {
      return { fresh, failure: { error } };
    }
  }

  release({ fresh }: Batch): void {
    for (const { id } of fresh) this.#arriving.delete(id);
  }

  /**
   * Reads, stores and releases the transactions.
   * @throws the errors of store().
   */
  async accept(peer: Peer, transactions: Iterable<Transaction>, whenFull: 'wait' | 'drop'): Promise<void> {
    const batch = await this.read(peer, transactions);
    try {
      await this.store(peer, [batch], whenFull);
    } finally {
      this.release(batch);
    }
  }

  /**
   * Adds the batches to the mempool, in order.
   * @param whenFull what to do with the entries that do not fit. A wait ends with the peer's session.
   * @throws RuleError if a transaction breaks a rule, the failure of a batch, or an internal error. The valid
   * transactions before the faulty one are still accepted.
   */
  async store(peer: Peer, batches: readonly Batch[], whenFull: 'wait' | 'drop'): Promise<void> {
    const failed = batches.find(({ failure }) => failure !== undefined);
    // Later batches would overtake the unread part of a failed one.
    const usable = failed === undefined ? batches : batches.slice(0, batches.indexOf(failed) + 1);
    let rest = await this.#deps.offer(
      peer,
      usable.flatMap(({ fresh }) => fresh),
    );
    if (failed?.failure !== undefined) throw failed.failure.error;
    if (whenFull === 'drop') return;
    const { clock, mempool } = this.#deps;
    while (rest.length > 0 && !peer.session.isClosed) {
      await nextEvent(mempool.events, 'removed', clock, FULL_RETRY_MS);
      if (!peer.session.isClosed) rest = await this.#deps.offer(peer, rest);
    }
  }

  /** Returns the ids that are neither in the mempool's queue nor in the chain. */
  async missing(ids: readonly Hash[]): Promise<Hash[]> {
    const { chain, mempool, turns } = this.#deps;
    const unknown = ids.filter((id) => !mempool.isQueued(id));
    const mined = await chain.entries.lookUpIncrementally(unknown, turns);
    return unknown.filter((id) => !mined.has(id));
  }

  async #freshOf(peer: Peer, transactions: readonly Transaction[]): Promise<Transaction[]> {
    for (const { id } of transactions) peer.known.add(id);
    const missing = new Set(await this.missing(transactions.map(({ id }) => id)));
    const fresh = transactions.filter(({ id }) => missing.has(id));
    for (const transaction of fresh) this.#arriving.set(transaction.id, transaction);
    return fresh;
  }
}
