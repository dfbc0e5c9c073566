import { DatabaseDamagedError } from '../../../base/storage/storage-errors.js';
import type { Block } from '../../../../consensus/block.js';
import type { BlockNode } from '../../../../consensus/block-tree.js';
import type { ConsensusParams } from '../../../../consensus/params.js';
import type { VerifiedBlock } from '../../../../consensus/verify-block.js';
import type { ChainEvents } from '../chain.events.js';
import type { ChainReporter } from '../reports/chain-reporter.js';
import { BlockDamagedError } from '../store/block-damaged-error.js';
import type { ChainStore } from '../store/chain.store.js';
import type { ChainState } from '../tree/chain-state.js';
import type { Indexer } from './indexer.js';

/** Stored blocks that were found to be corrupt. Every read of such a block throws until it is repaired. */
export class DamagedBlocks {
  readonly #blocks = new Map<BlockNode, BlockDamagedError>();

  constructor(
    private readonly params: ConsensusParams,
    private readonly store: ChainStore,
    private readonly state: ChainState,
    private readonly indexer: Indexer,
    private readonly events: ChainEvents,
    private readonly reports: ChainReporter,
  ) {}

  get blocks(): ReadonlyMap<BlockNode, BlockDamagedError> {
    return this.#blocks;
  }

  /** Runs a read of the block, unless the block is known to be corrupt. */
  guarded<T>(node: BlockNode, load: () => T): T {
    const known = this.#blocks.get(node);
    if (known !== undefined) throw known;
    return this.recording(load);
  }

  /** Runs a read, and records the corrupt block that it finds, if any. */
  recording<T>(load: () => T): T {
    try {
      return load();
    } catch (error) {
      if (error instanceof BlockDamagedError && !this.#blocks.has(error.node)) this.#record(error);
      throw error;
    }
  }

  /** Replaces a stored block with a fetched copy. Does nothing if the stored block is not known to be corrupt. */
  repair(block: VerifiedBlock): void {
    this.reports.reportingFaults(() => this.#overwrite(block));
    this.indexer.wake();
  }

  /** Repairs the genesis block, which every node can derive without fetching it. */
  repairGenesis(): void {
    this.reports.reportingFaults(() => this.#overwrite(this.params.genesis));
  }

  #overwrite(block: Block): void {
    const node = this.state.node(block.hash);
    if (node === undefined || this.#blocks.get(node)?.isRepairable !== true) return;
    try {
      this.store.transact(() => this.store.repairBlock(block, node));
    } catch (cause) {
      if (!(cause instanceof DatabaseDamagedError)) throw cause;
      this.#record(new BlockDamagedError(node, this.store.file, cause.what, { cause, isRepairable: false }));
      return;
    }
    this.#blocks.delete(node);
    this.reports.log.info({ hash: node.hash, height: node.height }, `Block ${node.height} repaired`);
    this.events.emit('repaired', node);
  }

  #record(error: BlockDamagedError): void {
    this.#blocks.set(error.node, error);
    this.reports.fault(error);
    this.events.emit('damaged', error.node);
  }
}
