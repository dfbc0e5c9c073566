import type { Status } from '../../../client/answers.js';
import { count, duration, percent } from './format.js';

/** Returns "in sync", the progress of a sync, how far the node is behind, or "no peers" if there is no peer to compare with. */
export function describeSync({ sync, peers }: Pick<Status, 'sync' | 'peers'>): string {
  if (sync.state !== 'idle') return describeSyncState(sync) + (sync.isBehind ? ' (behind)' : '');
  if (sync.isBehind) return `behind: ${describeGap(sync)}`;
  return peers.connected > 0 ? 'in sync' : 'no peers';
}

/** Completes "the node ...", for a node that is or may be behind. */
export function describeLag(sync: Status['sync']): string {
  return sync.isBehind ? `is behind: ${describeGap(sync)}` : 'may be behind: it is checking for newer blocks';
}

/** Votes name no height, and a heavier branch can be shorter. */
function describeGap({ height, targetHeight }: Status['sync']): string {
  if (targetHeight <= height) return 'it lacks blocks that other nodes have';
  return `it is at height ${count(height)} of ${count(targetHeight)}`;
}

/** Formats sync progress, such as "blocks 45 %, 4,500 of 10,000, 820 blocks/s, 7 s left". */
export function describeSyncState(sync: Status['sync']): string {
  const parts = [`${sync.state} ${percent(sync.progress)}`];
  parts.push(`${count(sync.height)} of ${count(sync.targetHeight)}`);
  if (sync.blocksPerSecond > 0) parts.push(`${count(Math.round(sync.blocksPerSecond))} blocks/s`);
  if (sync.etaSeconds !== null) parts.push(`${duration(sync.etaSeconds * 1000)} left`);
  return parts.join(', ');
}
