// Checks the signatures of a history's statement against the member list.
import type { Hash } from '../../../../consensus/codec.js';
import { isSignedBy } from '../../../../consensus/ed25519.js';
import { quorumOf } from '../../membership/finality.js';
import type { HistoryStatement } from '../../history/statement.js';
import {
  gradeSignatures,
  gradeWithNeed,
  timeOfQuorum,
  type Grade,
  type Grading,
  type Signature,
} from '../../membership/roster.js';
import { fingerprintOfKey, hasKey, type ListedMember } from '../../membership/version.js';
import {
  bytesToSign,
  decodeArmour,
  signatureNamespace,
  type KeyAndSignature,
} from '../../../../consensus/ssh-signature.js';
import { NOT_COUNTED, type CosignatureOptions, type Cosigned } from '../log/cosignatures.js';
import { textOf } from '../log/sentence.js';
import { checkFingerprint, readMemberList, theftsIn, type MemberList } from '../member-list.js';
import { plainText } from '../../../../consensus/proofs/plain-text.js';
import { ProofError } from '../../../../consensus/proofs/proof-error.js';

const NAMESPACE = /^minichain\/([\da-f]{64})$/;
const STRENGTH: Readonly<Record<Grade, number>> = { weak: 0, earlier: 1, full: 2 };

export interface SignatureFile {
  /** The file's name, used only in messages. The signer is identified by looking up the key in the member list. */
  readonly name: string;
  readonly bytes: Uint8Array;
}

export interface HistorySigners extends Omit<Cosigned, 'network' | 'timeSeconds' | 'signed'> {
  /** Signatures identify their network by its genesis, not by its name. */
  readonly network: { readonly genesis: Hash };
  /**
   * The signers, sorted by name. `key` is the key's fingerprint. `isRetired` means that the key is no longer in force.
   */
  readonly signed: readonly { readonly name: string; readonly key: string; readonly isRetired: boolean }[];
  /**
   * Whether the member list is an export, which contains all versions. With a plain members.txt, the list version that
   * the statement names cannot be confirmed.
   */
  readonly hasVersions: boolean;
}

interface Decoded extends KeyAndSignature {
  readonly genesis: Hash;
}

/**
 * @param text the signed bytes of the statement.
 * @throws ProofError unless enough members have signed them.
 */
export function checkSigners(
  text: Uint8Array,
  statement: HistoryStatement,
  files: readonly SignatureFile[],
  options: CosignatureOptions,
): HistorySigners {
  const signatures = files.map(decode);
  const genesis = networkOf(signatures, options.network);
  const list = readMemberList(options.members, genesis);
  const isPinned = options.fingerprint !== undefined;
  if (isPinned) checkFingerprint(list.fingerprint, options.fingerprint);
  const named = namedVersionOf(list, statement.listVersion);
  const { valid, ignored } = sortSignatures(signatures, bytesToSign(text, signatureNamespace(genesis)), list);
  if (ignored.length === signatures.length && ignored.every((reason) => reason === NOT_COUNTED.unknown)) {
    throw new ProofError(
      'network',
      `the proof is from the network ${genesis}, and the list has none of its keys: it is the list of another network, or older than the proof`,
    );
  }

  // These signatures have no time of their own, so each is given the statement's time.
  const dated = valid
    .filter(({ key }) => named === undefined || hasKey(named, key))
    .map(({ key }) => ({ key, time: statement.time }));
  const grading = grade(list, named, dated, options.need);
  const today = list.roster.lists.at(-1) ?? [];
  const counting = named ?? [...today, ...(grading?.list ?? [])];
  const counted = counting.filter(({ key }) => hasKey(valid, key));
  const signed = counted
    .filter(({ name }, at) => counted.findIndex((other) => other.name === name) === at)
    .map(({ name, key }) => ({ name, key: fingerprintOfKey(key), isRetired: !hasKey(today, key) }))
    .sort((one, other) => (one.name < other.name ? -1 : 1));
  const outside =
    named === undefined
      ? NOT_COUNTED.valid
      : `a signature is by a key that is not in version ${statement.listVersion} of the list`;
  const notCounted = [...ignored, ...valid.filter(({ key }) => !hasKey(counting, key)).map(() => outside)];
  if (grading === undefined) {
    const few = `too few members have signed: ${signed.length}, but the proof needs ${options.need ?? quorumIn(named ?? today)}`;
    throw new ProofError('signers', [few, ...new Set(notCounted)].join('; '));
  }
  return {
    network: { genesis },
    needed: grading.needed,
    signed,
    notCounted,
    grade: grading.grade,
    weakness: grading.weakness,
    fingerprint: list.fingerprint,
    isPinned,
    hasVersions: named !== undefined,
    ...theftsIn(list),
    listed: list.keys.map((line) => ({ ...line, key: fingerprintOfKey(line.key) })),
  };
}

