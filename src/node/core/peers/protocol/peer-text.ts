/**
 * Returns the first `chars` characters of a peer's text as a copy. A slice would keep the whole text, possibly
 * megabytes, in memory for as long as the slice lives.
 */
export function cutText(text: string, chars: number): string {
  return Buffer.from(text.slice(0, chars), 'utf16le').toString('utf16le');
}

/** A reason sent by a peer is truncated to this length before it is logged or kept. */
export const MAX_REASON_CHARS = 200;
/** Limit on the detail of a Goodbye, in both directions. */
export const MAX_DETAIL_CHARS = 300;
const UNPRINTABLE = /[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}]/gu;

/** Bounds the detail of a Goodbye, and replaces the characters that could forge a log line or control a terminal. */
export function safeDetail(text: string): string {
  return cutText(text, MAX_DETAIL_CHARS).replace(UNPRINTABLE, '?');
}
