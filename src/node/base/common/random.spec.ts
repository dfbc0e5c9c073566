import { expect, it } from 'vitest';
import { systemRandom } from './random.js';

it('returns the requested number of random bytes and never reuses them', () => {
  const lengths = [0, 1, 16, 4_096, 5_000, ...Array<number>(1_000).fill(24)];
  const all = lengths.map((length) => Buffer.from(systemRandom.bytes(length)).toString('hex'));
  expect(all.map((hex) => hex.length / 2)).toEqual(lengths);
  expect(new Set(all).size).toBe(all.length);
  const zeros = all.join('').match(/00/g)?.length ?? 0;
  expect(zeros).toBeLessThan(1_000);
});
