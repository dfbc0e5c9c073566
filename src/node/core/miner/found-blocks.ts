import { setImmediate as nextTurn } from 'node:timers/promises';
import type { ChainService } from '../chain/chain.service.js';
import type { Clock } from '../../base/common/clock.js';
import { TransientFault } from '../../base/common/faults.js';
import type { Block } from '../../../consensus/block.js';
import type { BlockNode } from '../../../consensus/block-tree.js';
import type { Hash } from '../../../consensus/codec.js';
import { RuleError } from '../../../consensus/rule-error.js';
import { SteppedWork } from '../../../consensus/steps.js';
import type { VerifiedBlock } from '../../../consensus/verify-block.js';
import { isStorageFull } from '../../base/storage/storage-errors.js';
import type { SearchEnd, SearchStarted } from './miner.events.js';
import type { MinerMetrics } from './reports/miner.metrics.js';

/**
 * Validating or storing a block with more transactions than this takes tens of milliseconds. `submit` therefore yields
 * to the event loop before it validates such a block and after it stores it.
 */
const BIG_BLOCK_TRANSACTIONS = 1_000;

interface FoundBlocksDeps {
  readonly chain: ChainService;
  readonly clock: Pick<Clock, 'nowMs'>;
  readonly metrics: Pick<MinerMetrics, 'blocksMined' | 'blocksLost'>;
  /** Called when a block has been validated and is about to be stored. */
  readonly sealed: (block: VerifiedBlock) => void;
  /** Called when a block has become the tip. */
  readonly stored: (node: BlockNode, search: SearchStarted) => void;
  /** Called when a block that was kept for a retry is dropped. */
  readonly dropped: (search: SearchStarted, end: 'stale' | 'halted') => void;
}

interface KeptBlock {
  readonly block: VerifiedBlock;
  /** When the block was found, in milliseconds since the Unix epoch. No peer can have had it earlier. */
  readonly foundMs: number;
  readonly search: SearchStarted;
}

/**
 * Submits this node's blocks to the chain, through the same validation as any other block. A block that cannot be
 * stored because of a temporary fault (another program's lock, a full disk) is kept for a retry.
 */
export class FoundBlocks {
  readonly #deps: FoundBlocksDeps;
  #kept: KeptBlock | undefined;
  /**
   * Whether the last attempt to store a block succeeded. Normally a block is sent to peers before it is stored. After a
   * failure it is stored first, so that peers do not receive many blocks with the same parent.
   */
  #isStoring = true;
  #isStopped = false;
  /** The last block that this node has tried to store. It is set before the chain announces that block. */
  lastHash: Hash | undefined;

  constructor(deps: FoundBlocksDeps) {
    this.#deps = deps;
  }

  /** Whether a block is waiting for a retry. */
  get hasKeptBlock(): boolean {
    return this.#kept !== undefined;
  }

  /**
   * Validates and stores a block. Resolves with the outcome of its search.
   * @throws (by rejecting) RuleError if the chain rejects the block, or the error that prevented storing it.
   */
  async submit(sealed: Block, search: SearchStarted): Promise<Extract<SearchEnd, 'found' | 'stale' | 'halted'>> {
    if (this.#countIfStale(search)) return 'stale';
    const foundMs = this.#deps.clock.nowMs();
    const isBig = sealed.transactions.length > BIG_BLOCK_TRANSACTIONS;
    if (isBig) await nextTurn();
    const block = await this.#verify(sealed);
    if (this.#isStopped) return 'halted';
    if (this.#countIfStale(search)) return 'stale';
    if (this.#isStoring) {
      this.#countIfLost(() => this.#deps.chain.validateOnTip(block));
      this.#deps.sealed(block);
      // Yield so that the block is sent to peers now, because nothing can be sent while the database commits it.
      await nextTurn();
      // The database may be closed by now. After a restart, the node gets the block from its peers.
      if (this.#isStopped) return 'halted';
    }
    // Peers may already be building on the block, so it is stored even if the tip has changed.
    const end = this.#store({ block, foundMs, search });
    if (isBig) await nextTurn();
    return end;
  }

  /**
   * Tries again to store the kept block.
   * @throws as `submit`
   */
  retry(): void {
    if (this.#kept === undefined) return;
    const { search } = this.#kept;
    if (this.#store(this.#kept) === 'stale') this.#deps.dropped(search, 'stale');
  }

  /** Drops the kept block and any block that is not stored yet. */
  stop(): void {
    this.#isStopped = true;
    if (this.#kept === undefined) return;
    const { search } = this.#kept;
    this.#kept = undefined;
    this.#deps.dropped(search, 'halted');
  }

  async #verify(sealed: Block): Promise<VerifiedBlock> {
    try {
      return await new SteppedWork(this.#deps.chain.verifyInSteps(sealed)).finish(nextTurn);
    } catch (error) {
      this.#countLost(error);
      throw error;
    }
  }

  /**
   * Stores the block. If that fails because of a temporary fault, keeps the block for a retry and rethrows. Returns
   * 'stale' if the block was stored but a competing block is on the active chain.
   */
  #store(found: KeptBlock): 'found' | 'stale' {
    const { chain, metrics, stored } = this.#deps;
    const { block, foundMs, search } = found;
    this.lastHash = block.hash;
    try {
      // A peer may already have sent the block back, which counts as success.
      chain.accept(block, { receivedMs: [foundMs] });
    } catch (error) {
      this.#isStoring = false;
      this.#kept = error instanceof TransientFault || isStorageFull(error) ? found : undefined;
      if (this.#kept === undefined) this.#countLost(error);
      throw error;
    }
    this.#isStoring = true;
    this.#kept = undefined;
    const node = chain.node(block.hash)!;
    if (!chain.isActive(node)) {
      metrics.blocksLost.inc({ reason: 'stale' });
      return 'stale';
    }
    metrics.blocksMined.inc();
    stored(node, search);
    return 'found';
  }

  /** Reports whether the tip has changed since the search began, and counts the block as lost if so. */
  #countIfStale({ parent }: SearchStarted): boolean {
    if (parent === this.#deps.chain.tip) return false;
    this.#deps.metrics.blocksLost.inc({ reason: 'stale' });
    return true;
  }

  /** Calls `work`, and counts the block as lost if it throws. */
  #countIfLost<T>(work: () => T): T {
    try {
      return work();
    } catch (error) {
      this.#countLost(error);
      throw error;
    }
  }

  #countLost(error: unknown): void {
    this.#deps.metrics.blocksLost.inc({ reason: error instanceof RuleError ? 'refused' : 'fault' });
  }
}
