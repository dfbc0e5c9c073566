import { sha256 } from '../../consensus/hash.js';
import {
  checkHistoryProof,
  type HistoryFiles,
  type HistoryProven,
} from '../../log/consensus/proofs/history/history-proof.js';
import { historySentencesOf, historyConclusionOf } from '../../log/consensus/proofs/history/conclusion.js';
import { textOf } from '../../log/consensus/proofs/log/sentence.js';
import { conclusionOf } from '../../log/consensus/proofs/log/conclusion.js';
import type { JsonProof } from '../../consensus/proofs/work/json-proof.js';
import { readSigners } from '../../consensus/proofs/allowed-signers.js';
import type { TrustedHeaders } from '../../consensus/proofs/work/trusted-headers.js';
import {
  verifyJsonProof,
  verifyMerkleBlock as checkMerkleBlock,
  verifyOtsProof as checkOtsProof,
  type Proven,
  type VerifyOptions,
} from '../../consensus/proofs/work/verify-proof.js';
import type { TlogProven } from '../../log/consensus/proofs/log/tlog-proof.js';
import { checkDocument, checkStrength, judgeTlogProof, type Document } from '../../log/consensus/proofs/verdict.js';
import { describeProof as wordsOf, type ProofWords } from '../../consensus/proofs/work/words.js';
import { checkArgument, checkOptions } from '../arguments.js';
import { bytesOfHex } from '../bytes.js';
import { zipBytesOf } from '../../log/client/zip/directory.js';
import { inspectDocument } from '../../log/client/zip/inspect-document.js';

export interface ProofChecks {
  /**
   * The hash of a block that you know to be in the chain. The proof must belong to the chain that leads to this block.
   */
  readonly tip?: string | undefined;
  /** Headers that you trust, from trustHeaders. */
  readonly headers?: TrustedHeaders | undefined;
  /** The bytes of the stamped file or of the entry. A stamp's proof fails without its file. */
  readonly file?: Uint8Array | undefined;
  /**
   * The content of a member list, in the format of `ssh-keygen -Y verify -f`. Enough members must have signed the
   * entry's block or a later one. Use it for proofs requested with `headers: 'signed'`.
   */
  readonly signers?: string | undefined;
  /** The number of members that must have signed. The default is more than half. */
  readonly need?: number | undefined;
}

/**
 * Verifies a JSON proof offline, using only the consensus rules. A valid proof shows how much work covers some entry,
 * but that may not be the entry that you expect. Compare the result's `entry.data` and `id` with your own, and its
 * `network.genesis` with your network's.
 * @param proof the result of the client's `proof` method, or the text of a proof file.
 * @throws ProofError, whose `check` names the check that failed.
 */
export function verifyProof(proof: JsonProof | string, checks: ProofChecks = {}): Proven {
  // Any JSON value gets a ProofError, because it may come from an untrusted file.
  if (proof === undefined) checkArgument('proof', proof, 'a string', 'an object');
  checkOptions(checks, 'checks');
  const text = typeof proof === 'string' ? proof : JSON.stringify(proof);
  return withDocument(checks, (options) => verifyJsonProof(text, options));
}

/** Describes in sentences what a verified proof does and does not show. */
export function describeProof(proof: Proven): ProofWords {
  checkArgument('proof', proof, 'a result of verifyProof');
  return wordsOf(proof);
}

/**
 * Verifies an OpenTimestamps proof against trusted headers.
 * @throws ProofError
 */
export function verifyOtsProof(proof: Uint8Array, headers: TrustedHeaders, checks: ProofChecks = {}): Proven {
  checkArgument('proof', proof, 'a Uint8Array');
  checkArgument('headers', headers, 'an object');
  checkOptions(checks, 'checks');
  return withDocument(checks, (options) => checkOtsProof(proof, headers, options));
}

/**
 * Verifies a merkleblock against trusted headers.
 * @param proof the merkleblock in hex.
 * @throws ProofError
 */
export function verifyMerkleBlock(proof: string, headers: TrustedHeaders, checks: ProofChecks = {}): Proven {
  checkArgument('proof', proof, 'a string');
  checkArgument('headers', headers, 'an object');
  checkOptions(checks, 'checks');
  return checkMerkleBlock(bytesOfHex(proof), headers, optionsOf(checks));
}

export interface TlogChecks extends Pick<ProofChecks, 'file' | 'need'> {
  /** The name or genesis hash of the network to which the proof must belong. */
  readonly network?: string | undefined;
  /**
   * The fingerprint of the member list, as confirmed to you by the members. Without it, the result's `isPinned` is
   * false.
   */
  readonly fingerprint?: string | undefined;
  /** Accepts a weak proof, which former members could have made. */
  readonly allowWeak?: boolean | undefined;
}

