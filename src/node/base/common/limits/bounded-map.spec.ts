import { describe, expect, it } from 'vitest';
import { BoundedMap } from './bounded-map.js';

describe('BoundedMap', () => {
  it('evicts the entry that was set longest ago', () => {
    const map = new BoundedMap<string, number>(2);
    map.set('a', 1);
    map.set('b', 2);
    map.set('a', 3);
    map.set('c', 4);
    expect([map.get('a'), map.has('b'), map.get('c'), map.size]).toEqual([3, false, 4, 2]);
  });

  it('returns the evicted key and lists its entries oldest first, also after it was cleared', () => {
    const map = new BoundedMap<string, number>(2);
    const fill = (keys: string[]): unknown[] => keys.map((key, at) => map.set(key, at));
    expect(fill(['a', 'b', 'c'])).toEqual([undefined, undefined, 'a']);
    map.clear();
    expect(fill(['d', 'e', 'd', 'f'])).toEqual([undefined, undefined, undefined, 'e']);
    expect([...map].flat()).toEqual(['d', 2, 'f', 3]);
  });
});
