import type { Hash } from '../../../../consensus/codec.js';
import type { Poolable } from '../../../../consensus/transaction.js';
import type { ChainService } from '../../chain/chain.service.js';
import type { PendingPayments } from '../../coins/pending-payments.js';
import type { Pool } from '../pool.js';

const NONE: ReadonlySet<Hash> = new Set();

/**
 * The pending transactions that this node may mine: all of them, unless it has a rule of its own. Those that the rule
 * refuses stay pending, because other nodes may mine them and the rule may end.
 */
export class AllowedByOwnRule {
  constructor(
    private readonly chain: ChainService,
    private readonly pool: Pool,
    private readonly payments: PendingPayments | undefined,
  ) {}

  /** The filter for the next block, or undefined if every transaction may be in it. */
  filter(): ((transaction: Poolable) => boolean) | undefined {
    const { branches, tip } = this.chain;
    const checks = branches.own.rulesAt(tip.height + 1).flatMap(({ reasonToRefuse }) => reasonToRefuse ?? []);
    if (checks.length === 0) return undefined;
    const isAllowed = (transaction: Poolable): boolean => checks.every((check) => check(transaction) === undefined);
    // A payment cannot be mined without its parents, which precede it in this order.
    const skipped = new Set<Hash>();
    for (const { payment } of this.payments?.inMiningOrder ?? []) {
      if (!isAllowed(payment) || payment.inputs.some(({ id }) => skipped.has(id))) skipped.add(payment.id);
    }
    return (transaction) => !skipped.has(transaction.id) && isAllowed(transaction);
  }

  /** Reports whether this transaction is in the mempool, but may not be in the next block. */
  forbids(id: Hash): boolean {
    const transaction = this.pool.get(id);
    return transaction !== undefined && this.filter()?.(transaction) === false;
  }

  get hasAny(): boolean {
    return this.pool.size > 0 && this.#hasMatch(() => true);
  }

  /** Whether this node is responsible for one of them (pool.ts). */
  get hasAcknowledged(): boolean {
    const { pool } = this;
    return pool.acknowledged.transactions > 0 && this.#hasMatch(({ id }) => pool.entryOf(id)?.isAcknowledged === true);
  }

  /** Reports whether the rule allows one of the transactions that match. There must be one that matches. */
  #hasMatch(matches: (transaction: Poolable) => boolean): boolean {
    const mayMine = this.filter();
    const held = this.payments?.held ?? NONE;
    if (mayMine === undefined && held.size === 0) return true;
    // A miner that counted held payments would mine empty blocks without end.
    const isMinable = (item: Poolable): boolean => !held.has(item.id) && mayMine?.(item) !== false;
    return this.pool.select(Infinity, 1, (transaction) => matches(transaction) && isMinable(transaction)).length > 0;
  }
}
