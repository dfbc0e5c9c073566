import { BoundedMap } from './bounded-map.js';

/** Maximum number of clients that a limiter tracks. The least recently active client is evicted first. */
const MAX_CLIENTS = 10_000;

/** A sustained rate, and the burst that is allowed after a pause. */
export interface Rate {
  readonly perSecond: number;
  readonly burst: number;
}

/**
 * A rate limit that allows up to `burst` tokens at a time and refills at `perSecond`. It also counts refused tokens,
 * and that count decays at the same rate. Times are monotonic milliseconds (Clock.monotonicMs).
 */
export class TokenBucket {
  #tokens: number;
  #excess = 0;
  #atMs: number;

  constructor(
    private readonly rate: Rate,
    nowMs: number,
  ) {
    this.#tokens = rate.burst;
    this.#atMs = nowMs;
  }

  /**
   * Takes up to `wanted` tokens.
   * @returns the number taken. The remainder counts as refused.
   */
  take(wanted: number, nowMs: number): number {
    this.#refill(nowMs);
    const taken = Math.min(wanted, Math.floor(this.#tokens));
    this.#tokens -= taken;
    this.#excess += wanted - taken;
    return taken;
  }

  /**
   * Takes either all `wanted` tokens or none.
   * @returns whether they were taken.
   */
  takeWhole(wanted: number, nowMs: number): boolean {
    this.#refill(nowMs);
    const isTaken = this.#tokens >= wanted;
    if (isTaken) this.#tokens -= wanted;
    else this.#excess += wanted;
    return isTaken;
  }

  /**
   * Returns the milliseconds until `wanted` tokens are available, or 0 if they are now. `wanted` must not exceed
   * `burst`.
   */
  msUntil(wanted: number, nowMs: number): number {
    this.#refill(nowMs);
    return Math.max(0, Math.ceil(((wanted - this.#tokens) / this.rate.perSecond) * 1000));
  }

  /**
   * Whether more than `burst` tokens were refused recently. An honest client that only slightly exceeds the rate does
   * not reach this threshold.
   */
  get isFlooded(): boolean {
    return this.#excess > this.rate.burst;
  }

  #refill(nowMs: number): void {
    const gained = ((nowMs - this.#atMs) / 1000) * this.rate.perSecond;
    this.#tokens = Math.min(this.rate.burst, this.#tokens + gained);
    this.#excess = Math.max(0, this.#excess - gained);
    this.#atMs = nowMs;
  }
}

/** Keeps a token bucket for each client. The burst defaults to one second's worth of tokens. */
export class RateLimiter {
  readonly #buckets: BoundedMap<string, TokenBucket>;

  constructor(
    private readonly perSecond: number,
    maxClients = MAX_CLIENTS,
    private readonly burst = perSecond,
  ) {
    this.#buckets = new BoundedMap(maxClients);
  }

  /**
   * Takes tokens from the client's bucket.
   * @returns 0 on success, otherwise the milliseconds until enough are available.
   */
  take(client: string, nowMs: number, tokens = 1): number {
    const rate = { perSecond: this.perSecond, burst: this.burst };
    const bucket = this.#buckets.get(client) ?? new TokenBucket(rate, nowMs);
    this.#buckets.set(client, bucket);
    return bucket.takeWhole(tokens, nowMs) ? 0 : bucket.msUntil(tokens, nowMs);
  }
}
