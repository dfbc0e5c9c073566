import { createHash } from 'node:crypto';
import { posix } from 'node:path';
import { NotMarkedError } from '../assignments/solution.js';
import { withoutCopySuffix } from './platform-names.js';
import { shellOf, withUnixLineEnds } from './shell-scripts.js';
import type { SubmittedFile, Unpacked } from './unpack.js';

const DOCUMENT =
  /(\.(pdf|docx?|odt|rtf|md|html?|png|jpe?g|csv|xlsx|ods|pptx?|tex|svg)|(?<!CMakeLists)\.txt|\b(README|LICEN[CS]E))$/i;
export const NOT_OWN_WORK = /(^|\/)(\.[^/]*|node_modules|site-packages|venv)(\/|$)/;
const RELATIVE_FILE = /^(?![-/~]|\.\.)[^$*=:]+\.[a-z]\w*$/i;
/**
 * Matches launcher scripts. A launcher is likely to be the same for the whole class. If the program is one, the
 * fingerprint that detects identical submissions therefore covers all source files too.
 */
export const LAUNCHER = /\.(sh|bat|cmd|ps1)$/i;
const MAX_LISTED = 3;

/** What the marking command needs from a submission. */
export interface Wanted {
  readonly command: string;
  readonly words: readonly string[];
  /** The words of the command that look like file names. Some of these files may be created by the command. */
  readonly files: readonly string[];
  readonly starter: Buffer;
  readonly isDefaultCommand: boolean;
}

export interface Program {
  readonly command: string;
  /** Path of the program's file or folder within the submission. */
  readonly path: string;
  /** The whole submission. */
  readonly files: readonly SubmittedFile[];
  /** The part of the submission in which the command starts. */
  readonly subfolder: string;
  /** A reason why this may not be the student's solution. If set, a result of 0 points is reported as not marked. */
  readonly doubt: string | undefined;
  readonly notes: readonly string[];
  readonly isStarter: boolean;
  /** Hash of the source files that ignores their names and line endings. */
  readonly fingerprint: string;
}

export function wantedBy(command: string, starter: Buffer, isDefaultCommand: boolean): Wanted {
  const words = [...command.matchAll(/"([^"]*)"|'([^']*)'|([^\s"';&|<>()]+)/g)].map(([, double, single, bare]) =>
    (double ?? single ?? bare ?? '').replace(/^\.\//, ''),
  );
  return { command, words, files: words.filter((word) => RELATIVE_FILE.test(word)), starter, isDefaultCommand };
}

export function isDocument(name: string): boolean {
  return DOCUMENT.test(name);
}

export function isProgramName(name: string, files: readonly string[]): boolean {
  return files.some((file) => isVersionOf(name, posix.basename(file)));
}

/**
 * Finds the program, its command and the folder to run it in. An assignment with starters in several languages offers a
 * command for each, and the student's changes show which one applies.
 * @throws NotMarkedError if there is no program or more than one.
 */
export function findProgram({ files, problems }: Unpacked, choices: readonly Wanted[]): Program {
  const unpacked = {
    files: files.map(withUnixLineEnds),
    problems: [...problems, ...misplacedLaunchers(files, choices)],
  };
  const [first = choices[0]!, ...others] = likeliestOf(choices, unpacked);
  if (others.length === 0) return programFor(unpacked, first);
  const paths = [first, ...others].map((wanted) => programFor(unpacked, wanted).path);
  throw new NotMarkedError(`several files could be the program: ${listed(paths)}`);
}

function isDefaultLauncher({ files, isDefaultCommand }: Wanted): boolean {
  return isDefaultCommand && files.some((name) => LAUNCHER.test(name));
}

/**
 * Returns the files that may be the wanted program. A script in a subfolder usually has another purpose, so a launcher
 * must be at the top. The top is the innermost folder or zip file that holds everything except documents.
 */
function eligibleFor(wanted: Wanted, files: readonly SubmittedFile[]): SubmittedFile[] {
  const own = files.filter(({ path }) => !NOT_OWN_WORK.test(path));
  if (!isDefaultLauncher(wanted)) return own;
  const top = commonFolder(own.filter(({ path }) => !isDocument(path)));
  return own.filter(({ path }) => folderOf(path) === top);
}

