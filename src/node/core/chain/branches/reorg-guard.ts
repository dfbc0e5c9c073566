import { findForkPoint, type BlockNode } from '../../../../consensus/block-tree.js';
import type { ChainReporter } from '../reports/chain-reporter.js';

/** Refuses branches that would disconnect more than max_reorg_depth blocks, however much work they have. */
export class ReorgGuard {
  /**
   * Tips of the branches refused so far. As the active chain grows, switching to one of them would disconnect even more
   * blocks, so they stay refused.
   */
  readonly #refused = new Set<BlockNode>();

  constructor(
    private readonly maxDepth: number | undefined,
    private readonly reports: ChainReporter,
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
    this.reports.branchTooDeep(node, fork, depth, this.maxDepth);
    return false;
  }

  /**
   * Forgets all refusals. Call this when the tip switches branches, because reorganisation depths are measured from the
   * tip.
   */
  reset(): void {
    this.#refused.clear();
    this.reports.refusedBranch = this.reports.pinnedBlockConflict = undefined;
  }
}
