/** Node ids, each with its percentage of the hash rate. */
export type Shares = readonly (readonly [nodeId: string, percent: number])[];

/** Returns a running node's percentage: its assigned share, or else an equal part of the unassigned remainder. */
export function shareOf(nodeId: string, shares: Shares, running: readonly string[]): number {
  const assigned = new Map(shares.filter(([named]) => running.includes(named)));
  const rest = 100 - [...assigned.values()].reduce((sum, percent) => sum + percent, 0);
  const each = Math.max(0, rest) / (running.length - assigned.size);
  return assigned.get(nodeId) ?? Math.round(each * 100) / 100;
}

/**
 * Returns the sum of the shares. It is rounded, because percentages that add up to 100 can slightly exceed 100 in
 * floating point.
 */
export function sumOf(shares: Readonly<Record<string, number>>): number {
  return Math.round(Object.values(shares).reduce((sum, percent) => sum + percent, 0) * 1e6) / 1e6;
}