/** Describes the launchers in subfolders, unless there is one at the top too. */
function misplacedLaunchers(files: readonly SubmittedFile[], choices: readonly Wanted[]): string[] {
  return choices.filter(isDefaultLauncher).flatMap((wanted) => {
    const isLauncher = ({ path }: SubmittedFile): boolean =>
      !NOT_OWN_WORK.test(path) && isProgramName(path, wanted.files);
    if (eligibleFor(wanted, files).some(isLauncher)) return [];
    return files.filter(isLauncher).map(({ path }) => `${path} is not run, because it is in a subfolder`);
  });
}

/** Students also hand in scripts for other purposes, so a launcher goes first only if it has the wanted name. */
function likeliestOf(choices: readonly Wanted[], { files }: Unpacked): Wanted[] {
  const own = files.filter(({ path }) => !NOT_OWN_WORK.test(path));
  const hasChanged = (wanted: Wanted, matches: (path: string, name: string) => boolean): boolean =>
    wanted.files.some((name) =>
      eligibleFor(wanted, files).some(
        (file) => hasTypeOf(file.path, name) && matches(file.path, name) && !isStarterOf(wanted, file),
      ),
    );
  const launchers = choices.filter(isDefaultLauncher);
  const starters = choices.filter((wanted) => !launchers.includes(wanted));
  const tiers = [
    launchers.filter((wanted) => hasChanged(wanted, isVersionOf)),
    starters.filter((wanted) => hasChanged(wanted, isVersionOf)),
    starters.filter((wanted) => hasChanged(wanted, hasStemOf)),
    starters.filter((wanted) => hasChanged(wanted, hasTypeOf)),
    launchers.filter((wanted) => hasChanged(wanted, hasTypeOf)),
    starters.filter((wanted) => own.some((file) => isStarterOf(wanted, file))).slice(0, 1),
  ];
  return tiers.find((tier) => tier.length > 0) ?? [];
}

export function isStarterOf({ starter }: Wanted, { content }: SubmittedFile): boolean {
  return digestOf(content) === digestOf(starter);
}

function programFor({ files, problems }: Unpacked, wanted: Wanted): Program {
  const { command } = wanted;
  const own = files.filter(({ path }) => !NOT_OWN_WORK.test(path));
  const isStarter = (file: SubmittedFile): boolean => isStarterOf(wanted, file);
  const leftOut = problems.length > 0 ? listed(problems) : undefined;
  const name = wanted.files.find((file) => own.some(({ path }) => isVersionOf(path, file))) ?? wanted.files[0];
  const candidates = name === undefined ? [] : candidatesFor(name, eligibleFor(wanted, files), isStarter);

  if (name === undefined || candidates.length === 0) {
    const sources = own.filter(({ path }) => !isDocument(path));
    const missing = `no ${name ?? 'program'} was found: ${leftOut ?? describe(own)}`;
    if (wanted.isDefaultCommand || sources.length === 0) throw new NotMarkedError(missing);
    const subfolder = startFolder(commonFolder(sources), wanted);
    const doubt = name === undefined ? leftOut : missing;
    const notes = leftOut === undefined ? [] : [leftOut];
    const fingerprint = fingerprintOf(sources);
    return { command, path: subfolder || '.', files, subfolder, doubt, notes, isStarter: false, fingerprint };
  }

  const file = choose(candidates, name);
  if (isStarter(file) && leftOut !== undefined) throw new NotMarkedError(`only the starter was found: ${leftOut}`);
  const others = candidates.filter(({ content }) => !content.equals(file.content)).map(({ path }) => path);
  const unused = others.length > 0 ? `not run: ${listed(others)}` : undefined;
  const guess = hasStemOf(file.path, name) ? undefined : `no ${name} was found, so ${file.path} was run`;
  const notes = [guess, unused, leftOut].filter((note) => note !== undefined);
  const home = folderOf(file.path);
  const hasWantedFolder = `/${home}`.endsWith(`/${folderOf(name)}`);
  const base = hasWantedFolder ? home.slice(0, home.length - folderOf(name).length) : home;
  const renamed = { path: base + name, content: file.content, isExecutable: true };
  // Compare case-insensitively, because names that differ only in case are the same file on macOS and Windows.
  const rest = files.filter(({ path }) => path.toLowerCase() !== renamed.path.toLowerCase());
  const isSource = (other: SubmittedFile): boolean =>
    LAUNCHER.test(name) ? !isDocument(other.path) : hasTypeOf(other.path, name) && !isStarter(other);
  const sources = own.filter((other) => other.path.startsWith(base) && isSource(other));
  return {
    command: isDefaultLauncher(wanted) ? `${shellOf(file)} ${name}` : command,
    path: file.path,
    files: [...rest, renamed],
    subfolder: startFolder(base, wanted),
    doubt: notes[0],
    notes,
    isStarter: isStarter(file),
    fingerprint: fingerprintOf([file, ...sources]),
  };
}

