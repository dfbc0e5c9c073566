import type { BlockNode } from '../../../../consensus/block-tree.js';
import { ByteReader } from '../../../../consensus/codec.js';
import { HEADER_BYTES } from '../../../../consensus/header.js';
import { checkpointText } from '../../../consensus/proofs/log/checkpoint.js';
import { appendHashes, leafHashes, treeRoot } from '../../../consensus/proofs/log/log-tree.js';
import { skipTransaction } from '../../../../consensus/transaction.js';
import type { ChainService } from '../../../../node/core/chain/chain.service.js';
import { activeAncestor } from '../../../../node/core/chain/rest/active-ancestor.js';
import type { LogStore } from './log.store.js';

/** One call of `grow` appends whole blocks until it has added at least this many bytes of leaves. */
const STEP_BYTES = 256 * 1024;

/**
 * Presents the chain as a transparency log. Each block contributes one leaf per entry, then one leaf with its coinbase
 * and header. Because the headers are included, a root of the log identifies exactly one block.
 */
export class ChainLog {
  #last: BlockNode | undefined;

  constructor(
    private readonly chain: ChainService,
    readonly store: LogStore,
  ) {
    const hash = store.lastBlock();
    this.#last = hash === undefined ? undefined : chain.node(hash);
  }

  /** Height of the last block in the log, or -1 if the log is empty. */
  get height(): number {
    return this.#last?.height ?? -1;
  }

  get size(): number {
    return this.store.sizeAt(this.height);
  }

  sizeAt(height: number): number {
    return this.store.sizeAt(height);
  }

  /**
   * Whether the log's last block is no longer in the active chain. This happens when operators switch branches to
   * resolve conflicting final blocks.
   */
  get isOffActiveChain(): boolean {
    return this.#last !== undefined && !this.chain.isActive(this.#last);
  }

  /**
   * Appends a bounded number of blocks of the active chain, up to height `to`.
   * @throws a storage error, in which case nothing has changed.
   */
  grow(to: number): void {
    const { chain, store } = this;
    let last = this.#last && activeAncestor(chain, this.#last);
    const from = last?.height ?? -1;
    store.transact(() => {
      const size = store.sizeAt(from);
      if (this.isOffActiveChain) store.dropSignedAbove(size);
      const leaves: Buffer[] = [];
      for (let height = from + 1, bytes = 0; height <= to && bytes < STEP_BYTES; height++) {
        for (const leaf of this.leavesAt(height)) {
          leaves.push(leaf);
          bytes += leaf.length;
        }
        store.setSize(height, size + leaves.length);
        last = chain.nodeAt(height);
      }
      appendHashes(store, size, leafHashes(leaves));
      store.setLastBlock(last!.hash);
    }, 'soon');
    this.#last = last;
  }

  /** Returns the checkpoint text that members sign for the log at this size. */
  textAt(size: number): string {
    const { network: name, genesis } = this.chain.params;
    return checkpointText({ name, genesis: genesis.hash }, size, treeRoot(this.store, size));
  }

  leavesAt(height: number): Buffer[] {
    const { hash } = this.chain.nodeAt(height)!;
    const reader = new ByteReader(this.chain.blocks.cachedBytesOf(hash)!, 'bad-blk-encoding');
    const header = reader.bytes(HEADER_BYTES);
    const count = reader.varint();
    const [coinbase, ...entries] =
      this.chain.blocks.recent(hash)?.lengths.map((length) => reader.bytes(length)) ??
      Array.from({ length: count }, () => skipTransaction(reader));
    return [...entries, Buffer.concat([coinbase!, header])];
  }

  /** Returns the height of the block that contains the leaf with this index. */
  heightOf(index: number): number {
    let [low, high] = [0, this.height];
    while (low < high) {
      const middle = Math.floor((low + high) / 2);
      if (this.store.sizeAt(middle) > index) high = middle;
      else low = middle + 1;
    }
    return low;
  }
}
