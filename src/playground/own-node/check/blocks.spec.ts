import { expect, it } from 'vitest';
import { sha256d } from '../../../consensus/hash.js';
import { encodeHeader } from '../../../consensus/header.js';
import { Blocks } from './blocks.js';

it.each([
  [0, 0x00ffff],
  [0x018100, 0x01ffff],
  [0x800000, 0xffffff],
])('mines with the first nonce whose hash starts between %i and %i', (lowest, highest) => {
  const blocks = new Blocks(1);
  for (let count = 0; count < 20; count++) {
    const { header } = blocks.mine(blocks.genesis, 'a block', [], { hashRange: [lowest, highest] }).block;
    const startWith = (nonce: number): number => sha256d(encodeHeader({ ...header, nonce })).readUIntLE(29, 3);
    let first = 0;
    while (startWith(first) < lowest || startWith(first) > highest) first++;
    expect(header.nonce).toBe(first);
  }
});
