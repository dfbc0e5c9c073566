// Compares a document with the entry of a proof.
import { HASH_BYTES } from '../codec.js';
import { sha256 } from '../hash.js';
import type { Entry, Transaction } from '../transaction.js';
import { ProofError } from './proof-error.js';

/** The file that a proof is about, if the verifier has it. */
export interface ProofData {
  readonly sha256: Buffer;
  /** The file's contents, if it is small enough to be an entry. */
  readonly bytes: Uint8Array | undefined;
}

/** Returns the entry's salt if it has the length of a file's SHA-256, and undefined otherwise. */
export function stampedDigest(entry: Transaction): Buffer | undefined {
  return entry.kind === 'data' && entry.salt.length === HASH_BYTES ? entry.salt : undefined;
}

/**
 * Checks that the file is the entry, the entry's text, or the document that the entry stamps.
 * @param entry undefined if `bytes` are a payment, which has no text and stamps no document.
 * @returns the file's SHA-256 if it is a stamped document.
 * @throws ProofError `data`.
 */
export function checkData(data: ProofData | undefined, bytes: Buffer, entry: Entry | undefined): string | undefined {
  if (data === undefined || data.sha256.equals(sha256(bytes))) return undefined;
  if (entry === undefined) throw wrongFile(data, sha256(bytes).toString('hex'));
  const stamped = stampedDigest(entry);
  if (stamped?.equals(data.sha256)) return stamped.toString('hex');
  if (data.sha256.equals(sha256(Buffer.from(entry.data)))) return undefined;
  if (data.bytes !== undefined && withoutBreaks(new TextDecoder().decode(data.bytes)) === withoutBreaks(entry.data)) {
    const how = 'only in line breaks or a byte order mark, which editors can change when they save a file';
    throw new ProofError('data', `the file differs from the entry ${how}`);
  }
  throw wrongFile(data, stamped?.toString('hex') ?? sha256(bytes).toString('hex'));
}

function withoutBreaks(text: string): string {
  return text.replace(/^\ufeff|[\r\n]/g, '');
}

export function wrongFile(data: ProofData, wanted: string): ProofError {
  return new ProofError(
    'data',
    `the file has the SHA-256 ${data.sha256.toString('hex')}, but the proof is for ${wanted}: use the original, unchanged file`,
  );
}
