import type { Timer } from '../../../base/common/clock.js';
import type { Hash } from '../../../../consensus/codec.js';
import type { Entry } from '../../../../consensus/transaction.js';
import type { MempoolService } from '../../mempool/mempool.service.js';
import type { Peer } from '../link/peer.js';
import { encodeTip, inBatches } from '../link/wire.js';
import { EntryHold, type EntryHoldDeps } from './entry-hold.js';

/**
 * After each message of entries, sending pauses for this long per entry in that message, up to MAX_WAIT_MS. Outside a
 * pause, a new entry is sent immediately. Under load, the pauses collect entries into batches, and an entry that is
 * mined during a pause is never sent.
 */
const WAIT_PER_ENTRY_MS = 2;
const MAX_WAIT_MS = 5;
/** Delay before retrying if entries are held back, a link is congested, or entries are returning to the mempool. */
const RETRY_MS = 100;

export interface EntrySenderDeps extends EntryHoldDeps {
  readonly mempool: MempoolService;
  readonly peers: () => Iterable<Peer>;
}

/**
 * Sends the entries that enter the mempool to each peer, in mining order and at most once. Entries that are mined before
 * their turn are left out, so each message names the tip that contains them.
 */
export class EntrySender {
  readonly #deps: EntrySenderDeps;
  readonly #hold: EntryHold;
  /** Ids of the pending entries that each peer has yet to be sent. The mempool's limits bound each set. */
  readonly #unsent = new WeakMap<Peer, Set<Hash>>();
  #batchTimer: Timer | undefined;
  #retryTimer: Timer | undefined;
  /** Earliest monotonic time at which the next message may be sent. */
  #dueMs = 0;
  #subscriptions: (() => void)[] = [];

  constructor(deps: EntrySenderDeps) {
    this.#deps = deps;
    this.#hold = new EntryHold(deps, () => this.#revealTip());
  }

  start(): void {
    const { events } = this.#deps.mempool;
    this.#subscriptions = [
      events.on('added', ({ transactions, isReturned }) => {
        this.#hold.isSuspended ||= isReturned;
        this.#queue(transactions);
      }),
      events.on('removed', (ids) => this.#forget(ids)),
    ];
  }

  /** Sends the held entries, which would otherwise wait for this node's return. */
  stop(): void {
    for (const unsubscribe of this.#subscriptions) unsubscribe();
    this.#hold.stop();
    this.#sendToAll();
    this.#batchTimer?.cancel();
    this.#retryTimer?.cancel();
  }

  #queue(entries: readonly Entry[]): void {
    const { clock, peers } = this.#deps;
    for (const peer of peers()) {
      const unsent = this.#unsent.get(peer) ?? new Set();
      this.#unsent.set(peer, unsent);
      for (const { id } of entries) if (!peer.known.has(id)) unsent.add(id);
    }
    this.#batchTimer ??= clock.after(Math.max(0, this.#dueMs - clock.monotonicMs()), () => {
      this.#batchTimer = undefined;
      this.#sendToAll();
    });
  }

  #forget(mined: readonly Hash[]): void {
    const { canWait, peers } = this.#deps;
    for (const peer of peers()) {
      const unsent = this.#unsent.get(peer);
      if (unsent === undefined || unsent.size === 0) continue;
      const before = unsent.size;
      for (const id of mined) unsent.delete(id);
      if (unsent.size < before && canWait(peer)) this.#hold.noteMined();
    }
  }

  #sendToAll(): void {
    const { clock, mempool, peers } = this.#deps;
    const { isReturning } = mempool;
    let mostSent = 0;
    let isComplete = true;
    for (const peer of peers()) {
      const unsent = this.#unsent.get(peer);
      if (unsent === undefined || unsent.size === 0) continue;
      const mustWait = isReturning || peer.session.isBehind || this.#hold.appliesTo(peer);
      if (!mustWait) mostSent = Math.max(mostSent, this.#send(peer, unsent));
      isComplete &&= unsent.size === 0;
    }
    this.#dueMs = clock.monotonicMs() + Math.min(MAX_WAIT_MS, mostSent * WAIT_PER_ENTRY_MS);
    if (isComplete) this.#hold.isSuspended = false;
    else {
      this.#retryTimer ??= clock.after(RETRY_MS, () => {
        this.#retryTimer = undefined;
        this.#sendToAll();
      });
    }
  }

  /**
   * Sends entries until the link is congested, and removes them from `unsent`.
   * @returns the number of entries sent.
   */
  #send(peer: Peer, unsent: Set<Hash>): number {
    const { mempool } = this.#deps;
    for (const id of unsent) if (peer.known.has(id) || !mempool.has(id)) unsent.delete(id);
    const before = unsent.size;
    for (const batch of inBatches(mempool.inOrder(unsent))) {
      if (peer.session.isBehind) break;
      for (const { id } of batch) {
        unsent.delete(id);
        peer.known.add(id);
      }
      this.#notify(peer, batch);
    }
    return before - unsent.size;
  }

  #revealTip(): void {
    for (const peer of this.#deps.peers()) if (peer.supports('proposer')) this.#notify(peer, []);
  }

  #notify(peer: Peer, entries: readonly Entry[]): void {
    const transactions = entries.map(({ bytes }) => ({ raw: bytes }));
    peer.session.notify({ $case: 'newTransactions', value: { transactions, tip: encodeTip(this.#deps.chain.tip) } });
  }
}
