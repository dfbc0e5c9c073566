import { comparePositions, type Position } from '../../consensus/history/line.js';
import type { HistoryStore, IndexRow } from './history.store.js';

/** Reads the rows of one term from disk and from memory, moving only forwards. */
export class TermReader {
  readonly #buffered: readonly IndexRow[];
  /** Index of the first buffered row that the reader has not passed. */
  #bufferedAt = 0;
  #nextStored: Position | 'unread' | 'none' = 'unread';

  constructor(
    private readonly term: number,
    private readonly store: HistoryStore,
    buffered: readonly IndexRow[],
  ) {
    this.#buffered = buffered.toSorted(comparePositions);
  }

  /** Moves to the first position at or after `from` that has a row, on any branch. */
  seek(from: Position): Position | undefined {
    const isBehind = (position: Position | undefined): boolean =>
      position !== undefined && comparePositions(position, from) < 0;
    while (isBehind(this.#buffered[this.#bufferedAt])) this.#bufferedAt += 1;
    if (this.#nextStored === 'unread' || (this.#nextStored !== 'none' && isBehind(this.#nextStored))) {
      this.#nextStored = this.store.firstPosition(this.term, from) ?? 'none';
    }
    return earliest([this.#buffered[this.#bufferedAt], this.#nextStored === 'none' ? undefined : this.#nextStored]);
  }

  /** Moves to a position, and returns the row of the given block at that position, if any. */
  rowAt(position: Position, blockId: number): IndexRow | undefined {
    const isThere = (other: Position | undefined): boolean =>
      other !== undefined && comparePositions(other, position) === 0;
    if (!isThere(this.seek(position))) return undefined;
    for (let at = this.#bufferedAt; isThere(this.#buffered[at]); at++) {
      if (this.#buffered[at]?.blockId === blockId) return this.#buffered[at];
    }
    return this.store.find(this.term, position, blockId);
  }
}

export function earliest(positions: readonly (Position | undefined)[]): Position | undefined {
  return positions.filter((position) => position !== undefined).sort(comparePositions)[0];
}
