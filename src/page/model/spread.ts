// How fast a block has spread. The news line, the tree, the map and "Network" all take these times from here.

/** Longer than the slowest link that the lab can make. */
const MAX_PAUSE_MS = 6_000;

/**
 * Returns how many milliseconds after the first node each node stored a block, earliest first. The spread ends at the
 * first long pause. A node that gets the block after that pause is catching up, as a newcomer does, and is left out.
 * @param storedMs when each node stored the block, by node id.
 */
export function spreadOf(storedMs: ReadonlyMap<string, number>): ReadonlyMap<string, number> {
  const arrivals = [...storedMs].sort(([, a], [, b]) => a - b);
  const end = arrivals.findIndex(([, ms], i) => i > 0 && ms - arrivals[i - 1]![1] > MAX_PAUSE_MS);
  return new Map(arrivals.slice(0, end < 0 ? undefined : end).map(([nodeId, ms]) => [nodeId, ms - arrivals[0]![1]]));
}
