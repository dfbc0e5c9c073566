// The names in a zip, and what becomes of them on a disk.
import { textOf } from '../../consensus/proofs/log/sentence.js';
import { AmbiguousName, UNPACK_YOURSELF, ambiguous, zipError } from './zip-error.js';

/** The Unicode Path field has a version and a checksum before its name. */
const UNICODE_NAME_START = 5;
/** Programs cut longer names, and what remains may be the name of another file. */
const MAX_NAME_BYTES = 255;
const NON_ASCII = /\P{ASCII}/u;
/** Matches a character of Shift JIS, GBK or Big5, whose second byte may look like ASCII. */
const DOUBLE_BYTE = /[\x81-\xfe][@-\xfe]/g;
/** Windows also knows history.jsonl as HISTOR~1.JSO, and would overwrite it with a file of that name. */
const SHORT_NAME = /^.{1,6}~\d+\.(jso|sig|txt)$/;

export interface Paths {
  /** The Unicode name, if the entry has one. A folder's path ends with a slash. */
  readonly path: string;
  /** The name in the header, which programs use if they do not know the Unicode field. */
  readonly plainPath: string;
}

/** @throws ProofError unless all names of the entry differ only in how they encode non-ASCII characters. */
export function readPaths(name: Buffer, unicodeFields: readonly Buffer[]): Paths {
  const bytes = name.toString('latin1');
  const plain = name.toString().includes('\ufffd') ? inUnknownCodePage(bytes) : name.toString();
  if (Math.max(name.length, ...unicodeFields.map(({ length }) => length - UNICODE_NAME_START)) > MAX_NAME_BYTES)
    throw ambiguous(`has a name of more than ${MAX_NAME_BYTES} bytes`);
  // An empty name in the field says that the plain name is UTF-8.
  const [unicode = plain, other] = new Set(
    unicodeFields.map((field) => field.toString('utf8', UNICODE_NAME_START) || plain),
  );
  if (`${plain}${unicode}`.includes('\0')) throw new AmbiguousName('has a name with a NUL character');
  if (other !== undefined || !(unicode === plain || isEncodingOf(bytes, unicode)))
    throw new AmbiguousName(`has a second name for ${quoted(plain)}`);
  // Windows PowerShell separates folders with backslashes.
  const paths = { path: unicode.replaceAll('\\', '/'), plainPath: plain.replaceAll('\\', '/') };
  if (wordsOf(paths).some((word) => SHORT_NAME.test(word)) || /(^|\/)\.[. ]+(\/|$)|^$|(^|\/)\.$/.test(paths.path))
    throw new AmbiguousName(`has the name ${quoted(unicode)}, which can stand for another file or folder`);
  return paths;
}

/**
 * @param checked the entries that will be checked. No other entry may have one of their names, in whatever folder,
 * because the auditor might read that one.
 * @throws ProofError
 */
export function checkUnique(checked: readonly Paths[], all: readonly Paths[]): void {
  const words = all.flatMap((paths) => [...new Set(wordsOf(paths))]);
  const counts = new Map<string, number>();
  for (const word of words) counts.set(word, (counts.get(word) ?? 0) + 1);
  const lookAlikes = new Set(words.filter((word) => NON_ASCII.test(word)).map(skeletonOf));
  const repeated = checked
    .map((paths) => wordsOf(paths).at(-1)!)
    .find((word) => counts.get(word) !== 1 || (!NON_ASCII.test(word) && lookAlikes.has(skeletonOf(word))));
  if (repeated !== undefined) {
    throw zipError(`has several files named ${quoted(repeated)}`, `ask for one zip per history, or ${UNPACK_YOURSELF}`);
  }
  checkPlaces(all.map(({ path }) => path));
  // Honest plain names can be equal, if their code page lacks the characters in which they differ.
  checkPlaces([...new Set(all.map(({ plainPath }) => plainPath))]);
}

/** @throws ProofError if a file has the path of another file, or of a folder. */
function checkPlaces(paths: readonly string[]): void {
  // Sorted, a file is followed by whatever needs its place. Only a folder's key ends with two slashes.
  const keys = paths.map((path) => `${foldersOf(path).join('/')}/${path.endsWith('/') ? '/' : ''}`).sort();
  const taken = keys.find((key, at) => !key.endsWith('//') && keys[at + 1]?.startsWith(key));
  if (taken !== undefined) throw ambiguous(`has several entries named ${quoted(taken.slice(0, -1))}`);
}

/** A zip does not name its code page. Characters for private use keep such bytes apart, whatever they mean. */
function inUnknownCodePage(bytes: string): string {
  return bytes.replaceAll(/\P{ASCII}/gu, (byte) => String.fromCharCode(0xe000 + byte.charCodeAt(0)));
}

/** When Info-ZIP converts a name from MS-DOS, it drops some non-ASCII bytes, and turns others into `i`, `-` or `_`. */
function skeletonOf(word: string): string {
  return word.replaceAll(/[^\p{ASCII}]|[-i_]/gu, '');
}

/** A program that cannot encode a character writes `_`, `?` or an escape such as `#U00fc` instead. */
function isEncodingOf(bytes: string, unicode: string): boolean {
  const outline = (name: string): string => name.replaceAll(/(?:[^\p{ASCII}]|[_?]|#U[\da-f]{4})+/gu, '_');
  return NON_ASCII.test(unicode) && [bytes, bytes.replaceAll(DOUBLE_BYTE, '_')].map(outline).includes(outline(unicode));
}

/** A name can also hide behind a drive (`C:name`), or before a stream (`name::$DATA`) or a version (`name;1`). */
function wordsOf({ path, plainPath }: Paths): string[] {
  return `${plainPath}/${path}`.split(/[/:;]/).map(onDisk);
}

function foldersOf(path: string): string[] {
  return path.split('/').map(onDisk).filter(Boolean);
}

/**
 * Returns the same text for names that some program or file system takes for one. They ignore case, invisible
 * characters, or dots and spaces at the end, and replace the characters that Windows forbids.
 */
function onDisk(name: string): string {
  return name
    .replaceAll(/[\p{Cc}\p{Default_Ignorable_Code_Point}]/gu, '')
    .normalize('NFKC')
    .toUpperCase()
    .toLowerCase()
    .replaceAll(/[<>:"|?*]/g, '_')
    .replace(/(?<![. ])[. ]+$/, '');
}

function quoted(name: string): string {
  return textOf([{ name }]);
}
