/**
 * Fraction of nodes in each region. Based on the reachable Bitcoin nodes in North America, Europe and Asia-Pacific, by
 * the countries on the node map of newhedge.io. North America is split evenly between its two coasts.
 */
const SHARES = [0.17, 0.17, 0.57, 0.09] as const;
/**
 * Median round-trip times in ms between East US, West US, West Europe and Southeast Asia. The diagonal is the time to a
 * neighbouring region. Source: Microsoft, "Azure network round-trip latency statistics", July 2026.
 */
const ROUND_TRIPS_MS = [
  [19, 73, 87, 237],
  [73, 26, 152, 172],
  [87, 152, 12, 171],
  [237, 172, 171, 17],
] as const;
/** Maximum extra delay of a message, as a fraction of half the round-trip time. */
const JITTER = 0.2;
/** The fractional parts of this number's multiples are spread more evenly than those of any other number. */
const GOLDEN_RATIO = (Math.sqrt(5) - 1) / 2;

export type Region = 0 | 1 | 2 | 3;

/**
 * Returns the region of the node with this zero-based index. Networks of any size are distributed according to SHARES.
 */
export function regionOf(index: number): Region {
  let rest = (index * GOLDEN_RATIO) % 1;
  return Math.max(
    0,
    SHARES.findIndex((share) => (rest -= share) < 0),
  ) as Region;
}

/** Returns the minimum and maximum one-way latency between two regions. */
export function latencyMs(from: Region, to: Region): readonly [low: number, high: number] {
  const oneWayMs = ROUND_TRIPS_MS[from][to] / 2;
  return [oneWayMs, oneWayMs * (1 + JITTER)];
}
