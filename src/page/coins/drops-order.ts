import type { Drop } from './drops.js';

/**
 * Puts the drops that are not in `before` first, and keeps the order of the others. Among the new ones, a payment that
 * has a rival comes before those that only fell with it.
 */
export function latestFirst(drops: readonly Drop[], before: readonly Drop[]): Drop[] {
  const placeOf = ({ payment }: Drop): number => before.findIndex((old) => old.payment.id === payment.id);
  const hasRival = ({ payment }: Drop): number => Number(Boolean(payment.conflictsWith));
  return drops.toSorted((a, b) => placeOf(a) - placeOf(b) || hasRival(b) - hasRival(a));
}
