import { describe, expect, it } from 'vitest';
import { WorkInHand, type Work } from './work-in-hand.js';

function rig() {
  const inHand = new WorkInHand();
  const begun: Work[] = [];
  const add = (client: string | undefined, count = 1): Work[] =>
    Array.from({ length: count }, () => {
      const work: Work = { client, begin: () => void begun.push(work) };
      inHand.add(work);
      return work;
    });
  return { inHand, begun, add };
}

describe('WorkLimiter', () => {
  it('runs 6 requests per remote client, 24 local ones and 32 in total, and queues the rest', () => {
    const { inHand, begun, add } = rig();
    add('a', 7);
    expect(begun).toHaveLength(6);
    add(undefined, 25);
    expect(begun).toHaveLength(30);
    add('b', 3);
    expect([begun.length, inHand.size]).toEqual([32, 32]);
  });

  it('gives a freed slot to the client with the fewest running requests', () => {
    const { inHand, begun, add } = rig();
    const [first, second, third] = add(undefined, 30);
    add('a', 8);
    add('b', 4);
    add('c');
    inHand.end(first!);
    // Ending the same work twice frees only one slot.
    inHand.end(first!);
    inHand.end(second!);
    inHand.end(third!);
    expect(begun.slice(32).map(({ client }) => client)).toEqual(['c', 'b', 'b']);
    expect(inHand.size).toBe(32);
  });

  it('serves every client in rotation when all slots are taken', () => {
    const { inHand, begun, add } = rig();
    for (let n = 0; n < 40; n++) add(`client ${n}`, 3);
    for (let n = 0; n < 40; n++) inHand.end(begun[n]!);
    expect(new Set(begun.map(({ client }) => client)).size).toBe(40);
  });

  it('never starts work that was ended while queued', () => {
    const { inHand, begun, add } = rig();
    const [first] = add('a', 6);
    const [left, stays] = add('a', 2);
    inHand.end(left!);
    inHand.end(first!);
    expect(begun).toHaveLength(7);
    expect(begun.at(-1)).toBe(stays);
  });
});
