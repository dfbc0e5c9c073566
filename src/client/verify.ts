import { sha256 } from '../consensus/hash.js';
import { checkHistoryProof, type HistoryProven } from '../consensus/proofs/history/history-proof.js';
import { historySentencesOf } from '../consensus/proofs/history/verdict.js';
import { textOf } from '../consensus/proofs/log/sentence.js';
import { verdictOf } from '../consensus/proofs/log/verdict.js';
import type { JsonProof } from '../consensus/proofs/work/json-proof.js';
import { readSigners } from '../consensus/proofs/allowed-signers.js';
import { parseHeaderFile } from '../consensus/proofs/work/header-file.js';
import {
  trustHeaders as trust,
  type HeaderSource,
  type TrustedHeaders,
} from '../consensus/proofs/work/trusted-headers.js';
import {
  verifyJsonProof,
  verifyMerkleBlock as checkMerkleBlock,
  verifyOtsProof as checkOtsProof,
  type Proven,
  type VerifyOptions,
} from '../consensus/proofs/work/verify-proof.js';
import { checkTlogProof, type TlogProven } from '../consensus/proofs/log/tlog-proof.js';
import { bytesOfHex } from './bytes.js';

export interface ProofChecks {
  /** The hash of a block that you know to be in the chain; the proof has to be of the chain up to it. */
  readonly tip?: string | undefined;
  /** Headers that you trust, by trustHeaders. */
  readonly headers?: TrustedHeaders | undefined;
  /** The bytes of the stamped file or of the entry. */
  readonly file?: Uint8Array | undefined;
  /**
   * The text of a list of members, as `ssh-keygen -Y verify -f` takes it: enough of them must have signed the block of the entry or
   * a later one. For proofs with `headers: 'signed'`.
   */
  readonly signers?: string | undefined;
  /** So many members; by default more than half of them. */
  readonly need?: number | undefined;
}

/**
 * Links headers that you trust: what `allHeaders` gave, or files of `headerFile`; of several nodes too.
 * @throws ProofError
 */
export function trustHeaders(given: readonly (HeaderSource | Uint8Array)[]): TrustedHeaders {
  // `instanceof` does not know the bytes of another realm, such as those of `readFile` in Jest.
  return trust(given.map((source) => (ArrayBuffer.isView(source) ? parseHeaderFile(source) : source)));
}

/**
 * Checks a proof as JSON here, by the rules alone. A proof shows that its text is under so much work, and not which text that
 * is: compare `entry.data` and `id` with yours, and `network.genesis` with that of your network.
 * @param proof what `proof` of the client gave, or the text of a file.
 * @throws ProofError, whose `check` names what does not hold.
 */
export function verifyProof(proof: JsonProof | string, checks: ProofChecks = {}): Proven {
  return verifyJsonProof(typeof proof === 'string' ? proof : JSON.stringify(proof), optionsOf(checks));
}

/** Checks an OpenTimestamps proof against headers. @throws ProofError */
export function verifyOtsProof(proof: Uint8Array, headers: TrustedHeaders, checks: ProofChecks = {}): Proven {
  return checkOtsProof(proof, headers, optionsOf(checks));
}

/** Checks a merkleblock against headers. @param proof as hex digits. @throws ProofError */
export function verifyMerkleBlock(proof: string, headers: TrustedHeaders, checks: ProofChecks = {}): Proven {
  return checkMerkleBlock(bytesOfHex(proof), headers, optionsOf(checks));
}

export interface TlogChecks extends Pick<ProofChecks, 'file' | 'need'> {
  /** Name or genesis of the network that the proof has to be of. */
  readonly network?: string | undefined;
  /** The fingerprint of the member list, as the members have confirmed it. Without it, `isPinned` of the result is false. */
  readonly fingerprint?: string | undefined;
}

/**
 * Checks a `.tlog-proof` here: a quorum of the members must have signed it. Without `file`, compare `id` or `entry.data` with yours.
 * A weak proof does not throw: check `grade`.
 * @param members the content of members.txt, or of `minichain member export`. @throws ProofError
 */
export function verifyTlogProof(
  proof: string | Uint8Array,
  members: string | Uint8Array,
  checks: TlogChecks = {},
): TlogProven {
  const { file, need, network, fingerprint } = checks;
  checkNeed(need);
  return checkTlogProof(proof, { members, need, network, fingerprint, data: optionsOf({ file }).data });
}

/** What a `.tlog-proof` shows, in sentences. @param fileName of the file that was checked with it. */
export function describeTlogProof(proof: TlogProven, fileName?: string): string[] {
  return verdictOf(proof, fileName, Date.now() / 1000).map(textOf);
}

/** What `proveHistory` of the client returns, or the content of a history's files. */
export interface HistoryProofParts {
  readonly statement: string | Uint8Array;
  readonly history: string | Uint8Array;
  readonly signatures: readonly { readonly signature: string | Uint8Array }[];
}

/**
 * Checks offline that a history is complete. Compare `query` of the result with the one that you expect. A weak proof does not
 * throw: check `grade`.
 * @param members the content of members.txt, or of `minichain member export`.
 * @param checks `network` must be a genesis. @throws ProofError
 */
export function verifyHistoryProof(
  proof: HistoryProofParts,
  members: string | Uint8Array,
  checks: Omit<TlogChecks, 'file'> = {},
): HistoryProven {
  const { need, network, fingerprint } = checks;
  checkNeed(need);
  const bytesOf = (part: string | Uint8Array): Uint8Array =>
    typeof part === 'string' ? new TextEncoder().encode(part) : part;
  const signatures = proof.signatures.map(({ signature }, at) => ({
    name: `signature ${at + 1}`,
    bytes: bytesOf(signature),
  }));
  const files = { statement: bytesOf(proof.statement), history: bytesOf(proof.history), signatures };
  return checkHistoryProof(files, { members, need, network, fingerprint });
}

/** What the proof of a history shows and does not show, in sentences. */
export function describeHistoryProof(proof: HistoryProven): string[] {
  return historySentencesOf(proof, Date.now() / 1000).map(textOf);
}

function checkNeed(need: number | undefined): void {
  if (need !== undefined && !(Number.isSafeInteger(need) && need > 0)) {
    throw new RangeError('`need` is a whole number of members, from 1 up');
  }
}

function optionsOf({ tip, headers, file, signers, need }: ProofChecks): VerifyOptions {
  checkNeed(need);
  const wanted = signers === undefined ? undefined : { lines: readSigners(signers), need };
  if (wanted === undefined && need !== undefined)
    throw new RangeError('`need` goes with `signers`, the list of members');
  return { tip, headers, data: file && { sha256: sha256(file), bytes: file }, signers: wanted };
}
