import { Injectable } from '@nestjs/common';
import { viewTransaction } from '../../chain/rest/block-view.js';
import type { TransactionView } from '../../chain/rest/chain-schemas.js';
import type { Outpoint } from '../../../../consensus/coins/payment.js';
import { ChainService } from '../../chain/chain.service.js';
import type { FoundTransaction } from '../../chain/reads/entry-finder.js';
import { placeInLine } from '../../coins/fee-order.js';
import { encodeArmour, signatureNamespace } from '../../../../consensus/ssh-signature.js';
import type { Hash } from '../../../../consensus/codec.js';
import type { Poolable, Transaction } from '../../../../consensus/transaction.js';
import { heldBack } from '../../../base/common/http/write-json.js';
import { textOfAuthorSearch, type AuthorSearch } from './author-search.js';
import type { Acknowledgement, MempoolPage, Progress, TransactionStatus } from './mempool-schemas.js';
import { searchPending, type PendingSearch } from './pending-search.js';
import { MempoolService } from '../mempool.service.js';

const FORBIDDEN = { isForbidden: true } as const;

/** A page whose entries are formatted lazily, as the caller iterates, because a full page is megabytes of text. */
export interface LazyMempoolPage extends Omit<MempoolPage, 'entries'> {
  /** This iterable can be consumed only once. */
  readonly entries: Iterable<MempoolPage['entries'][number]>;
}

export interface MempoolPageQuery extends PendingSearch {
  readonly author?: string | undefined;
  readonly order?: 'arrival' | 'mining' | undefined;
}

@Injectable()
export class TransactionQueries {
  constructor(
    private readonly chain: ChainService,
    private readonly mempool: MempoolService,
  ) {}

  get genesis(): Hash {
    return this.chain.genesis.hash;
  }

  /** Returns the entry's SSH signature, null if it is not signed, or undefined if it is not found (see status()). */
  armour(id: Hash): string | null | undefined {
    const transaction = this.#find(id);
    if (transaction === undefined) return undefined;
    return transaction.kind === 'signed' ? encodeArmour(transaction, signatureNamespace(this.genesis)) : null;
  }

  /** Returns the bytes whose hash is the transaction's id, or undefined if it is not found (see status()). */
  bytes(id: Hash): Buffer | undefined {
    return this.#find(id)?.bytes;
  }

  /** Returns a transaction and its status, or undefined if it is not on the active chain, pending or dropped. */
  status(id: Hash): TransactionStatus | undefined {
    return this.#confirmed(id) ?? this.#pending(id) ?? this.#dropped(id);
  }

  /**
   * Returns 'confirmed' if all of these entries are on the active chain, otherwise 'pending'. The entries must already
   * be in the mempool or the chain.
   */
  statusOf(ids: readonly Hash[]): Acknowledgement['status'] {
    // An entry in the mempool cannot also be in the chain, except during reconciliation.
    if (!this.mempool.isReconciling && ids.some((id) => this.mempool.has(id))) return 'pending';
    return this.chain.entries.confirmedAmong(ids).size === new Set(ids).size ? 'confirmed' : 'pending';
  }

