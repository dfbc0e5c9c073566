// A recovery plan installs a new version of the member list without a quorum of the old list. Instead, every key of the
// new list must sign the plan.
import { ancestorAt, locatorHeights, type BlockNode } from '../../../consensus/block-tree.js';
import { hashToBytes, type Hash } from '../../../consensus/codec.js';
import { isSignedBy } from '../../../consensus/ed25519.js';
import { sha256 } from '../../../consensus/hash.js';
import type { FileKey } from './member-file.js';
import { everyoneIn, hasKey, hasSameMembers, inForce, isRetired, isWellFormed } from './version.js';
import { readVersion, stolenIn, versionText } from './version.js';
import type { ListVersions, ListedMember, MemberKey, Version } from './version.js';
import { listsBeforeTheLog } from './intent.js';

/** A plan that is invalid, or does not apply to this node. The message says what to do. */
export class RecoveryError extends Error {
  override readonly name = 'RecoveryError';
}

export interface LocatedBlock {
  readonly hash: Hash;
  readonly height: number;
  /**
   * The block's ancestors at the heights of a block locator, so that a node without the block can find the fork point.
   */
  readonly locator: readonly Hash[];
}

/** The block at which voting resumes, and how it was chosen. */
export type RecoveryStart =
  /** The highest block that any signer knows to be final. */
  | { readonly kind: 'highest-final'; readonly block: LocatedBlock }
  | { readonly kind: 'at'; readonly block: LocatedBlock }
  /** `block` is the parent of `droppedChild`. Nodes must not follow the branch that starts at `droppedChild`. */
  | { readonly kind: 'before'; readonly block: LocatedBlock; readonly droppedChild: Hash };

export interface RecoverySignature {
  readonly key: MemberKey;
  /**
   * The signer's final block at the time of signing. The signature does not mean that the member agrees to lose any
   * blocks that become final after this one.
   */
  readonly final: Hash;
  /** 128 hex digits. */
  readonly signature: string;
}

/**
 * A recovery plan. Every node derives the new version of the member list from these fields, so that version cannot
 * contain anything that the plan does not show.
 */
export interface RecoveryPlan {
  /**
   * When the plan was made, in seconds since the epoch. The keys that the plan removes count as retired from this time.
   */
  readonly time: number;
  readonly start: RecoveryStart;
  /** The names that lose their vote. */
  readonly without: readonly string[];
  /** New keys. Each replaces the key of the same name, if there is one. */
  readonly add: readonly ListedMember[];
  /** The versions before the recovery. The members of version 0 are included only if there is no later version. */
  readonly versions: ListVersions;
  /** The keys of members.txt, if version 0 is the last version. */
  readonly file: readonly FileKey[];
  /**
   * If version 0 is the last version: the lists that signers had as their version 0, where these differ from the
   * plan's version 0.
   */
  readonly otherLists: readonly (readonly ListedMember[])[];
  /** The versions of the member list that took effect on branches which the recovery abandons. */
  readonly abandoned: readonly Version[];
  readonly signatures: readonly RecoverySignature[];
}

const DOMAIN = Buffer.from('minichain recovery');

export function locateBlock(block: BlockNode): LocatedBlock {
  const locator: Hash[] = [];
  let ancestor: BlockNode | undefined = block;
  for (const height of locatorHeights(block.height).slice(1)) {
    ancestor = ancestor && ancestorAt(ancestor, height);
    if (ancestor !== undefined) locator.push(ancestor.hash);
  }
  return { hash: block.hash, height: block.height, locator };
}

