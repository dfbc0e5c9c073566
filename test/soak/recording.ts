import type { HistoryEntry, Position } from '../../src/log/consensus/history/line.js';

/** A sender numbers its records from 0, and repeats each request to the same node until it is acknowledged. */
export interface Sent {
  readonly sender: string;
  /** For each acknowledged record, how often the log may contain it: 1, or the attempts of an unprotected request. */
  readonly maxCopies: number[];
}

export type LogEntry = Pick<HistoryEntry, 'id' | 'height' | 'index' | 'data'>;

export interface ProvenHistory {
  readonly key: string;
  readonly before: Position;
  readonly ids: readonly string[];
}

export interface MemorySeries {
  readonly node: string;
  /** Whether all samples are of one process. */
  readonly isLongLived: boolean;
  readonly samplesMiB: number[];
}

/** A 503 for a full mempool, and the node's final height at that time. */
export interface Refusal {
  readonly retryAfter: string | null;
  readonly finalHeight: number;
}

/** What a sender saw while it posted faster than the log drained. Its records are in `Recording.sent`. */
export interface Overload {
  readonly sender: string;
  readonly refusals: readonly Refusal[];
}

export interface Recording {
  readonly sent: readonly Sent[];
  readonly overloads: readonly Overload[];
  /** The final entries of the run, as each member serves them. */
  readonly logs: readonly (readonly LogEntry[])[];
  /** The number of verified proofs of each kind. */
  readonly proofs: Readonly<Record<string, number>>;
  /** The verified histories of the senders' keys. */
  readonly histories: readonly ProvenHistory[];
  readonly memory: readonly MemorySeries[];
  readonly limitMiB: number;
  /** Invalid proofs, and responses that no fault explains. */
  readonly errors: readonly string[];
}

/** The text needs no escaping, so it looks the same in every envelope. */
export function recordText(sender: string, number: number): string {
  return `<${sender} ${number}>`;
}

export function readRecord(data: string): { readonly sender: string; readonly number: number } | undefined {
  const [, sender, number] = /<(\S+) (\d+)>/.exec(data) ?? [];
  return sender === undefined ? undefined : { sender, number: Number(number) };
}

/** The key changes regularly, so that the auditors' work does not grow during the run. */
export function keyOf(sender: string, number: number): string {
  return `soak/${sender}/${Math.floor(number / 200)}`;
}
