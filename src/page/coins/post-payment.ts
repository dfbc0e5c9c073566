// Posts the page's own payments, and says truthfully what became of them.
import type { PreparedPayment } from '../../client/payments/build-payment.js';
import { randomId } from '../../client/bytes.js';
import { hasRival } from '../../client/payments/payment-outcome.js';
import { Payments, type PayOptions, type Posted } from '../../client/payments/payments.js';
import { t } from '../model/format.js';
import { MinichainError, reasonOf, request, send } from '../model/rest.js';

type Postable = Pick<PreparedPayment, 'id' | 'body'>;

/** The payments that a node may have from this page. An equal payment that was signed separately is not among them. */
const delivered = new WeakSet<Postable>();
const idempotencyKeys = new WeakMap<Postable, string>();
/** A payment appears once for each post that awaits its response. */
const underWay: Postable[] = [];

/** Sends the client's requests through the page's own functions, which ask the reader for a token if necessary. */
export function paymentsAt(url: string): Payments {
  return new Payments((route, input, options) =>
    route.startsWith('GET')
      ? request(url, route, input, options)
      : send(url, route, input, { idempotencyKey: options?.idempotencyKey }),
  );
}

/** For `onRetry`. The client would otherwise keep asking a paused node for half a minute. */
export function stopIfSilent(error: MinichainError): void {
  if (error.code === 'timeout') throw error;
}

/**
 * Resolves to the node's response, in which `wasKnown` is due to an earlier post of this page.
 * @throws MinichainError for `whyNotPaid`, or an Error for the reader if somebody else had posted the payment.
 */
export async function postOwn(url: string, payment: Postable, options: PayOptions = {}): Promise<Posted> {
  const mayHaveArrived = delivered.has(payment) || underWay.includes(payment);
  const idempotencyKey = idempotencyKeys.get(payment) ?? randomId();
  idempotencyKeys.set(payment, idempotencyKey);
  underWay.push(payment);
  const posted = await paymentsAt(url)
    .post({ ...payment, mayHaveArrived, idempotencyKey }, { onRetry: stopIfSilent, ...options })
    .catch((error: unknown) => {
      if (isUncertain(error)) delivered.add(payment);
      throw error;
    })
    .finally(() => underWay.splice(underWay.indexOf(payment), 1));
  if (posted.wasKnown && !posted.wasRepeated) throw new Error(t('money.pay.known'));
  delivered.add(payment);
  return posted;
}

export function isUncertain(error: unknown): boolean {
  return error instanceof MinichainError && error.problem['outcome'] === 'uncertain';
}

/** Says whether a failed post was not sent, refused or uncertain, and why. */
export function whyNotPaid(error: unknown): string {
  if (!(error instanceof MinichainError)) return reasonOf(error);
  if (error.code === 'payment-known') return t('money.pay.whose');
  // The cause lacks the client's English sentence about the outcome.
  const reason = reasonOf(error.cause instanceof MinichainError ? error.cause : error);
  if (isUncertain(error)) return t('money.pay.uncertain', { reason });
  if (error.problem['outcome'] !== 'refused') return t('money.pay.notSent', { reason });
  return hasRival(error) ? t('money.pay.conflict') : t('money.pay.refused', { reason });
}
