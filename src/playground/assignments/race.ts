// Simulates one miner against all others in the model of Eyal and Sirer ("Majority is not Enough", 2013).
import { createHash } from 'node:crypto';

export const RACE_BLOCKS = 100_000;
export const ACTIONS = ['keep', 'publish', 'give-up'] as const;
export type Action = (typeof ACTIONS)[number];
export type RaceEvent = { readonly found: 'you' } | { readonly found: 'others'; readonly on: 'theirs' | 'yours' };

export interface Odds {
  /** The miner's share of the total hash rate. */
  readonly alpha: number;
  /** Fraction of the other miners that builds on this miner's branch in a tie. */
  readonly gamma: number;
  readonly seed: number;
}

/**
 * Returns how far a miner's share of the chain in one race may deviate from the expected share by chance. The margin is
 * at least 3.5 standard deviations, as race.full.spec.ts verifies.
 */
export const marginOf = (alpha: number): number => 0.006 / (1 - 2 * alpha) ** (2 / 3);

export class Race {
  /** Number of blocks since the fork on this miner's branch (`own`) and on the other miners' branch (`others`). */
  own = 0;
  others = 0;
  found = 0;
  readonly #chain = { own: 0, others: 0 };
  readonly #luck: Buffer;
  /**
   * True if the other miners have just found a block. If this miner now publishes a branch of equal length, the branch
   * can still reach some of those miners before their own new block does.
   */
  #canTie = false;
  #isTie = false;

  constructor(private readonly odds: Odds) {
    this.#luck = createHash('shake256', { outputLength: 4 * RACE_BLOCKS })
      .update(`${odds.seed}`)
      .digest();
  }

  /** The miner's share of the chain if it published its branch now. */
  get share(): number {
    const own = this.#chain.own + (this.own > this.others ? this.own : 0);
    return own / Math.max(1, this.#chain.own + this.#chain.others + Math.max(this.own, this.others));
  }

  next(): RaceEvent {
    const { alpha, gamma } = this.odds;
    const luck = this.#luck.readUInt32LE(4 * this.found++) / 2 ** 32;
    this.#canTie = luck >= alpha;
    if (luck < alpha) {
      this.own += 1;
      return { found: 'you' };
    }
    const won = this.#isTie && luck < alpha + gamma * (1 - alpha) ? this.others : 0;
    this.#chain.own += won;
    [this.own, this.others, this.#isTie] = [this.own - won, this.others - won + 1, false];
    return { found: 'others', on: won > 0 ? 'yours' : 'theirs' };
  }

  /**
   * Applies the miner's action.
   * @returns whether the fork is resolved.
   */
  decide(action: Action): boolean {
    this.#isTie ||= action === 'publish' && this.#canTie && this.own === this.others;
    if (action === 'give-up') this.#chain.others += this.others;
    else if (action === 'publish' && this.own > this.others) this.#chain.own += this.own;
    else return false;
    [this.own, this.others, this.#isTie] = [0, 0, false];
    return true;
  }
}
