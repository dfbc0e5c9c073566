// The steps of `minichain member recover`. Each step works on a stopped node, and only `installRecovery` modifies the
// node.
import { list } from '../../../../common/text/words.js';
import type { BlockNode } from '../../../../consensus/block-tree.js';
import { RecoveryError, checkSignatures, missingSigners } from '../../../consensus/membership/recovery-plan.js';
import {
  locateBlock,
  recoveredVersion,
  recoveryBytes,
  unknownKeys,
} from '../../../consensus/membership/recovery-plan.js';
import type { RecoveryPlan, RecoveryStart } from '../../../consensus/membership/recovery-plan.js';
import {
  amend,
  checkApplies,
  versionsMissingFrom,
  type Amended,
} from '../../../consensus/membership/recovery-review.js';
import { hasKey, inForce, lastRecoveryTime } from '../../../consensus/membership/version.js';
import type { ListedMember, Version } from '../../../consensus/membership/version.js';
import { nowSeconds, systemClock } from '../../../../node/base/common/time/clock.js';
import type { NodeConfig } from '../../../../node/base/config/node-config.js';
import type { LoadingReport } from '../../../../node/core/chain/loading/load-incrementally.js';
import { lossesOf, type Losses } from './losses.js';
import { ownKeyOf, withStoppedNode, type StoppedNode } from './stopped-node.js';

export type { LoadingReport };

export interface RecoveryRequest {
  /**
   * `at` and `before` each name a block, by a height in the active chain or by the hash of any stored block. If neither
   * is set, the recovery starts at the highest final block.
   */
  readonly at?: string | undefined;
  readonly before?: string | undefined;
  readonly without?: readonly string[] | undefined;
  readonly add?: readonly ListedMember[] | undefined;
}

/** A plan as one node would sign it, and its consequences for that node. */
export interface Review extends Amended {
  readonly losses: Losses;
  /**
   * Member list versions and keys in the plan that this node does not know. The node cannot verify them and has to
   * trust the plan's author.
   */
  readonly unknownVersions: readonly Version[];
  readonly unknownKeys: readonly ListedMember[];
  /**
   * The member name that the plan's new member list gives to this node's key, or undefined if the key is not in that
   * list.
   */
  readonly signer: string | undefined;
}

export type Installation = { readonly kind: 'installed'; readonly losses: Losses } | { readonly kind: 'unchanged' };

/**
 * Creates an unsigned plan.
 * @param time seconds since the epoch.
 * @throws RecoveryError, DataDirInUseError
 */
export function planRecovery(
  config: NodeConfig,
  request: RecoveryRequest,
  time: number = nowSeconds(systemClock),
  report?: LoadingReport,
): Promise<RecoveryPlan> {
  return withStoppedNode(config, { mayBeNew: false, report }, (node) => {
    const { without = [], add = [] } = request;
    const { members, number } = inForce(node.versions);
    const names = members.map(({ name }) => name);
    const unknown = without.find((name) => !names.includes(name));
    if (unknown !== undefined) throw new RecoveryError(`${unknown} is not a member: the list has ${list(names)}`);
    const plan: RecoveryPlan = {
      // Recoveries are ordered by time, so this plan's time must be later than the previous recovery's even if a clock
      // was wrong.
      time: Math.max(time, lastRecoveryTime(node.versions) + 1),
      start: startOf(node, request),
      without: [...new Set(without)],
      add,
      versions: node.versions,
      file: number === 0 ? node.file : [],
      otherLists: [],
      abandoned: [],
      signatures: [],
    };
    const first = node.chain.node(plan.start.block.hash);
    if (first !== undefined && first.time > time + node.chain.params.maxFutureSeconds) {
      throw new RecoveryError(
        `block ${first.height} is from the future, so no block could follow it: give --before the first such block`,
      );
    }
    return review(config, node, plan).plan;
  });
}

/** @throws RecoveryError, DataDirInUseError */
export function reviewRecovery(config: NodeConfig, original: RecoveryPlan, report?: LoadingReport): Promise<Review> {
  return withStoppedNode(config, { mayBeNew: isAdded(config, original), report }, async (node) => {
    const reviewed = review(config, node, original);
    return { ...reviewed, losses: await lossesOf(node.chain, node.final, reviewed.plan.start, report) };
  });
}

/**
 * Amends the plan with anything that only this node knows, and signs it if the node's key is in the new list.
 * @throws RecoveryError, DataDirInUseError
 */
