import { expect, it } from 'vitest';
import { BodyCache } from './body-cache.js';

const MIB = 2 ** 20;
const OVERHEAD_BYTES = 512;

it.each([60, 200, 100_000])('keeps the newest bodies of %i bytes that fit in 8 MiB with their overhead', (bytes) => {
  const cache = new BodyCache();
  const fitting = Math.floor((8 * MIB) / (bytes + OVERHEAD_BYTES));
  const ids = Array.from({ length: fitting + 10 }, (_, id) => id);
  for (const id of ids) cache.set(id, Buffer.allocUnsafeSlow(bytes));
  const dropped = ids.filter((id) => !cache.has(id));
  expect(dropped).toEqual(ids.slice(0, 10));
});
