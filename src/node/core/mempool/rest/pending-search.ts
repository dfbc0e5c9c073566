import { candidatesOf } from '../../../../common/text/search.js';
import type { Poolable } from '../../../../consensus/transaction.js';
import { longAnswerTurns } from '../../../base/common/http/long-answer-turns.js';
import { Slice } from '../../../base/common/time/turns.js';
import { viewTransaction } from '../../chain/rest/block-view.js';

/** `offset` and `limit` count the matches. */
export interface PendingSearch {
  readonly offset: number;
  readonly limit: number;
  readonly prefix?: string | undefined;
  readonly search?: string | undefined;
}

/**
 * Returns a page of the matching transactions. A full mempool has megabytes of text, so other work gets turns.
 * @throws the abort reason of `signal`.
 */
export async function searchPending(
  pending: readonly Poolable[],
  { offset, limit, prefix = '', search }: PendingSearch,
  signal: AbortSignal | undefined,
): Promise<Poolable[]> {
  const isCandidate = search === undefined ? undefined : candidatesOf(search);
  const found: Poolable[] = [];
  const slice = new Slice();
  for (const transaction of pending.filter(({ id }) => id.startsWith(prefix))) {
    if (isCandidate?.(viewTransaction(transaction)) !== false) found.push(transaction);
    if (found.length === offset + limit) break;
    if (!slice.isOver) continue;
    await longAnswerTurns.next(signal);
    slice.restart();
  }
  return found.slice(offset);
}
