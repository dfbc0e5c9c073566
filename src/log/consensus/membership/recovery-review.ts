// Compares a recovery plan with one node's state, and amends the plan with information that only this node has.
import { locatorHeights, type BlockNode } from '../../../consensus/block-tree.js';
import type { Hash } from '../../../consensus/codec.js';
import type { VotedChain } from './finality.js';
import { RecoveryError, locateBlock, type RecoveryPlan } from './recovery-plan.js';
import { hasSameMembers, inForce, type ListVersions, type Version } from './version.js';

export interface NodeKnowledge {
  readonly chain: Pick<VotedChain, 'node' | 'contains'>;
  readonly versions: ListVersions;
  /** The node's highest final block. It may be missing from the chain if the node was restored from a backup. */
  readonly final: Hash;
  readonly hasContradiction: boolean;
  /** Whether the node has counted votes under its version 0. If not, version 0 merely reflects its members.txt. */
  readonly isPinned: boolean;
}

export type Amendment = 'later-versions' | 'abandoned-versions' | 'other-list' | 'higher-final-block';

export interface Amended {
  /** The resulting plan. Any amendment removes all signatures. */
  readonly plan: RecoveryPlan;
  readonly amendments: readonly Amendment[];
}

/** Returns this node's versions that the plan lists neither as kept nor as abandoned. */
export function versionsMissingFrom(plan: RecoveryPlan, versions: ListVersions): Version[] {
  const known = new Set([...plan.versions, ...plan.abandoned].map(({ id }) => id));
  return versions.filter(({ id }) => !known.has(id));
}

/** @throws RecoveryError if the plan is for another network, is outdated, or contradicts this node's blocks. */
export function checkApplies(plan: RecoveryPlan, { chain, versions }: NodeKnowledge): void {
  const [planned, own] = [plan.versions[0].id, versions[0].id];
  if (planned !== own) {
    throw new RecoveryError(`the plan is for another network: its genesis is ${planned}, and this node's is ${own}`);
  }
  const later = versionsMissingFrom(plan, versions).find(({ recovery, time }) => recovery && time >= plan.time);
  if (later !== undefined) {
    throw new RecoveryError(`the plan is older than the recovery that this node installed as version ${later.number}`);
  }
  const { start } = plan;
  const block = chain.node(start.block.hash);
  const child = start.kind === 'before' ? chain.node(start.droppedChild) : undefined;
  if ((block && block.height !== start.block.height) || (child && child.parent?.hash !== start.block.hash)) {
    throw new RecoveryError("the plan's first block does not match this node's chain: make a new plan");
  }
  const barred = plan.versions.flatMap(({ recovery }) => chain.node(recovery?.droppedChild ?? '') ?? []);
  if (block !== undefined && barred.some((first) => chain.contains(block, first))) {
    throw new RecoveryError(`block ${block.height} is on a branch that an earlier recovery barred: choose another`);
  }
}

/** @throws RecoveryError if no amendment can make the plan valid for this node. */
export function amend(original: RecoveryPlan, node: NodeKnowledge): Amended {
  checkApplies(original, node);
  const amendments: Amendment[] = [];
  let plan = original;
  const change = (amendment: Amendment, fields: Partial<RecoveryPlan>): void => {
    amendments.push(amendment);
    plan = { ...plan, ...fields, signatures: [] };
  };
  const missing = versionsMissingFrom(plan, node.versions);
  if (missing[0] !== undefined) {
    if (isContinuedBy(plan, missing[0], node)) {
      change('later-versions', { versions: node.versions, file: [], otherLists: [] });
    } else change('abandoned-versions', { abandoned: [...plan.abandoned, ...missing] });
  }
  if (hasOtherVersionZero(plan, node)) {
    change('other-list', { otherLists: [...plan.otherLists, node.versions[0].members] });
  }
  const higher = plan.start.kind === 'highest-final' ? higherFinalBlock(plan, node) : undefined;
  if (higher !== undefined) {
    change('higher-final-block', { start: { kind: 'highest-final', block: locateBlock(higher) } });
  }
  return { plan, amendments };
}

/**
 * Reports whether the plan should adopt `next`, a version that only this node has. A change of members stays in force
 * unless it happened on a different branch than the one the operators chose.
 */
function isContinuedBy({ versions, start }: RecoveryPlan, next: Version, { chain }: NodeKnowledge): boolean {
  if (next.after !== inForce(versions).id || next.recovery !== undefined) return false;
  const handover = chain.node(next.block);
  if (start.kind !== 'at' || handover === undefined) return true;
  const chosen = chain.node(start.block.hash);
  return chosen !== undefined && (chain.contains(chosen, handover) || chain.contains(handover, chosen));
}

function hasOtherVersionZero(plan: RecoveryPlan, { versions, isPinned }: NodeKnowledge): boolean {
  if (plan.versions.length > 1 || versions.length > 1 || !isPinned) return false;
  return ![plan.versions[0].members, ...plan.otherLists].some((list) => hasSameMembers(list, versions[0].members));
}

/** @throws RecoveryError if starting at the highest final block would lose a final block. */
function higherFinalBlock({ start }: RecoveryPlan, node: NodeKnowledge): BlockNode | undefined {
  const { chain } = node;
  const conflict = new RecoveryError(
    'two final blocks contradict each other: agree on a branch, and make a plan with --at',
  );
  if (node.hasContradiction) throw conflict;
  const [planned, own] = [chain.node(start.block.hash), chain.node(node.final)];
  if (own === undefined) {
    if (planned === undefined) return undefined;
    throw new RecoveryError(
      `this node lacks its final block ${node.final}: restore a newer backup, or make a plan with --at`,
    );
  }
  if (planned === undefined) {
    const ancestor = start.block.locator[locatorHeights(start.block.height).indexOf(own.height) - 1];
    if (own.height < start.block.height && (ancestor ?? own.hash) === own.hash) return undefined;
    throw conflict;
  }
  if (chain.contains(planned, own)) return undefined;
  if (chain.contains(own, planned)) return own;
  throw conflict;
}
