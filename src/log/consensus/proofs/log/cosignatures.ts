// Checks the signatures of a checkpoint against an export of the member list, or against a plain members.txt.
import { quorumOf } from '../../membership/finality.js';
import { gradeSignatures, gradeWithNeed } from '../../membership/roster.js';
import type { Grade, Signature, Weakness } from '../../membership/roster.js';
import { hasKey, type MemberKey, fingerprintOfKey } from '../../membership/version.js';
import { checkFingerprint, readMemberList, theftsIn, type Thefts, type MemberList } from '../member-list.js';
import { isCosignedBy, isMislabelled, keyOf, keysNamedBy, type Checkpoint, type Cosignature } from './checkpoint.js';
import { ProofError } from '../../../../consensus/proofs/proof-error.js';
import { textOf } from './sentence.js';

export interface CosignatureOptions {
  /** The content of members.txt or of an export. */
  readonly members: Uint8Array | string;
  /** How many members must have signed. If undefined, a quorum is required. */
  readonly need?: number | undefined;
  /** The name or genesis of the network that the checkpoint must belong to. */
  readonly network?: string | undefined;
  /** The fingerprint that the list must have. */
  readonly fingerprint?: string | undefined;
}

export interface Cosigned extends Thefts {
  readonly network: { readonly name: string; readonly genesis: string };
  /**
   * The time by which the entry existed, in seconds since the epoch. It can be wrong only if `needed` members lied or
   * had wrong clocks.
   */
  readonly timeSeconds: number;
  readonly needed: number;
  /**
   * The signers, sorted by name. `key` is the key's fingerprint. `isRetired` means that the key is no longer in force.
   */
  readonly signed: readonly {
    readonly name: string;
    readonly key: string;
    readonly timeSeconds: number;
    readonly isRetired: boolean;
  }[];
  /** One message for each signature that does not count, giving the reason. */
  readonly notCounted: readonly string[];
  readonly grade: Grade;
  /** Undefined unless the grade is weak. */
  readonly weakness: Weakness | undefined;
  /** Fingerprint of the member list. The auditor confirms it with the members. */
  readonly fingerprint: string;
  /**
   * Whether the caller supplied the expected fingerprint of the list. If not, the result is valid only if the members
   * confirm the fingerprint.
   */
  readonly isPinned: boolean;
  /** All keys of the list. Dates are in seconds since the epoch. */
  readonly listed: readonly {
    readonly name: string;
    readonly key: string;
    readonly validAfter: number | undefined;
    readonly validBefore: number | undefined;
    readonly isStolen: boolean;
  }[];
}

type Checked =
  | ({ readonly kind: 'valid'; readonly name: string } & Signature)
  | { readonly kind: 'unknown' | 'stolen' | 'renamed' };

/** These messages name no signer, because anybody can put any name on an unverified signature. */
export const NOT_COUNTED: Readonly<Record<Checked['kind'], string>> = {
  valid: 'a signature is by a retired key',
  unknown: 'a signature is by a key that is not in the list',
  stolen: 'a signature is by a key that was declared stolen',
  renamed: 'a signature is by a key that the list has under another name',
};

/** @throws ProofError unless enough members of the list have signed the checkpoint. */
export function checkCosignatures(checkpoint: Checkpoint, options: CosignatureOptions): Cosigned {
  const { network, signatures, text } = checkpoint;
  const where = `the proof is from network ${network.name} (${network.genesis})`;
  if (![undefined, network.name, network.genesis].includes(options.network)) {
    throw new ProofError('network', `${where}, not from ${options.network}`);
  }
  const list = readMemberList(options.members, network.genesis);
  const isPinned = options.fingerprint !== undefined;
  if (isPinned) checkFingerprint(list.fingerprint, options.fingerprint);
  rejectCorruptSignatures(checkpoint, list);
  const checked = signatures.map((signature) => checkSignature(signature, text, list));
  if (checked.length > 0 && checked.every(({ kind }) => kind === 'unknown')) {
    throw new ProofError('network', `${where}, and the list has none of its keys: it is the list of another network`);
  }
  const { roster, fingerprint } = list;
  const today = roster.lists.at(-1) ?? [];
  const valid = checked.filter((one) => one.kind === 'valid').sort((one, other) => one.time - other.time);
  const grading =
    options.need === undefined ? gradeSignatures(roster, valid) : gradeWithNeed(roster, valid, options.need);
  const counting = [...today, ...(grading?.list ?? [])];
  const notCounted = checked.flatMap((one) =>
    one.kind === 'valid' && hasKey(counting, one.key) ? [] : NOT_COUNTED[one.kind],
  );
  const counted = valid.filter(({ key }) => hasKey(counting, key));
  const signed = counted
    .filter(({ name }, at) => counted.findIndex((other) => other.name === name) === at)
    .map(({ name, key, time }) => ({
      name,
      key: fingerprintOfKey(key),
      timeSeconds: time,
      isRetired: !hasKey(today, key),
    }))
    .sort((one, other) => (one.name < other.name ? -1 : 1));
  if (grading === undefined) {
    const needed = options.need ?? quorumOf(new Set(today.map(({ name }) => name)).size);
    const few = `too few members have signed: ${signed.length}, but the proof needs ${needed}`;
    throw new ProofError('signers', [few, ...new Set(notCounted)].join('; '));
  }
  const { time: timeSeconds, needed, grade, weakness } = grading;
  const listed = list.keys.map((line) => ({ ...line, key: fingerprintOfKey(line.key) }));
  return {
    network,
    timeSeconds,
    needed,
    signed,
    notCounted,
    grade,
    weakness,
    fingerprint,
    isPinned,
    listed,
    ...theftsIn(list),
  };
}

/**
 * Throws if a listed member's signature is corrupt. If that signature were merely ignored, like one by an unknown key,
 * the remaining signatures could form a quorum of an earlier list and prove an earlier time.
 * @throws ProofError `signature`
 */
function rejectCorruptSignatures({ signatures, others, text }: Checkpoint, { lines }: MemberList): void {
  for (const line of lines) {
    const name = line.names[0]!;
    if (
      others.some((signature) => keyOf(signature, [{ name, keys: [line] }]) !== undefined) ||
      signatures.some((signature) => isMislabelled(signature, text, name, line))
    ) {
      throw new ProofError('signature', `the signature of ${textOf([{ name }])} is corrupt`);
    }
  }
}

/** @throws ProofError `signature` if the signature names a listed key but does not verify. */
function checkSignature(signature: Cosignature, text: string, { roster, lines }: MemberList): Checked {
  const line = keyOf(signature, [{ name: signature.name, keys: lines }]);
  if (line === undefined) return { kind: 'unknown' };
  const key: MemberKey = Buffer.from(line.publicKey).toString('hex');
  if (roster.stolen.includes(key)) return { kind: 'stolen' };
  const owner = [...roster.lists.flat(), ...roster.dated].find(
    (member) => member.key === key && keysNamedBy(signature, [{ name: member.name, keys: [line] }]).length > 0,
  );
  if (owner === undefined) return { kind: 'renamed' };
  if (!isCosignedBy(signature, text, line)) {
    throw new ProofError('signature', `${textOf([{ name: owner.name }])} has not signed this`);
  }
  return { kind: 'valid', name: owner.name, key, time: signature.time };
}
