import type { Timer } from '../../../base/common/clock.js';
import type { Hash } from '../../../../consensus/codec.js';
import type { MempoolService } from '../../mempool/mempool.service.js';
import type { Peer } from '../link/peer.js';
import { EntryHold, type EntryHoldDeps } from './entry-hold.js';
import { EntryOutbox } from './entry-outbox.js';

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
  /** See PeerExtension.canWaitForEntries. */
  readonly canWait: (peer: Peer) => boolean;
  /** Reports whether both this node and the peer have the feature `receipts`. */
  readonly hasReceipts: (peer: Peer) => boolean;
  readonly mempool: MempoolService;
  readonly peers: () => Iterable<Peer>;
}

/** Decides when the entries in the mempool's queue are sent to each peer. */
export class EntrySender {
  readonly #deps: EntrySenderDeps;
  readonly #hold: EntryHold;
  readonly #outboxes = new WeakMap<Peer, EntryOutbox>();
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
    const { mempool, peers } = this.#deps;
    this.#subscriptions = [
      mempool.events.on('queued', ({ entries, isReturned }) => {
        this.#hold.isSuspended ||= isReturned;
        for (const peer of peers()) this.#outboxOf(peer).add(entries, isReturned);
        this.#sendSoon();
      }),
      mempool.events.on('removed', (ids) => this.#forget(ids)),
    ];
  }

  /** Sends the held entries, which would otherwise wait for this node's return. */
  stop(): void {
    const { mempool, peers } = this.#deps;
    for (const unsubscribe of this.#subscriptions) unsubscribe();
    this.#hold.stop();
    if (!mempool.isReturning) for (const peer of peers()) this.#outboxOf(peer).flush(true);
    this.#batchTimer?.cancel();
    this.#retryTimer?.cancel();
  }

  startOver(peer: Peer): void {
    this.#outboxOf(peer).startOver();
  }

  #outboxOf(peer: Peer): EntryOutbox {
    const outbox = this.#outboxes.get(peer) ?? new EntryOutbox(peer, this.#deps, () => this.#sendSoon());
    this.#outboxes.set(peer, outbox);
    return outbox;
  }

  #forget(mined: readonly Hash[]): void {
    const { canWait, peers } = this.#deps;
    for (const peer of peers()) if (this.#outboxOf(peer).remove(mined) && canWait(peer)) this.#hold.noteMined();
  }

  #sendSoon(): void {
    const { clock } = this.#deps;
    this.#batchTimer ??= clock.after(Math.max(0, this.#dueMs - clock.monotonicMs()), () => {
      this.#batchTimer = undefined;
      this.#sendToAll();
    });
  }

  #sendToAll(): void {
    const { canWait, clock, mempool, peers } = this.#deps;
    const { isReturning } = mempool;
    let mostSent = 0;
    let isComplete = true;
    for (const peer of peers()) {
      const outbox = this.#outboxOf(peer);
      if (!outbox.isEmpty && !isReturning) {
        if (!canWait(peer)) mostSent = Math.max(mostSent, outbox.flush());
        else if (this.#hold.isOver) outbox.trickle();
      }
      isComplete &&= outbox.isEmpty;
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

  #revealTip(): void {
    for (const peer of this.#deps.peers()) if (peer.supports('proposer')) this.#outboxOf(peer).revealTip();
  }
}
