import type { HistoryRow, TransactionView } from '../../client/answers.js';
import { keysOf, RESERVED_KEY_PREFIX } from '../../consensus/history/keys.js';
import { PROPOSAL_PREFIX } from '../../consensus/membership/version.js';

/** An entry that still waits for a block has no `time` and no `final`. */
export type LogEntry = Pick<HistoryRow, 'id' | 'data' | 'author'> & Partial<Pick<HistoryRow, 'time' | 'final'>>;

export function waitingEntryOf({ id, data, author }: TransactionView): LogEntry {
  return { id, data: data ?? '', author: author ?? null };
}

/** Recognises what nodes write for each other: approvals of a member list, and the entries behind a history's proof. */
export function isNodeEntry({ data, author }: LogEntry): boolean {
  if (author === null) return false;
  const keys = keysOf(data);
  return keys.length === 0
    ? data.startsWith(PROPOSAL_PREFIX)
    : keys.every((key) => key.startsWith(RESERVED_KEY_PREFIX));
}
