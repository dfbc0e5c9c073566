import { MinichainError } from '../minichain-error.js';

/** Hex digits kept from the end of a block hash. The start of a hash is mostly zeros. */
const TAIL_DIGITS = 12;
/**
 * A position records this many of its block's nearest ancestors without gaps, which covers most reorganisations. The
 * older ancestors that it records are increasingly far apart.
 */
const DENSE = 6;
const GROWTH = 4;

interface Mark {
  readonly height: number;
  /** The whole hash, or its last digits. */
  readonly hash: string;
}

export interface Position {
  /** Number of entries read from the current block, or 0 if the whole block was read. */
  readonly entries: number;
  /**
   * The current block, then selected ancestors down to the genesis block. The ancestors locate the fork after a
   * reorganisation.
   */
  readonly marks: readonly [Mark, ...Mark[]];
}

/** Returns the heights of the blocks that a position at `height` records in its `marks`, in descending order. */
export function heightsToMark(height: number): number[] {
  const heights: number[] = [];
  for (let depth = 0; depth < height; depth = depth < DENSE ? depth + 1 : depth * GROWTH) heights.push(height - depth);
  return [...heights, 0];
}

/** Returns the position at the end of `block`, which must be the next block. */
export function after({ marks }: Position, block: Mark): Position {
  const kept: [Mark, ...Mark[]] = [block];
  for (const [index, mark] of marks.entries()) {
    const lower = marks[index + 1];
    const isNeeded = (): boolean => block.height - lower!.height > GROWTH * (block.height - kept.at(-1)!.height);
    if (lower === undefined || block.height - mark.height <= DENSE || isNeeded()) kept.push(mark);
  }
  return { entries: 0, marks: kept };
}

/** Encodes a position as a text of about 250 characters. */
export function positionText({ entries, marks: [block, ...lower] }: Position): string {
  const shown = [block, ...lower.map(({ height, hash }) => ({ height, hash: hash.slice(-TAIL_DIGITS) }))];
  return [entries.toString(36), ...shown.map(({ height, hash }) => `${height.toString(36)}.${hash}`)].join('-');
}

/** @throws MinichainError `bad-position` */
export function parsePosition(text: string): Position {
  if (!/^[0-9a-z]{1,9}-[0-9a-z]{1,9}\.[0-9a-f]{64}(-[0-9a-z]{1,9}\.[0-9a-f]{12})*$/.test(text)) {
    const detail = `${JSON.stringify(text.slice(0, 40))} is not a position from \`follow\`: it was changed or truncated`;
    throw new MinichainError({ code: 'bad-position', detail });
  }
  const [entries, ...marks] = text.split('-');
  const read = marks.map((mark) => {
    const [height, hash] = mark.split('.') as [string, string];
    return { height: Number.parseInt(height, 36), hash };
  });
  return { entries: Number.parseInt(entries!, 36), marks: read as [Mark, ...Mark[]] };
}
