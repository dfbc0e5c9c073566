import { unlessDamaged } from '../../chain/store/block-damaged-error.js';
import type { ChainService } from '../../chain/chain.service.js';
import type { BlockNode } from '../../../../consensus/block-tree.js';
import type { Hash } from '../../../../consensus/codec.js';
import { SETTLED } from '../../../../consensus/params.js';
import { STATEMENT_BEGINNING } from '../../../../consensus/proofs/witness/statement.js';
import { isPoolable, type Transaction } from '../../../../consensus/transaction.js';

/** Tracks whether the newest entry of the active chain still lacks confirmations. */
export class UnsettledEntries {
  #tip: Hash | undefined;
  #exist = false;

  constructor(private readonly chain: Pick<ChainService, 'tip' | 'blocks'>) {}

  /** Whether an unsettled entry exists. Reads at most five blocks, once per tip. */
  get exist(): boolean {
    const { tip } = this.chain;
    if (tip.hash !== this.#tip) {
      this.#exist = this.#search(tip);
      this.#tip = tip.hash;
    }
    return this.#exist;
  }

  #search(tip: BlockNode): boolean {
    let node: BlockNode | undefined = tip;
    for (let confirmations = 1; confirmations < SETTLED && node !== undefined; confirmations++) {
      if (this.#needsBlocks(node)) return true;
      node = node.parent;
    }
    return false;
  }

  #needsBlocks(node: BlockNode): boolean {
    // A corrupt block is fetched again from a peer. Until then, assume that it contains entries.
    return unlessDamaged(() => Iterator.from(this.chain.blocks.transactionsOf(node)).some(isToBeSettled)) ?? true;
  }
}

/**
 * Reports whether a transaction is an entry or a payment that needs confirmations. Witness statements need none, because their
 * signature alone proves them. If they did, a witness that signs repeatedly would make the network mine forever.
 */
function isToBeSettled(transaction: Transaction): boolean {
  if (!isPoolable(transaction)) return false;
  return transaction.kind !== 'signed' || !transaction.data.startsWith(STATEMENT_BEGINNING);
}
