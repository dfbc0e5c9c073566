// Checks the signatures of a checkpoint against an export of the member list, or against a plain members.txt.
import type { Hash } from '../codec.js';
import { quorumOf } from '../finality.js';
import { fingerprintOfFile, fingerprintOfHistory, readExport } from '../membership/export.js';
import { fileKeysOf } from '../membership/member-file.js';
import { gradeSignatures, gradeWithNeed, rosterOfFile, rosterOfHistory } from '../membership/roster.js';
import type { Grade, Roster, Signature, Weakness } from '../membership/roster.js';
import { hasKey, type ListedMember, type MemberKey } from '../membership/version.js';
import { fingerprintOf } from '../ssh-signature.js';
import { membersOf, readSignerFile, type SignerLine } from './allowed-signers.js';
import { isCosignedBy, keyOf, keysNamedBy, type Checkpoint, type Cosignature } from './checkpoint.js';
import { ProofError } from './proof-error.js';

export interface CosignatureOptions {
  /** The content of members.txt or of an export. */
  readonly members: Uint8Array | string;
  /** The number of members to require instead of a quorum. */
  readonly need?: number | undefined;
  /** The name or genesis of the network that the checkpoint must belong to. */
  readonly network?: string | undefined;
}

/** Who has signed a checkpoint, and what that is worth. */
export interface Cosigned {
  readonly network: { readonly name: string; readonly genesis: string };
  /** The entry existed by then, in seconds since the epoch, unless `needed` members lied or had wrong clocks. */
  readonly timeSeconds: number;
  readonly needed: number;
  /** Sorted by name; `key` is a fingerprint. A retired key is no longer in force. */
  readonly signed: readonly {
    readonly name: string;
    readonly key: string;
    readonly timeSeconds: number;
    readonly isRetired: boolean;
  }[];
  /** Why the other signatures do not count, in words. */
  readonly notCounted: readonly string[];
  readonly grade: Grade;
  /** undefined unless the grade is weak. */
  readonly weakness: Weakness | undefined;
  /** Of the member list. The auditor confirms it with the members. */
  readonly fingerprint: string;
}

interface MemberList {
  readonly roster: Roster;
  readonly fingerprint: string;
  /** The lines for this network, including those of stolen keys. */
  readonly lines: readonly SignerLine[];
}

type Checked =
  | ({ readonly kind: 'valid'; readonly name: string } & Signature)
  | { readonly kind: 'unknown' | 'stolen'; readonly name: string };

/** @throws ProofError unless enough members of the list have signed the checkpoint. */
export function checkCosignatures({ network, signatures, text }: Checkpoint, options: CosignatureOptions): Cosigned {
  const where = `the proof is of network ${network.name} (${network.genesis})`;
  if (![undefined, network.name, network.genesis].includes(options.network)) {
    throw new ProofError('network', `${where}, not of ${options.network}`);
  }
  const list = readList(options.members, network.genesis);
  const checked = signatures.map((signature) => checkSignature(signature, text, list));
  if (checked.every(({ kind }) => kind === 'unknown')) {
    throw new ProofError('network', `${where}, and the list has none of its keys: it is the list of another network`);
  }
  const { roster, fingerprint } = list;
  const today = roster.lists.at(-1) ?? [];
  const valid = checked.filter((one) => one.kind === 'valid').sort((one, other) => one.time - other.time);
  const grading =
    options.need === undefined ? gradeSignatures(roster, valid) : gradeWithNeed(roster, valid, options.need);
  const counting = [...today, ...(grading?.list ?? [])];
  const notCounted = checked.flatMap((one) => whyNotCounted(one, counting) ?? []);
  const counted = valid.filter(({ key }) => hasKey(counting, key));
  const signed = counted
    .filter(({ name }, at) => counted.findIndex((other) => other.name === name) === at)
    .map(({ name, key, time }) => ({
      name,
      key: fingerprintOf(Buffer.from(key, 'hex')),
      timeSeconds: time,
      isRetired: !hasKey(today, key),
    }))
    .sort((one, other) => (one.name < other.name ? -1 : 1));
  if (grading === undefined) {
    const needed = options.need ?? quorumOf(new Set(today.map(({ name }) => name)).size);
    const few = `too few members have signed: ${signed.length}, and it takes ${needed}`;
    throw new ProofError('signers', [few, ...notCounted].join('; '));
  }
  const { time: timeSeconds, needed, grade, weakness } = grading;
  return { network, timeSeconds, needed, signed, notCounted, grade, weakness, fingerprint };
}

function readList(members: Uint8Array | string, genesis: Hash): MemberList {
  const file = readSignerFile(members);
  const withKeys = [...file.lines, ...file.stolen].filter(({ fingerprint }) => fingerprint !== undefined);
  const lines = membersOf(withKeys, genesis).flatMap(({ keys }) => keys);
  const history = readExport(members, genesis);
  if (history !== undefined)
    return { roster: rosterOfHistory(history), fingerprint: fingerprintOfHistory(history), lines };
  const keys = fileKeysOf(file, genesis);
  return { roster: rosterOfFile(keys), fingerprint: fingerprintOfFile(keys), lines };
}

/** @throws ProofError `signature` if a listed key has not made the signature, or is listed under another name. */
function checkSignature(signature: Cosignature, text: string, { roster, lines }: MemberList): Checked {
  const line = keyOf(signature, [{ name: signature.name, keys: lines }]);
  if (line === undefined) return { kind: 'unknown', name: signature.name };
  const key: MemberKey = Buffer.from(line.publicKey).toString('hex');
  if (roster.stolen.includes(key)) return { kind: 'stolen', name: signature.name };
  if (!isCosignedBy(signature, text, line)) throw new ProofError('signature', `${signature.name} has not signed this`);
  const owner = [...roster.lists.flat(), ...roster.dated].find(
    (member) => member.key === key && keysNamedBy(signature, [{ name: member.name, keys: [line] }]).length > 0,
  );
  if (owner === undefined) {
    throw new ProofError('signature', `the proof and the list give the key of ${line.names[0]} different names`);
  }
  return { kind: 'valid', name: owner.name, key, time: signature.time };
}

/** @param counting the list in force and the list whose quorum has signed. */
function whyNotCounted(signature: Checked, counting: readonly ListedMember[]): string | undefined {
  const { name } = signature;
  if (signature.kind === 'valid')
    return hasKey(counting, signature.key) ? undefined : `${name} signed with a retired key`;
  return `${name} signed with a key that ${signature.kind === 'stolen' ? 'was declared stolen' : 'is not in the list'}`;
}
