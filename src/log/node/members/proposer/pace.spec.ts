import { describe, expect, it } from 'vitest';
import { MIN_BLOCK_BYTES, Pace } from './pace.js';

class Rounds {
  readonly pace = new Pace(4, () => 1_000);
  nowMs = 0;

  /** Certifies blocks that are as large as the pace allows, and returns the duration of the last round. */
  succeed(count: number, fixedMs: number, bytesPerMs = Infinity, maxBytes = 2 ** 20): number {
    let tookMs = 0;
    for (let round = 0; round < count; round++) {
      const bytes = Math.min(maxBytes, this.pace.blockBytes);
      tookMs = fixedMs + bytes / bytesPerMs;
      this.pace.tick(true, this.nowMs);
      this.pace.succeed(bytes, (this.nowMs += tookMs));
    }
    return tookMs;
  }

  /** Lets a round of each proposer time out, and returns the timeout. */
  fail(proposers: string, hasEntries = true): number {
    for (const proposer of proposers) {
      this.pace.tick(hasEntries, this.nowMs);
      this.pace.fail(proposer, (this.nowMs += this.pace.timeoutMs));
    }
    return this.pace.timeoutMs;
  }
}

describe('the size of blocks', () => {
  it('follows the bandwidth down and up', () => {
    const rounds = new Rounds();
    for (const bytesPerMs of [1_250, 250, 1_250]) expect(rounds.succeed(8, 100, bytesPerMs)).toBeCloseTo(526, -1);
  });

  it('recovers if rounds become slow whatever their size', () => {
    const rounds = new Rounds();
    rounds.succeed(5, 10);
    rounds.succeed(30, 1_500);
    expect(rounds.pace.blockBytes).toBeGreaterThan(2 ** 20);
  });

  it.each([
    ['a failed round', (rounds: Rounds) => rounds.fail('a')],
    ['an outage', (rounds: Rounds) => rounds.pace.restart()],
    ['many small blocks', (rounds: Rounds) => rounds.succeed(50, 10, Infinity, 300)],
  ])('starts again after %s', (_, act) => {
    const rounds = new Rounds();
    rounds.succeed(5, 10);
    act(rounds);
    expect(rounds.pace.blockBytes).toBe(MIN_BLOCK_BYTES);
  });
});

describe('the timeout', () => {
  it.each([
    ['one proposer', 'aaa', true, 1_000],
    ['two proposers', 'ab', true, 2_000],
    ['many proposers', 'abcdabc', true, 16_000],
    ['three proposers without entries', 'abc', false, 1_000],
    ['all proposers without entries', 'abcd', false, 2_000],
  ])('after failures of %s', (_, proposers, hasEntries, timeoutMs) => {
    expect(new Rounds().fail(proposers, hasEntries)).toBe(timeoutMs);
  });

  it.each([
    ['rises despite one block', (rounds: Rounds) => rounds.succeed(1, 900), 2_000],
    ['stays after five blocks', (rounds: Rounds) => rounds.succeed(5, 900), 1_000],
    ['stays after an outage', (rounds: Rounds) => rounds.pace.restart(), 1_000],
  ])('%s between two failures', (_, between, timeoutMs) => {
    const rounds = new Rounds();
    rounds.fail('a');
    between(rounds);
    expect(rounds.fail('b')).toBe(timeoutMs);
  });

  it('falls with quick rounds, and otherwise only once a minute', () => {
    const rounds = new Rounds();
    rounds.fail('ab');
    const after = (count: number, tookMs: number) => {
      rounds.succeed(count, tookMs);
      return rounds.pace.timeoutMs;
    };
    expect([after(50, 1_000), after(20, 1_000), after(1, 100), after(5, 100)]).toEqual([2_000, 1_600, 1_280, 1_000]);
  });
});
