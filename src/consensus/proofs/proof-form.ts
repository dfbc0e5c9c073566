import { decodeMerkleBlock } from './merkle-block.js';
import { OTS_MAGIC } from './ots-file.js';
import { plainText } from './plain-text.js';
import { ProofError } from './proof-error.js';

/** The forms in which a proof is filed, in words. */
export const FORM_NAMES = {
  ots: 'an OpenTimestamps proof',
  merkleblock: 'a merkleblock',
  json: 'a proof as JSON',
} as const;

export type ProofForm = keyof typeof FORM_NAMES;

/** A proof as its check takes it: a merkleblock in bytes, JSON as ASCII. */
export interface ProofFile {
  readonly form: ProofForm;
  readonly bytes: Buffer;
}

/** Of an .ots file that a program took for text: it replaced what is no text, which cannot be undone. */
const SPOILT_OTS = /^[\s\0\ufffd]*OpenTimestamps/;
const KNOWN = 'a proof is JSON, an OpenTimestamps file (.ots), or hex digits as `minichain proof` writes them';

export const TLOG_HEAD = 'c2sp.org/tlog-proof@v1';

/** Is it a proof that members have signed, whole or not? Those need a list of members, and have a check of their own. */
export function isTlogProof(file: Uint8Array): boolean {
  return /^c2sp\.org\/|^.{20,24}\r?\nextra /.test(plainText(file.subarray(0, 100)).toString('latin1'));
}

/**
 * Reads a file that should hold a proof, in whatever way it was saved. Whether the proof holds, the check of its form says.
 * @throws ProofError `format` for a file that holds none.
 */
export function readProofFile(file: Uint8Array): ProofFile {
  const bytes = plainText(file);
  if (bytes.length === 0) throw new ProofError('format', `the file is empty: ${KNOWN}`);
  if (isTlogProof(bytes)) throw new ProofError('format', 'members signed this proof: check it with verify.html');
  // Also one that is cut off: its check says so.
  if (bytes.subarray(0, OTS_MAGIC.length).equals(OTS_MAGIC.subarray(0, bytes.length))) return { form: 'ots', bytes };
  const begin = bytes.subarray(0, 100).toString('utf8');
  if (/^\s*[{[]/.test(begin)) return { form: 'json', bytes };
  if (SPOILT_OTS.test(begin)) {
    throw new ProofError('format', 'this .ots file was saved as text, which destroys it: get it again as it is');
  }
  const text = /^["\s]*(0x)?[\da-f\s]+"?\s*$/i.test(begin) ? bytes.toString('latin1').replace(/\s+/g, '') : '';
  const [, digits] = /^"?(?:0x)?([\da-f]+)"?$/i.exec(text) ?? [];
  if (digits !== undefined && digits.length % 2 === 0)
    return { form: 'merkleblock', bytes: Buffer.from(digits, 'hex') };
  if (isMerkleBlock(bytes)) return { form: 'merkleblock', bytes };
  throw new ProofError('format', `the file holds no proof: ${KNOWN}`);
}

function isMerkleBlock(bytes: Buffer): boolean {
  try {
    decodeMerkleBlock(bytes);
    return true;
  } catch (error) {
    if (error instanceof ProofError) return error.check !== 'format';
    throw error;
  }
}
