import { MAX_BLOCK_TRANSACTIONS } from '../../../consensus/block.js';
import type { Hash } from '../../../consensus/codec.js';

/**
 * The point after which a reader continues: a transaction index in a block. A cursor is valid on every node that has
 * the block.
 */
export interface Cursor {
  readonly block: Hash;
  readonly index: number;
}

const CURSOR = /^(?<block>[0-9a-f]{64})-(?<index>\d{1,5})$/;

export function writeCursor({ block, index }: Cursor): string {
  return `${block}-${index}`;
}

export function cursorAfterBlock(block: Hash): string {
  return writeCursor({ block, index: MAX_BLOCK_TRANSACTIONS });
}

export function readCursor(text: string): Cursor | undefined {
  const { block, index } = CURSOR.exec(text)?.groups ?? {};
  return block === undefined ? undefined : { block, index: Number(index) };
}