/** @throws RecoveryError if that version would be invalid. */
export function recoveredVersion(plan: RecoveryPlan): Version {
  const { abandoned, add, file, versions, otherLists, start, time, without } = plan;
  const now = inForce(versions);
  const declared = [...stolenIn(abandoned), ...file.flatMap(({ key, isStolen }) => (isStolen ? key : []))];
  const stolen = declared.filter((key) => !stolenIn(versions).includes(key));
  const used = add.find(({ key }) => hasKey(now.members, key) || isRetired(versions, key) || stolen.includes(key));
  if (used !== undefined) {
    throw new RecoveryError(`the key to add for ${used.name} was used before: make one with \`minichain member key\``);
  }
  const leaving = new Set([...without, ...add.map(({ name }) => name)]);
  const members = [...now.members.filter(({ name, key }) => !leaving.has(name) && !stolen.includes(key)), ...add];
  if (members.length === 0) throw new RecoveryError('no member would remain: keep one, or add a key with --add');
  if (!isWellFormed(members)) throw new RecoveryError('the new list would contain a name or a key twice');
  const early = now.number === 0 ? listsBeforeTheLog(now.members, members, file) : { dated: [], past: [] };
  const dropped = abandoned.flatMap((version) => [...version.past, version.members]);
  const dated = [...early.dated, ...(now.number === 0 ? abandoned.flatMap((version) => version.dated) : [])];
  // Parsing the text again yields the same order and id that every node later reads from disk.
  const version = readVersion(
    versionText({
      number: now.number + 1,
      after: now.id,
      members,
      stolen,
      dated,
      past: [...early.past, ...otherLists, ...dropped].filter((list) => !hasSameMembers(list, members)),
      recovery: { block: start.block.hash, droppedChild: start.kind === 'before' ? start.droppedChild : undefined },
      block: start.block.hash,
      time,
    }),
  );
  if (version === undefined) throw new RecoveryError('the plan contains an invalid name or date');
  return version;
}

/** Returns a hash of the new version and of everything else that signers are shown. */
export function planId(plan: RecoveryPlan): string {
  const { abandoned, add, start, without } = plan;
  const lines = [
    `version ${recoveredVersion(plan).id}`,
    `start ${start.kind} ${start.block.height}`,
    ...start.block.locator.map((hash) => `locator ${hash}`),
    ...without.map((name) => `without ${name}`),
    ...add.map(({ key }) => `add ${key}`),
    ...abandoned.map(({ id }) => `abandoned ${id}`),
  ];
  return sha256(Buffer.from(lines.map((line) => `${line}\n`).join(''))).toString('hex');
}

export function recoveryBytes(plan: RecoveryPlan, final: Hash): Buffer {
  return Buffer.concat([DOMAIN, Buffer.from(planId(plan), 'hex'), hashToBytes(final)]);
}

/** @throws RecoveryError unless every signature is valid and was made by a key of the new list. */
export function checkSignatures(plan: RecoveryPlan): void {
  const { members } = recoveredVersion(plan);
  const isValid = ({ key, final, signature }: RecoverySignature): boolean =>
    hasKey(members, key) &&
    isSignedBy(recoveryBytes(plan, final), Buffer.from(key, 'hex'), Buffer.from(signature, 'hex'));
  if (!plan.signatures.every(isValid)) {
    throw new RecoveryError('the plan was changed after it was signed: get an unchanged copy, or make a new plan');
  }
}

export function missingSigners(plan: RecoveryPlan): ListedMember[] {
  return recoveredVersion(plan).members.filter(({ key }) => !plan.signatures.some((signed) => signed.key === key));
}

/**
 * Returns the plan's keys that the node does not know. A key is known if the node's versions or members.txt list it
 * under the same name.
 */
export function unknownKeys(plan: RecoveryPlan, versions: ListVersions, file: readonly FileKey[]): ListedMember[] {
  const known = [...everyoneIn(versions), ...file];
  const named = everyoneIn([...plan.versions.slice(1), recoveredVersion(plan)]);
  const unknown = named.filter(({ name, key }) => !known.some((other) => other.key === key && other.name === name));
  return [...new Map(unknown.map(({ name, key }) => [`${name} ${key}`, { name, key }])).values()];
}
