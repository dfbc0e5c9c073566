import { Inject, Injectable } from '@nestjs/common';
import type { Hash } from '../../../../consensus/codec.js';
import type { Clock, Timer } from '../../../base/common/time/clock.js';
import { CLOCK } from '../../../base/common/injection-keys.js';
import { ChainService } from '../../chain/chain.service.js';
import { MempoolService } from '../../mempool/mempool.service.js';
import { EntryHold } from '../extension/entry-hold.js';
import { ExtensionSlot } from '../extension/peer-extension.js';
import { PeerTable } from '../peer-table.js';
import type { Peer } from '../peer.js';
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

/** Decides when the entries in the mempool's queue are sent to each peer. */
@Injectable()
export class EntrySender {
  readonly #outboxes = new WeakMap<Peer, EntryOutbox>();
  readonly #hold: EntryHold;
  #batchTimer: Timer | undefined;
  #retryTimer: Timer | undefined;
  /** Earliest monotonic time at which the next message may be sent. */
  #dueMs = 0;

  constructor(
    chain: ChainService,
    private readonly mempool: MempoolService,
    private readonly peers: PeerTable,
    private readonly extension: ExtensionSlot,
    @Inject(CLOCK) private readonly clock: Clock,
  ) {
    this.#hold = new EntryHold({ chain, mempool, clock }, () => this.#revealTip());
  }

  /** The outboxes of the connected peers. */
  get outboxes(): EntryOutbox[] {
    return this.peers.all.flatMap((peer) => this.#outboxes.get(peer) ?? []);
  }

  add(outbox: EntryOutbox): void {
    this.#outboxes.set(outbox.peer, outbox);
  }

  /** Sends the held entries, which would otherwise wait for this node's return. */
  stop(): void {
    this.#hold.stop();
    if (!this.mempool.isReturning) for (const outbox of this.outboxes) outbox.flush();
    this.#batchTimer?.cancel();
    this.#retryTimer?.cancel();
  }

  /** @param isReturned whether the new entries come from a disconnected block. */
  sendSoon(isReturned = false): void {
    this.#hold.isSuspended ||= isReturned;
    const { clock } = this;
    this.#batchTimer ??= clock.after(Math.max(0, this.#dueMs - clock.monotonicMs()), () => {
      this.#batchTimer = undefined;
      this.#sendToAll();
    });
  }

  #stateOf(outbox: EntryOutbox): OutboxState {
    if (outbox.isEmpty) return 'idle';
    if (this.mempool.isReturning || outbox.isLinkBusy) return 'paused';
    if (!this.extension.current.entries.canWait(outbox.peer)) return 'streaming';
    return this.#hold.isOver ? 'warned' : 'held';
  }

  #sendToAll(): void {
    const { clock } = this;
    let mostSent = 0;
    let isComplete = true;
    for (const outbox of this.outboxes) {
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

  /** Takes entries that have left the mempool out of all outboxes. */
  forget(mined: readonly Hash[]): void {
    const policy = this.extension.current.entries;
    for (const outbox of this.outboxes) if (outbox.remove(mined) && policy.canWait(outbox.peer)) this.#hold.noteMined();
  }

  #revealTip(): void {
    const policy = this.extension.current.entries;
    for (const outbox of this.outboxes) if (policy.watchesDelays(outbox.peer)) outbox.revealTip();
  }
}
