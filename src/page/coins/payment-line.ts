import type { TransactionView } from '../../client/answers.js';
import { partiesOf } from '../../client/payments/decoded-payment.js';
import { paymentBytes } from '../../common/chain-words/payment-size.js';
import { amountText } from '../model/amount.js';
import { rewardAt, type CoinRules } from '../../consensus/coins/money.js';
import type { Payment } from '../../consensus/coins/payment.js';
import { t } from '../model/format.js';
import { nameOf } from './names.js';

type Parties = Pick<TransactionView, 'payer' | 'outputs'>;

/** Returns a line such as "alice → bob 5" or "alice → own wallet 5". */
export function lineOf(payment: Parties | Payment): string {
  const parties = 'bytes' in payment ? partiesOf(payment) : payment;
  const { payer = '', outputs = [] } = parties;
  const moved = outputs.filter((_, index) => !isChange(parties, index));
  const paid = moved.map(({ owner, amountCents }) => `${nameOf(owner)} ${amountText(amountCents)}`);
  if (paysOthers(parties)) return `${nameOf(payer)} → ${paid.join(', ')}`;
  const cents = moved.reduce((sum, { amountCents }) => sum + amountCents, 0);
  return `${nameOf(payer)} → ${t('payment.toSelf')} ${amountText(cents)}`;
}

/** Returns a text such as "fee 0.01 (0.05 per kB)", unless the node does not know the fee. */
export function feeOf(payment: Parties & Pick<TransactionView, 'feeCents' | 'inputs'>): string | undefined {
  const { feeCents } = payment;
  if (typeof feeCents !== 'number') return undefined;
  // Fees per single byte would be fractions of a cent.
  const rate = amountText(Math.round((1_000 * feeCents) / paymentBytes(payment)));
  return t('mempool.fee', { amount: amountText(feeCents), rate });
}

/** If a wallet pays only itself, every output returns to it. Wallets put the change last. */
export function isChange(payment: Parties, index: number): boolean {
  const { payer, outputs = [] } = payment;
  if (outputs[index]?.owner !== payer) return false;
  return paysOthers(payment) || (index > 0 && index === outputs.length - 1);
}

export interface Reward {
  /** For example "+50". */
  readonly amount: string;
  /** For example "+50 → alice". */
  readonly line: string;
  readonly spoken: string;
}

/**
 * Describes what a coinbase pays, if anything.
 * @param payments the number of payments in the block, whose fees are part of the amount.
 */
export function rewardOf({ outputs: [output] = [] }: Parties, payments = 0): Reward | undefined {
  if (output === undefined) return undefined;
  const [amount, name] = [amountText(output.amountCents), nameOf(output.owner)];
  const spoken = t(payments > 0 ? 'payment.rewardAndFees' : 'payment.reward', { amount, name });
  return { amount: `+${amount}`, line: `+${amount} → ${name}`, spoken };
}

/** Describes the reward that the rules allow, for a block whose coinbase the page has not read. */
export function allowedRewardAt(height: number, rules: CoinRules): Reward | undefined {
  const cents = rewardAt(height, rules);
  const amount = `+${amountText(cents)}`;
  return cents === 0 ? undefined : { amount, line: amount, spoken: amount };
}

function paysOthers({ payer, outputs = [] }: Parties): boolean {
  return outputs.some(({ owner }) => owner !== payer);
}
