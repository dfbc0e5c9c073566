// Decides what becomes of a new block: it extends the chain, waits on a side branch, causes a reorganisation, waits for
// its parent as an orphan, or is rejected. This runs inside the database transaction of ChainService.acceptBatch.
import type { Clock } from '../../base/common/time/clock.js';
import { linkHeader, type BlockNode } from '../../../consensus/block-tree.js';
import type { Hash } from '../../../consensus/codec.js';
import { planReorg } from '../../../consensus/fork-choice.js';
import { RuleError } from '../../../consensus/rule-error.js';
import type { Ledger } from '../coins/ledger.js';
import type { BlockValidator } from './block-validator.js';
import type { BranchSwitcher } from './branches/branch-switcher.js';
import type { AcceptOutcome } from './chain.events.js';
import type { Draft, StoredOutcome } from './draft.js';
import type { ArrivedBlock, OrphanPool } from './orphan-pool.js';
import type { ChainStore } from './store/chain.store.js';

export class BlockProcessor {
  constructor(
    private readonly validator: BlockValidator,
    private readonly orphans: OrphanPool,
    private readonly store: ChainStore,
    private readonly ledger: Ledger | undefined,
    private readonly branches: BranchSwitcher,
    private readonly clock: Clock,
  ) {}

  /**
   * Connects a block, and then the orphans that waited for it. A RuleError is returned instead of thrown, so that the
   * transaction still commits the earlier blocks and the record that this one is invalid.
   */
  processBlock(arrived: ArrivedBlock, draft: Draft): AcceptOutcome | RuleError {
    const result = this.#connectBlock(arrived, draft);
    if (isDecided(result)) this.#adoptOrphans(arrived.block.hash, draft);
    return result;
  }

  #connectBlock(arrived: ArrivedBlock, draft: Draft): AcceptOutcome | RuleError {
    const { block } = arrived;
    try {
      if (draft.node(block.hash) !== undefined) return { kind: 'duplicate' };
      this.validator.checkNotKnownInvalid(block.hash);

      const parent = draft.node(block.header.previousHash);
      if (parent === undefined) return this.#keepAsOrphan(arrived, draft);

      const ledgerRows = this.validator.checkInBranch(block, parent, draft);
      const node = this.#storeBlock(arrived, parent);
      if (ledgerRows !== undefined) this.ledger?.save(node, ledgerRows);
      // A node may have an own rule, stricter than the network's, as in a soft fork (branches/own-rule.ts). A block
      // that breaks it, or builds on one that does, stays a side block. Without such a rule, every block is allowed.
      const isAllowed = this.branches.own.admit(node, block.transactions);
      const outcome: StoredOutcome = isAllowed ? this.#chooseTip(node, draft.tip) : { kind: 'side', node };
      draft.add(block, outcome);
      return outcome;
    } catch (error) {
      return this.validator.reject(block, error);
    }
  }

  #keepAsOrphan(arrived: ArrivedBlock, draft: Draft): AcceptOutcome {
    const { block, receivedMs } = arrived;
    this.validator.checkParentNotInvalid(block.header);
    if (!this.orphans.has(block.hash)) draft.orphaned.push(arrived);
    this.orphans.add(block, receivedMs, this.clock.monotonicMs());
    return { kind: 'orphan', missing: this.orphans.missingAncestor(block) };
  }

  /** Every valid block is stored, because a branch that is behind now may win later. */
  #storeBlock({ block, receivedMs }: ArrivedBlock, parent: BlockNode): BlockNode {
    const node = linkHeader(block.hash, block.header, parent, this.store.nextId());
    this.store.saveBlock(block, node, receivedMs);
    return node;
  }

  /**
   * Fork choice. A block on another branch becomes the tip only if that branch has more chain work, which is the sum of
   * the work of its blocks. A block's work is the number of hashes that it takes, on average, to meet its target. On a
   * tie, the tip that was seen first stays. Draft.tipChange() shows what a reorganisation changes.
   */
  #chooseTip(node: BlockNode, tip: BlockNode): StoredOutcome {
    if (node.parent === tip) return { kind: 'extended', node };
    // By default this is `node.chainWork > tip.chainWork` (isBetterTip in consensus/fork-choice.ts). A network with
    // members replaces that rule, and an operator can limit a reorganisation's depth, which is measured from the tip.
    if (!this.branches.isPreferred(node, tip)) return { kind: 'side', node };
    this.branches.resetDepthGuard();
    return { kind: 'reorganised', node, depth: planReorg(tip, node).disconnect.length };
  }

  /**
   * Connects the orphans that waited for a block, then their children, and so on. If the block was invalid, they are
   * rejected in turn. The loop also visits the hashes that it appends.
   */
  #adoptOrphans(hash: Hash, draft: Draft): void {
    const parents = [hash];
    for (const parent of parents) {
      for (const orphan of this.orphans.childrenOf(parent)) {
        draft.adopted.push(orphan.block.hash);
        if (isDecided(this.#connectBlock(orphan, draft))) parents.push(orphan.block.hash);
      }
    }
  }
}

/** Reports whether the block is now stored or known to be invalid, so that its children can be validated. */
function isDecided(result: AcceptOutcome | RuleError): boolean {
  return result instanceof RuleError ? result.invalidatesBlock : result.kind !== 'orphan';
}
