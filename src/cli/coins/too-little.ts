import { canPay, maxAmountOf, type Funds } from '../../client/payments/choose-inputs.js';
import { DEFAULT_FEE_CENTS } from '../../client/payments/payments.js';
import type { MinichainError } from '../../client/minichain-error.js';
import { shellWord } from '../../common/text/shell-quote.js';
import { formatAmount } from '../../consensus/coins/amount.js';
import { rewardAt, type CoinRules } from '../../consensus/coins/money.js';
import { MAX_INPUTS } from '../../consensus/coins/payment.js';
import { MAX_MINED_BLOCKS } from '../../client/entries/mine.js';
import { plural, printable } from '../kit/output/format.js';
import type { TypedWallet } from '../kit/wallets/wallet-argument.js';

interface Shortage {
  /** `insufficient-funds` or `too-many-inputs`. */
  readonly error: MinichainError;
  readonly funds: Funds;
  readonly rules: CoinRules;
  readonly payer: TypedWallet;
  /** The payer and the recipient, as they were typed. */
  readonly typed: readonly [from: string, to: string];
  readonly amountCents: number;
  readonly feeCents: number;
}

/**
 * Says why a wallet cannot make a payment, how much it can pay, and what would get it the rest.
 * @param command completes a command line.
 */
export function explainShortage(shortage: Shortage, command: (words: string) => string): string {
  const { error, funds, payer, typed, amountCents, feeCents } = shortage;
  const [from, to] = typed.map((text) => shellWord(printable(text)));
  const pay = (recipient: string | undefined, fee: number): string =>
    command(`pay ${from} ${recipient} all${fee === DEFAULT_FEE_CENTS ? '' : ` --fee ${formatAmount(fee)}`}`);
  const [maxCents, maxWithoutFee] = [maxAmountOf(funds.largest, feeCents), maxAmountOf(funds.largest, 0)];
  const most: string[] = [];
  if (maxCents > 0)
    most.push(`The most that it can pay with this fee is ${formatAmount(maxCents)}:`, pay(to, feeCents));
  else if (maxWithoutFee > 0) most.push(`Without a fee, it can pay ${formatAmount(maxWithoutFee)}:`, pay(to, 0));

  const needed = `needs ${formatAmount(amountCents + feeCents)} with the fee`;
  if (error.code === 'too-many-inputs') {
    const facts = `${payer.name} ${needed}, which takes more than the ${MAX_INPUTS} outputs that one payment can spend`;
    const merge = `Or merge ${MAX_INPUTS} of its outputs into one, as often as necessary:`;
    return [facts, ...most, merge, pay(shellWord(payer.text), 0)].join('\n');
  }
  const [available, missing] = ['availableCents', 'missingCents'].map((field) =>
    formatAmount(Number(error.problem[field])),
  );
  const facts = `${payer.name} can spend ${available}, but ${needed}: ${missing} is missing`;
  return [facts, ...most, ...miningAdvice(shortage, command)].join('\n');
}

function miningAdvice(shortage: Shortage, command: (words: string) => string): string[] {
  const { error, funds, rules, payer, amountCents, feeCents } = shortage;
  const { blocksToMature } = error.problem;
  if (typeof blocksToMature === 'number') {
    const limit = blocksToMature > MAX_MINED_BLOCKS ? `, of which one command mines ${MAX_MINED_BLOCKS}` : '';
    const blocks = Math.min(blocksToMature, MAX_MINED_BLOCKS);
    return [`Its rewards need ${plural(blocksToMature, 'more block')}${limit}:`, command(`mine ${blocks}`)];
  }
  const blocks = blocksToEarn(amountCents + feeCents, funds, rules);
  if (blocks !== undefined) return ['Mining earns coins:', command(`mine ${blocks} --to ${shellWord(payer.text)}`)];
  return rewardAt(funds.height + 1, rules) === 0 ? ['The rewards have ended, so only a payment can bring more.'] : [];
}

/** Returns how many blocks the wallet must mine before it can pay, or undefined if no single `mine` command will do. */
function blocksToEarn(neededCents: number, { largest, immature, height }: Funds, rules: CoinRules): number | undefined {
  // By the time that the first new reward matures, all present ones have matured.
  const outputs = [...largest, ...immature].map(({ amountCents }) => ({ amountCents }));
  for (let rewards = 1; rewards + rules.maturity <= MAX_MINED_BLOCKS; rewards++) {
    outputs.push({ amountCents: rewardAt(height + rewards, rules) });
    // This is one block more than necessary, in case a peer mines one meanwhile.
    if (canPay(outputs, neededCents)) return rewards + rules.maturity;
  }
  return undefined;
}
