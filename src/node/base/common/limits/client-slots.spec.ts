import { describe, expect, it } from 'vitest';
import { Slots } from './client-slots.js';

const LIMITS = { total: 10, perClient: 3, local: 6, remote: 8 };

function rig() {
  const waiting = new Map<string, number>();
  const evicted: string[] = [];
  const slots = new Slots<string>(
    LIMITS,
    (holder) => waiting.get(holder) ?? 0,
    (holder) => evicted.push(holder),
  );
  /**
   * Requests slots for `client`, with holders named `client 0`, `client 1` and so on.
   * @returns the number of slots granted.
   */
  const take = (client: string | undefined, count: number): number =>
    Array.from({ length: count }, (_, n) => slots.take(client, `${client} ${n}`)).filter(Boolean).length;
  return { places: slots, waiting, evicted, take };
}

describe('Slots', () => {
  it('enforces the per-client, local, remote and total limits', () => {
    const { places: slots, take } = rig();
    expect([take('a', 4), take('b', 4), take('c', 4)]).toEqual([3, 3, 2]);
    expect(take(undefined, 7)).toBe(2);
    expect([slots.size, slots.refused]).toEqual([10, 1 + 1 + 2 + 5]);
    const local = rig();
    expect(local.take(undefined, 7)).toBe(6);
    expect([local.places.hasFree(undefined), local.places.hasFree('a')]).toEqual([false, true]);
  });

  it('frees a slot exactly once when its holder releases it', () => {
    const { places: slots, take } = rig();
    take('a', 3);
    expect([slots.leave('a 0'), slots.leave('a 0')]).toEqual([true, false]);
    expect([slots.take('a', 'new'), slots.take('a', 'newer')]).toEqual([true, false]);
  });

  it('evicts the longest-waiting holder of the client with the most slots', () => {
    const { places: slots, waiting, evicted, take } = rig();
    take('a', 2);
    take(undefined, 5);
    take('b', 3);
    for (const [holder, ms] of Object.entries({ 'a 0': 9, 'b 0': 1, 'b 1': 3, 'b 2': 3 })) waiting.set(holder, ms);
    expect(slots.take('c', 'c 0')).toBe(true);
    expect(evicted).toEqual(['b 1']);
    expect([slots.size, slots.evicted, slots.refused]).toEqual([10, 1, 0]);
  });

  it("evicts only a client's own holders when that client is at its limit", () => {
    const { places: slots, waiting, evicted, take } = rig();
    take('a', 3);
    take('b', 1);
    waiting.set('b 0', 1);
    expect(slots.take('a', 'new')).toBe(false);
    waiting.set('a 2', 1);
    expect(slots.take('a', 'new')).toBe(true);
    expect(evicted).toEqual(['a 2']);
  });
});
