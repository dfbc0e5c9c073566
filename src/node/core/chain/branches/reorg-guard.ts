import type { Logger } from '../../../base/common/logger.js';
import { findForkPoint, type BlockNode } from '../../../../consensus/block-tree.js';
import type { RuleError } from '../../../../consensus/rule-error.js';
import type { ChainMetrics } from '../reports/chain.metrics.js';

const MAX_REPORTED = 1_000;

/**
 * Refuses branches that would disconnect more than max_reorg_depth blocks, however much work they have. Also reports
 * each branch that conflicts with a pinned block, once.
 */
export class ReorgGuard {
  /**
   * Tips of the branches refused so far. As the active chain grows, switching to one of them would disconnect even more
   * blocks, so they stay refused.
   */
  readonly #refused = new Set<BlockNode>();
  /** Messages of the pinned block conflicts that have already been reported. */
  readonly #reported = new Set<string>();

  /** Describes the most recent refusal of a branch. Cleared when the tip switches branches. */
  problem: string | undefined;
  /** Like `problem`, but set only by a conflict with a pinned block. */
  pinnedBlockConflict: string | undefined;

  constructor(
    private readonly maxDepth: number | undefined,
    private readonly metrics: Pick<ChainMetrics, 'reorgsRefused'>,
    private readonly log: Logger,
  ) {}

  /**
   * Reports whether the branch that ends at `node` may replace the one that ends at `tip`. A refusal is logged once per
   * branch.
   */
  admit(node: BlockNode, tip: BlockNode): boolean {
    if (this.maxDepth === undefined) return true;
    if (this.#refused.has(node)) return false;
    if (node.parent !== undefined && this.#refused.delete(node.parent)) {
      this.#refused.add(node);
      return false;
    }
    const fork = findForkPoint(tip, node);
    const depth = tip.height - fork.height;
    if (depth <= this.maxDepth) return true;
    this.#refused.add(node);
    this.metrics.reorgsRefused.inc({ reason: 'max_reorg_depth' });
    this.problem = `Branch with more work refused: it would disconnect ${depth} blocks, max_reorg_depth allows ${this.maxDepth}`;
    const facts = {
      hash: node.hash,
      height: node.height,
      forkHeight: fork.height,
      depth,
      maxReorgDepth: this.maxDepth,
    };
    this.log.warn(facts, this.problem);
    return false;
  }

  /**
   * Counts and logs a block or header that differs from the pinned block at its height. The metric label and the
   * message use the word "checkpoint", because blocks are pinned with the setting `blockchain.checkpoints`.
   */
  reportPinnedBlockConflict({ message, data }: RuleError): void {
    if (this.#reported.has(message)) return;
    if (this.#reported.size >= MAX_REPORTED) this.#reported.clear();
    this.#reported.add(message);
    this.metrics.reorgsRefused.inc({ reason: 'checkpoint' });
    this.problem =
      this.pinnedBlockConflict = `Branch refused because of a pinned block (blockchain.checkpoints): ${message}`;
    this.log.warn(data, this.problem);
  }

  /**
   * Forgets all refusals. Call this when the tip switches branches, because reorganisation depths are measured from the
   * tip.
   */
  reset(): void {
    this.#refused.clear();
    this.problem = this.pinnedBlockConflict = undefined;
  }
}
