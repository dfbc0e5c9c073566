import { Injectable } from '@nestjs/common';
import type { Payment } from '../../../consensus/coins/payment.js';
import { decodeTransaction } from '../../../consensus/transaction.js';
import { HttpProblem } from '../../base/common/http/http-problem.js';
import { statusOfRule } from '../../base/common/http/rule-status.js';
import { noCoins } from '../../core/coins/no-coins.js';
import type { Refusal } from '../../core/coins/pending-payments.js';
import { MempoolService } from '../../core/mempool/mempool.service.js';
import type { Acknowledgement } from '../../core/mempool/rest/mempool-schemas.js';
import { TransactionQueries } from '../../core/mempool/rest/transaction-queries.js';
import type { Retry } from '../entries/idempotency.js';
import { IdempotentRequests, type KeyUse } from '../entries/idempotent-requests.js';
import { WaitingService, type WaitRequest } from '../entries/waiting.service.js';
import { QuotasService } from '../tokens/quotas.service.js';
import type { Holder } from '../tokens/tokens.js';

interface PostResult {
  readonly body: Acknowledgement;
  /** Whether the caller asked to wait, and the payment reached the goal. */
  readonly isReached: boolean;
}

type Stored = Pick<Acknowledgement, 'wasKnown' | 'wasRepeated' | 'wasDropped'>;

/** Stores the payments of REST requests, and waits for them if the caller asks. */
@Injectable()
export class PaymentPoster {
  constructor(
    private readonly mempool: MempoolService,
    private readonly queries: TransactionQueries,
    private readonly waiting: WaitingService,
    private readonly quotas: QuotasService,
    private readonly requests: IdempotentRequests,
  ) {}

  /**
   * @param holder the token whose quota pays, or undefined if the node needs no token.
   * @throws RuleError, MempoolFullError, or HttpProblem for a payment that does not fit the chain or the mempool.
   */
  async post(
    bytes: Buffer,
    holder: Holder | undefined,
    retry: Retry | undefined,
    wait: WaitRequest | undefined,
  ): Promise<PostResult> {
    if (this.mempool.payments === undefined) throw noCoins();
    const payment = decodePayment(bytes);
    const { id } = payment;
    const store = (): Promise<Stored> => this.requests.run(holder, retry, (use) => this.#store(payment, holder, use));
    if (wait === undefined) {
      const stored = await store();
      return { body: { ...this.queries.acknowledgementOf(id), ...stored }, isReached: false };
    }
    let stored: Stored = {};
    const { isReached, progress } = await this.waiting.wait(wait, async () => {
      stored = await store();
      return [id];
    });
    return { body: { id, ...progress, ...stored }, isReached };
  }

  /** A repeat goes to the mempool too, because the payment may have been dropped since. */
  async #store(payment: Payment, holder: Holder | undefined, { earlierIds, saveKey }: KeyUse): Promise<Stored> {
    // A known payment is free, so that a caller can repeat a request.
    const bytes = holder === undefined ? 0 : this.mempool.space.newBytesOf([payment]);
    return this.quotas.chargeFor(holder, bytes, async () => {
      const outcome = await this.mempool.postPayment(payment, (hasAdded) => saveKey?.([payment.id], hasAdded));
      if (typeof outcome === 'object') throw problemOf(outcome);
      // The record outlasts the payment's return, so a caller who repeats a lost request still learns of the drop.
      const wasDropped = this.mempool.drops.paymentOf(payment.id) !== undefined;
      const wasKnown = outcome === 'duplicate';
      const wasRepeated = wasKnown && earlierIds !== undefined;
      return { ...(wasKnown && { wasKnown }), ...(wasRepeated && { wasRepeated }), ...(wasDropped && { wasDropped }) };
    });
  }
}

function decodePayment(bytes: Buffer): Payment {
  const transaction = decodeTransaction(bytes);
  if (transaction.kind === 'payment') return transaction;
  const detail = `these bytes are a ${transaction.kind} transaction, and not a payment; post entries to /blocks`;
  throw new HttpProblem(422, 'bad-txn-kind', detail);
}

function problemOf({ code, message, conflictsWith }: Refusal): HttpProblem {
  const status = code === 'txn-mempool-conflict' ? 409 : statusOfRule(code);
  return new HttpProblem(status, code, message, {}, { conflictsWith: conflictsWith ?? null });
}
