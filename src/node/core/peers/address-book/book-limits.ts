import type { Entry } from './book-entry.js';
import type { HostRanges } from './host-ranges.js';

const MAX_ENTRIES = 1_000;
/**
 * Limits on learnt addresses: how many may be on one untrusted host, how many may be in one untrusted IP range, and how
 * many unverified ones may come from the peers of one IP range.
 */
const MAX_PER_HOST = 4;
const MAX_PER_RANGE = 64;
const MAX_PER_SENDER_RANGE = 128;

/**
 * Plans the evictions needed to add one address to the peer book. The limits keep an attacker from filling the book.
 * @param host the address's host, or undefined if the host limits do not apply.
 * @param senderRange the range of the peer that sent the address, or undefined if that limit does not apply.
 * @returns the entries to evict, or undefined if the address cannot be added.
 */
export function planEvictions(
  entries: readonly Entry[],
  ranges: HostRanges,
  host: string | undefined,
  senderRange: string | undefined,
): Entry[] | undefined {
  const isTrusted = host === undefined || ranges.isTrusted(host);
  const range = isTrusted ? undefined : ranges.rangeOf(host);
  const caps: readonly [boolean, number, (entry: Entry) => boolean][] = [
    [!isTrusted, MAX_PER_HOST, (entry) => entry.host === host],
    [range !== undefined, MAX_PER_RANGE, (entry) => ranges.rangeOf(entry.host) === range],
    [
      senderRange !== undefined,
      MAX_PER_SENDER_RANGE,
      (entry) => entry.senderRange === senderRange && entry.lastSeenMs === undefined,
    ],
    [true, MAX_ENTRIES, () => true],
  ];
  const dropped: Entry[] = [];
  for (const [applies, max, counts] of caps) {
    if (!applies) continue;
    const alike = entries.filter((entry) => counts(entry) && !dropped.includes(entry));
    if (alike.length < max) continue;
    const worst = worstOf(alike);
    if (worst === undefined) return undefined;
    dropped.push(worst);
  }
  return dropped;
}

/** Returns the learnt address with the most failures, among those that were never reached. */
function worstOf(entries: readonly Entry[]): Entry | undefined {
  let worst: Entry | undefined;
  for (const entry of entries) {
    if (entry.source !== 'learnt' || entry.isSeed || entry.lastSeenMs !== undefined || entry.failures === 0) continue;
    if (worst === undefined || entry.failures > worst.failures) worst = entry;
  }
  return worst;
}
