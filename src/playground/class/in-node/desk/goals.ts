/** Target interval between a miner's shares, from which its speed is measured. */
const SHARE_SECONDS = 3;
/** Time constant of the exponential decay that discounts older shares. */
const MEMORY_SECONDS = 60;
/** Hashes per second assumed for a new miner that reports no speed. One or two shares correct the estimate. */
const FIRST_SPEED = 1_000_000;
/** A miner that has submitted no share for this long is considered inactive. */
const SILENT_MS = 45_000;
/**
 * Fraction of a round, after a miner joins or finds a block, during which it is assumed to be as fast as the fastest
 * miner. A larger value makes slow miners find too few blocks. A smaller value rewards pretending to be slow, which
 * currently gains a third more blocks.
 */
const DOUBT = 0.7;

/**
 * `all`: every miner finds the same number of blocks regardless of its speed. `fastest`: each hash counts the same, as
 * in Bitcoin.
 */
export type DeskMode = 'all' | 'fastest';

/** Expected number of hashes needed for a share, which proves that a miner is working, and for a block. */
export interface Goals {
  readonly shareWork: number;
  readonly blockWork: number;
}

/** Statistics of one miner. Times come from the monotonic clock. */
interface Pace {
  /**
   * `shares` counts the shares found, and `expected` the shares that one hash per second would have found in the same
   * time. Their quotient is the miner's speed.
   */
  shares: number;
  expected: number;
  shareWork: number;
  measuredMs: number;
  /** Time at which the miner last found a block, or at which it joined. */
  sinceMs: number;
  lastShareMs: number;
  /**
   * Whether the miner has found a share. Until then its claimed speed is used, and it does not affect the goals of
   * proven miners.
   */
  hasWorked: boolean;
}

/** Cached totals over the active miners. */
interface Room {
  readonly speed: number;
  readonly fastest: number;
  /** Period in which each miner should find one block. */
  readonly roundMs: number;
  readonly wishes: number;
}

/**
 * Sets the block difficulty for each miner so that a block is found every `spacingSeconds` on average.
 *
 * In mode `all`, a miner's chance of finding the next block grows with the time since its last block, not with its
 * speed. Speed is measured from shares. A miner can withhold shares to look slow, or rejoin under another name.
 * PROBATION_FRACTION limits the gain.
 */
export class GoalBook<Miner extends object> {
  mode: DeskMode = 'all';
  readonly #paces = new Map<Miner, Pace>();
  /**
   * Cached totals, keyed by `hasWorked`. Miners that have found a share are compared only with each other. A new miner
   * is compared with all miners.
   */
  readonly #rooms = new Map<boolean, Room>();

  constructor(private readonly spacingSeconds: number) {}

  get miners(): Iterable<Miner> {
    return this.#paces.keys();
  }

  has(miner: Miner): boolean {
    return this.#paces.has(miner);
  }

  /** @param speed the hash rate that the miner claims, in hashes per second. It affects only the first shares. */
  join(miner: Miner, nowMs: number, speed = FIRST_SPEED): void {
    this.#rooms.clear();
    this.#paces.set(miner, {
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
    this.#rooms.clear();
    this.#paces.delete(miner);
  }

  /** Returns the measured hashes per second, or 0 for an inactive miner. */
  speedOf(miner: Miner, nowMs: number): number {
    const pace = this.#paces.get(miner);
    return pace !== undefined && isAtWork(pace, nowMs) ? speedOf(pace) : 0;
  }

  /**
   * Discards the cached totals. Call this when time has passed or the work has changed, so that later goals use current
   * values.
   */
  refresh(): void {
    this.#rooms.clear();
  }

  /**
   * Computes the miner's goals.
   * @param minWork the work that the network's rules require for a block.
   */
  set(miner: Miner, nowMs: number, least: number): Goals {
    const pace = this.#paces.get(miner)!;
    measure(pace, nowMs);
    const room = this.#rooms.get(pace.hasWorked) ?? this.#look(nowMs, pace.hasWorked);
    // The total is 0 if this is the only miner and it has been inactive until now.
    const wishes = room.wishes || wish(pace, room, nowMs);
    const wanted =
      this.mode === 'fastest'
        ? room.speed * this.spacingSeconds
        : (taken(pace, room, nowMs) * this.spacingSeconds * wishes) / wish(pace, room, nowMs);
    const blockWork = Math.max(least, wanted);
    pace.shareWork = Math.min(blockWork, Math.max(least, speedOf(pace) * SHARE_SECONDS));
    return { blockWork, shareWork: pace.shareWork };
  }

  foundShare(miner: Miner, nowMs: number): void {
    const pace = this.#paces.get(miner);
    if (pace === undefined) return;
    pace.sinceMs = nowMs - ageOf(pace, nowMs);
    pace.shares += 1;
    pace.lastShareMs = nowMs;
    pace.hasWorked = true;
  }

  foundBlock(miner: Miner, nowMs: number): void {
    const pace = this.#paces.get(miner);
    if (pace !== undefined) pace.sinceMs = nowMs;
  }

  #look(nowMs: number, hasWorked: boolean): Room {
    const here = [...this.#paces.values()].filter((pace) => isAtWork(pace, nowMs));
    const present = hasWorked ? here.filter((pace) => pace.hasWorked) : here;
    for (const pace of present) measure(pace, nowMs);
    const speeds = present.map(speedOf);
    const room = {
      speed: speeds.reduce((sum, speed) => sum + speed, 0),
      fastest: Math.max(0, ...speeds),
      roundMs: Math.max(1, present.length) * this.spacingSeconds * 1000,
      wishes: 0,
    };
    // A miner that is slower than assumed finds fewer blocks than its weight allots, so scale its weight down.
    const wishes = present.reduce(
      (sum, pace) => sum + (wish(pace, room, nowMs) * speedOf(pace)) / taken(pace, room, nowMs),
      0,
    );
    const whole = { ...room, wishes };
    this.#rooms.set(hasWorked, whole);
    return whole;
  }
}

function isAtWork({ lastShareMs }: Pace, nowMs: number): boolean {
  return nowMs - lastShareMs < SILENT_MS;
}

function speedOf({ shares, expected }: Pace): number {
  return shares / expected;
}

/** Updates the statistics for the time elapsed since the last measurement. */
function measure(pace: Pace, nowMs: number): void {
  const seconds = (nowMs - pace.measuredMs) / 1000;
  const kept = Math.exp(-seconds / MEMORY_SECONDS);
  pace.shares *= kept;
  pace.expected = pace.expected * kept + seconds / pace.shareWork;
  pace.measuredMs = nowMs;
}

/**
 * Returns the time since the miner joined or last found a block. Inactive time is excluded, so that it cannot improve
 * the miner's chances.
 */
function ageOf({ sinceMs, lastShareMs }: Pace, nowMs: number): number {
  return Math.max(0, Math.min(nowMs, lastShareMs + SILENT_MS) - sinceMs);
}

/** Returns the rate at which a miner should find blocks, relative to the other miners. */
function wish(pace: Pace, { roundMs }: Room, nowMs: number): number {
  return (ageOf(pace, nowMs) / roundMs + 0.1) ** 2;
}

/** Returns the speed that is assumed for a miner when its goals are set. */
function taken(pace: Pace, { fastest, roundMs }: Room, nowMs: number): number {
  const speed = speedOf(pace);
  return ageOf(pace, nowMs) < DOUBT * roundMs ? Math.max(speed, fastest) : speed;
}
