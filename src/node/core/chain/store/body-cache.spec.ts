import { expect, it } from 'vitest';
import { collectGarbage } from '../../../../../test/support/collect-garbage.js';
import { BodyCache } from './body-cache.js';

const MIB = 2 ** 20;

it.each([200, 100_000])('uses less than 9 MiB with bodies of %i bytes', (bytes) => {
  const cache = new BodyCache();
  const ids = Array.from({ length: (12 * MIB) / bytes }, (_, id) => id);
  collectGarbage();
  const before = process.memoryUsage().heapUsed;
  for (const id of ids) cache.add(id, Buffer.allocUnsafeSlow(bytes));
  collectGarbage();
  const used = ids.reduce((sum, id) => sum + cache.bytesOf(id), process.memoryUsage().heapUsed - before);
  expect(used).toBeGreaterThan(2 * MIB);
  expect(used).toBeLessThan(9 * MIB);
});
