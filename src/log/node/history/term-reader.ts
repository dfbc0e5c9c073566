import { comparePositions, type Position } from '../../consensus/history/line.js';
import type { Direction, HistoryStore, IndexRow } from './history.store.js';

/** Reads the rows of one term from disk and from memory, moving in one direction only. */
export class TermReader {
  #nextStored: Position | 'unread' | 'none' = 'unread';

  /** @param buffered lists that are each sorted by position. */
  constructor(
    private readonly term: number,
    private readonly store: HistoryStore,
    private readonly buffered: readonly (readonly IndexRow[])[],
    private readonly direction: Direction,
  ) {}

  /** Moves to the nearest position at or beyond `from` that has a row, on any branch. */
  seek(from: Position): Position | undefined {
    const { direction } = this;
    let stored = this.#nextStored;
    if (stored === 'unread' || (stored !== 'none' && direction * comparePositions(stored, from) < 0)) {
      stored = this.store.nearestPosition(this.term, from, direction) ?? 'none';
      this.#nextStored = stored;
    }
    const inMemory = this.buffered.map((rows) => rows[this.#indexIn(rows, from)]);
    return nearest([...inMemory, stored === 'none' ? undefined : stored], direction);
  }

  /** Moves to a position, and returns the row of the given block at that position, if any. */
  rowAt(position: Position, blockId: number): IndexRow | undefined {
    const isThere = (other: Position | undefined): boolean =>
      other !== undefined && comparePositions(other, position) === 0;
    if (!isThere(this.seek(position))) return undefined;
    for (const rows of this.buffered) {
      for (let at = this.#indexIn(rows, position); isThere(rows[at]); at += this.direction) {
        if (rows[at]?.blockId === blockId) return rows[at];
      }
    }
    return this.store.find(this.term, position, blockId);
  }

  /** Returns the index of the nearest row at or beyond `from`, which is outside the list if there is none. */
  #indexIn(rows: readonly IndexRow[], from: Position): number {
    const isForwards = this.direction === 1;
    let low = 0;
    for (let high = rows.length; low < high;) {
      const middle = (low + high) >>> 1;
      const order = comparePositions(rows[middle]!, from);
      if (isForwards ? order < 0 : order <= 0) low = middle + 1;
      else high = middle;
    }
    return isForwards ? low : low - 1;
  }
}

export function nearest(positions: readonly (Position | undefined)[], direction: Direction): Position | undefined {
  return positions.filter((one) => one !== undefined).sort((one, other) => direction * comparePositions(one, other))[0];
}