/**
 * Returns the files whose names best match `name`. An unmodified copy of the starter code is returned only if there is
 * no other candidate.
 */
function candidatesFor(
  name: string,
  files: readonly SubmittedFile[],
  isStarter: (file: SubmittedFile) => boolean,
): SubmittedFile[] {
  const sameType = files.filter(({ path }) => hasTypeOf(path, name));
  const changed = sameType.filter((file) => !isStarter(file));
  const tiers = [
    changed.filter(({ path }) => isVersionOf(path, name)),
    changed.filter(({ path }) => hasStemOf(path, name)),
    changed,
    sameType,
  ];
  return tiers.find((tier) => tier.length > 0) ?? [];
}

/**
 * Chooses the program among the candidates: the one in the shallowest folder. If it has exactly the wanted name, one
 * subfolder may have other versions, such as backups. Several such folders may be those of a class.
 * @throws NotMarkedError otherwise.
 */
function choose(candidates: readonly SubmittedFile[], name: string): SubmittedFile {
  const isAbove = (file: SubmittedFile, other: SubmittedFile): boolean =>
    posix.basename(file.path) === posix.basename(name) &&
    folderOf(other.path) !== folderOf(file.path) &&
    other.path.startsWith(folderOf(file.path));
  const sorted = candidates.toSorted((a, b) => a.path.split('/').length - b.path.split('/').length);
  const [first] = sorted;
  const others = sorted.filter(({ content }) => !first?.content.equals(content));
  const folders = new Set(others.map(({ path }) => folderOf(path)));
  if (first !== undefined && folders.size <= 1 && others.every((other) => isAbove(first, other))) return first;
  throw new NotMarkedError(`several files could be the program: ${listed(sorted.map(({ path }) => path))}`);
}

function isVersionOf(path: string, name: string): boolean {
  const file = posix.basename(path).toLowerCase();
  return [file, withoutCopySuffix(file)].includes(posix.basename(name).toLowerCase());
}

function hasStemOf(path: string, name: string): boolean {
  return posix.basename(path).toLowerCase().includes(posix.parse(name).name.toLowerCase());
}

function hasTypeOf(path: string, name: string): boolean {
  return posix.extname(path).toLowerCase() === posix.extname(name).toLowerCase();
}

/** Returns the path's folder with a trailing slash, or an empty string if it has none. */
function folderOf(path: string): string {
  return path.slice(0, path.lastIndexOf('/') + 1);
}

function commonFolder(files: readonly SubmittedFile[]): string {
  let folder = folderOf(files[0]?.path ?? '');
  for (const { path } of files) while (!path.startsWith(folder)) folder = folderOf(folder.slice(0, -1));
  return folder;
}

/**
 * Returns the working directory for the command. This is normally `folder`. If the command itself names that folder, as
 * in `cd src && make`, it starts above the folder instead.
 */
function startFolder(folder: string, { words }: Wanted): string {
  const isNamed = (word: string, index: number): boolean =>
    ['cd', '-C', '-cp'].includes(words[index - 1] ?? '') && `/${folder}`.endsWith(posix.join('/', word, '/'));
  const named = words.find((word, index) => word !== '.' && isNamed(word, index));
  return named === undefined ? folder : folder.slice(0, -posix.join(named, '/').length);
}

function digestOf(content: Buffer): string {
  return createHash('sha256').update(content.toString('latin1').replaceAll('\r\n', '\n').trimEnd()).digest('hex');
}

function fingerprintOf(files: readonly SubmittedFile[]): string {
  return [...new Set(files.map(({ content }) => digestOf(content)))].sort().join();
}

function describe(files: readonly SubmittedFile[]): string {
  if (files.length === 0) return 'the submission is empty';
  if (files.every(({ path }) => /(onlinetext|^text|^link)\.html$/.test(path))) return 'it has only online text';
  return `it has ${listed(files.map(({ path }) => path))}`;
}

function listed(texts: readonly string[]): string {
  const more = texts.length - MAX_LISTED;
  return texts.slice(0, MAX_LISTED).join(', ') + (more > 0 ? ` and ${more} more` : '');
}
