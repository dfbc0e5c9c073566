// The files in the folder that contains a history proof.
import { readStatement } from '../../history/statement.js';
import { TLOG_SUFFIX } from '../log/tlog-proof.js';

export const STATEMENT_FILE = 'statement.json';
export const HISTORY_FILE = 'history.jsonl';
/** The member list in a proof's zip. The sender could have forged the list, so its fingerprint must be confirmed. */
export const ENCLOSED_LIST_FILE = 'unconfirmed-members.txt';
const SIGNATURE_SUFFIX = '.sig';
/**
 * Members sign parts of up to 8 MiB. This limit is well above that, so that a history is still recognised after it
 * has grown by being saved as UTF-16.
 */
export const MAX_HISTORY_FILE_BYTES = 32 * 1024 * 1024;
/** A browser holds all parts in memory. The commands hold one at a time, and have no such limit. */
export const MAX_BROWSER_HISTORY_BYTES = 256 * 1024 * 1024;

/** The files of a long history are named like part-0001.statement.json. */
const PART_PREFIX = /^part-\d{4,9}\./;

const MAX_NAME_CHARS = 64;
/** Matches file names that Windows reserves for devices. They are reserved with any extension. */
const DEVICE = /^(?=(con|prn|aux|nul|com\d|lpt\d)(\.|$))/i;

export interface ProofTexts {
  readonly history: string;
  readonly statement: string;
  readonly signatures: readonly { readonly member: string; readonly signature: string }[];
}

/** The file names of a whole history, or of one part. The statement or the history may be missing. */
export interface PartNames {
  /** Undefined for a whole history. */
  readonly label: string | undefined;
  readonly statement: string;
  readonly history: string;
  readonly signatures: string[];
}

/** @param number counts the parts from 1. The names of a whole history's files do not include it. */
export function filesOfProof({ history, signatures, statement }: ProofTexts, number: number): Map<string, string> {
  const files = new Map([[HISTORY_FILE, history]]);
  for (const { member, signature } of signatures) files.set(signatureFileName(member, [...files.keys()]), signature);
  files.set(STATEMENT_FILE, statement);
  const prefix = readStatement(statement)?.part === undefined ? '' : `part-${String(number).padStart(4, '0')}.`;
  return new Map([...files].map(([name, text]) => [prefix + name, text]));
}

/** Groups file names by part, in the order of their numbers. Only the statements show whether a part is missing. */
export function partsIn(names: readonly string[]): PartNames[] {
  const prefixes = names.filter(isStatementOrHistory).map(prefixOf);
  const parts = new Map<string, PartNames>();
  for (const prefix of prefixes.sort((one, other) => one.length - other.length || (one < other ? -1 : 1))) {
    const label = prefix.slice(0, -1) || undefined;
    parts.set(prefix, { label, statement: prefix + STATEMENT_FILE, history: prefix + HISTORY_FILE, signatures: [] });
  }
  // In a whole history, what looks like a prefix belongs to a member's name.
  for (const name of names.filter(isSignatureName)) (parts.get(prefixOf(name)) ?? parts.get(''))?.signatures.push(name);
  return [...parts.values()];
}

export function filesOfPart({ statement, history, signatures }: PartNames): string[] {
  return [statement, history, ...signatures];
}

/** Returns the names that a check of the history reads, and the enclosed list's. A signature of no part is left out. */
export function historyNamesIn(names: readonly string[]): Set<string> {
  return new Set([...partsIn(names).flatMap(filesOfPart), ENCLOSED_LIST_FILE]);
}

function prefixOf(name: string): string {
  return PART_PREFIX.exec(name)?.[0] ?? '';
}

export function isStatementOrHistory(name: string): boolean {
  return [STATEMENT_FILE, HISTORY_FILE].includes(name.replace(PART_PREFIX, ''));
}

/**
 * Other programs write a history.jsonl too, so that name marks a history only beside a statement.
 * @returns the path of that statement in lower case, or undefined for a file with another name.
 */
export function statementBeside(path: string): string | undefined {
  const lower = path.toLowerCase();
  const name = lower.split(/[/\\]/).at(-1)!;
  return name.replace(PART_PREFIX, '') === HISTORY_FILE
    ? lower.slice(0, -HISTORY_FILE.length) + STATEMENT_FILE
    : undefined;
}

/**
 * Reports whether the files form a history proof. A folder with a .tlog-proof does not, because a statement.json in it
 * may be an ordinary document.
 * @param names file names without directories.
 */
export function isHistoryFolder(names: readonly string[]): boolean {
  return names.some(isStatementOrHistory) && !names.some((name) => name.toLowerCase().endsWith(TLOG_SUFFIX));
}

/**
 * Reports whether the name is that of a signature file. Names that begin with `._` are excluded: on some disks and in
 * archives, macOS adds a metadata file with this prefix for each file.
 */
function isSignatureName(name: string): boolean {
  return name.endsWith(SIGNATURE_SUFFIX) && !name.startsWith('._');
}

/** Excludes the metadata files of macOS, like `isSignatureName`. */
export function isZipName(path: string): boolean {
  return /\.zip$/i.test(path) && !/(^|\/)\._[^/]*$/.test(path);
}

export function isPartOfHistory(name: string): boolean {
  return isStatementOrHistory(name) || isSignatureName(name);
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