/**
 * Verifies offline that a quorum of the members signed a `.tlog-proof`. Unless you pass `file`, compare the result's
 * `id` or `entry.data` with your own.
 * @param members the content of members.txt, or the output of `minichain member export`.
 * @throws ProofError
 */
export function verifyTlogProof(
  proof: string | Uint8Array,
  members: string | Uint8Array,
  checks: TlogChecks = {},
): TlogProven {
  checkArgument('proof', proof, 'a string', 'a Uint8Array');
  checkArgument('members', members, 'a string', 'a Uint8Array');
  checkOptions(checks, 'checks');
  const { file, need, network, fingerprint, allowWeak } = checks;
  checkNeed(need);
  const options = { members, need, network, fingerprint, allowWeak, nowSeconds: Date.now() / 1000 };
  return judgeTlogProof(proof, documentOf(file), options).proven;
}

/**
 * Describes in sentences what a verified `.tlog-proof` shows.
 * @param fileName the name of the file that was checked against the proof.
 */
export function describeTlogProof(proof: TlogProven, fileName?: string): string[] {
  checkArgument('proof', proof, 'a verified proof');
  return [...conclusionOf(proof, fileName, Date.now() / 1000).map(textOf), ...proof.listWarnings];
}

/** The result of the client's `proveHistory` method, or the content of a history proof's files. */
export interface HistoryProofParts {
  readonly statement: string | Uint8Array;
  readonly history: string | Uint8Array;
  readonly signatures: readonly { readonly signature: string | Uint8Array }[];
}

/**
 * Verifies offline that a history is complete. Compare the result's `query` with the query that you expect.
 * @param proof a whole history, or all results of `proveHistoryInParts` in order.
 * @param members the content of members.txt, or the output of `minichain member export`.
 * @param checks `network` must be a genesis hash here, not a name.
 * @throws ProofError
 */
export function verifyHistoryProof(
  proof: HistoryProofParts | readonly HistoryProofParts[],
  members: string | Uint8Array,
  checks: Omit<TlogChecks, 'file'> = {},
): HistoryProven {
  for (const part of [proof].flat()) checkArgument('proof', part, 'a result of proveHistory');
  checkArgument('members', members, 'a string', 'a Uint8Array');
  checkOptions(checks, 'checks');
  const { need, network, fingerprint } = checks;
  checkNeed(need);
  const parts =
    'statement' in proof ? [historyFilesOf(proof)] : proof.map((part, at) => historyFilesOf(part, `part ${at + 1}`));
  const proven = checkHistoryProof(parts, { members, need, network, fingerprint });
  checkStrength(proven, checks);
  return proven;
}

export function historyFilesOf(proof: HistoryProofParts, label?: string): HistoryFiles {
  const bytesOf = (part: string | Uint8Array): Uint8Array =>
    typeof part === 'string' ? new TextEncoder().encode(part) : part;
  const signatures = proof.signatures.map(({ signature }, at) => ({
    name: `signature ${at + 1}`,
    bytes: bytesOf(signature),
  }));
  return { label, statement: bytesOf(proof.statement), history: bytesOf(proof.history), signatures };
}

/** Describes in sentences what a verified history proof does and does not show. */
export function describeHistoryProof(proof: HistoryProven): string[] {
  checkArgument('proof', proof, 'a verified proof');
  return [
    ...historySentencesOf(proof, historyConclusionOf(proof, Date.now() / 1000)).map(textOf),
    ...proof.listWarnings,
  ];
}

function checkNeed(need: number | undefined): void {
  if (need !== undefined && !(Number.isSafeInteger(need) && need > 0)) {
    throw new RangeError('`need` is a whole number of members, from 1 up');
  }
}

function documentOf(file: Uint8Array | undefined): Document | undefined {
  return file && { sha256: sha256(file), bytes: file, unprovable: inspectDocument(zipBytesOf(file)) };
}

function withDocument(checks: ProofChecks, verify: (options: VerifyOptions) => Proven): Proven {
  const options = optionsOf(checks);
  const proven = verify(options);
  checkDocument(proven, options.data);
  return proven;
}

function optionsOf({ tip, headers, file, signers, need }: ProofChecks): VerifyOptions {
  checkNeed(need);
  const wanted = signers === undefined ? undefined : { lines: readSigners(signers), need };
  if (wanted === undefined && need !== undefined)
    throw new RangeError('`need` requires `signers`, the list of members');
  return { tip, headers, data: documentOf(file), signers: wanted };
}
