/*
 * Adapts the size of blocks and the timeout to the network, from the rounds that this node has seen.
 *
 * A round takes a fixed time, for round trips and disk syncs, plus a time that grows with its block. Smaller blocks help
 * only with the second part. The size is therefore chosen so that this part takes a fraction of the timeout, and the
 * timeout rises only if rounds fail in spite of that. Each node keeps its own estimates. They need not agree, because
 * they affect only speed.
 */

/** Larger than any entry. A link of 1 Mbit/s carries it in a quarter of the shortest timeout. */
export const MIN_BLOCK_BYTES = 32 * 1024;
const MAX_GROWTH = 4;
/** A size that no recent block has confirmed fades, because the network may have become slower. */
const SIZE_DECAY = 0.9;
const TIMEOUT_SHARE = 0.4;
/** A round that passes the role on within this share of the timeout has not failed because of the size. */
const HANDOVER_SHARE = 0.75;

const MAX_TIMEOUT_FACTOR = 16;
const TIMEOUT_DECAY = 0.8;
/** The timeout also falls with time, so that a slow proposer cannot keep it high. */
const DECAY_INTERVAL_MS = 60_000;
/** Two failures count as consecutive if fewer blocks than this lie between them. */
const RECOVERY_BLOCKS = 5;

/** All times are monotonic. */
export class Pace {
  #blockBytes = MIN_BLOCK_BYTES;
  /** The duration of a round with the smallest block. */
  #fixedMs = Infinity;
  #factor = 1;
  #factorSinceMs = 0;
  /** Since when this node has had pending entries in the open round. */
  #startMs: number | undefined;
  #lastTimeout: { readonly proposer: string; blocksSince: number } | undefined;
  #lastBlockMs = -Infinity;
  #roundsWithoutBlock = 0;

  constructor(
    private readonly memberCount: number,
    private readonly baseTimeoutMs: () => number,
  ) {}

  get blockBytes(): number {
    return this.#blockBytes;
  }

  get timeoutMs(): number {
    return Math.round(this.baseTimeoutMs() * this.#factor);
  }

  /** Call this in each step, after reporting the end of a round. */
  tick(hasEntries: boolean, nowMs: number): void {
    if (hasEntries) this.#startMs ??= nowMs;
    if (nowMs - this.#factorSinceMs >= DECAY_INTERVAL_MS) this.#scaleTimeout(TIMEOUT_DECAY, nowMs);
  }

  /** Call this when nothing waits any more, not even in a block. */
  rest(): void {
    this.#startMs = undefined;
  }

  /** Call this when the proposer rule turns on or off. Time without a quorum says nothing about the network's speed. */
  restart(): void {
    this.#blockBytes = MIN_BLOCK_BYTES;
    this.#startMs = this.#lastTimeout = undefined;
    this.#roundsWithoutBlock = 0;
  }

  /** Ends a round that has certified a block of this size. */
  succeed(bytes: number, nowMs: number): void {
    const tookMs = this.#endRound(nowMs);
    this.#roundsWithoutBlock = 0;
    if (this.#lastTimeout !== undefined) this.#lastTimeout.blocksSince++;
    const fadedBytes = Math.max(MIN_BLOCK_BYTES, this.#blockBytes * SIZE_DECAY);
    this.#blockBytes = fadedBytes;
    // A node without entries knows only an upper bound for the duration.
    if ((tookMs ?? nowMs - this.#lastBlockMs) < this.timeoutMs / 3) this.#scaleTimeout(TIMEOUT_DECAY, nowMs);
    this.#lastBlockMs = nowMs;
    if (tookMs === undefined) return;
    // The margin is for the header and the coinbase.
    this.#fixedMs = bytes <= MIN_BLOCK_BYTES + 1024 ? tookMs : Math.min(this.#fixedMs, tookMs);
    const targetMs = this.#fixedMs + TIMEOUT_SHARE * this.timeoutMs;
    const fittingBytes = bytes * Math.min(MAX_GROWTH, targetMs / tookMs);
    this.#blockBytes = Math.max(fittingBytes, tookMs > targetMs ? MIN_BLOCK_BYTES : fadedBytes);
  }

  /**
   * Ends a round without a new block. One faulty member can make its own rounds fail, and another's round in which no
   * entries wait. The timeout therefore doubles only if two proposers in a row have let entries wait for all of it, or if
   * every member has failed.
   */
  fail(proposer: string, nowMs: number): void {
    const tookMs = this.#endRound(nowMs);
    const hasTimedOut = (tookMs ?? 0) >= this.timeoutMs;
    const last = this.#lastTimeout;
    const isSecond =
      hasTimedOut && last !== undefined && last.proposer !== proposer && last.blocksSince < RECOVERY_BLOCKS;
    if ((tookMs ?? nowMs - this.#lastBlockMs) >= HANDOVER_SHARE * this.timeoutMs) this.#blockBytes = MIN_BLOCK_BYTES;
    this.#roundsWithoutBlock++;
    if (hasTimedOut) this.#lastTimeout = { proposer, blocksSince: 0 };
    if (isSecond || this.#roundsWithoutBlock % this.memberCount === 0) this.#scaleTimeout(2, nowMs);
  }

  /** Returns the round's duration. A node without pending entries does not know when the round began. */
  #endRound(nowMs: number): number | undefined {
    const startMs = this.#startMs;
    this.#startMs = undefined;
    return startMs === undefined ? undefined : nowMs - startMs;
  }

  #scaleTimeout(scale: number, nowMs: number): void {
    this.#factor = Math.min(MAX_TIMEOUT_FACTOR, Math.max(1, this.#factor * scale));
    this.#factorSinceMs = nowMs;
  }
}
