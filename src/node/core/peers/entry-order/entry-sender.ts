import type { Timer } from '../../../base/common/clock.js';
import type { Hash } from '../../../../consensus/codec.js';
import type { MempoolService } from '../../mempool/mempool.service.js';
import type { EntryPolicy } from '../extension/entry-policy.js';
import { EntryHold, type EntryHoldDeps } from '../extension/entry-hold.js';
import type { EntryOutbox } from './entry-outbox.js';

/**
 * After each message of entries, sending pauses for this long per entry in that message, up to MAX_WAIT_MS. Outside a
 * pause, a new entry is sent immediately. Under load, the pauses collect entries into batches, and an entry that is
 * mined during a pause is never sent.
 */
const WAIT_PER_ENTRY_MS = 2;
const MAX_WAIT_MS = 5;
/** Delay before retrying if entries are held back, a link is congested, or entries are returning to the mempool. */
const RETRY_MS = 100;

/**
 * - `idle`: the peer has been sent the whole queue.
 * - `paused`: its link is busy, or entries that precede the queue are still returning from a block.
 * - `streaming`: it gets the queue as quickly as its link allows.
 * - `held`: it can wait for the block that will contain the entries.
 * - `warned`: it could wait, but the hold is over. It gets only the first entry, as a sign that entries wait.
 */
type OutboxState = 'idle' | 'paused' | 'streaming' | 'held' | 'warned';

export interface EntrySenderDeps extends EntryHoldDeps {
  readonly mempool: MempoolService;
  readonly outboxes: () => readonly EntryOutbox[];
  readonly policy: () => EntryPolicy;
}

/** Decides when the entries in the mempool's queue are sent to each peer. */
export class EntrySender {
  readonly #deps: EntrySenderDeps;
  readonly #hold: EntryHold;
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
    const { mempool, outboxes } = this.#deps;
    this.#subscriptions = [
      mempool.events.on('queued', ({ entries, isReturned }) => {
        this.#hold.isSuspended ||= isReturned;
        for (const outbox of outboxes()) outbox.add(entries, isReturned);
        this.sendSoon();
      }),
      mempool.events.on('removed', (ids) => this.#forget(ids)),
    ];
  }

  /** Sends the held entries, which would otherwise wait for this node's return. */
  stop(): void {
    const { mempool, outboxes } = this.#deps;
    for (const unsubscribe of this.#subscriptions) unsubscribe();
    this.#hold.stop();
    if (!mempool.isReturning) for (const outbox of outboxes()) outbox.flush();
    this.#batchTimer?.cancel();
    this.#retryTimer?.cancel();
  }

  sendSoon(): void {
    const { clock } = this.#deps;
    this.#batchTimer ??= clock.after(Math.max(0, this.#dueMs - clock.monotonicMs()), () => {
      this.#batchTimer = undefined;
      this.#sendToAll();
    });
  }

  #stateOf(outbox: EntryOutbox): OutboxState {
    const { mempool, policy } = this.#deps;
    if (outbox.isEmpty) return 'idle';
    if (mempool.isReturning || outbox.isLinkBusy) return 'paused';
    if (!policy().canWait(outbox.peer)) return 'streaming';
    return this.#hold.isOver ? 'warned' : 'held';
  }

  #sendToAll(): void {
    const { clock, outboxes } = this.#deps;
    let mostSent = 0;
    let isComplete = true;
    for (const outbox of outboxes()) {
      const state = this.#stateOf(outbox);
      if (state === 'streaming') mostSent = Math.max(mostSent, outbox.stream());
      else if (state === 'warned') outbox.sendFirst();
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

  #forget(mined: readonly Hash[]): void {
    const { outboxes, policy } = this.#deps;
    for (const outbox of outboxes()) if (outbox.remove(mined) && policy().canWait(outbox.peer)) this.#hold.noteMined();
  }

  #revealTip(): void {
    const { outboxes, policy } = this.#deps;
    for (const outbox of outboxes()) if (policy().watchesDelays(outbox.peer)) outbox.revealTip();
  }
}
