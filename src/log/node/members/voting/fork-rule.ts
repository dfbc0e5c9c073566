import type { BlockNode } from '../../../../consensus/block-tree.js';
import type { Finality, VotedChain } from '../../../consensus/membership/finality.js';
import type { ForkRule } from '../../../../consensus/fork-choice.js';
import type { ListVersions } from '../../../consensus/membership/version.js';
import type { SignedVote } from '../../../consensus/membership/vote.js';
import type { ChainService } from '../../../../node/core/chain/chain.service.js';
import type { ApprovalScan } from '../list/approval-scan.js';
import type { ProposerRule } from '../proposer/proposer-rule.js';
import type { PastVotes } from '../record/past-votes.store.js';

/** Returns the stored blocks that a recovery has barred. Nodes must not follow a branch that contains one of them. */
export function barredBlocks(chain: ChainService, versions: ListVersions): BlockNode[] {
  const hashes = versions.flatMap(({ recovery }) => recovery?.droppedChild ?? []);
  return hashes.flatMap((hash) => chain.node(hash) ?? []);
}

/**
 * Returns the last final block of an earlier list version. A node that was offline can learn of a new version before it
 * has that version's first block. Until then, it uses this block as its final block.
 */
export function earlierFinalBlock(chain: ChainService, versions: ListVersions, pastVotes: PastVotes): BlockNode {
  // Ignore the versions before the last recovery, because the recovery may have abandoned their final blocks.
  const lastRecovery = versions.findLastIndex(({ recovery }) => recovery !== undefined);
  const hashes = pastVotes.finalBlocksIn(versions.slice(Math.max(0, lastRecovery)).map(({ id }) => id));
  const blocks = hashes.flatMap((hash) => chain.node(hash) ?? []);
  return blocks.toSorted((one, other) => other.height - one.height)[0] ?? chain.genesis;
}

/**
 * Returns the fork choice rule for a network with members. A branch that a recovery has barred always loses. Between
 * other branches the certificates decide, then the proposer rule, and then chain work.
 * @param rule returns the proposer rule while it is on.
 */
export function forkRuleOf(
  chain: ChainService,
  versions: ListVersions,
  finality: Finality<SignedVote>,
  final: () => BlockNode,
  rule: () => ProposerRule | undefined,
): ForkRule {
  const isBarred = (tip: BlockNode): boolean =>
    barredBlocks(chain, versions).some((block) => chain.contains(tip, block));
  const isBetter = (candidate: BlockNode, tip: BlockNode): boolean => {
    // While the node lacks the first block of its version, the votes cannot decide. Prefer the branch that contains the
    // last final block that the node has.
    if (chain.node(finality.final.hash) === undefined) {
      const keepsFinal = chain.contains(candidate, final());
      if (keepsFinal !== chain.contains(tip, final())) return keepsFinal;
    }
    const ranking = finality.decides(candidate, tip) === undefined ? rule() : undefined;
    const lead = ranking === undefined ? 0 : ranking.rankOf(candidate) - ranking.rankOf(tip);
    return lead === 0 ? finality.isBetter(candidate, tip) : lead > 0;
  };
  return {
    isBetter: (candidate, tip) => !isBarred(candidate) && (isBarred(tip) || isBetter(candidate, tip)),
    isDecided: (candidate, tip) => finality.decides(candidate, tip) === 'one',
    final,
    // A recovery may bar the only branch on the final block, and the proposer rule all those on the certified block.
    innerCandidates: () => [final(), chain.node(finality.certified.hash) ?? []].flat(),
  };
}

/**
 * Returns the part of the chain that a member may vote for, which excludes blocks past the handover block and blocks
 * dated in the future.
 */
export function votablePartOf(chain: ChainService, scan: ApprovalScan): VotedChain {
  return {
    get tip() {
      const timely = chain.branches.fromFuture?.parent ?? chain.tip;
      const read = scan.position ?? chain.genesis;
      return read.height < timely.height ? read : timely;
    },
    node: (hash) => chain.node(hash),
    contains: (block, ancestor) => chain.contains(block, ancestor),
  };
}
