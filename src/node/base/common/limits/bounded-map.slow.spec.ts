import { execFileSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { SeededRandom } from '../../../../playground/simulation/seeded-random.js';
import { chooseSeed } from '../../../../../test/support/seed.js';
import { BoundedMap } from './bounded-map.js';

const REPEATED_KEYS = `
import { BoundedMap } from ${JSON.stringify(new URL('bounded-map.ts', import.meta.url).href)};

const map = new BoundedMap(64);
function heapAfter(count) {
  for (let step = 0; step < count; step++) map.set(step < 100 ? step : 99 - (step % 8), step);
  gc();
  return process.memoryUsage().heapUsed;
}
const before = heapAfter(100);
console.log(JSON.stringify({ addedBytes: heapAfter(1_000_000) - before, size: map.size }));
`;

describe('BoundedMap', () => {
  it('keeps its memory when the same keys are set again and again', () => {
    // The test's own heap is shared with other test files, so measure in a new process.
    const flags = ['--expose-gc', '--input-type=module'];
    const output = execFileSync(process.execPath, [...flags, '--eval', REPEATED_KEYS], { encoding: 'utf8' });
    const { addedBytes, size } = JSON.parse(output);
    expect(addedBytes).toBeLessThan(10_000_000);
    expect(size).toBe(64);
  });

  const seed = chooseSeed();
  it(`matches a plain list after the same operations (seed ${seed})`, () => {
    const random = new SeededRandom(seed);
    for (const capacity of [1, 2, 7, 50]) {
      const map = new BoundedMap<number, number>(capacity);
      const keys = Array.from({ length: capacity * 3 }, (_, other) => other);
      let list: [key: number, value: number][] = [];
      for (let step = 0; step < 5_000; step++) {
        const key = random.below(capacity * 3);
        list = list.filter(([other]) => other !== key);
        if (random.next() < 0.3) map.delete(key);
        else {
          map.set(key, step);
          list = [...list, [key, step] as [number, number]].slice(-capacity);
        }
        expect(map.size).toBe(list.length);
        const expected = new Map(list);
        const wrong = keys.filter((other) => map.get(other) !== expected.get(other));
        // One assertion covers all keys, because a million assertions would take half a minute.
        expect(wrong).toEqual([]);
      }
    }
  });
});
