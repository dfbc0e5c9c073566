import type { Status } from '../../client/answers.js';
import { count, duration, percent } from './format.js';

/** Returns "in sync", the progress of a sync, or "no peers" if there is no peer to compare with. */
export function describeSync({ sync, peers }: Pick<Status, 'sync' | 'peers'>): string {
  if (sync.state === 'idle') return peers.connected > 0 ? 'in sync' : 'no peers';
  return describeSyncState(sync);
}

/** Formats sync progress, such as "blocks 45 %, 4,500 of 10,000, 820 blocks/s, 7 s left". */
export function describeSyncState(sync: Status['sync']): string {
  const parts = [`${sync.state} ${percent(sync.progress)}`];
  parts.push(`${count(sync.height)} of ${count(sync.targetHeight)}`);
  if (sync.blocksPerSecond > 0) parts.push(`${count(Math.round(sync.blocksPerSecond))} blocks/s`);
  if (sync.etaSeconds !== null) parts.push(`${duration(sync.etaSeconds * 1000)} left`);
  return parts.join(', ');
}
