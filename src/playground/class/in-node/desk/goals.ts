/**
 * Each miner should find a share (a hash that meets an easier target than a block needs) about this often. The miner's
 * speed is measured from its shares.
 */
const SHARE_SECONDS = 3;
/** Time constant of the exponential decay that discounts older shares. */
const MEMORY_SECONDS = 60;
/** Hashes per second assumed for a new miner that reports no speed. One or two shares correct the estimate. */
const FIRST_SPEED = 1_000_000;
/** A miner that has submitted no share for this long is considered inactive. */
const SILENT_MS = 45_000;
/**
 * After a miner joins or finds a block, it is assumed to be as fast as the fastest miner for this fraction of a round.
 * A round is the period in which each miner should find one block. A larger value makes slow miners find too few
 * blocks. A smaller value increases the reward for pretending to be slow. With 0.7, such a cheater finds a third more
 * blocks than its fair share.
 */
const PROBATION_FRACTION = 0.7;

/**
 * How blocks are distributed among miners. `all`: every miner finds the same number of blocks regardless of its speed.
 * `fastest`: every hash has the same chance, as in Bitcoin.
 */
export type DeskMode = 'all' | 'fastest';

/**
 * The expected numbers of hashes that a miner needs for a share and for a block. A share is a hash that meets an easier
 * target, and proves that the miner is working.
 */
export interface Goals {
  readonly shareWork: number;
  readonly blockWork: number;
}

/** Statistics of one miner. Times come from the monotonic clock. */
interface MinerStats {
  /**
   * `shares` counts the shares that the miner found. `expected` is the number that a miner doing one hash per second
   * would have found in the same time. Their quotient is the miner's speed.
   */
  shares: number;
  expected: number;
  shareWork: number;
  measuredMs: number;
  /** Time at which the miner last found a block, or at which it joined. */
  sinceMs: number;
  lastShareMs: number;
  /**
   * Whether the miner has found a share. Until it has, the speed that it claims is used, and the miner does not affect
   * the goals of miners that have found one.
   */
  hasWorked: boolean;
}

interface Totals {
  readonly speed: number;
  readonly fastest: number;
  /** Period in which each miner should find one block. */
  readonly roundMs: number;
  readonly totalWeight: number;
}

/**
 * Sets the block difficulty for each miner so that a block is found every `spacingSeconds` on average.
 *
 * In mode `all`, a miner's chance of finding the next block grows with the time since its last block, not with its
 * speed. Speed is measured from shares. A miner can cheat by withholding shares to look slow, or by rejoining under
 * another name. PROBATION_FRACTION limits what it gains from that.
 */
export class GoalBook<Miner extends object> {
  mode: DeskMode = 'all';
  readonly #stats = new Map<Miner, MinerStats>();
  /**
   * Cached totals, keyed by `hasWorked`. The totals under `true` cover only miners that have found a share, and are
   * used to set the goals of those miners. The totals under `false` cover all active miners, and are used for new
   * miners.
   */
  readonly #totals = new Map<boolean, Totals>();

  constructor(private readonly spacingSeconds: number) {}

  get miners(): Iterable<Miner> {
    return this.#stats.keys();
  }

  has(miner: Miner): boolean {
    return this.#stats.has(miner);
  }

