import type { Clock } from '../../../base/common/time/clock.js';
import { costOf } from '../defence/budget.js';
import type { Penalties } from '../defence/penalties.js';
import type { Peer } from '../peer.js';
import type { BodyOf } from '../protocol/messages.js';
import { LIMITS, checkCount, decodeTip, decodeTransactions, type PeerTip } from '../protocol/wire.js';
import { failureOf } from '../sessions/failure.js';
import type { CoveredBlocks } from './covered-blocks.js';
import type { Batch, EntryIntake } from './entry-intake.js';

/** Limit on the memory for one peer's queued messages. A single message always fits. */
const MAX_QUEUED_BYTES = 8 * 1024 * 1024;
/** Estimated memory for a message or a decoded entry, apart from its bytes. */
const OVERHEAD_BYTES = 512;
const RESPONSE_TIMEOUT_MS = 10_000;
/** Minimum interval between two GetMempool requests. It is longer after a long list, and doubles while gaps remain. */
const REQUEST_INTERVAL_MS = 250;
const MAX_REQUEST_INTERVAL_MS = 1_000;
const LISTED_IDS_PER_MS = 50;
const RETRY_MS = 1_000;
/** Looking up this many ids takes about as long as decoding one entry. */
const IDS_PER_DECODED = 8;

/**
 * - `accepting`: messages are queued, and their entries are stored in order. The queue waits while a gap is being closed.
 * - `new`: the peer's earlier entries are unknown. Messages are dropped, and GetMempool is due.
 * - `gap`: a message had to be dropped, so all later ones are dropped too. GetMempool is due once the queue is empty.
 * - `restarting`: GetMempool has been sent. Messages are dropped until one has `starts_over`.
 */
type InboxState = 'accepting' | 'new' | 'gap' | 'restarting';

/** How a generation of the protocol gets the entries that were not pushed, or were dropped. */
export interface Recovery {
  readonly first: 'accepting' | 'new';
  /** The state from the moment at which GetMempool is sent. */
  readonly afterRequest: 'accepting' | 'restarting';
  /**
   * Acts on the response to GetMempool.
   * @returns false if a gap remains.
   * @throws WireError, RuleError, RequestFailedError, or an internal error.
   */
  closeGap(list: BodyOf<'mempool'>, hasDropped: boolean): Promise<boolean>;
}

export interface EntryInboxDeps {
  readonly clock: Clock;
  readonly covered: CoveredBlocks;
  readonly penalties: Penalties;
  readonly intake: EntryIntake;
}

interface QueuedMessage {
  readonly tip: PeerTip;
  readonly batch: Promise<Batch>;
  /** A message without entries asks this node to get those of the peer's branch. */
  readonly isEmpty: boolean;
  readonly settle: () => void;
}

/** Accepts one peer's entries in the peer's order, and without gaps. */
export class EntryInbox {
  #state: InboxState;
  readonly #queue: QueuedMessage[] = [];
  #queuedBytes = 0;
  #isRunning = false;
  /** Earliest monotonic time for the next GetMempool. */
  #requestDueMs = -Infinity;
  #requestIntervalMs = REQUEST_INTERVAL_MS;

  constructor(
    private readonly peer: Peer,
    private readonly deps: EntryInboxDeps,
    private readonly recovery: Recovery,
  ) {
    this.#state = recovery.first;
  }

