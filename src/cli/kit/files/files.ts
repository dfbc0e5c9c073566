import { createHash } from 'node:crypto';
import { createReadStream, lstatSync, readdirSync, statSync, type Stats } from 'node:fs';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { ignoringErrors } from '../../../common/ignoring-errors.js';
import { ProofError } from '../../../consensus/proofs/proof-error.js';
import { CliError, EXIT } from '../exit.js';
import { bytes, printable } from '../output/format.js';

/** This limit exceeds the size of any entry. A file above it cannot be an entry, so only its SHA-256 is needed. */
const MAX_ENTRY_FILE_BYTES = 32_768;

/**
 * Matches the device paths that may be read as input: devices that reach end of file, and a process's open file
 * descriptors.
 */
const FINITE_DEVICES = /^\/(dev\/(null|stdin|tty|fd\/\d+)|proc\/(self|\d+)\/fd\/\d+)$/;

/** Paths such as /dev/stdout and /proc/self/fd/1, which look like regular files if the stream is redirected to one. */
const DEVICE_PATH = /^\/(dev\/(std|fd)|proc\/)/;

export interface DataFile {
  readonly sha256: Buffer;
  /** The file's content, or undefined for a large file. */
  readonly bytes: Buffer | undefined;
  /** Modification time in milliseconds since the epoch. */
  readonly modifiedMs: number;
}

interface Input {
  /** A file, a pipe, a device, or - for `stdin`. */
  readonly path: string;
  /** Omit this if the input must be a named file. */
  readonly stdin?: Readable;
  /** Name of the input in error messages, such as "the proof". */
  readonly what: string;
  /** Size limit in bytes. Without a limit, reading a device might never end. */
  readonly maxBytes: number;
}

/** @throws CliError (usage) */
export async function readInput(input: Input): Promise<Buffer> {
  const chunks: Buffer[] = [];
  await readInputParts(input, (chunk) => chunks.push(chunk));
  return Buffer.concat(chunks);
}

/** @throws CliError (usage) */
export async function readInputParts(
  { maxBytes, what, ...source }: Input,
  take: (chunk: Buffer) => void,
): Promise<void> {
  const { path } = source;
  if (path === '-' && source.stdin === undefined) {
    throw new CliError(`${what} cannot be read from -: name its file, which can be /dev/stdin`, EXIT.usage);
  }
  const limitText = `the limit is ${bytes(maxBytes)}`;
  const size = path === '-' ? 0 : statOf(path, what).size;
  if (size > maxBytes) throw new CliError(`${nameOf(path)} has ${bytes(size)}, and ${limitText}`, EXIT.usage);
  let length = 0;
  await readAll(source, what, (chunk) => {
    take(chunk);
    length += chunk.length;
    if (length > maxBytes) throw new CliError(`${nameOf(path)} is too long for ${what}: ${limitText}`, EXIT.usage);
  });
}

/**
 * Hashes a file of any size for a proof.
 * @param keep size limit in bytes. For a file within this limit, the content is returned together with the hash.
 * @throws CliError (usage)
 */
export async function readDataFile(
  path: string,
  stdin: Readable,
  keep: number = MAX_ENTRY_FILE_BYTES,
): Promise<DataFile> {
  const what = 'the file';
  const modifiedMs = path === '-' ? Date.now() : Math.floor(statOf(path, what).mtimeMs);
  const hash = createHash('sha256');
  const chunks: Buffer[] = [];
  let length = 0;
  await readAll({ path, stdin }, what, (chunk) => {
    hash.update(chunk);
    length += chunk.length;
    if (length <= keep) chunks.push(chunk);
  });
  const content = length <= keep ? Buffer.concat(chunks) : undefined;
  return { sha256: hash.digest(), bytes: content, modifiedMs };
}

/** Reports whether anything exists at this path. "-" always exists. */
export function pathExists(path: string): boolean {
  return path === '-' || tryStat(path) !== undefined;
}

export function isFile(path: string): boolean {
  return tryStat(path)?.isFile() === true;
}

/** Reports whether `path` names a regular file rather than a stream, so that other files can be written next to it. */
export function isNamedFile(path: string): boolean {
  return path !== '-' && !DEVICE_PATH.test(path) && isFile(path);
}

export function isFolder(path: string): boolean {
  return tryStat(path)?.isDirectory() === true;
}

function tryStat(path: string): Stats | undefined {
  // A symbolic link loop or an overlong name also counts as missing.
  return ignoringErrors(() => statSync(path));
}

async function readAll(
  { path, stdin }: Pick<Input, 'path' | 'stdin'>,
  what: string,
  take: (chunk: Buffer) => void,
): Promise<void> {
  if (path === '-' && stdin?.readableDidRead) {
    throw new CliError(`standard input was already used for something else: put ${what} into a file`, EXIT.usage);
  }
  const source = path === '-' && stdin !== undefined ? stdin : createReadStream(path);
  try {
    for await (const chunk of source) take(Buffer.from(chunk as Uint8Array));
  } catch (error) {
    throw error instanceof CliError || error instanceof ProofError ? error : new UnreadableFileError(path, what, error);
  }
}

/** @throws CliError (usage) */
function statOf(path: string, what: string): Stats {
  try {
    const stat = statSync(path);
    // Devices such as /dev/zero never reach end of file.
    const isDevice = stat.isCharacterDevice() && !FINITE_DEVICES.test(path);
    if (!stat.isDirectory() && !isDevice) return stat;
  } catch (error) {
    throw new UnreadableFileError(path, what, error);
  }
  throw new CliError(`${printable(path)} is not a file`, EXIT.usage);
}

/** Unlike `pathExists`, this also counts a link to a missing file. */
export function isPresent(path: string): boolean {
  return lstatSync(path, { throwIfNoEntry: false }) !== undefined;
}

function nameOf(path: string): string {
  return path === '-' ? 'standard input' : printable(path);
}

export class UnreadableFileError extends CliError {
  readonly reason: string;

  constructor(path: string, what: string, error: unknown) {
    const reason = whyUnreadable(path, error);
    super(`cannot read ${what} ${nameOf(path)}: ${reason}`, EXIT.usage);
    this.reason = reason;
  }
}

function whyUnreadable(path: string, error: unknown): string {
  const { code = (error as Error).message } = error as NodeJS.ErrnoException;
  if (code === 'EACCES') return `${code} (this user may not read it)`;
  if (code !== 'ENOENT') return code;
  if (isPresent(path)) return `${code} (it is a link to a missing file)`;
  // Node.js decodes a name that is not UTF-8 with replacement characters, and then cannot open the file.
  return path.includes('\uFFFD') ? 'its name is not UTF-8, so rename it' : `${code} (there is no such file)`;
}

/** Returns the first of `<path>.old1`, `<path>.old2`, ... that does not exist. */
export function unusedOldPath(path: string): string {
  let number = 1;
  while (pathExists(`${path}.old${number}`)) number++;
  return `${path}.old${number}`;
}

/**
 * Lists files recursively. Does not follow symbolic links, and cannot descend into unreadable folders. In both cases
 * the path itself is listed, so that it appears in the report.
 */
export function filesBelow(folder: string): string[] {
  try {
    return readdirSync(folder, { withFileTypes: true }).flatMap((entry) =>
      entry.isDirectory() ? filesBelow(join(folder, entry.name)) : join(folder, entry.name),
    );
  } catch {
    return [folder];
  }
}
