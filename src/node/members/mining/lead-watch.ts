import type { Hash } from '../../../consensus/codec.js';
import type { Clock, Timer } from '../../base/common/clock.js';

/**
 * The base time to wait for a block from the mining member. It covers sending an entry to that member over a slow link,
 * that member's own pauses, and sending the block back.
 */
const BASE_TIMEOUT_MS = 850;
/**
 * Staggers the timeouts of the members that are in line to take over the mining. The second in line waits an extra half
 * of this time, the third three quarters, and so on.
 */
const SUCCESSORS_SPREAD_MS = 450;
/** Extra delay for a node that is not a member, so that all members time out first. */
const FOLLOWER_DELAY_MS = 1_200;
/** The timeout includes this multiple of the expected search time. Fewer than 1 % of searches take longer than that. */
const MINING_TIMES = 5;
/**
 * Grace period after a timeout, in which a block that has already arrived can be read and validated. It grows with each
 * pending entry.
 */
const GRACE_MS = 50;
const GRACE_PER_ENTRY_MS = 0.05;
/**
 * How many timeout periods an entry may stay pending while blocks keep arriving. BACKLOG_TIMEOUTS applies instead if
 * the pending entries fill a whole block.
 */
const OMISSION_TIMEOUTS = 2;
const BACKLOG_TIMEOUTS = 10;
const SAMPLE_ENTRIES = 200;

export type LeadFailure = 'mined no block' | 'left entries out';

export interface LeadWatchOptions {
  readonly clock: Clock;
  readonly mempool: {
    readonly size: number;
    has(id: Hash): boolean;
    list(offset: number, limit: number): readonly { readonly id: Hash }[];
  };
  /** Reports whether the pending entries fill a whole block. */
  readonly hasBacklog: () => boolean;
  /** Returns this node's place in the line of members that would take over the mining. See MiningLead.rank. */
  readonly rank: () => number | undefined;
  readonly expectedMiningMs: () => number;
  readonly onFailure: (failure: LeadFailure) => void;
}

/** Detects that the mining member is silent, or that its blocks omit entries that are pending on this node. */
export class LeadWatch {
  readonly #options: LeadWatchOptions;
  #silence: Timer | undefined;
  #omission: Timer | undefined;
  /** Tracks the one-time deadline extension that a new mining member gets to mine the entries recorded by #sample(). */
  #extension: 'unused' | 'granted' | 'used' = 'unused';

  constructor(options: LeadWatchOptions) {
    this.#options = options;
  }

  /** @param isWaiting whether this node has pending entries and expects the mining member to mine them. */
  update(isWaiting: boolean): void {
    if (!isWaiting) return this.stop();
    this.#silence ??= this.#afterTimeouts(1, () => {
      this.#silence = undefined;
      this.#fail('mined no block');
    });
    if (this.#omission === undefined) this.#sample();
  }

  /** Resets the silence timer for a new tip. Call `update` afterwards. */
  onTip(): void {
    this.#silence?.cancel();
    this.#silence = undefined;
  }

  /**
   * Gives a new mining member extra time. The extension is granted only once for the entries being watched, so that
   * members cannot delay an entry forever by passing the role around.
   */
  onNewLead(): void {
    this.onTip();
    if (this.#extension === 'unused') this.#extension = 'granted';
  }

  stop(): void {
    this.onTip();
    this.#omission?.cancel();
    this.#omission = undefined;
  }

  /** Records the oldest entries, and later checks that all of them were mined. */
  #sample(): void {
    const { hasBacklog, mempool } = this.#options;
    const oldest = mempool.list(0, SAMPLE_ENTRIES).map(({ id }) => id);
    const timeouts = hasBacklog() ? BACKLOG_TIMEOUTS : OMISSION_TIMEOUTS;
    const check = (): void => {
      if (!oldest.some((id) => mempool.has(id))) return this.#sample();
      if (this.#extension !== 'granted') return this.#fail('left entries out');
      this.#extension = 'used';
      this.#omission = this.#afterTimeouts(timeouts, check);
    };
    this.#extension = 'unused';
    this.#omission = this.#afterTimeouts(timeouts, check);
  }

  #fail(failure: LeadFailure): void {
    this.stop();
    this.#options.onFailure(failure);
  }

  /**
   * Runs `task` after `count` timeout periods and a grace period. If the timer fires late, this machine is busy, so the
   * grace period is extended by the timer's lateness.
   */
  #afterTimeouts(count: number, task: () => void): Timer {
    const { clock, mempool } = this.#options;
    const delayMs = count * this.#timeoutMs;
    const dueMs = clock.monotonicMs() + delayMs;
    let timer = clock.after(delayMs, () => {
      const lateMs = Math.max(0, clock.monotonicMs() - dueMs);
      timer = clock.after(Math.round(GRACE_MS + lateMs + mempool.size * GRACE_PER_ENTRY_MS), task);
    });
    return { cancel: () => timer.cancel() };
  }

  get #timeoutMs(): number {
    const rank = this.#options.rank();
    const rankDelayMs = rank === undefined ? FOLLOWER_DELAY_MS : SUCCESSORS_SPREAD_MS * (1 - 2 ** -rank);
    return Math.round(BASE_TIMEOUT_MS + rankDelayMs + MINING_TIMES * this.#options.expectedMiningMs());
  }
}
