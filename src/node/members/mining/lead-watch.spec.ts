import { beforeEach, expect, it } from 'vitest';
import { VirtualClock } from '../../../../test/support/virtual-clock.js';
import type { Hash } from '../../../consensus/codec.js';
import { LeadWatch, type LeadFailure } from './lead-watch.js';

let clock: VirtualClock;
let pending: Set<Hash>;
let failure: LeadFailure | undefined;

beforeEach(() => {
  clock = new VirtualClock();
  pending = new Set(['first']);
  failure = undefined;
});

interface WatchOptions {
  readonly rank?: number | 'follower';
  readonly miningMs?: number;
  readonly hasBacklog?: boolean;
}

function startWatch({ rank = 0, miningMs = 0, hasBacklog = false }: WatchOptions = {}): LeadWatch {
  const watch = new LeadWatch({
    clock,
    mempool: {
      size: 1,
      has: (id) => pending.has(id),
      list: () => [...pending].map((id) => ({ id })),
    },
    hasBacklog: () => hasBacklog,
    rank: () => (rank === 'follower' ? undefined : rank),
    expectedMiningMs: () => miningMs,
    onFailure: (what) => (failure ??= what),
  });
  watch.update(true);
  return watch;
}

/**
 * Calls `step` every 50 ms.
 * @returns the virtual time until a failure; Infinity if a minute passes without one.
 */
async function timeToFailure(step: (atMs: number) => void = () => {}): Promise<number> {
  for (let atMs = 50; atMs <= 60_000; atMs += 50) {
    await clock.advance(50);
    if (failure !== undefined) return atMs;
    step(atMs);
  }
  return Infinity;
}

it.each([
  [{ rank: 0 }, 900],
  [{ rank: 1 }, 1_150],
  [{ rank: 50 }, 1_350],
  [{ rank: 'follower' as const }, 2_100],
  [{ miningMs: 1_000 }, 5_900],
])('reports silence with %o after %i ms', async (options, expectedMs) => {
  startWatch(options);
  expect(await timeToFailure()).toBe(expectedMs);
  expect(failure).toBe('mined no block');
});

it('reports nothing once no entry is pending', async () => {
  startWatch().update(false);
  expect(await timeToFailure()).toBe(Infinity);
});

it('reports nothing while entries are mined, although the mempool is never empty', async () => {
  const watch = startWatch();
  const mine = (atMs: number): void => {
    pending = new Set([`entry ${atMs}`]);
    watch.onTip();
    watch.update(true);
  };
  expect(await timeToFailure(mine)).toBe(Infinity);
});

it.each([
  [false, 1_750],
  [true, 8_550],
])('reports an entry that blocks omit (backlog: %s) after %i ms', async (hasBacklog, expectedMs) => {
  const watch = startWatch({ hasBacklog });
  const mine = (): void => {
    watch.onTip();
    watch.update(true);
  };
  expect(await timeToFailure(mine)).toBe(expectedMs);
  expect(failure).toBe('left entries out');
});

it('extends the timeout only once for members that pass the role around', async () => {
  const watch = startWatch();
  const passRole = (): void => {
    watch.onNewLead();
    watch.update(true);
  };
  expect(await timeToFailure(passRole)).toBe(3_500);
});
