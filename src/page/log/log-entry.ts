import { signal } from '@preact/signals';
import { decodeRecord, readEnvelope } from '../../common/read-envelope.js';
import type { HistoryRow, TransactionView } from '../../client/answers.js';
import { keysOf, RESERVED_KEY_PREFIX } from '../../consensus/history/keys.js';
import { PROPOSAL_PREFIX } from '../../consensus/membership/version.js';

/** An entry that still waits for a block has no `time` and no `final`. */
export type LogEntry = Pick<HistoryRow, 'id' | 'data' | 'author'> & Partial<Pick<HistoryRow, 'time' | 'final'>>;

/** The fingerprints in all versions of the member list. The log view sets them before it shows entries. */
export const memberKeys = signal<ReadonlySet<string>>(new Set());

export function waitingEntryOf({ id, data, author }: TransactionView): LogEntry {
  return { id, data: data ?? '', author: author ?? null };
}

/** Recognises what nodes write for each other: approvals of a member list, and the entries behind a history's proof. */
export function isNodeEntry({ data, author }: LogEntry): boolean {
  if (author === null || !memberKeys.peek().has(author)) return false;
  const keys = keysOf(data);
  return keys.length === 0
    ? data.startsWith(PROPOSAL_PREFIX)
    : keys.every((key) => key.startsWith(RESERVED_KEY_PREFIX));
}

/** Returns what a reader sees of an entry: for an envelope, its keys and its record. */
export function searchedText(data: string): string {
  const envelope = readEnvelope(data);
  const text =
    envelope === undefined ? data : [...envelope.keys, decodeRecord([envelope])?.text ?? envelope.line].join(' ');
  return `${text} ${unescaped(text)}`;
}

/** Many programs write "ü" as an escape in JSON. People search for the letter that the page shows. */
function unescaped(json: string): string {
  return json.replaceAll(
    /\\(?:u([\da-f]{4})|(["/\\]))/gi,
    (_, hex: string, plain?: string) => plain ?? String.fromCharCode(Number.parseInt(hex, 16)),
  );
}
