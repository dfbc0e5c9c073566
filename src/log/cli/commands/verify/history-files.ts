// Finds and reads the zip or folder that `minichain history --prove` wrote.
import { closeSync, openSync, readFileSync, readSync, readdirSync, statSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import type { Readable } from 'node:stream';
import type { ZipBytes } from '../../../client/zip/directory.js';
import { inspectDocument } from '../../../client/zip/inspect-document.js';
import { readHistoryZip } from '../../../client/zip/read-history.js';
import { zipError } from '../../../client/zip/zip-error.js';
import { MAX_IGNORED_BYTES, hasRecords, mayHideRecords, needsNoProof } from '../../../common/records/disclosure.js';
import { usablePath } from '../../../../common/files/usable-path.js';
import {
  MAX_HISTORY_FILE_BYTES,
  historyNamesIn,
  isHistoryFolder,
  isPartOfHistory,
  isStatementOrHistory,
  isZipName,
  statementBeside,
} from '../../../consensus/proofs/history/folder.js';
import { textOf } from '../../../consensus/proofs/log/sentence.js';
import { TLOG_SUFFIX } from '../../../consensus/proofs/log/tlog-proof.js';
import { ProofError, unlessInvalid } from '../../../../consensus/proofs/proof-error.js';
import type { Document } from '../../../consensus/proofs/verdict.js';
import { CliError, EXIT } from '../../../../cli/kit/exit.js';
import { filesBelow, isFile, isFolder, readDataFile, readInput } from '../../../../cli/kit/files/files.js';
import { printable } from '../../../../cli/kit/output/format.js';

const MAX_PIPED_BYTES = 256 * 1024 * 1024;

export interface HistorySource {
  readonly names: readonly string[];
  /** The other files at any depth, except for `harmless`. */
  readonly ignored: readonly string[];
  /** The other files that need no proof. */
  readonly harmless: readonly string[];
  /** @throws ProofError if the file is missing. */
  readonly read: (name: string) => Promise<Uint8Array>;
}

/** Returns the zip or folder that `history --prove` wrote, if `paths` name only it or files in it. */
export function historyPathOf(paths: readonly string[]): string | undefined {
  const [first, ...others] = new Set(paths.map((path) => (isUnstampedZip(path) ? path : folderAt(path))));
  return others.length === 0 ? first : undefined;
}

/** Returns all files of the history that a file is part of, or undefined if there is no such history. */
export function historyFilesAround(file: string): string[] | undefined {
  const folder = folderAt(file);
  return folder === undefined
    ? undefined
    : namesIn(folder)
        .filter(isPartOfHistory)
        .map((name) => join(folder, name));
}

function folderAt(path: string): string | undefined {
  if (isFolder(path)) return isMeantAsHistory(path) ? usablePath(path) : undefined;
  if (!isFile(path) || !isPartOfHistory(basename(path)) || isFile(`${path}${TLOG_SUFFIX}`)) return undefined;
  const parts = namesIn(dirname(path)).filter(isPartOfHistory);
  // Require several of a history's files in the folder. A lone file with one of their names may be a different kind of
  // proof.
  return parts.length > 1 && isHistoryFolder(parts) ? usablePath(dirname(path)) : undefined;
}

/** A lone statement.json is an ordinary document if the subfolders contain proofs. */
function isMeantAsHistory(folder: string): boolean {
  const names = namesIn(folder);
  if (!isHistoryFolder(names)) return false;
  return names.filter(isPartOfHistory).length > 1 || isHistoryFolder(filesBelow(folder).map((path) => basename(path)));
}

/** @throws ProofError, CliError (usage) */
export function holdsHistory(zip: string): boolean {
  return readHistoryZip(bytesOnDemand(zip)) !== undefined;
}

/**
 * @param keep the size up to which the content is kept.
 * @throws CliError (usage)
 */
export async function readDocument(path: string, stdin: Readable, keep?: number): Promise<Document> {
  // A pipe cannot be read twice, so its content must be kept for the inspection.
  const isPipe = path === '-' || !isFile(path);
  const { sha256, bytes } = await readDataFile(path, stdin, isPipe ? MAX_PIPED_BYTES : keep);
  const content = bytes === undefined && !isPipe ? bytesOnDemand(path) : Buffer.from(bytes ?? []);
  const statement = statementBeside(basename(path));
  const isHistory = statement !== undefined && namesIn(dirname(path)).some((name) => name.toLowerCase() === statement);
  return { path, sha256, bytes, unprovable: isHistory ? 'history' : inspectDocument(content) };
}

/** Reports whether a history's folder also has stamps or other histories, which need results of their own. */
export function hasMoreProofs(folder: string): boolean {
  return filesBelow(folder).some(
    (path) =>
      path.toLowerCase().endsWith(TLOG_SUFFIX) ||
      (isStatementOrHistory(basename(path)) && join(folder, basename(path)) !== join(path)) ||
      (isUnstampedZip(path) && unlessInvalid(() => holdsHistory(path)) === true && !isUnpackedIn(folder, path)),
  );
}

/** Reports whether all files of a zipped history lie unchanged in the folder, so that the folder's check covers it. */
function isUnpackedIn(folder: string, zip: string): boolean {
  const isSame = (name: string, bytes: Uint8Array): boolean =>
    isFile(join(folder, name)) && readFileSync(join(folder, name)).equals(bytes);
  const isUnpacked = (): boolean => {
    const history = isUnstampedZip(zip) ? readHistoryZip(bytesOnDemand(zip)) : undefined;
    return history?.ignored.length === 0 && [...history.files].every(([name, file]) => isSame(name, file.unpack()));
  };
  return unlessInvalid(isUnpacked) === true;
}

/** @throws CliError (usage) */
export function hasRecordsAt(path: string): boolean {
  return isFile(path) && hasRecords(bytesOnDemand(path).subarray(0, MAX_IGNORED_BYTES));
}

export function mayHideRecordsAt(path: string): boolean {
  return mayHideRecords(smallFileAt(path));
}

export function needsNoProofAt(path: string): boolean {
  return needsNoProof(path, smallFileAt(path));
}

function smallFileAt(path: string): Buffer | undefined {
  try {
    return isFile(path) && statSync(path).size <= MAX_IGNORED_BYTES ? readFileSync(path) : undefined;
  } catch {
    return undefined;
  }
}

function namesIn(folder: string): string[] {
  try {
    return readdirSync(folder).sort();
  } catch {
    return [];
  }
}

function isUnstampedZip(path: string): boolean {
  return isZipName(path) && isFile(path) && !isFile(`${path}${TLOG_SUFFIX}`);
}

/** @throws ProofError, CliError (usage) */
export function openHistory(path: string): HistorySource {
  if (isFolder(path)) return openFolder(path);
  const zip = readHistoryZip(bytesOnDemand(path));
  if (zip === undefined) throw zipError('holds no history', 'unpack it, or name its proof if it is a stamped document');
  const { files, ignored, harmless } = zip;
  return {
    names: [...files.keys()],
    ignored,
    harmless,
    read: (name) => Promise.resolve(files.get(name)?.unpack() ?? missing('zip', name)),
  };
}

function bytesOnDemand(path: string): ZipBytes {
  return {
    length: statSync(path).size,
    subarray(start, end) {
      const bytes = Buffer.alloc(end - start);
      const file = openProof(path);
      try {
        return bytes.subarray(0, readSync(file, bytes, { position: start }));
      } finally {
        closeSync(file);
      }
    },
  };
}

function openProof(path: string): number {
  try {
    return openSync(path, 'r');
  } catch (error) {
    throw new CliError(
      `cannot read the proof ${printable(path)} (${(error as NodeJS.ErrnoException).code})`,
      EXIT.usage,
    );
  }
}

function openFolder(folder: string): HistorySource {
  const names = namesIn(folder);
  const own = historyNamesIn(names);
  const others = names.filter((name) => !own.has(name)).flatMap((name) => filesAt(join(folder, name)));
  const harmless = new Set(others.filter((file) => needsNoProofAt(file) || isUnpackedIn(folder, file)));
  return {
    names,
    ignored: others.filter((file) => !harmless.has(file)).map((file) => relative(folder, file)),
    harmless: [...harmless].map((file) => relative(folder, file)),
    read: (name) => {
      const path = join(folder, name);
      if (!isFile(path)) missing('folder', name);
      return readInput({ path, what: 'the proof', maxBytes: MAX_HISTORY_FILE_BYTES });
    },
  };
}

function filesAt(path: string): string[] {
  return isFolder(path) ? filesBelow(path) : [path];
}

function missing(container: string, name: string): never {
  throw new ProofError('format', `the ${container} has no file ${textOf([{ name }])}`);
}
