import { Inject, Injectable } from '@nestjs/common';
import { Counter, Histogram, type Registry } from 'prom-client';
import { mirrorGauge, mirrorGauges } from '../../../base/common/mirror-metrics.js';
import { NODE_CONFIG, REGISTRY } from '../../../base/common/injection-keys.js';
import type { ConsensusParams } from '../../../../consensus/params.js';
import { ruleCodesOf } from '../../../../consensus/rule-error.js';
import type { NodeConfig } from '../../../base/config/node-config.js';
import { ChainService } from '../../chain/chain.service.js';
import { MAX_PENDING_WEIGHT, PendingPayments, type Refusal } from '../../coins/pending-payments.js';
import { MiningOrder } from '../order/mining-order.js';
import { Pool } from '../pool.js';

/**
 * Reasons for refusing a valid transaction. `full-for-gossip` applies to transactions from peers. They have
 * a limit of their own (see MempoolSpace).
 */
const ADMISSION_REFUSALS = ['full', 'full-for-gossip', 'duplicate'] as const;

/** `dropped` counts pending payments that a new tip has made invalid. */
const PAYMENT_REFUSALS = ['txn-mempool-conflict', 'dropped'] as const;

export type RefusalReason = (typeof ADMISSION_REFUSALS)[number] | Refusal['code'];

/** All reasons for refusing a transaction that arrives on its own rather than in a block. */
function refusalsOf(params: ConsensusParams): string[] {
  const broken = ruleCodesOf(params).filter((code) => /^bad-(txn|sig)/.test(code));
  return [...ADMISSION_REFUSALS, ...broken, ...(params.coins === undefined ? [] : PAYMENT_REFUSALS)];
}

@Injectable()
export class MempoolMetrics {
  readonly added: Counter<'source'>;
  readonly refused: Counter<'reason'>;
  readonly mined: Counter;
  readonly commitSize: Histogram;
  readonly commitSeconds: Histogram;

  constructor(
    @Inject(REGISTRY) registry: Registry,
    @Inject(NODE_CONFIG) config: NodeConfig,
    pool: Pool,
    order: MiningOrder,
    chain: ChainService,
    @Inject(PendingPayments) payments: PendingPayments | undefined,
  ) {
    const registers = [registry];
    this.added = new Counter({
      name: 'minichain_mempool_added_total',
      help: 'Entries and payments accepted, by source: post, peer, reorg (returned by blocks that left the chain).',
      labelNames: ['source'],
      registers,
    });
    this.refused = new Counter({
      name: 'minichain_mempool_refused_total',
      help: 'Transactions refused, by reason: full (posts get 503), full-for-gossip, duplicate, or the code of the violated rule. With coins also txn-mempool-conflict, and dropped (pending payments that became invalid).',
      labelNames: ['reason'],
      registers,
    });
    this.mined = new Counter({
      name: 'minichain_mempool_mined_total',
      help: 'Entries and payments removed because a block contains them.',
      registers,
    });
    this.commitSize = new Histogram({
      name: 'minichain_mempool_commit_transactions',
      help: 'Transactions written by one commit.',
      buckets: [1, 2, 5, 10, 20, 50, 100, 200, 500, 1000],
      registers,
    });
    this.commitSeconds = new Histogram({
      name: 'minichain_mempool_commit_duration_seconds',
      help: 'Duration of one commit that writes transactions, including fsync.',
      buckets: [0.0001, 0.0003, 0.001, 0.003, 0.01, 0.03, 0.1, 0.3, 1, 3],
      registers,
    });
    for (const source of ['post', 'peer', 'reorg']) this.added.inc({ source }, 0);
    for (const reason of refusalsOf(chain.params)) this.refused.inc({ reason }, 0);
    const waiting =
      'Waiting transactions: acknowledged (posted here, or mined before a reorg) or gossiped (known from peers only).';
    mirrorGauges(registry, 'minichain_mempool_transactions', waiting, ['kind'], () => [
      [{ kind: 'acknowledged' }, pool.acknowledged.transactions],
      [{ kind: 'gossiped' }, pool.gossiped.transactions],
    ]);
    const mirror = (name: string, help: string, read: () => number): void => mirrorGauge(registry, name, help, read);
    mirror('minichain_mempool_bytes', 'Encoded bytes of all waiting transactions.', () => pool.bytes);
    mirror(
      'minichain_mempool_backlog_transactions',
      'Waiting transactions that this node has not shared with its peers yet.',
      () => order.backlogSize,
    );
    mirror(
      'minichain_mempool_oldest_age_seconds',
      'How long the oldest transaction has been waiting, at most since the start of the node.',
      () => pool.oldestAgeMs / 1000,
    );
    mirror(
      'minichain_mempool_max_transactions',
      'Maximum number of waiting transactions (max_transactions).',
      () => config.mempool.maxTransactions,
    );
    mirror(
      'minichain_mempool_max_bytes',
      'Maximum encoded bytes of waiting transactions (max_bytes).',
      () => config.mempool.maxBytes,
    );
    mirror(
      'minichain_mempool_payments',
      'Waiting payments; 0 without coins. They also count as waiting transactions.',
      () => payments?.inMiningOrder.length ?? 0,
    );
    mirror(
      'minichain_mempool_payments_weight',
      'Inputs and outputs of all waiting payments.',
      () => payments?.weight ?? 0,
    );
    mirror(
      'minichain_mempool_payments_max_weight',
      'The room for payments, in inputs and outputs. Peers fill at most four fifths of it.',
      () => MAX_PENDING_WEIGHT,
    );
  }
}
