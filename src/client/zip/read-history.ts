import { ENCLOSED_LIST_FILE, isHistoryFolder, isPartOfHistory } from '../../consensus/proofs/history/folder.js';
import { textOf } from '../../consensus/proofs/log/sentence.js';
import { checkZipSize, listZip, unpack, zipError, type ZipEntry } from './entries.js';

const FOLDER_OR_SYSTEM_FILE = /(^|\/)(|\.DS_Store|Thumbs\.db|desktop\.ini|\._[^/]*)$/i;

export interface ZippedHistory {
  /** The proof and the enclosed member list, by name without folders. */
  readonly files: ReadonlyMap<string, Uint8Array>;
  /** Paths of the other files, which are not unpacked. */
  readonly ignored: readonly string[];
}

const nameOf = ({ path }: ZipEntry): string => path.slice(path.lastIndexOf('/') + 1);
const folderOf = ({ path }: ZipEntry): string => path.slice(0, path.lastIndexOf('/') + 1);
/** Windows ignores case, and dots and spaces at the end. */
const nameOnDisk = (entry: ZipEntry): string =>
  nameOf(entry)
    .toLowerCase()
    .replace(/(?<![. ])[. ]+$/, '');

/**
 * Finds a history's proof in any folder of a zip.
 * @returns undefined if there is none.
 * @throws ProofError `format`
 */
export function readHistoryZip(zip: Buffer): ZippedHistory | undefined {
  const entries = listZip(zip).filter(({ path }) => !FOLDER_OR_SYSTEM_FILE.test(path));
  const anchor = entries.find((entry) => isHistoryFolder([nameOf(entry)]));
  if (anchor === undefined) return undefined;
  const parts = entries
    .filter((entry) => folderOf(entry) === folderOf(anchor))
    .filter((entry) => isPartOfHistory(nameOf(entry)) || nameOf(entry) === ENCLOSED_LIST_FILE);
  // With a second file of the same name, the auditor might read one while the other was checked.
  const names = entries.map(nameOnDisk);
  const repeated = parts.map(nameOnDisk).find((name) => names.indexOf(name) !== names.lastIndexOf(name));
  if (repeated !== undefined) {
    throw zipError(`has several files named ${textOf([{ name: repeated }])}`, 'ask for one zip per history');
  }
  checkZipSize(parts.reduce((sum, { size }) => sum + size, 0));
  return {
    files: new Map(parts.map((entry) => [nameOf(entry), unpack(entry)])),
    ignored: entries.filter((entry) => !parts.includes(entry)).map(({ path }) => path),
  };
}
