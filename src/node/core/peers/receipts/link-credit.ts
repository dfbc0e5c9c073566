/** Allows two messages, so that the link is not idle while a receipt travels. */
const MIN_BYTES = 48 * 1024;
const MAX_BYTES = 1024 * 1024;
/** A receipt that takes this much longer than the quickest one shows that messages are queueing up. */
const MAX_DELAY_MS = 100;

/**
 * Limits the bytes of entries that a peer has not confirmed. Sockets and proxies buffer seconds of a slow link's data,
 * and a vote cannot overtake what is in those buffers. As in LEDBAT (RFC 6817), the limit therefore grows only while
 * that adds no delay.
 */
export class LinkCredit {
  #limitBytes = MIN_BYTES;
  #unconfirmedBytes = 0;
  #quickestMs = Infinity;

  /** Negative if more than the limit is unconfirmed. */
  get leftBytes(): number {
    return this.#limitBytes - this.#unconfirmedBytes;
  }

  take(bytes: number): void {
    // The round trip may have become longer, and an idle link is the chance to measure it.
    if (this.#unconfirmedBytes === 0) this.#quickestMs = Infinity;
    this.#unconfirmedBytes += bytes;
  }

  giveBack(bytes: number, tookMs: number): void {
    this.#quickestMs = Math.min(this.#quickestMs, tookMs);
    if (tookMs > this.#quickestMs + MAX_DELAY_MS) this.#limitBytes = Math.max(MIN_BYTES, this.#limitBytes - bytes / 2);
    else if (this.leftBytes <= 0) this.#limitBytes = Math.min(MAX_BYTES, this.#limitBytes + bytes);
    this.#unconfirmedBytes -= bytes;
  }
}
