// The files in the folder that contains a history proof.
import { TLOG_SUFFIX } from '../log/tlog-proof.js';

export const STATEMENT_FILE = 'statement.json';
export const HISTORY_FILE = 'history.jsonl';
/** The member list in a proof's zip. The sender could have forged the list, so its fingerprint must be confirmed. */
export const ENCLOSED_LIST_FILE = 'unconfirmed-members.txt';
const SIGNATURE_SUFFIX = '.sig';
/**
 * Members sign histories of up to 8 MiB. This limit is well above that, so that a history is still recognised after it
 * has grown by being saved as UTF-16.
 */
export const MAX_HISTORY_FILE_BYTES = 32 * 1024 * 1024;

const MAX_NAME_CHARS = 64;
/** Matches file names that Windows reserves for devices. They are reserved with any extension. */
const DEVICE = /^(?=(con|prn|aux|nul|com\d|lpt\d)(\.|$))/i;

export interface ProofTexts {
  readonly history: string;
  readonly statement: string;
  readonly signatures: readonly { readonly member: string; readonly signature: string }[];
}

export function filesOfProof({ history, signatures, statement }: ProofTexts): Map<string, string> {
  const files = new Map([[HISTORY_FILE, history]]);
  for (const { member, signature } of signatures) files.set(signatureFileName(member, [...files.keys()]), signature);
  return files.set(STATEMENT_FILE, statement);
}

/**
 * Reports whether the files form a history proof. A folder with a .tlog-proof does not, because a statement.json in it
 * may be an ordinary document.
 * @param names file names without directories.
 */
export function isHistoryFolder(names: readonly string[]): boolean {
  const hasPart = names.includes(STATEMENT_FILE) || names.includes(HISTORY_FILE);
  return hasPart && !names.some((name) => name.toLowerCase().endsWith(TLOG_SUFFIX));
}

/**
 * Reports whether the name is that of a signature file. Names that begin with `._` are excluded: on some disks and in
 * archives, macOS adds a metadata file with this prefix for each file.
 */
export function isSignatureName(name: string): boolean {
  return name.endsWith(SIGNATURE_SUFFIX) && !name.startsWith('._');
}

/** Excludes the metadata files of macOS, like `isSignatureName`. */
export function isZipName(path: string): boolean {
  return /\.zip$/i.test(path) && !/(^|\/)\._[^/]*$/.test(path);
}

export function isPartOfHistory(name: string): boolean {
  return name === STATEMENT_FILE || name === HISTORY_FILE || isSignatureName(name);
}

/**
 * Returns a file name that is safe on all systems.
 * @param taken names that the result must differ from, ignoring case.
 */
export function signatureFileName(member: string, taken: readonly string[]): string {
  const safe =
    member
      .replaceAll(/^[.-]|[^\w.@-]/gu, '_')
      .replace(DEVICE, '_')
      .slice(0, MAX_NAME_CHARS) || '_';
  for (let number = 1; ; number++) {
    const name = `${safe}${number === 1 ? '' : `-${number}`}${SIGNATURE_SUFFIX}`;
    if (!taken.some((other) => other.toLowerCase() === name.toLowerCase())) return name;
  }
}
