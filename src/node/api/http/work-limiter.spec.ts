import { describe, expect, it } from 'vitest';
import { WorkLimiter, type Work } from './work-limiter.js';

function rig() {
  const limiter = new WorkLimiter();
  const begun: Work[] = [];
  const add = (client: string | undefined, count = 1): Work[] =>
    Array.from({ length: count }, () => {
      const work: Work = { client, begin: () => void begun.push(work) };
      limiter.add(work);
      return work;
    });
  return { limiter, begun, add };
}

describe('WorkLimiter', () => {
  it('runs 6 requests per remote client, 24 local ones and 32 in total, and queues the rest', () => {
    const { limiter, begun, add } = rig();
    add('a', 7);
    expect(begun).toHaveLength(6);
    add(undefined, 25);
    expect(begun).toHaveLength(30);
    add('b', 3);
    expect([begun.length, limiter.size]).toEqual([32, 32]);
  });

  it('gives a freed slot to the client with the fewest running requests', () => {
    const { limiter, begun, add } = rig();
    const [first, second, third] = add(undefined, 30);
    add('a', 8);
    add('b', 4);
    add('c');
    limiter.end(first!);
    // Ending the same work twice frees only one slot.
    limiter.end(first!);
    limiter.end(second!);
    limiter.end(third!);
    expect(begun.slice(32).map(({ client }) => client)).toEqual(['c', 'b', 'b']);
    expect(limiter.size).toBe(32);
  });

  it('serves every client in rotation when all slots are taken', () => {
    const { limiter, begun, add } = rig();
    for (let n = 0; n < 40; n++) add(`client ${n}`, 3);
    for (let n = 0; n < 40; n++) limiter.end(begun[n]!);
    expect(new Set(begun.map(({ client }) => client)).size).toBe(40);
  });

  it('never starts work that was ended while queued', () => {
    const { limiter, begun, add } = rig();
    const [first] = add('a', 6);
    const [left, stays] = add('a', 2);
    limiter.end(left!);
    limiter.end(first!);
    expect(begun).toHaveLength(7);
    expect(begun.at(-1)).toBe(stays);
  });
});
