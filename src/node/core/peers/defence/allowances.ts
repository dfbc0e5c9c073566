import type { Clock } from '../../../base/common/time/clock.js';
import { TokenBucket, type Rate } from '../../../base/common/limits/token-bucket.js';

/**
 * Rate limit for messages that honest nodes rarely send (`isRare`). The burst is large enough for all such messages
 * that pile up while a link is stalled for a minute.
 */
export const RARE_MESSAGES: Rate = { perSecond: 10, burst: 1_000 };
/**
 * Rate limit for the node addresses that a peer sends. 60 a minute is enough for a fast-growing network. Excess
 * addresses are ignored without a penalty, because many nodes may really be joining.
 */
export const ADDRESSES: Rate = { perSecond: 1, burst: 200 };
/**
 * Rate limit per host for handshakes that fail on a malformed or early message. Within it they cost no points, because
 * they are what a learner's first tries look like, and a whole class may share one address.
 */
export const FAILED_HANDSHAKES: Rate = { perSecond: 1, burst: 100 };

/** A peer that exceeds the `RARE_MESSAGES` limit is penalised at most once in this interval. */
const BLAME_EVERY_MS = 1_000;
/**
 * Number of disconnected peers whose rate-limit state is remembered. Forgetting the oldest does no harm: fewer peers
 * than this reconnect in the time that an allowance needs to refill, so the oldest allowance is already full again.
 */
const MAX_LEFT = 1_000;

/**
 * 'drop' ignores the message, and 'blame' also applies a small penalty. 'flood' means that no honest node would send
 * this many.
 */
export type RareDecision = 'pass' | 'drop' | 'blame' | 'flood';

/** Per-peer rate limits for actions that should be rare, however cheap they are. */
export class Allowances {
  readonly #rare: TokenBucket;
  readonly #addresses: TokenBucket;
  #blamedAtMs = -Infinity;

  constructor(private readonly clock: Clock) {
    this.#rare = new TokenBucket(RARE_MESSAGES, clock.monotonicMs());
    this.#addresses = new TokenBucket(ADDRESSES, clock.monotonicMs());
  }

  /**
   * Counts a rare message and decides how to treat it.
   * @param weight 1, or more for a large message.
   */
  countRare(weight = 1): RareDecision {
    const nowMs = this.clock.monotonicMs();
    if (this.#rare.takeWhole(weight, nowMs)) return 'pass';
    if (this.#rare.isFlooded) return 'flood';
    if (nowMs - this.#blamedAtMs < BLAME_EVERY_MS) return 'drop';
    this.#blamedAtMs = nowMs;
    return 'blame';
  }

  /** Counts received node addresses and returns how many of them may be used. */
  takeAddresses(count: number): number {
    return this.#addresses.take(count, this.clock.monotonicMs());
  }
}

/** The rate-limit state of all peers. A peer that reconnects with the same identity gets its previous state back. */
export class AllowanceBook {
  /** Disconnected peers, in the order in which they left. */
  readonly #left: { readonly subject: string; readonly allowances: Allowances }[] = [];

  constructor(private readonly clock: Clock) {}

  /**
   * Returns the allowances for a peer that has just connected.
   * @param subject the identity under which Scoring tracks the peer ("node:<key>" or "host:<address>").
   */
  enter(subject: string): Allowances {
    const index = this.#left.findLastIndex((one) => one.subject === subject);
    const [found] = index < 0 ? [] : this.#left.splice(index, 1);
    return found?.allowances ?? new Allowances(this.clock);
  }

  leave(subject: string, allowances: Allowances): void {
    if (this.#left.length >= MAX_LEFT) this.#left.shift();
    this.#left.push({ subject, allowances });
  }
}