export function signRecovery(
  config: NodeConfig,
  original: RecoveryPlan,
  report?: LoadingReport,
): Promise<RecoveryPlan> {
  return withStoppedNode(config, { mayBeNew: isAdded(config, original), report }, (node) => {
    const { plan, signer } = review(config, node, original);
    const [privateKey, key] = [config.members.key, ownKeyOf(config)];
    if (signer === undefined || privateKey === undefined || key === undefined) return plan;
    const signature = Buffer.from(privateKey.sign(recoveryBytes(plan, node.final))).toString('hex');
    const others = plan.signatures.filter((other) => other.key !== key);
    return { ...plan, signatures: [...others, { key, final: node.final, signature }] };
  });
}

/**
 * Installs a fully signed plan. Calling it again completes an interrupted installation.
 * @throws RecoveryError, DataDirInUseError
 */
export async function installRecovery(
  config: NodeConfig,
  plan: RecoveryPlan,
  report?: LoadingReport,
): Promise<Installation> {
  checkSignatures(plan);
  const missing = missingSigners(plan).map(({ name }) => name);
  if (missing.length > 0) {
    throw new RecoveryError(`the plan lacks the signature of ${list(missing)}: run --sign there first`);
  }
  const version = recoveredVersion(plan);
  return withStoppedNode(config, { mayBeNew: isAdded(config, plan), report }, async (node): Promise<Installation> => {
    if (node.unfinishedInstall !== version.id) {
      if (isInstalled(node, version)) return { kind: 'unchanged' };
      checkIsCurrent(config, node, plan);
    }
    const losses = await lossesOf(node.chain, node.final, plan.start, report);
    node.install([...plan.versions, version]);
    return { kind: 'installed', losses };
  });
}

function review(config: NodeConfig, node: StoppedNode, original: RecoveryPlan): Omit<Review, 'losses'> {
  checkSignatures(original);
  if (isInstalled(node, recoveredVersion(original)))
    throw new RecoveryError('this node has already installed the plan');
  const { plan, amendments } = amend(original, node);
  const isUnknown = ({ id }: Version): boolean => !node.versions.some((version) => version.id === id);
  return {
    plan,
    amendments,
    unknownVersions: [...plan.versions, ...plan.abandoned].filter(isUnknown),
    unknownKeys: unknownKeys(plan, node.versions, node.file).filter(({ key }) => key !== ownKeyOf(config)),
    signer: recoveredVersion(plan).members.find(({ key }) => key === ownKeyOf(config))?.name,
  };
}

/** @throws RecoveryError if the node's member list or final block has changed since the plan was signed. */
function checkIsCurrent(config: NodeConfig, node: StoppedNode, plan: RecoveryPlan): void {
  checkApplies(plan, node);
  const missing = versionsMissingFrom(plan, node.versions).at(-1);
  if (missing !== undefined) {
    throw new RecoveryError(
      `the plan is older than this node's version ${missing.number} of the member list: amend it with --sign here`,
    );
  }
  const own = plan.signatures.find(({ key }) => key === ownKeyOf(config));
  if (own !== undefined && own.final !== node.final) {
    throw new RecoveryError("the plan is older than this node's final block: review it with --sign here again");
  }
}

function isInstalled({ versions }: StoppedNode, version: Version): boolean {
  return versions[version.number]?.id === version.id;
}

/**
 * Reports whether the plan adds this node's key. In that case the node may never have run, and may have no database.
 */
function isAdded(config: NodeConfig, { add }: RecoveryPlan): boolean {
  return hasKey(add, ownKeyOf(config) ?? '');
}

function startOf(node: StoppedNode, { at, before }: RecoveryRequest): RecoveryStart {
  if (at !== undefined) {
    const { chain, versions } = node;
    const [block, handover] = [findBlock(node, at), chain.node(inForce(versions).block)];
    if (handover !== undefined && !chain.contains(block, handover) && !chain.contains(handover, block)) {
      throw new RecoveryError("this node's member list is from another branch: make the plan on the chosen branch");
    }
    return { kind: 'at', block: locateBlock(block) };
  }
  if (before !== undefined) {
    const { hash, parent } = findBlock(node, before);
    if (parent === undefined) throw new RecoveryError('the genesis cannot be dropped: name a later block');
    return { kind: 'before', block: locateBlock(parent), droppedChild: hash };
  }
  const final = node.chain.node(node.final);
  if (final !== undefined) return { kind: 'highest-final', block: locateBlock(final) };
  throw new RecoveryError(
    `this node lacks its final block ${node.final}: make the plan on another node, or choose a block with --at`,
  );
}

function findBlock({ chain }: StoppedNode, name: string): BlockNode {
  const isHash = /^[\da-f]{64}$/i.test(name);
  if (!isHash && !/^\d{1,10}$/.test(name)) throw new RecoveryError(`${name} is neither a height nor a full block hash`);
  const block = isHash ? chain.node(name.toLowerCase()) : chain.nodeAt(Number(name));
  if (block !== undefined) return block;
  throw new RecoveryError(`this node has no block ${name}: its chain ends at height ${chain.tip.height}`);
}
