import { WireError } from '../protocol/messages.js';

/** Encodes positions of a block's entries as a bitmap, as specified in peer.proto. */
export function encodePositions(positions: readonly number[]): Buffer {
  const bits = Buffer.alloc(positions.length === 0 ? 0 : (Math.max(...positions) >> 3) + 1);
  for (const position of positions) bits[position >> 3]! |= 1 << (position & 7);
  return bits;
}

/**
 * Decodes a bitmap into entry positions, in ascending order.
 * @param count the number of entries in the block.
 * @throws WireError `malformed-message` if the bitmap reaches beyond the last entry.
 */
export function decodePositions(bits: Uint8Array, count: number): number[] {
  // Do not scan an oversized bitmap, which may be megabytes long.
  const length = bits.length > (count + 7) >> 3 ? 0 : bits.length * 8;
  const positions: number[] = [];
  for (let position = 0; position < length; position++)
    if ((bits[position >> 3]! >> (position & 7)) & 1) positions.push(position);
  if (length < bits.length * 8 || (positions.at(-1) ?? -1) >= count) {
    throw new WireError('malformed-message', `a position beyond the last of ${count} entries`);
  }
  return positions;
}
