import type { ChainService } from '../../chain/chain.service.js';
import type { Clock, Timer } from '../../../base/common/clock.js';
import type { Turns } from '../../../base/common/turns.js';
import { hashToBytes, type Hash } from '../../../../consensus/codec.js';
import { RuleError } from '../../../../consensus/rule-error.js';
import type { Entry, Transaction } from '../../../../consensus/transaction.js';
import type { MempoolEventMap, PeerTransactionResult } from '../../mempool/mempool.events.js';
import type { MempoolService } from '../../mempool/mempool.service.js';
import { costOf } from '../link/budget.js';
import { WireError, type BodyOf } from '../link/messages.js';
import type { Peer } from '../link/peer.js';
import { LIMITS, checkCount, decodeHashes, decodeTransactions, encodeHashes, inBatches } from '../link/wire.js';

/**
 * After each message of entries, sending pauses for this long per entry in that message, up to MAX_WAIT_MS. Outside a
 * pause, a new entry is sent immediately. Under load, the pauses collect entries into batches, and an entry that is
 * mined during a pause is never sent.
 */
const WAIT_PER_ENTRY_MS = 2;
const MAX_WAIT_MS = 5;
/** Delay before retrying a peer whose link is congested. */
const BEHIND_WAIT_MS = 100;
const RESPONSE_TIMEOUT_MS = 10_000;
/** Number of entries decoded or looked up per event-loop iteration. */
const SLICE_ENTRIES = 100;
/** Number of ids encoded per event-loop iteration. */
const SLICE_IDS = 5_000;

export interface EntryGossipDeps {
  readonly chain: ChainService;
  readonly mempool: MempoolService;
  readonly clock: Clock;
  readonly turns: Turns;
  readonly peers: () => Iterable<Peer>;
}

/**
 * Relays new entries, accepts entries from peers, and exchanges mempools with new peers. Each entry is sent to each
 * peer at most once.
 */
export class EntryGossip {
  readonly #deps: EntryGossipDeps;
  readonly #waiting = new Map<string, Entry>();
  /** Entries that were received from peers and that the mempool has not finished storing. */
  readonly #arriving = new Map<Hash, Transaction>();
  /** Ids of entries that have not been sent to a peer yet because its link was congested. */
  readonly #behind = new Map<Peer, Set<Hash>>();
  #behindTimer: Timer | undefined;
  #batchTimer: Timer | undefined;
  /** Earliest monotonic time at which the next message may be sent. */
  #dueMs = 0;
  #unsubscribe: (() => void) | undefined;

  constructor(deps: EntryGossipDeps) {
    this.#deps = deps;
  }

  start(): void {
    this.#unsubscribe = this.#deps.mempool.events.on('added', this.#onAdded);
  }

  stop(): void {
    this.#unsubscribe?.();
    this.#batchTimer?.cancel();
    this.#behindTimer?.cancel();
  }

  /**
   * Fetches the peer's pending entries that we lack. Both sides do this when a session opens. A peer cannot prolong the
   * exchange without sending data: ids that it left unanswered are requested again only if its response had at least
   * LIMITS.fullAnswerBytes, and an empty response ends the exchange.
   * @throws WireError, RuleError, RequestFailedError, or an internal error.
   */
  async fetchMempool(peer: Peer): Promise<void> {
    const { ids } = await peer.session.request({ $case: 'getMempool', value: {} }, 'mempool', RESPONSE_TIMEOUT_MS);
    checkCount(ids.length, LIMITS.mempoolIds, 'hashes');
    for (let start = 0; start < ids.length; start += LIMITS.transactions) {
      if (start > 0) await this.#deps.turns.next();
      const page = decodeHashes(ids.slice(start, start + LIMITS.transactions), LIMITS.transactions);
      for (const id of page) peer.known.add(id);
      let wanted = await this.#missing(page);
      while (wanted.length > 0) {
        const request = { $case: 'getTransactions', value: { ids: encodeHashes(wanted) } } as const;
        const { transactions } = await peer.session.request(request, 'transactions', RESPONSE_TIMEOUT_MS);
        if (transactions.length === 0) return;
        const missing = new Set(wanted);
        await this.#receive(peer, { transactions }, missing);
        // If the response was not cut short by the size limit, the entries that it omits have been mined in the
        // meantime, so do not request them again.
        const bytes = transactions.reduce((sum, { raw }) => sum + raw.length, 0);
        wanted = bytes < LIMITS.fullAnswerBytes ? [] : await this.#missing([...missing]);
      }
    }
  }

