// Paths of the files under /log/tile/, as specified by c2sp.org/tlog-tiles.
import { TILE_WIDTH } from '../../../consensus/proofs/log/log-tree.js';

/** Identifies a tile of hashes or an entry bundle. */
export interface Tile {
  /** The level of a tile of hashes, where 0 contains the leaf hashes, or `entries` for an entry bundle. */
  readonly level: number | 'entries';
  /** The zero-based position of the tile within its level. */
  readonly index: number;
  /** The number of hashes or leaves: TILE_WIDTH for a full tile, and fewer for a partial one. */
  readonly width: number;
}

/** Matches the level, the index in groups of three digits, and the width of a partial tile. */
const TILE_PATH = /^(entries|[0-7])\/(?!x000)((?:x\d{3}\/){0,4}\d{3})(?:\.p\/([1-9]\d{0,2}))?$/;

/** Returns the path of a tile, such as `0/x001/234.p/56` for level 0, index 1,234 and width 56. */
export function formatTilePath({ level, index, width }: Tile): string {
  const full = `${level}/${formatIndex(index)}`;
  return width === TILE_WIDTH ? full : `${full}.p/${width}`;
}

/** Returns the tile that a path names, or undefined unless the path is exactly as formatTilePath writes it. */
export function parseTilePath(path: string): Tile | undefined {
  const [, level, groups, partialWidth] = TILE_PATH.exec(path) ?? [];
  if (level === undefined || groups === undefined) return undefined;
  if (partialWidth !== undefined && Number(partialWidth) >= TILE_WIDTH) return undefined;
  return {
    level: level === 'entries' ? level : Number(level),
    index: Number(groups.replaceAll(/\D/g, '')),
    width: partialWidth === undefined ? TILE_WIDTH : Number(partialWidth),
  };
}

/** Returns the number of leaves that a log needs to contain the tile. */
export function minLogSizeFor({ level, index, width }: Tile): number {
  const leavesPerItem = level === 'entries' ? 1 : TILE_WIDTH ** level;
  return (index * TILE_WIDTH + width) * leavesPerItem;
}

/** Writes an index in groups of three digits. Every group but the last is a directory and starts with `x`. */
function formatIndex(index: number): string {
  let text = lastThreeDigits(index);
  for (let upper = Math.floor(index / 1_000); upper > 0; upper = Math.floor(upper / 1_000)) {
    text = `x${lastThreeDigits(upper)}/${text}`;
  }
  return text;
}

function lastThreeDigits(value: number): string {
  return String(value % 1_000).padStart(3, '0');
}
