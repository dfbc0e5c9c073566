import { BoundedMap } from '../../base/common/limits/bounded-map.js';
import type { Clock } from '../../base/common/time/clock.js';
import { TokenBucket, type Rate } from '../../base/common/limits/token-bucket.js';

const WRONG_TOKENS: Rate = { perSecond: 1, burst: 20 };
const MAX_CLIENTS = 10_000;
const MAX_REMEMBERED = 1_000;

/**
 * Limits how many different wrong tokens a client may try. Repeating one is not guessing, so a program with an outdated
 * token does not lock out others at its address.
 */
export class GuessLimit {
  readonly #buckets = new BoundedMap<string, TokenBucket>(MAX_CLIENTS);
  readonly #tried = new BoundedMap<string, true>(MAX_REMEMBERED);

  constructor(private readonly clock: Clock) {}

  /** Returns 0 if the client may try a token now. */
  waitMsOf(client: string): number {
    return this.#buckets.get(client)?.msUntil(1, this.clock.monotonicMs()) ?? 0;
  }

  noteWrong(client: string, digest: string): void {
    if (this.#tried.get(digest) !== undefined) return;
    this.#tried.set(digest, true);
    const nowMs = this.clock.monotonicMs();
    const bucket = this.#buckets.get(client) ?? new TokenBucket(WRONG_TOKENS, nowMs);
    this.#buckets.set(client, bucket);
    bucket.take(1, nowMs);
  }
}