/** A proof in parts is as strong as its weakest part. The result lists everyone who signed any part. */
export function joinSigners(earlier: HistorySigners, later: HistorySigners): HistorySigners {
  const signed = new Map([...earlier.signed, ...later.signed].map((signer) => [signer.key, signer]));
  return {
    ...(STRENGTH[later.grade] < STRENGTH[earlier.grade] ? later : earlier),
    needed: Math.min(earlier.needed, later.needed),
    signed: [...signed.values()].sort((one, other) => (one.name < other.name ? -1 : 1)),
    notCounted: [...new Set([...earlier.notCounted, ...later.notCounted])],
  };
}

function decode({ name, bytes }: SignatureFile): Decoded {
  const armour = decodeArmour(plainText(bytes).toString('utf8'));
  const file = textOf([{ name }]);
  if (armour.kind !== 'decoded')
    throw new ProofError('signature', `${file} is not a member's signature: ${armour.reason}`);
  const genesis = NAMESPACE.exec(armour.namespace)?.[1];
  if (genesis === undefined) throw new ProofError('signature', `${file} was not made for a minichain network`);
  return { publicKey: armour.publicKey, signature: armour.signature, genesis };
}

function networkOf(signatures: readonly Decoded[], wanted: string | undefined): Hash {
  const [genesis, other] = new Set(signatures.map((signature) => signature.genesis));
  if (genesis === undefined) throw new ProofError('signers', 'there is no signature: the .sig files are missing');
  if (other !== undefined)
    throw new ProofError('network', `the signatures are from different networks, ${genesis} and ${other}`);
  if (wanted === undefined || wanted === genesis) return genesis;
  const hint = /^[\da-f]{64}$/.test(wanted) ? '' : ': a history names its network only by the genesis, so give that';
  throw new ProofError('network', `the proof is from the network ${genesis}, not from ${wanted}${hint}`);
}

/** @returns the members of the version with this number; undefined for a list without versions. */
function namedVersionOf({ versions }: MemberList, number: number): readonly ListedMember[] | undefined {
  if (versions === undefined) return undefined;
  const version = versions.find((one) => one.number === number);
  if (version !== undefined) return version.members;
  const newest = versions.at(-1)?.number ?? 0;
  throw new ProofError(
    'signers',
    number > newest
      ? `the member list is older than the proof: it ends with version ${newest}, and the proof names version ${number}; ask a member for a new one from \`minichain member export\``
      : `the proof names version ${number} of the member list, which the export does not have`,
  );
}

/**
 * @returns the members with a valid signature, and why the others are ignored.
 * @throws ProofError `signature`
 */
function sortSignatures(
  signatures: readonly Decoded[],
  message: Uint8Array,
  { keys, roster }: MemberList,
): { valid: ListedMember[]; ignored: string[] } {
  const valid: ListedMember[] = [];
  const ignored: string[] = [];
  for (const { publicKey, signature } of signatures) {
    const key = Buffer.from(publicKey).toString('hex');
    const owner = keys.find((member) => member.key === key);
    if (roster.stolen.includes(key)) ignored.push(NOT_COUNTED.stolen);
    else if (owner === undefined) ignored.push(NOT_COUNTED.unknown);
    else if (isSignedBy(message, publicKey, signature)) valid.push(owner);
    else {
      throw new ProofError(
        'signature',
        `${textOf([{ name: owner.name }])} has not signed this statement: it was changed, or the signature belongs to another proof`,
      );
    }
  }
  return { valid, ignored };
}

/**
 * Grades the signatures. The quorum comes from the list version that the statement names, while the grade considers all
 * lists in the roster.
 * @returns undefined if too few have signed.
 */
function grade(
  { roster }: MemberList,
  named: readonly ListedMember[] | undefined,
  signatures: readonly Signature[],
  need: number | undefined,
): Grading | undefined {
  if (named === undefined)
    return need === undefined ? gradeSignatures(roster, signatures) : gradeWithNeed(roster, signatures, need);
  const needed = need ?? quorumIn(named);
  const time = timeOfQuorum(named, needed, signatures);
  if (time === undefined) return undefined;
  const hasQuorum = timeOfQuorum(named, quorumIn(named), signatures) !== undefined;
  const byQuorum = hasQuorum ? gradeSignatures(roster, signatures) : undefined;
  return { grade: 'weak', weakness: 'below-quorum', ...byQuorum, time, list: named, needed };
}

function quorumIn(list: readonly ListedMember[]): number {
  return quorumOf(new Set(list.map(({ name }) => name)).size);
}
