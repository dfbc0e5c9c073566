import type { ChainService } from '../../chain/chain.service.js';
import { SIGNATURES_PER_ITERATION } from '../../chain/store/signature-memory.js';
import type { Hash } from '../../../../consensus/codec.js';
import { RuleError, type RuleCode } from '../../../../consensus/rule-error.js';
import {
  checkSignature,
  checkTransaction,
  hasSignature,
  isEntry,
  type Entry,
  type Transaction,
} from '../../../../consensus/transaction.js';
import type { MempoolMetrics } from '../reports/mempool.metrics.js';

/** A peer's transactions, classified by the result of checking them. Unchecked ones are in neither collection. */
export interface SortedTransactions {
  readonly valid: readonly Entry[];
  readonly broken: ReadonlyMap<Hash, RuleCode>;
}

/** Maximum number of a peer's entries that are checked and committed in one event-loop iteration. */
const ENTRIES_PER_ITERATION = 500;

/** Returns the end index of the slice, starting at `start`, that one event-loop iteration may check. */
export function sliceEnd(transactions: readonly Transaction[], start: number): number {
  const limit = Math.min(start + ENTRIES_PER_ITERATION, transactions.length);
  let signatures = 0;
  for (let end = start; end < limit; end++) {
    if (hasSignature(transactions[end]!) && ++signatures > SIGNATURES_PER_ITERATION) return end;
  }
  return limit;
}

export interface EntryChecksDeps {
  readonly chain: Pick<ChainService, 'params' | 'signatures'>;
  readonly metrics: Pick<MempoolMetrics, 'refused'>;
  /** Reports whether the mempool currently has capacity for this entry from a peer. */
  readonly hasCapacity: (entry: Entry) => boolean;
}

/** Checks an entry's context-free rules before it enters the mempool. Each signature is verified only once. */
export class EntryChecks {
  readonly #deps: EntryChecksDeps;

  constructor(deps: EntryChecksDeps) {
    this.#deps = deps;
  }

  /**
   * Creates an entry and checks it. Rejections are counted.
   * @throws RuleError if the check fails or `create` throws one.
   */
  checked<T extends Entry>(create: () => T): T {
    try {
      const entry = create();
      this.#check(entry);
      return entry;
    } catch (error) {
      if (error instanceof RuleError) this.#deps.metrics.refused.inc({ reason: error.code });
      throw error;
    }
  }

  /**
   * Checks a peer's transactions synchronously, up to the first signed entry for which the mempool has no capacity. Use
   * sliceEnd() to limit how many are passed.
   */
  sort(transactions: readonly Transaction[]): SortedTransactions {
    const { hasCapacity, metrics } = this.#deps;
    const valid: Entry[] = [];
    const broken = new Map<Hash, RuleCode>();
    for (const [index, transaction] of transactions.entries()) {
      // Verifying a signature costs more than all other checks, so skip it if the entry would not fit anyway.
      if (hasSignature(transaction) && isEntry(transaction) && !hasCapacity(transaction)) {
        metrics.refused.inc({ reason: 'full-for-gossip' }, transactions.length - index);
        break;
      }
      const code = this.#ruleBrokenBy(transaction);
      if (code === undefined) valid.push(transaction as Entry);
      else {
        broken.set(transaction.id, code);
        metrics.refused.inc({ reason: code });
      }
    }
    return { valid, broken };
  }

  /** Returns the code of the rule that a transaction relayed outside a block violates, if any. */
  #ruleBrokenBy(transaction: Transaction): RuleCode | undefined {
    if (!isEntry(transaction)) return 'bad-txn-kind';
    try {
      this.#check(transaction);
      return undefined;
    } catch (error) {
      if (error instanceof RuleError) return error.code;
      throw error;
    }
  }

  #check(entry: Entry): void {
    checkTransaction(entry);
    const { params, signatures } = this.#deps.chain;
    if (!signatures.has(entry.id)) checkSignature(entry, params.genesis.hash);
  }
}
