import type { Payment } from '../../consensus/coins/payment.js';
import type { TransactionView } from '../answers.js';
import { hexOf } from '../bytes.js';
import { describePayment } from './wallets.js';

/** Like describePayment, for a payment that was decoded from its bytes. */
export function describeDecodedPayment(payment: Payment, nameOf: (key: string) => string): string {
  return describePayment(partiesOf(payment), nameOf);
}

/** Returns the payer and the outputs as REST shows them. */
export function partiesOf({ payer, outputs }: Payment): Pick<TransactionView, 'payer' | 'outputs'> {
  const shown = outputs.map(({ owner, amountCents }) => ({ owner: hexOf(owner), amountCents }));
  return { payer: hexOf(payer), outputs: shown };
}
