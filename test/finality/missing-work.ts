import { soleReceivers } from './checks.js';
import type { Recording } from './recording.js';

/** Returns what a finished run has failed to observe, as a whole or for one of the named nodes. */
export function missingWorkOfRun(names: readonly string[], recording: Recording): string[] {
  const missing = names.flatMap((name) => missingWorkOf(name, recording).map((what) => `${name}: ${what}`));
  if (recording.interruptedPosts === 0) missing.push('a waiting post that a kill left without a response');
  return missing;
}

/** Returns the kinds of observation that are still missing for a node. An empty recording would pass most checks. */
export function missingWorkOf(name: string, recording: Recording): string[] {
  const ownOf = <T extends { node: string }>(items: readonly T[]): T[] => items.filter(({ node }) => node === name);
  const sources = new Set(ownOf(recording.finals).map(({ source }) => source));
  const receivers = soleReceivers(recording);
  const isPresent = {
    'acknowledged entries that went to no other node':
      ownOf(recording.acknowledged).filter(({ data }) => receivers.has(data)).length > 5,
    checkpoints: ownOf(recording.checkpoints).length > 1,
    proofs: ownOf(recording.proofs).length > 5,
    'final blocks from its status': sources.has('status'),
    'final blocks from its events': sources.has('event'),
    'final blocks from its chain': sources.has('block'),
    'final entries': sources.has('entry'),
  };
  return Object.entries(isPresent).flatMap(([what, isThere]) => (isThere ? [] : what));
}