  /**
   * Returns the mempool's totals and at most `limit` entries, skipping the first `offset`. If `author`
   * is given, lists only entries signed by the key with that fingerprint.
   * @param signal aborted when the caller no longer waits.
   */
  async mempoolPage(query: MempoolPageQuery, signal?: AbortSignal): Promise<LazyMempoolPage> {
    const { size: transactions, bytes } = this.mempool;
    const payments = this.mempool.payments?.inMiningOrder.length;
    const isSearch = query.prefix !== undefined || query.search !== undefined;
    const listed = isSearch
      ? await searchPending(this.#list({ ...query, offset: 0, limit: Infinity }), query, signal)
      : this.#list(query);
    const mayMine = this.mempool.allowedByOwnRule.filter();
    const entries = listed
      .values()
      .map((item) => (mayMine?.(item) === false ? { ...this.#view(item), ...FORBIDDEN } : this.#view(item)));
    return { transactions, payments, bytes, offset: query.offset, entries };
  }

  /** The response to a post that does not wait. The transaction must already be in the mempool or the chain. */
  acknowledgementOf(id: Hash): Acknowledgement {
    return { id, status: this.statusOf([id]), ...(this.mempool.allowedByOwnRule.forbids(id) && FORBIDDEN) };
  }

  /** Returns the place of a pending payment. Whatever this node's own rule forbids has none, and delays no other. */
  placeOf(id: Hash): Pick<Progress, 'ahead' | 'waitsFor' | 'isForbidden'> | undefined {
    const { payments, allowedByOwnRule } = this.mempool;
    const transaction = this.mempool.get(id);
    if (transaction === undefined) return undefined;
    const mayMine = allowedByOwnRule.filter() ?? (() => true);
    if (!mayMine(transaction)) return FORBIDDEN;
    if (payments === undefined || transaction.kind !== 'payment') return undefined;
    const line = payments.inMiningOrder.filter(({ payment }) => mayMine(payment));
    return placeInLine(line, transaction);
  }

  /** Yields the JSON of the entries that a key signed, in chunks. */
  textOfEntriesBy(search: AuthorSearch): Iterable<string> {
    const pieces = textOfAuthorSearch(this.chain, search);
    // If any block is corrupt, the search may reach it and fail. Hold the output back until the search ends, so that
    // such a failure becomes an ordinary error response.
    return this.chain.damaged.blocks.size > 0 ? heldBack(pieces) : pieces;
  }

  #list({ offset, limit, author, order }: MempoolPageQuery): Poolable[] {
    const { payments } = this.mempool;
    // An author has only entries, for which both orders are the same.
    if (order !== 'mining' || payments === undefined || author !== undefined)
      return this.mempool.list(offset, limit, author);
    const first = payments.inMiningOrder.map(({ payment }) => payment);
    const ids = new Set(first.map(({ id }) => id));
    const others = this.mempool.list(0, ids.size + offset + limit).filter(({ id }) => !ids.has(id));
    return [...first, ...others].slice(offset, offset + limit);
  }

  #find(id: Hash): Transaction | undefined {
    return this.#findInChain(id)?.transaction ?? this.mempool.find(id) ?? this.mempool.drops.find(id)?.payment;
  }

  #findInChain(id: Hash): FoundTransaction | undefined {
    return this.chain.entries.find(id) ?? this.#findPayingCoinbase(id);
  }

  /** The entry index has no coinbases, but a payment's input can name one, and the ledger knows its height. */
  #findPayingCoinbase(id: Hash): FoundTransaction | undefined {
    const height = this.chain.ledger?.heightOfCoinbase(id);
    const node = height === undefined ? undefined : this.chain.nodeAt(height);
    if (node === undefined) return undefined;
    const first = this.chain.blocks.transactionsOf(node).next();
    return first.done !== true && first.value.id === id ? { node, transaction: first.value } : undefined;
  }

  #view(transaction: Transaction): TransactionView {
    return viewTransaction(transaction, (input) => this.#amountOf(input));
  }

  #amountOf(input: Outpoint): number | undefined {
    const parent = this.mempool.find(input.id) ?? this.mempool.drops.paymentOf(input.id);
    const output = parent?.kind === 'payment' ? parent.outputs[input.index] : this.chain.ledger?.output(input);
    return output?.amountCents;
  }

  #dropped(id: Hash): TransactionStatus | undefined {
    const found = this.mempool.drops.find(id);
    if (found === undefined) return undefined;
    const { payment, reason, conflictsWith, sentence } = found;
    const place = { block: null, confirmations: 0, final: null };
    return { ...this.#view(payment), status: 'dropped', ...place, reason, conflictsWith, sentence };
  }

  #confirmed(id: Hash): TransactionStatus | undefined {
    const found = this.#findInChain(id);
    if (found === undefined) return undefined;
    const { transaction, node } = found;
    const { height, hash } = node;
    const confirmations = this.chain.tip.height - height + 1;
    const facts = { block: { index: height, hash }, confirmations, final: this.chain.isFinal(node) };
    return { ...this.#view(transaction), status: 'confirmed', ...facts };
  }

  #pending(id: Hash): TransactionStatus | undefined {
    const transaction = this.mempool.find(id);
    const final = this.chain.finalBlock && false;
    const facts = { block: null, confirmations: 0, final, backlog: this.mempool.order.backlogWith(id) };
    return transaction && { ...this.#view(transaction), status: 'pending', ...facts, ...this.placeOf(id) };
  }
}
