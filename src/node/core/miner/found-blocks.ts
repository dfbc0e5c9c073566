// What happens to a block once its nonce is found: it is checked, announced to the peers and stored. It must pass the
// same rules as a block from a peer. It is stale, and its work is lost, if another block has become the tip first.
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { ChainService } from '../chain/chain.service.js';
import type { Clock } from '../../base/common/time/clock.js';
import type { Block } from '../../../consensus/block.js';
import type { BlockNode } from '../../../consensus/block-tree.js';
import type { Hash } from '../../../consensus/codec.js';
import { RuleError } from '../../../consensus/rule-error.js';
import { SteppedWork } from '../../../consensus/steps.js';
import type { VerifiedBlock } from '../../../consensus/verify-block.js';
import type { SearchEnd, SearchStarted } from './miner.events.js';
import type { MinerMetrics } from './reports/miner.metrics.js';
import { KeptBlock } from './retries/kept-block.js';

/** A larger block takes tens of milliseconds to check or store, so other work gets a turn before and after it. */
const BIG_BLOCK_TRANSACTIONS = 1_000;

/** MinerService supplies these. So does the playground (src/playground), where visitors' phones search for nonces. */
interface FoundBlocksDeps {
  readonly chain: ChainService;
  readonly clock: Clock;
  readonly metrics: Pick<MinerMetrics, 'blocksMined' | 'blocksLost'>;
  /** Sends the block to the peers. */
  readonly announce: (block: VerifiedBlock) => void;
  /** Called when a block has become the tip. */
  readonly stored: (node: BlockNode, search: SearchStarted) => void;
  /** Called when a block that was kept for a retry is dropped. */
  readonly dropped: (search: SearchStarted, end: 'stale' | 'halted') => void;
}

interface Found {
  readonly block: VerifiedBlock;
  /** When the block was found, in milliseconds since the Unix epoch. No peer can have had it earlier. */
  readonly foundMs: number;
  readonly search: SearchStarted;
}

export class FoundBlocks {
  /** Holds a block that could not be stored for now, for example on a full disk, until `retry` stores it. */
  readonly #kept = new KeptBlock<Found>();
  #isStopped = false;
  /** The last block that this node has tried to store. It is set before the chain announces that block. */
  lastHash: Hash | undefined;

  constructor(private readonly deps: FoundBlocksDeps) {}

  /** @throws (by rejecting) RuleError if the chain rejects the block, or the error that prevented storing it. */
  async submit(sealed: Block, search: SearchStarted): Promise<Extract<SearchEnd, 'found' | 'stale' | 'halted'>> {
    if (search.parent !== this.deps.chain.tip) return this.#loseAsStale();
    const foundMs = this.deps.clock.nowMs();
    const isBig = sealed.transactions.length > BIG_BLOCK_TRANSACTIONS;
    if (isBig) await nextTurn();

    const block = await this.#check(sealed);
    if (this.#isStopped) return 'halted';
    if (search.parent !== this.deps.chain.tip || this.#breaksOwnRule(block)) return this.#loseAsStale();

    if (!this.#kept.isStorageFailing) {
      this.#checkOnTip(block);
      this.deps.announce(block);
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

  /** Checks the rules that need only the block itself, such as its proof of work and its Merkle root. */
  async #check(sealed: Block): Promise<VerifiedBlock> {
    try {
      return await new SteppedWork(this.deps.chain.validator.verifyInSteps(sealed)).finish(nextTurn);
    } catch (error) {
      this.#countLost(error);
      throw error;
    }
  }

  /** Checks the rules that depend on the earlier blocks. */
  #checkOnTip(block: VerifiedBlock): void {
    try {
      this.deps.chain.validator.validateOnTip(block);
    } catch (error) {
      this.#countLost(error);
      throw error;
    }
  }

  /** The template obeyed this node's own rule (chain/branches/own-rule.ts), but the rule may have changed since. */
  #breaksOwnRule({ transactions }: VerifiedBlock): boolean {
    const { branches, tip } = this.deps.chain;
    return branches.own.objectionTo(transactions, tip.height + 1) !== undefined;
  }

  /** Returns 'stale' if the block was stored but a competing block is on the active chain. */
  #store(found: Found): 'found' | 'stale' {
    const { chain, metrics, stored } = this.deps;
    const { block, foundMs, search } = found;
    this.lastHash = block.hash;
    try {
      // A peer may already have sent the block back, which counts as success.
      chain.accept(block, { receivedMs: [foundMs] });
    } catch (error) {
      this.#kept.keepIfTemporary(found, error);
      if (!this.hasKeptBlock) this.#countLost(error);
      throw error;
    }
    this.#kept.onStored();
    const node = chain.node(block.hash)!;
    if (!chain.isActive(node)) return this.#loseAsStale();
    metrics.blocksMined.inc();
    stored(node, search);
    return 'found';
  }

  #loseAsStale(): 'stale' {
    this.deps.metrics.blocksLost.inc({ reason: 'stale' });
    return 'stale';
  }

  #countLost(error: unknown): void {
    this.deps.metrics.blocksLost.inc({ reason: error instanceof RuleError ? 'refused' : 'fault' });
  }

  /** Whether a block could not be stored, and is waiting for `retry`. */
  get hasKeptBlock(): boolean {
    return this.#kept.found !== undefined;
  }

  /** @throws as `submit` */
  retry(): void {
    const { found } = this.#kept;
    if (found !== undefined && this.#store(found) === 'stale') this.deps.dropped(found.search, 'stale');
  }

  /** Drops the kept block and any block that is not stored yet. */
  stop(): void {
    this.#isStopped = true;
    const { found } = this.#kept;
    this.#kept.found = undefined;
    if (found !== undefined) this.deps.dropped(found.search, 'halted');
  }
}
