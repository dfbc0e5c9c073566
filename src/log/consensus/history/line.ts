// Version 1 of the byte format of a history (src/log/consensus/history/README.md). All members must compute identical
// bytes, so this format must never change.
import type { Hash } from '../../../consensus/codec.js';

export interface Position {
  readonly height: number;
  /** Index among the block's transactions. The coinbase has index 0, so the first entry has 1. */
  readonly index: number;
}

export interface HistoryEntry extends Position {
  /** The latest timestamp among the entry's block and all earlier blocks, in seconds since the epoch. */
  readonly time: number;
  readonly id: Hash;
  /** Fingerprint of the signing key, or null for an unsigned entry. */
  readonly author: string | null;
  readonly data: string;
}

/** Returns the entry's line, including the line feed. A history is the concatenation of its lines, in UTF-8. */
export function historyLine({ height, index, time, id, author, data }: HistoryEntry): string {
  return `${JSON.stringify({ height, index, time, id, author, data })}\n`;
}

export function comparePositions(one: Position, other: Position): number {
  return one.height - other.height || one.index - other.index;
}
