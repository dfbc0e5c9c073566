import { createHash } from 'node:crypto';
import { createReadStream, statSync, type Stats } from 'node:fs';
import type { Readable } from 'node:stream';
import { CliError, EXIT } from '../exit.js';
import { bytes, printable } from '../output/format.js';

/** Larger than any entry: of a larger file only the SHA-256 is of interest. */
const MAX_ENTRY_FILE_BYTES = 32_768;

/** Devices that have an end, and what this process has open. */
const ENDING = /^\/(dev\/(null|stdin|tty|fd\/\d+)|proc\/(self|\d+)\/fd\/\d+)$/;

/** A file as proofs know it. */
export interface DataFile {
  readonly sha256: Buffer;
  /** undefined for a large file. */
  readonly bytes: Buffer | undefined;
  /** When it was last changed, in milliseconds since the epoch. */
  readonly modifiedMs: number;
}

/** What a command reads, and what it is. */
interface Input {
  /** A file, a pipe, a device, or - for `stdin`. */
  readonly path: string;
  /** Left out where the bytes have to come from a place with a name. */
  readonly stdin?: Readable;
  /** "the proof" */
  readonly what: string;
  /** More bytes than this make no sense: a device may have no end. */
  readonly most: number;
}

/** @throws CliError (usage) */
export async function readInput({ most, what, ...place }: Input): Promise<Buffer> {
  const { path } = place;
  if (path === '-' && place.stdin === undefined) {
    throw new CliError(`${what} is not read from -: name its file, which can be /dev/stdin`, EXIT.usage);
  }
  const atMost = `at most ${bytes(most)} make sense`;
  const size = path === '-' ? 0 : statOf(path, what).size;
  if (size > most) throw new CliError(`${nameOf(path)} has ${bytes(size)}, ${atMost}`, EXIT.usage);
  const chunks: Buffer[] = [];
  let length = 0;
  await readAll(place, what, (chunk) => {
    chunks.push(chunk);
    length += chunk.length;
    if (length > most) throw new CliError(`${nameOf(path)} is too long for ${what}: ${atMost}`, EXIT.usage);
  });
  return Buffer.concat(chunks);
}

/** Reads a file of any size, of which a proof speaks. @param keep its bytes up to this size. @throws CliError (usage) */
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

/** Is there something, of whatever kind? */
export function isThere(path: string): boolean {
  return path === '-' || lookAt(path) !== undefined;
}

export function isFile(path: string): boolean {
  return lookAt(path)?.isFile() === true;
}

export function isFolder(path: string): boolean {
  return lookAt(path)?.isDirectory() === true;
}

function lookAt(path: string): Stats | undefined {
  try {
    return statSync(path);
  } catch {
    // A loop of links or a name that is too long is no file either.
    return undefined;
  }
}

async function readAll(
  { path, stdin }: Pick<Input, 'path' | 'stdin'>,
  what: string,
  take: (chunk: Buffer) => void,
): Promise<void> {
  if (path === '-' && stdin?.readableDidRead) {
    throw new CliError(`standard input was read already, for something else: put ${what} into a file`, EXIT.usage);
  }
  const source = path === '-' && stdin !== undefined ? stdin : createReadStream(path);
  try {
    for await (const chunk of source) take(Buffer.from(chunk as Uint8Array));
  } catch (error) {
    throw error instanceof CliError ? error : unreadable(path, what, error);
  }
}

/** @throws CliError (usage) */
function statOf(path: string, what: string): Stats {
  try {
    const stat = statSync(path);
    // Devices such as /dev/zero have no end.
    const isDevice = stat.isCharacterDevice() && !ENDING.test(path);
    if (!stat.isDirectory() && !isDevice) return stat;
  } catch (error) {
    throw unreadable(path, what, error);
  }
  throw new CliError(`${printable(path)} is not a file`, EXIT.usage);
}

function nameOf(path: string): string {
  return path === '-' ? 'standard input' : printable(path);
}

function unreadable(path: string, what: string, error: unknown): CliError {
  return new CliError(
    `cannot read ${what} ${nameOf(path)}: ${(error as NodeJS.ErrnoException).code ?? (error as Error).message}`,
    EXIT.usage,
  );
}

/** The first of `<path>.old1`, `<path>.old2`, ... that does not exist. */
export function unusedOldPath(path: string): string {
  let number = 1;
  while (isThere(`${path}.old${number}`)) number++;
  return `${path}.old${number}`;
}
