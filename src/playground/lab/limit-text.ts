import { plural } from '../../common/text/words.js';
import type { Limit } from './plan-limit.js';

/** Describes a node's limit for the commands and the scenarios. */
export function limitText(limit: Limit | undefined): string {
  if (limit === undefined) return 'no limit';
  const size = plural(limit.max, 'entry or payment', 'entries or payments');
  return limit.breakAway
    ? `more than ${size} in block ${limit.fromHeight}, and no limit after it`
    : `at most ${size} in a block, from block ${limit.fromHeight}`;
}