  /**
   * @throws WireError; RuleError if a transaction breaks a rule. The valid transactions before it are still accepted.
   */
  receiveTransactions(peer: Peer, message: BodyOf<'transactions'>): Promise<void> {
    peer.budget.charge(costOf(0, message.transactions.length));
    return this.#receive(peer, message);
  }

  /**
   * @param missing the requested ids; received ids are removed from the set. If undefined, the peer may send any
   * entries.
   */
  async #receive(peer: Peer, message: BodyOf<'transactions'>, missing?: Set<Hash>): Promise<void> {
    const fresh: Transaction[] = [];
    let failure: { readonly error: unknown } | undefined;
    try {
      let slice: Transaction[] = [];
      for (const transaction of decodeTransactions(message)) {
        const { id } = transaction;
        if (missing?.delete(id) === false) throw new WireError('unrequested-data', `entry ${id} was not requested`);
        slice.push(transaction);
        if (slice.length < SLICE_ENTRIES) continue;
        fresh.push(...(await this.#freshOf(peer, slice)));
        slice = [];
        await this.#deps.turns.next();
      }
      fresh.push(...(await this.#freshOf(peer, slice)));
    } catch (error) {
      failure = { error };
    }
    const accepted = await this.#acceptTransactions(peer, fresh);
    peer.budget.refund(costOf(accepted.bytes, accepted.count));
    if (failure !== undefined) throw failure.error;
  }

  /** Marks the transactions as known to the peer, and returns those that are new to this node. */
  async #freshOf(peer: Peer, transactions: readonly Transaction[]): Promise<Transaction[]> {
    for (const { id } of transactions) peer.known.add(id);
    const missing = new Set(await this.#missing(transactions.map(({ id }) => id)));
    return transactions.filter(({ id }) => missing.has(id));
  }

  /**
   * Returns the number and total size of the transactions that the mempool accepted.
   * @throws RuleError
   */
  async #acceptTransactions(peer: Peer, fresh: readonly Transaction[]): Promise<{ count: number; bytes: number }> {
    const accepted = { count: 0, bytes: 0 };
    if (fresh.length === 0) return accepted;
    const sizes = new Map<Hash, number>(fresh.map(({ id, bytes }) => [id, bytes.length]));
    for (const { id, result } of await this.#store(peer, fresh)) {
      if (result === 'accepted') {
        peer.usefulAtMs = this.#deps.clock.monotonicMs();
        accepted.count += 1;
        accepted.bytes += sizes.get(id)!;
      }
      if (result !== 'accepted' && result !== 'duplicate' && result !== 'full') {
        throw new RuleError(result, `transaction ${id} breaks a rule`);
      }
    }
    return accepted;
  }

  async #store(peer: Peer, fresh: readonly Transaction[]): Promise<PeerTransactionResult[]> {
    for (const transaction of fresh) this.#arriving.set(transaction.id, transaction);
    try {
      return await this.#deps.mempool.acceptFromPeer(fresh, peer.nodeId);
    } finally {
      for (const { id } of fresh) this.#arriving.delete(id);
    }
  }

  /**
   * Returns the ids of the entries available for rebuilding a block. These include entries that are still being stored,
   * because a block can arrive right after its last entries.
   */
  availableIds(): Hash[] {
    return [...this.#arriving.keys(), ...this.#deps.mempool.ids()];
  }

  /** Returns an available entry, or undefined if it has since left the mempool. */
  availableEntry(id: Hash): Transaction | undefined {
    return this.#arriving.get(id) ?? this.#deps.mempool.get(id);
  }

  /** Returns the ids that are neither in the mempool nor in the chain. */
  async #missing(ids: readonly Hash[]): Promise<Hash[]> {
    const unknown = ids.filter((id) => !this.#deps.mempool.has(id));
    const mined = await this.#deps.chain.lookUpIncrementally(unknown, this.#deps.turns);
    return unknown.filter((id) => !mined.has(id));
  }

  /** Number of ids in a response to GetMempool. */
  get pendingCount(): number {
    return Math.min(this.#deps.mempool.size, LIMITS.mempoolIds);
  }

  async serveMempool(): Promise<BodyOf<'mempool'>> {
    const hashes = this.#deps.mempool.ids().slice(0, LIMITS.mempoolIds);
    const ids: Buffer[] = [];
    for (let start = 0; start < hashes.length; start += SLICE_IDS) {
      if (start > 0) await this.#deps.turns.next();
      for (const hash of hashes.slice(start, start + SLICE_IDS)) ids.push(hashToBytes(hash));
    }
    return { ids };
  }

  serveTransactions(peer: Peer, message: BodyOf<'getTransactions'>): BodyOf<'transactions'> {
    const wanted = decodeHashes(message.ids, LIMITS.transactions);
    const found = wanted.flatMap((id) => this.#deps.mempool.get(id) ?? []);
    const [first = []] = inBatches(found);
    for (const { id } of first) peer.known.add(id);
    return { transactions: first.map(({ bytes }) => ({ raw: bytes })) };
  }

  readonly #onAdded = ({ transactions }: MempoolEventMap['added']): void => this.#queueTransactions(transactions);

  #queueTransactions(transactions: readonly Entry[]): void {
    for (const transaction of transactions) this.#waiting.set(transaction.id, transaction);
    const waitMs = Math.max(0, this.#dueMs - this.#deps.clock.monotonicMs());
    this.#batchTimer ??= this.#deps.clock.after(waitMs, () => this.#sendTransactions());
  }

  #sendTransactions(): void {
    this.#batchTimer = undefined;
    const pending = [...this.#waiting.values()].filter(({ id }) => this.#deps.mempool.has(id));
    this.#waiting.clear();
    const waitMs = Math.min(MAX_WAIT_MS, pending.length * WAIT_PER_ENTRY_MS);
    this.#dueMs = this.#deps.clock.monotonicMs() + waitMs;
    for (const peer of this.#deps.peers()) this.#offer(peer, pending);
  }

  /** Sends the peer the entries that it does not know yet. If its link is congested, the rest is sent later. */
  #offer(peer: Peer, entries: readonly Entry[]): void {
    const { clock, mempool } = this.#deps;
    const missed = this.#behind.get(peer) ?? new Set<Hash>();
    if (!peer.session.isBehind) {
      const late = [...missed].flatMap((id) => mempool.get(id) ?? []);
      missed.clear();
      for (const batch of inBatches([...late, ...entries].filter(({ id }) => !peer.known.has(id)))) {
        if (peer.session.isBehind) for (const { id } of batch) missed.add(id);
        else this.#send(peer, batch);
      }
    } else for (const { id } of entries) if (missed.size < LIMITS.mempoolIds) missed.add(id);
    if (missed.size === 0 || peer.session.isClosed) return void this.#behind.delete(peer);
    this.#behind.set(peer, missed);
    this.#behindTimer ??= clock.after(BEHIND_WAIT_MS, () => {
      this.#behindTimer = undefined;
      for (const other of this.#behind.keys()) this.#offer(other, []);
    });
  }

  #send(peer: Peer, entries: readonly Entry[]): void {
    for (const { id } of entries) peer.known.add(id);
    const value = { transactions: entries.map(({ bytes }) => ({ raw: bytes })) };
    peer.session.notify({ $case: 'newTransactions', value });
  }
}
