import type { Block } from '../block.js';
import { RuleError } from '../rule-error.js';
import type { Transaction } from '../transaction.js';
import { formatAmount } from './amount.js';
import { rewardAt, sumOf, type CoinRules, type Output } from './money.js';
import { nameOf, type Outpoint, type Payment } from './payment.js';

/** Every input and output is a row that a node writes with the block. At this limit, that takes about 100 ms. */
export const MAX_BLOCK_WEIGHT = 2_000;

/** An output that can be named as an input, with the facts about its block that the rules need. */
export interface Unspent extends Outpoint, Output {
  readonly height: number;
  readonly isReward: boolean;
}

/** Returns the output, unless it does not exist or is spent. */
export type FindUnspent = (outpoint: Outpoint) => Unspent | undefined;

/** What a block does to the ledger. An output that the block both creates and spends is in both lists, as one object. */
export interface CoinChanges {
  readonly created: readonly Unspent[];
  readonly spent: readonly Spend[];
}

interface Spend {
  readonly output: Unspent;
  readonly by: Payment;
}

/**
 * Checks a block's payments in order, and then its coinbase (Core: ConnectBlock). The block must have passed checkBlock.
 * @param findEarlier searches the chain that ends at the block's parent.
 * @throws RuleError `bad-cb-amount`, or any error of checkInputs.
 */
export function checkCoins(block: Block, height: number, findEarlier: FindUnspent, rules: CoinRules): CoinChanges {
  const created = new Map<string, Unspent>();
  const spent = new Map<string, Spend>();
  const find: FindUnspent = (outpoint) => {
    const name = nameOf(outpoint);
    return spent.has(name) ? undefined : (created.get(name) ?? findEarlier(outpoint));
  };
  let allowedCents = rewardAt(height, rules);
  let claimedCents = 0;
  for (const transaction of block.transactions) {
    if (transaction.kind === 'coinbase') claimedCents = transaction.output?.amountCents ?? 0;
    if (transaction.kind === 'payment') {
      const inputs = checkInputs(transaction, height, find, rules);
      for (const output of inputs.spent) spent.set(nameOf(output), { output, by: transaction });
      allowedCents += inputs.feeCents;
    }
    for (const output of outputsOf(transaction, height)) created.set(nameOf(output), output);
  }
  if (claimedCents > allowedCents) {
    throw new RuleError(
      'bad-cb-amount',
      `the coinbase claims ${formatAmount(claimedCents)}, but the reward and the fees are ${formatAmount(allowedCents)}`,
      { claimedCents, allowedCents },
    );
  }
  return { created: [...created.values()], spent: [...spent.values()] };
}

/**
 * Checks that a payment may spend its inputs in the block at `height` (Core: CheckTxInputs). The payment must have
 * passed checkTransaction.
 * @throws RuleError `bad-txns-inputs-missingorspent`, `bad-txns-inputs-owner`, `bad-txns-premature-spend-of-coinbase`,
 * `bad-txns-in-belowout`.
 */
export function checkInputs(
  payment: Payment,
  height: number,
  find: FindUnspent,
  rules: CoinRules,
): { readonly spent: Unspent[]; readonly feeCents: number } {
  const spent = payment.inputs.map((outpoint) => {
    const input = nameOf(outpoint);
    const output = find(outpoint);
    if (output === undefined) {
      throw new RuleError('bad-txns-inputs-missingorspent', `output ${input} does not exist, or is spent`, { input });
    }
    if (!output.owner.equals(payment.payer)) {
      throw new RuleError('bad-txns-inputs-owner', `output ${input} does not belong to the payer`, { input });
    }
    if (!isMature(output, height, rules)) {
      const matureHeight = output.height + rules.maturity;
      const message = `the reward of block ${output.height} cannot be spent before block ${matureHeight}`;
      throw new RuleError('bad-txns-premature-spend-of-coinbase', message, { input, matureHeight });
    }
    return output;
  });
  const [inputCents, outputCents] = [sumOf(spent), sumOf(payment.outputs)];
  if (inputCents < outputCents) {
    const message = `the outputs add up to ${formatAmount(outputCents)}, but the inputs only to ${formatAmount(inputCents)}`;
    throw new RuleError('bad-txns-in-belowout', message, { inputCents, outputCents });
  }
  return { spent, feeCents: inputCents - outputCents };
}

/** A reward has to wait, because it vanishes with its block in a reorganisation, and so do all payments made from it. */
export function isMature(
  { isReward, height }: Pick<Unspent, 'isReward' | 'height'>,
  spendHeight: number,
  { maturity }: CoinRules,
): boolean {
  return !isReward || spendHeight - height >= maturity;
}

/** The outputs that a transaction creates in the block at `height`. */
export function outputsOf(transaction: Transaction, height: number): Unspent[] {
  const { id, kind } = transaction;
  if (kind === 'payment') {
    // Spreading each output would take several times as long.
    return transaction.outputs.map(({ amountCents, owner }, index) => ({
      amountCents,
      owner,
      id,
      index,
      height,
      isReward: false,
    }));
  }
  if (kind !== 'coinbase' || transaction.output === undefined) return [];
  return [{ ...transaction.output, id, index: 0, height, isReward: true }];
}

/** The number of inputs and outputs of the payments among these transactions. */
export function weightOf(transactions: readonly Transaction[]): number {
  let weight = 0;
  for (const transaction of transactions) {
    if (transaction.kind === 'payment') weight += transaction.inputs.length + transaction.outputs.length;
  }
  return weight;
}

/** @throws RuleError `bad-blk-weight`. */
export function checkWeight(transactions: readonly Transaction[]): void {
  const weight = weightOf(transactions);
  if (weight > MAX_BLOCK_WEIGHT) {
    const message = `the payments have ${weight} inputs and outputs, at most ${MAX_BLOCK_WEIGHT} allowed`;
    throw new RuleError('bad-blk-weight', message, { weight });
  }
}
