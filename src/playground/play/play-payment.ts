import { reasonOf } from '../../cli/kit/ask/node-client.js';
import { CliError, EXIT } from '../../cli/kit/exit.js';
import type { MinichainClient } from '../../client/minichain-client.js';
import { MinichainError } from '../../client/minichain-error.js';
import { hasRival } from '../../client/payments/payment-outcome.js';
import { formatAmount } from '../../consensus/coins/amount.js';
import { paymentName, type StepWallet } from './kinds.js';
import type { Stage } from './stage.js';

type PayStage = Pick<Stage, 'client' | 'signal' | 'postedOn' | 'payments'>;

interface PayStep {
  readonly from: StepWallet;
  readonly to: StepWallet;
  readonly amountCents: number;
  readonly feeCents: number | undefined;
  readonly on: string;
}

/**
 * Signs one payment and posts it. Resolves with a description of what happened.
 * @throws CliError unless this step has added a payment.
 */
export function playPayment(step: PayStep, stage: PayStage): Promise<string> {
  return stage.client(step.on).call((api) =>
    pay(step, api, stage).catch((error: unknown) => {
      throw error instanceof MinichainError ? failure(step, whyFailed(error, step)) : error;
    }),
  );
}

async function pay(step: PayStep, api: MinichainClient, stage: PayStage): Promise<string> {
  const { from, to, amountCents, feeCents, on } = step;
  const options = { signal: stage.signal };
  // A scenario may act out any mistake, because its chain is temporary.
  const order = { from: from.text, to: to.key, amountCents, feeCents };
  const payment = await api.preparePayment(order, { ...options, force: true, stale: true });
  // A node that has not heard of the earlier payment would accept the same bytes as new.
  const earlier = stage.postedOn.get(payment.id);
  if (earlier !== undefined) {
    const equal = `it equals the one that an earlier step posted on ${earlier}, so this step would add none`;
    throw failure(step, `was not sent: ${equal}. Pay on ${earlier} again, or change the amount or the fee`);
  }
  const { wasKnown, wasRepeated } = await api.postPayment(payment, options);
  if (wasKnown && !wasRepeated) throw failure(step, `was already on ${on}, so this step added none`);
  stage.postedOn.set(payment.id, on);
  stage.payments.set(paymentName(from.text, to.text), payment.id);
  return `posted ${describe(step)} on ${on}`;
}

function whyFailed(error: MinichainError, { on }: PayStep): string {
  const { outcome = 'not-sent' } = error.problem;
  // The client adds its own advice to an error with an outcome, and keeps the original as the cause.
  const reason = reasonOf('outcome' in error.problem && error.cause instanceof MinichainError ? error.cause : error);
  if (outcome === 'uncertain') return `is uncertain, and may have arrived: ${reason}`;
  if (outcome === 'not-sent') return `was not sent: ${reason}`;
  if (!hasRival(error)) return `was refused: ${reason}`;
  return `was refused by ${on}, because another payment of this wallet was first. To pay again, post both on one node, or mine the first and wait until the nodes agree`;
}

function failure(step: PayStep, what: string): CliError {
  return new CliError(`${describe(step)} ${what}`, EXIT.failed);
}

function describe({ from, to, amountCents }: PayStep): string {
  return `the payment ${from.name} → ${to.name} ${formatAmount(amountCents)}`;
}