  start(): void {
    if (!this.#isRunning) void this.#run();
  }

  /** Asks for the peer's mempool again, as after a dropped message. */
  relist(): void {
    this.#state = 'gap';
    this.start();
  }

  /**
   * Resolves when the entries are stored or dropped.
   * @throws WireError
   */
  async receive(message: BodyOf<'newTransactions'>): Promise<void> {
    const tip = decodeTip(message.tip);
    const transactions = decodeTransactions(message, this.deps.intake.network);
    const bytes = message.transactions.reduce((sum, { raw }) => sum + raw.length + OVERHEAD_BYTES, OVERHEAD_BYTES);
    if (this.#queue.length > 0 && this.#queuedBytes + bytes > MAX_QUEUED_BYTES) this.#state = 'gap';
    if (this.#state === 'restarting' && message.startsOver === true) this.#state = 'accepting';
    if (this.#state !== 'accepting') return;
    this.peer.budget.charge(costOf(0, message.transactions.length));
    // Read the entries now, because the peer's next block may have to be rebuilt from them.
    const batch = this.deps.intake.read(this.peer, transactions);
    const { promise, resolve: settle } = Promise.withResolvers<void>();
    this.#queue.push({ tip, batch, isEmpty: message.transactions.length === 0, settle });
    this.#queuedBytes += bytes;
    this.start();
    await promise;
  }

  get #hasWork(): boolean {
    return this.#queue.length > 0 || this.#state === 'new' || this.#state === 'gap';
  }

  async #run(): Promise<void> {
    const { clock, penalties } = this.deps;
    this.#isRunning = true;
    while (!this.peer.session.isClosed && this.#hasWork) {
      try {
        const isComplete = this.#queue.length > 0 ? await this.#acceptQueued() : await this.#recover();
        if (!isComplete) this.#drop();
      } catch (error) {
        penalties.failed(this.peer, error);
        this.#requestDueMs = clock.monotonicMs() + RETRY_MS;
        if (isTransient(error)) this.#drop();
      }
    }
    if (this.peer.session.isClosed) this.#drop();
    this.#isRunning = false;
  }

  /**
   * Stores the entries of the queued messages, in as few commits as possible.
   * @returns false if one of them would leave a gap.
   */
  async #acceptQueued(): Promise<boolean> {
    const { covered, intake } = this.deps;
    const messages = this.#takeQueue();
    try {
      const ready: Batch[] = [];
      for (const { tip, batch: reading, isEmpty } of messages) {
        const batch = await reading;
        if ((isEmpty || batch.fresh.length > 0) && !covered.has(tip.hash)) {
          await intake.store(this.peer, ready.splice(0), 'wait');
          if (!(await covered.reach(this.peer, tip))) return false;
        }
        ready.push(batch);
      }
      await intake.store(this.peer, ready, 'wait');
      return true;
    } finally {
      this.#release(messages);
    }
  }

  /** @returns false if a gap remains. */
  async #recover(): Promise<boolean> {
    const { clock } = this.deps;
    const { budget, session } = this.peer;
    const waitMs = this.#requestDueMs - clock.monotonicMs();
    if (waitMs > 0) await new Promise<void>((resolve) => void clock.after(waitMs, resolve));
    const hasDropped = this.#state === 'gap';
    this.#state = this.recovery.afterRequest;
    const list = await session.request({ $case: 'getMempool', value: {} }, 'mempool', RESPONSE_TIMEOUT_MS);
    checkCount(list.ids.length, LIMITS.mempoolIds, 'hashes');
    this.#requestDueMs = clock.monotonicMs() + this.#requestIntervalMs + list.ids.length / LISTED_IDS_PER_MS;
    // A peer can cause any number of gaps, so it pays for their lists.
    if (hasDropped) budget.charge(costOf(0, list.ids.length / IDS_PER_DECODED));
    const isClosed = await this.recovery.closeGap(list, hasDropped);
    const doubledMs = Math.min(MAX_REQUEST_INTERVAL_MS, 2 * this.#requestIntervalMs);
    this.#requestIntervalMs = isClosed ? REQUEST_INTERVAL_MS : doubledMs;
    return isClosed;
  }

  #drop(): void {
    this.#release(this.#takeQueue());
    this.#state = 'gap';
  }

  #takeQueue(): QueuedMessage[] {
    this.#queuedBytes = 0;
    return this.#queue.splice(0);
  }

  #release(messages: readonly QueuedMessage[]): void {
    for (const { batch, settle } of messages) void batch.then((read) => this.deps.intake.release(read)).then(settle);
  }
}

/** Reports whether another request may succeed. A peer that breaks the protocol is not asked again. */
function isTransient(error: unknown): boolean {
  const failure = failureOf(error);
  if (failure.of === 'link') return failure.error.reason === 'timeout' || failure.error.reason === 'slow';
  return failure.of === 'self';
}
