import { isConnectFailure } from '../http/connection-reason.js';
import { MinichainError } from '../minichain-error.js';

/**
 * What became of a payment whose call failed:
 * - `not-sent`: no request with the payment has reached a server.
 * - `refused`: every request with the payment that reached a server was turned down.
 * - `uncertain`: at least one request got no verdict, so a node may have the payment, whatever others said later.
 */
export type PaymentOutcome = 'not-sent' | 'refused' | 'uncertain';

/** Codes with which a node refuses a payment because one of its inputs is already spent. */
const RIVAL_CODES: ReadonlySet<string> = new Set(['txn-mempool-conflict', 'bad-txns-inputs-missingorspent']);

/** Returns the outcome of a payment after one more request with it has failed. */
export function outcomeAfter(before: PaymentOutcome, { status, code, cause }: MinichainError): PaymentOutcome {
  if (before === 'uncertain') return before;
  if (status === undefined) return isConnectFailure(cause) ? before : 'uncertain';
  // A node's fault may follow the write, and a proxy's 502 or 504 says nothing about what the node did.
  return status < 500 || code === 'mempool-full' ? 'refused' : 'uncertain';
}

/** Reports whether a node refused a payment because another payment has spent one of its inputs. */
export function hasRival({ code, problem }: MinichainError): boolean {
  return RIVAL_CODES.has(code) && typeof problem['conflictsWith'] === 'string';
}

/**
 * Adds `outcome` and `mayHaveArrived` to the error's `problem`, and says the same in its `detail`.
 * @param payment is added too, so that the `problem` can be given to postPayment.
 */
export function withOutcome(
  cause: MinichainError,
  outcome: PaymentOutcome,
  payment?: { readonly id: string; readonly body: unknown; readonly idempotencyKey?: string },
): MinichainError {
  const { code, advice, status, retryAfterMs } = cause;
  const name = payment === undefined ? 'the payment' : `payment ${payment.id}`;
  const rival = hasRival(cause) ? ' because another payment of this wallet was first; call `pay` again' : '';
  const sentence = {
    'not-sent': `${name} was not sent`,
    refused: `${name} was refused${rival}`,
    uncertain: `${name} may have arrived, and paying again would make a second payment`,
  }[outcome];
  const problem = { ...cause.problem, ...payment, outcome, mayHaveArrived: outcome === 'uncertain' };
  const detail = `${cause.detail}; ${sentence}`;
  return new MinichainError({ code, detail, advice, status, retryAfterMs, problem, cause });
}
