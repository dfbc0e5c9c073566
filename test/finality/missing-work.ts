import type { History } from './history.js';

/** Returns the kinds of observation that the record still lacks for a node. An empty record would pass most checks. */
export function missingWorkOf(name: string, history: History): string[] {
  const ownOf = <T extends { node: string }>(items: readonly T[]): T[] => items.filter(({ node }) => node === name);
  const sources = new Set(ownOf(history.finals).map(({ source }) => source));
  const isPresent = {
    'acknowledged entries': ownOf(history.acknowledged).length > 5,
    checkpoints: ownOf(history.checkpoints).length > 1,
    proofs: ownOf(history.proofs).length > 5,
    'final blocks from its status': sources.has('status'),
    'final blocks from its events': sources.has('event'),
    'final blocks from its chain': sources.has('block'),
    'final entries': sources.has('entry'),
  };
  return Object.entries(isPresent).flatMap(([what, isThere]) => (isThere ? [] : what));
}
