// The payment to the shop, while the reader chooses its amount and its fee.
import type { WalletOutput, WalletView } from '../../../client/answers.js';
import { chooseInputs } from '../../../client/payments/choose-inputs.js';
import { sumOf } from '../../../consensus/coins/money.js';

/** As many as fit into the picture on a phone. */
const MAX_INPUTS = 3;
const MAX_FEE_CENTS = 100;

/** The ranges of the sliders. Every position can be paid. */
export interface Limits {
  readonly stepCents: number;
  readonly maxAmountCents: number;
  readonly maxFeeCents: number;
}

export interface Draft {
  readonly amountCents: number;
  readonly feeCents: number;
  readonly inputs: readonly WalletOutput[];
  readonly changeCents: number;
}

/** Returns the wallet with only its largest spendable outputs. */
export function largestPart(wallet: WalletView): WalletView {
  const spendable = wallet.outputs.filter(({ status }) => status === 'spendable');
  const outputs = spendable.toSorted((one, other) => other.amountCents - one.amountCents).slice(0, MAX_INPUTS);
  return { ...wallet, outputs, spendableCents: sumOf(outputs), pendingCents: 0, next: null };
}

/** Scales the sliders to the wallet, because rewards shrink with each halving. */
export function limitsOf({ spendableCents }: WalletView): Limits {
  const stepCents = [100, 10].find((cents) => 20 * cents <= spendableCents) ?? 1;
  const maxFeeCents = Math.min(MAX_FEE_CENTS, Math.ceil(spendableCents / 10));
  return { stepCents, maxFeeCents, maxAmountCents: stepCents * Math.floor((spendableCents - maxFeeCents) / stepCents) };
}

/** Chooses the inputs as every wallet of minichain does. */
export async function draftOf(wallet: WalletView, amountCents: number, feeCents: number): Promise<Draft> {
  const inputs = await chooseInputs(() => Promise.resolve(wallet), amountCents + feeCents);
  return { amountCents, feeCents, inputs, changeCents: sumOf(inputs) - amountCents - feeCents };
}
