import { describe, expect, it } from 'vitest';
import { RateLimiter, TokenBucket } from './token-bucket.js';

describe('TokenBucket', () => {
  it('allows a burst, then only the configured rate', () => {
    const bucket = new TokenBucket({ perSecond: 2, burst: 3 }, 0);
    expect([1, 1, 1, 1].map((cost) => bucket.takeWhole(cost, 0))).toEqual([true, true, true, false]);
    expect(bucket.takeWhole(1, 499)).toBe(false);
    expect(bucket.takeWhole(1, 500)).toBe(true);
    expect(bucket.take(10, 1_600)).toBe(2);
    expect(bucket.take(10, 60_000)).toBe(3);
  });

  it('distinguishes a small excess from a flood, and recovers over time', () => {
    const bucket = new TokenBucket({ perSecond: 1, burst: 5 }, 0);
    for (let count = 0; count < 10; count++) bucket.takeWhole(1, 0);
    expect(bucket.isFlooded).toBe(false);
    bucket.takeWhole(1, 0);
    expect(bucket.isFlooded).toBe(true);
    bucket.takeWhole(1, 5_000);
    expect(bucket.isFlooded).toBe(false);
  });

  it('reports the time until enough tokens are available', () => {
    const bucket = new TokenBucket({ perSecond: 4, burst: 4 }, 0);
    expect(bucket.msUntil(1, 0)).toBe(0);
    bucket.take(4, 0);
    expect(bucket.msUntil(1, 0)).toBe(250);
    expect(bucket.msUntil(1, 100)).toBe(150);
    expect(bucket.msUntil(2, 100)).toBe(400);
    expect(bucket.msUntil(1, 250)).toBe(0);
  });
});

describe('RateLimiter', () => {
  it("allows a burst of one second's worth, then only the configured rate", () => {
    const limiter = new RateLimiter(4);
    const take = (nowMs: number): number => limiter.take('a', nowMs);
    expect([take(0), take(0), take(0), take(0), take(0)]).toEqual([0, 0, 0, 0, 250]);
    expect([take(250), take(250)]).toEqual([0, 250]);
    expect([1, 2, 3, 4, 5].map(() => take(60_000))).toEqual([0, 0, 0, 0, 250]);
  });

  it('limits each client separately', () => {
    const limiter = new RateLimiter(1);
    expect([limiter.take('a', 0), limiter.take('a', 0), limiter.take('b', 0)]).toEqual([0, 1000, 0]);
  });

  it('remembers a bounded number of clients, keeping the most recently active', () => {
    const limiter = new RateLimiter(1, 100);
    for (let i = 0; i < 10_000; i++) {
      expect(limiter.take(`other ${i}`, 0)).toBe(0);
      expect(limiter.take('flood', 0) === 0).toBe(i === 0);
    }
    // The limiter remembers 100 clients: the last 99 "other" clients and the client "flood". Any earlier client has
    // been forgotten and counts as new.
    expect([limiter.take('other 9901', 0), limiter.take('other 9900', 0)]).toEqual([1000, 0]);
  });
});
