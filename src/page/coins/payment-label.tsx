// Naming a wallet takes Ed25519, so the page loads that code only when it meets a payment or a reward.
import { signal } from '@preact/signals';
import type { JSX } from 'preact';
import { t } from '../model/format.js';

type PaymentLines = Pick<typeof import('./payment-line.js'), 'lineOf' | 'rewardOf' | 'allowedRewardAt' | 'feeOf'>;
type Shown = Parameters<PaymentLines['lineOf']>[0];

const lines = signal<PaymentLines | undefined>(undefined);

export async function loadPaymentLines(): Promise<PaymentLines> {
  const { lineOf, rewardOf, allowedRewardAt, feeOf } = await import('./payment-line.js');
  lines.value = { lineOf, rewardOf, allowedRewardAt, feeOf };
  return lines.value;
}

/** Returns undefined until the code has arrived and the caller renders again. */
export function paymentLines(): PaymentLines | undefined {
  // After a failure, the next render tries again.
  if (lines.value === undefined) loadPaymentLines().catch(() => undefined);
  return lines.value;
}

/** Returns a line such as "alice → bob 5", or "Payment" until the code has arrived. */
export function paymentLine(payment: Shown): string {
  return paymentLines()?.lineOf(payment) ?? t('payment.title');
}

/** An entry can have the same words as a payment, but neither its frame nor its role. */
export function PaymentLabel({ payment }: { readonly payment: Shown }): JSX.Element {
  const line = paymentLine(payment);
  return (
    <span class="payment" role="img" aria-label={`${t('payment.title')}: ${line}`}>
      {line}
    </span>
  );
}
