import { count } from '../../../common/text/words.js';

/** A probability whose natural logarithm is below this underflows to 0. */
const MIN_LOG = -745;

/**
 * Returns the exact probability that an attacker with this share of the hash rate ever undoes `confirmations` blocks,
 * following Grunspan and Perez-Marco, "Double spend races" (2017). Bitcoin's white paper gives only an estimate.
 * The result is valid only while all other miners mine continuously. The published formula subtracts a sum from 1,
 * which rounds tiny probabilities away. This function uses an equivalent form: twice the probability that the attacker
 * finds `confirmations` blocks before the other miners do.
 * @param share from 0 to 1.
 */
export function undoChance(share: number, confirmations: number): number {
  if (confirmations === 0 || share >= 0.5) return 1;
  const others = 1 - share;
  if (share <= 0 || confirmations * Math.log(4 * share * others) < MIN_LOG) return 0;
  let chance = 0;
  let logTerm = Math.log(2) + confirmations * Math.log(share);
  // Each term is the probability that the other miners have exactly `found` blocks when the attacker finds its last
  // one. The terms include the formula's factor of 2.
  for (let found = 0; found < confirmations; found++) {
    chance += Math.exp(logTerm);
    logTerm += Math.log((others * (confirmations + found)) / (found + 1));
  }
  return Math.min(1, chance);
}

/** Smaller probabilities are described as "practically never". */
const RAREST = 1e-9;

/** Describes a probability in words, such as "13 times in 100" or "once in 1,700 attempts". */
export function howOften(chance: number): string {
  if (chance >= 0.995) return 'always';
  if (chance >= 0.095) return `${Math.round(chance * 100)} times in 100`;
  return chance < RAREST ? 'practically never' : `once in ${count(Number((1 / chance).toPrecision(2)))} attempts`;
}
