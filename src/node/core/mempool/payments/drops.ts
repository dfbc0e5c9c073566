/*
 * A payment is dropped if this node once had it, and it is now neither pending nor on the active chain. Every such
 * payment passes through the sweep in pool-payments.ts, because the payments of undone blocks first return to the
 * mempool. Only the payment is stored. The reason is derived on each request, because it changes with the tip.
 */
import { Inject, Injectable } from '@nestjs/common';
import { count } from '../../../../common/text/words.js';
import type { Hash } from '../../../../consensus/codec.js';
import type { Payment } from '../../../../consensus/coins/payment.js';
import type { Clock } from '../../../base/common/time/clock.js';
import { CLOCK, LOGGER } from '../../../base/common/injection-keys.js';
import type { Logger } from '../../../base/common/logging/logger.js';
import { shortHashes } from '../../../base/common/logging/readable-log.js';
import { ChainService } from '../../chain/chain.service.js';
import { PendingPayments, type Refusal } from '../../coins/pending-payments.js';
import { Pool } from '../pool.js';
import { Reconciler } from '../reorg/reconciler.js';
import { DropStore, type StoredDrop } from './drop.store.js';

const MAX_LOGGED_IDS = 10;

/** Why a payment is dropped, as REST reports it. */
interface Drop {
  /** The code with which the node would refuse it now, or null if it can be posted again. */
  readonly reason: Refusal['code'] | null;
  readonly conflictsWith: Hash | null;
  readonly sentence: string;
}

export interface DroppedPayment extends Drop {
  readonly payment: Payment;
}

@Injectable()
export class Drops {
  readonly #log: Logger;

  constructor(
    @Inject(PendingPayments) private readonly pending: PendingPayments | undefined,
    private readonly store: DropStore,
    private readonly chain: ChainService,
    private readonly pool: Pool,
    private readonly reconciler: Reconciler,
    @Inject(CLOCK) private readonly clock: Clock,
    @Inject(LOGGER) log: Logger,
  ) {
    this.#log = log.child({ module: 'mempool' });
  }

  /** Call this inside the transaction that stores a client's payment. */
  savePosted(id: Hash): void {
    this.store.savePosted(id);
  }

  /** Call this inside the transaction that removes the payments from the mempool. */
  save(payments: readonly Payment[]): void {
    this.store.save(payments, Math.floor(this.clock.nowMs()));
  }

  /** Logs one line for a whole sweep, so that nobody can cause more lines than blocks. */
  report(payments: readonly Payment[]): void {
    const [first] = payments;
    if (first === undefined) return;
    const { sentence, ...why } = dropOf(first.id, this.pending?.refusalOf(first));
    const message = payments.length === 1 ? sentence : `First of ${count(payments.length)} drops: ${sentence}`;
    const ids = payments.slice(0, MAX_LOGGED_IDS).map(({ id }) => id);
    this.#log.info({ dropped: payments.length, ids, ...why }, shortHashes(message));
  }

  /** Returns undefined unless the payment is dropped now. */
  find(id: Hash): DroppedPayment | undefined {
    if (this.pending === undefined || this.pool.has(id) || this.reconciler.find(id) !== undefined) return undefined;
    if (this.chain.entries.blockOf(id) !== undefined) return undefined;
    const stored = this.store.find(id);
    const payment = stored ?? this.chain.entries.find(id, () => true)?.transaction;
    if (payment?.kind !== 'payment') return undefined;
    const refusal = this.pending.refusalOf(payment);
    // A valid payment that only a side block has shown to this node has lost nothing, and may still come from a peer.
    if (refusal === undefined && stored === undefined) return undefined;
    return { payment, ...dropOf(id, refusal) };
  }

  /** See DropStore.lastOf. The payment may have returned since. */
  lastOf(wallet: Buffer, before: number): StoredDrop | undefined {
    return this.store.lastOf(wallet, before);
  }

  /** Returns a payment that was dropped at some time, even if it has been revived since. */
  paymentOf(id: Hash): Payment | undefined {
    return this.store.find(id);
  }
}

function dropOf(id: Hash, refusal: Refusal | undefined): Drop {
  const sentence =
    refusal === undefined
      ? `Payment ${id} was dropped, but it is valid now, and can be posted again.`
      : `Payment ${id} was dropped, because ${whyDropped(refusal)}; it may still be mined if its branch wins.`;
  return { reason: refusal?.code ?? null, conflictsWith: refusal?.conflictsWith ?? null, sentence };
}

function whyDropped({ code, conflictsWith }: Refusal): string {
  if (conflictsWith) return `payment ${conflictsWith} spends the same output`;
  if (code === 'bad-txns-inputs-missingorspent')
    return 'an output that it spends is already spent, or is not in the chain';
  if (code === 'bad-txns-premature-spend-of-coinbase') return 'it spends a reward that needs more blocks';
  return `it breaks the rule ${code}`;
}
