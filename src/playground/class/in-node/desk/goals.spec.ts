import { describe, expect, it } from 'vitest';
import { SeededRandom } from '../../../simulation/seeded-random.js';
import { chooseSeed } from '../../../../../test/support/seed.js';
import { GoalBook, type DeskMode } from './goals.js';

const MINERS = 30;
const SPACING_SECONDS = 5;
const MIN_WORK = 65_536;
const STEP_MS = 500;

interface Miner {
  readonly hashesPerSecond: number;
  /** The ways in which the miner cheats to get easier blocks. */
  readonly tricks: readonly ('withholds shares' | 'rejoins')[];
  blocks: number;
}

/**
 * Simulates thirty miners for an hour. The fastest is 16 times as fast as the slowest, and blocks are found at random.
 */
function play(tricks: Miner['tricks'], mode: DeskMode = 'all'): readonly Miner[] {
  const random = new SeededRandom(chooseSeed());
  const book = new GoalBook<Miner>(SPACING_SECONDS);
  book.mode = mode;
  const miners = Array.from({ length: MINERS }, (_, i): Miner => {
    const hashesPerSecond = 300_000 * 16 ** (i / (MINERS - 1));
    return { hashesPerSecond, tricks: i === MINERS - 1 ? tricks : [], blocks: 0 };
  });
  for (const miner of miners) book.join(miner, 0);
  const goals = new Map(miners.map((miner) => [miner, book.set(miner, 0, MIN_WORK)]));
  for (let nowMs = STEP_MS, setMs = 0; nowMs <= 3_600_000; nowMs += STEP_MS) {
    let isFound = false;
    const first = random.below(MINERS);
    for (const miner of [...miners.slice(first), ...miners.slice(0, first)]) {
      const { shareWork, blockWork } = goals.get(miner)!;
      const tries = (miner.hashesPerSecond * STEP_MS) / 1000;
      const shares = tries / shareWork;
      // A miner that withholds shares submits just enough of them to count as active.
      const shown = miner.tricks.includes('withholds shares') ? Number(nowMs % 20_000 === 0) : shares;
      for (let left = shown; left > random.next(); left -= 1) book.foundShare(miner, nowMs);
      if (isFound || random.next() > 1 - Math.exp(-tries / blockWork)) continue;
      isFound = true;
      miner.blocks += 1;
      book.foundBlock(miner, nowMs);
      if (miner.tricks.includes('rejoins')) {
        book.leave(miner);
        book.join(miner, nowMs, 10_000);
      }
    }
    if (!isFound && nowMs - setMs < 4_000) continue;
    setMs = nowMs;
    book.refresh();
    for (const miner of miners) goals.set(miner, book.set(miner, nowMs, MIN_WORK));
  }
  return miners;
}

const totalOf = (miners: readonly Miner[]): number => miners.reduce((sum, { blocks }) => sum + blocks, 0);

describe('a class of thirty miners whose speeds differ by 16:1', () => {
  it('finds a block every 5 s, and the slowest third finds a third of them', () => {
    const miners = play([]);
    const total = totalOf(miners);
    expect(total).toBeGreaterThan(620);
    expect(total).toBeLessThan(820);
    expect(totalOf(miners.slice(0, 10)) / total).toBeGreaterThan(0.22);
    expect(totalOf(miners.slice(20)) / total).toBeLessThan(0.48);
  });

  it.each([
    { trick: 'rejoins under new names', tricks: ['rejoins'] },
    { trick: 'withholds shares to look slow', tricks: ['withholds shares'] },
    { trick: 'does both', tricks: ['withholds shares', 'rejoins'] },
  ] as const)('gives the fastest miner little advantage if it $trick', ({ tricks }) => {
    const miners = play(tricks);
    // A fair share is 24 blocks. The bound leaves room for chance. It also allows for the fastest miner finding
    // somewhat more than its fair share, which happens even without cheating.
    expect(miners.at(-1)!.blocks).toBeLessThan(2.4 * (totalOf(miners) / MINERS));
  });

  it('lets the fastest miners win in mode "fastest"', () => {
    const miners = play([], 'fastest');
    expect(totalOf(miners.slice(20))).toBeGreaterThan(4 * totalOf(miners.slice(0, 10)));
    expect(totalOf(miners)).toBeGreaterThan(600);
  });
});

it('new miners that never mine do not make the blocks of other miners harder', () => {
  const book = new GoalBook<object>(SPACING_SECONDS);
  const miners = Array.from({ length: 4 }, () => ({}));
  for (const miner of miners) {
    book.join(miner, 0);
    book.foundShare(miner, 1_000);
  }
  const before = miners.map((miner) => book.set(miner, 2_000, 1).blockWork);
  for (let count = 0; count < 100; count++) book.join({}, 2_000, 100_000_000);
  expect(miners.map((miner) => book.set(miner, 2_000, 1).blockWork)).toEqual(before);
});

it('new miners count each other before their first shares, so they do not flood the chain', () => {
  const book = new GoalBook<object>(SPACING_SECONDS);
  const miners = Array.from({ length: 30 }, () => ({}));
  for (const miner of miners) book.join(miner, 0, 1_000_000);
  const blocksPerSecond = miners.reduce<number>((sum, miner) => sum + 1_000_000 / book.set(miner, 1, 1).blockWork, 0);
  expect(blocksPerSecond).toBeCloseTo(1 / SPACING_SECONDS, 2);
});

it('a block is never easier than the network allows', () => {
  const book = new GoalBook<object>(SPACING_SECONDS);
  const slow = {};
  book.join(slow, 0, 10);
  expect(book.set(slow, 600_000, MIN_WORK)).toEqual({ blockWork: MIN_WORK, shareWork: MIN_WORK });
});
