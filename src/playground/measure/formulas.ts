// What the papers predict. The lessons, the assignments and `minichain measure` all take it from here.

/** The rules of a double spend. */
export interface RaceRules {
  /** Eve's part of the hash rate, from 0 to 1. */
  readonly share: number;
  readonly confirmations: number;
  /** The secret blocks that she has when she pays. */
  readonly premined: number;
  /** She publishes once she is this far ahead, which is 1 or 0. Nodes keep their branch in a tie, so then she loses. */
  readonly lead?: number;
  /** She stops once she is this far behind. */
  readonly giveUp?: number;
  /** Whether the confirmations come exactly on time, as the white paper assumes. */
  readonly isSteady?: boolean;
}

/**
 * Returns the probability that Eve undoes a payment. It sums over the blocks that she finds while the shop waits. From
 * there she must get ahead before she gives up, which is the gambler's ruin.
 *
 * The papers count a tie as her win, which equals one premined block. With that, this is the formula of Grunspan and
 * Perez-Marco, "Double spend races" (2017), and with `isSteady` that of the white paper's section 11.
 */
export function doubleSpendChance(rules: RaceRules): number {
  const { share, confirmations, premined, lead = 1, giveUp = Infinity, isSteady = false } = rules;
  if (share >= 0.5) return 1;
  const ratio = share / (1 - share);
  const expected = confirmations * ratio;
  /** The probability that she has found exactly `found` blocks when the shop sees its last confirmation. */
  let exactly = isSteady ? Math.exp(-expected) : (1 - share) ** confirmations;
  let failure = 0;
  for (let found = 0; found + premined <= confirmations; found++) {
    const behind = Math.min(giveUp, confirmations - found - premined);
    failure += lead === 0 ? exactly : (exactly * (1 - ratio ** (behind + 1))) / (1 - ratio ** (giveUp + 1));
    exactly *= (isSteady ? expected : share * (confirmations + found)) / (found + 1);
  }
  return Math.max(0, 1 - failure);
}

/**
 * Returns the share of the chain that selfish mining earns in the long run (Eyal and Sirer, 2013).
 * @param odds.alpha the miner's share of the hash rate.
 * @param odds.gamma the part of the other miners that builds on this miner's branch in a tie.
 */
export function selfishShare({ alpha: a, gamma: g }: { readonly alpha: number; readonly gamma: number }): number {
  return (a * (1 - a) ** 2 * (4 * a + g * (1 - 2 * a)) - a ** 3) / (1 - a * (1 + (2 - a) * a));
}

/**
 * Estimates the share of stale blocks. After each block of the chain, the miners work on the old tip for the length of
 * the delay, and so find `delayMs / intervalMs` blocks that come too late.
 * @param delayMs the mean time that a block needs to reach a miner.
 */
export function staleShare(delayMs: number, intervalMs: number): number {
  return delayMs / (delayMs + intervalMs);
}

/**
 * Returns the mean time between blocks at a constant hash rate. A retarget measures one gap too few, and divides by a
 * random sum. Each of those costs one block of the period.
 */
export function retargetedSeconds(targetSeconds: number, period: number): number {
  return (targetSeconds * period) / (period - 2);
}
