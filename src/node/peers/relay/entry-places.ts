import { WireError } from '../link/messages.js';

/** Encodes indexes of a block's entries as a bitmap, as specified in peer.proto. */
export function encodePlaces(places: readonly number[]): Buffer {
  const bits = Buffer.alloc(places.length === 0 ? 0 : (Math.max(...places) >> 3) + 1);
  for (const place of places) bits[place >> 3]! |= 1 << (place & 7);
  return bits;
}

/**
 * Decodes a bitmap into entry indexes, in ascending order.
 * @param count the number of entries in the block.
 * @throws WireError `malformed-message` if the bitmap reaches beyond the last entry.
 */
export function decodePlaces(bits: Uint8Array, count: number): number[] {
  // Do not scan an oversized bitmap, which may be megabytes long.
  const length = bits.length > (count + 7) >> 3 ? 0 : bits.length * 8;
  const places: number[] = [];
  for (let place = 0; place < length; place++) if ((bits[place >> 3]! >> (place & 7)) & 1) places.push(place);
  if (length < bits.length * 8 || (places.at(-1) ?? -1) >= count) {
    throw new WireError('malformed-message', `a position beyond the last of ${count} entries`);
  }
  return places;
}
