import type { BlockNode } from '../../../consensus/block-tree.js';
import { ByteReader } from '../../../consensus/codec.js';
import { MAX_DATA_BYTES } from '../../../consensus/data-field.js';
import { unlessRuleBroken } from '../../../consensus/rule-error.js';
import { readTransaction, type Transaction } from '../../../consensus/transaction.js';
import type { ChainService } from '../../../node/core/chain/chain.service.js';
import { prefixOf } from '../../../node/core/chain/store/entry-rows.js';
import type { IndexRow } from './history.store.js';

/** Upper bound on the size of an entry: its text plus the other fields of any entry kind. */
const MAX_ENTRY_BYTES = MAX_DATA_BYTES + 256;

/** Reads the transactions that rows of the index point to, for one query. */
export class EntryReader {
  #lastBlock: BlockNode | undefined;
  /** The body of `#lastBlock`, cached once a second row points into that block. */
  #body: Buffer | undefined;

  constructor(private readonly chain: ChainService) {}

  /** @throws BlockDamagedError */
  read(block: BlockNode, row: IndexRow): Transaction | undefined {
    const bytes = this.#bytesAt(block, row.offset);
    const transaction = unlessRuleBroken(() => readTransaction(new ByteReader(bytes, 'bad-txn-encoding')));
    if (transaction !== undefined && prefixOf(transaction.id) === row.idPrefix) return transaction;
    // Either the block or the index row is corrupt. Read the whole block with verification: that throws if the block is
    // corrupt, and otherwise finds the entry by its position.
    return Iterator.from(this.chain.blocks.transactionsOf(block)).find((_, index) => index === row.index);
  }

  #bytesAt(block: BlockNode, offset: number): Buffer {
    if (block !== this.#lastBlock) {
      this.#lastBlock = block;
      this.#body = undefined;
      return this.chain.blocks.uncheckedBytesOf(block, offset, MAX_ENTRY_BYTES);
    }
    this.#body ??= this.chain.blocks.uncheckedBytesOf(block, 0, this.chain.params.maxBlockBytes);
    return this.#body.subarray(offset);
  }
}