  /** @param speed the hash rate that the miner claims, in hashes per second. It affects only the first shares. */
  join(miner: Miner, nowMs: number, speed = FIRST_SPEED): void {
    this.#totals.clear();
    this.#stats.set(miner, {
      shares: 1,
      expected: 1 / speed,
      shareWork: speed * SHARE_SECONDS,
      measuredMs: nowMs,
      sinceMs: nowMs,
      lastShareMs: nowMs,
      hasWorked: false,
    });
  }

  leave(miner: Miner): void {
    this.#totals.clear();
    this.#stats.delete(miner);
  }

  /** Returns the measured hashes per second, or 0 for an inactive miner. */
  speedOf(miner: Miner, nowMs: number): number {
    const stats = this.#stats.get(miner);
    return stats !== undefined && isActive(stats, nowMs) ? speedOf(stats) : 0;
  }

  /**
   * Discards the cached totals. Call this when time has passed or the work has changed, so that later goals use current
   * values.
   */
  refresh(): void {
    this.#totals.clear();
  }

  /**
   * Computes the miner's goals.
   * @param minWork the work that the network's rules require for a block.
   */
  set(miner: Miner, nowMs: number, minWork: number): Goals {
    const stats = this.#stats.get(miner)!;
    measure(stats, nowMs);
    const totals = this.#totals.get(stats.hasWorked) ?? this.#computeTotals(nowMs, stats.hasWorked);
    // The total is 0 if this is the only miner and it has been inactive until now.
    const totalWeight = totals.totalWeight || weightOf(stats, totals, nowMs);
    const wanted =
      this.mode === 'fastest'
        ? totals.speed * this.spacingSeconds
        : (assumedSpeed(stats, totals, nowMs) * this.spacingSeconds * totalWeight) / weightOf(stats, totals, nowMs);
    const blockWork = Math.max(minWork, wanted);
    stats.shareWork = Math.min(blockWork, Math.max(minWork, speedOf(stats) * SHARE_SECONDS));
    return { blockWork, shareWork: stats.shareWork };
  }

  foundShare(miner: Miner, nowMs: number): void {
    const stats = this.#stats.get(miner);
    if (stats === undefined) return;
    stats.sinceMs = nowMs - ageOf(stats, nowMs);
    stats.shares += 1;
    stats.lastShareMs = nowMs;
    stats.hasWorked = true;
  }

  foundBlock(miner: Miner, nowMs: number): void {
    const stats = this.#stats.get(miner);
    if (stats !== undefined) stats.sinceMs = nowMs;
  }

  #computeTotals(nowMs: number, hasWorked: boolean): Totals {
    const here = [...this.#stats.values()].filter((stats) => isActive(stats, nowMs));
    const present = hasWorked ? here.filter((stats) => stats.hasWorked) : here;
    for (const stats of present) measure(stats, nowMs);
    const speeds = present.map(speedOf);
    const totals = {
      speed: speeds.reduce((sum, speed) => sum + speed, 0),
      fastest: Math.max(0, ...speeds),
      roundMs: Math.max(1, present.length) * this.spacingSeconds * 1000,
      totalWeight: 0,
    };
    // A miner that is slower than assumed finds fewer blocks than its weight calls for, so scale its weight down in the
    // total.
    const totalWeight = present.reduce(
      (sum, stats) => sum + (weightOf(stats, totals, nowMs) * speedOf(stats)) / assumedSpeed(stats, totals, nowMs),
      0,
    );
    const whole = { ...totals, totalWeight };
    this.#totals.set(hasWorked, whole);
    return whole;
  }
}

function isActive({ lastShareMs }: MinerStats, nowMs: number): boolean {
  return nowMs - lastShareMs < SILENT_MS;
}

function speedOf({ shares, expected }: MinerStats): number {
  return shares / expected;
}

/** Updates the statistics for the time elapsed since the last measurement. */
function measure(stats: MinerStats, nowMs: number): void {
  const seconds = (nowMs - stats.measuredMs) / 1000;
  const kept = Math.exp(-seconds / MEMORY_SECONDS);
  stats.shares *= kept;
  stats.expected = stats.expected * kept + seconds / stats.shareWork;
  stats.measuredMs = nowMs;
}

/**
 * Returns the time since the miner joined or last found a block. Inactive time is excluded, so that it cannot improve
 * the miner's chances.
 */
function ageOf({ sinceMs, lastShareMs }: MinerStats, nowMs: number): number {
  return Math.max(0, Math.min(nowMs, lastShareMs + SILENT_MS) - sinceMs);
}

/** Returns the rate at which a miner should find blocks, relative to the other miners. */
function weightOf(stats: MinerStats, { roundMs }: Totals, nowMs: number): number {
  return (ageOf(stats, nowMs) / roundMs + 0.1) ** 2;
}

/** Returns the speed that is assumed for a miner when its goals are set. */
function assumedSpeed(stats: MinerStats, { fastest, roundMs }: Totals, nowMs: number): number {
  const speed = speedOf(stats);
  return ageOf(stats, nowMs) < PROBATION_FRACTION * roundMs ? Math.max(speed, fastest) : speed;
}
