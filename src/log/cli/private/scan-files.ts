// Reads the files of private records line by line, with bounded memory.
import { isUtf8 } from 'node:buffer';
import { createReadStream, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import {
  PRIVATE_FILE_NAME,
  PRIVATE_MARKER_NAME,
  readPrivateLine,
  type PrivateRecord,
} from '../../common/records/private-record.js';
import { CliError, EXIT } from '../../../cli/kit/exit.js';
import { bytes as byteSize, percent, printable } from '../../../cli/kit/output/format.js';
import type { ProgressLine } from '../../../cli/kit/output/progress-line.js';

const LINE_FEED = 0x0a;
export const SPACE = 0x20;
/** Exceeds the largest request with every byte escaped. A longer line is damaged, and is read in pieces. */
const MAX_LINE_BYTES = 100 * 1024 * 1024;

export interface StoredLine {
  readonly file: string;
  /** Counts from 1. */
  readonly number: number;
  readonly offset: number;
  /** Without the line feed. Copy the bytes to keep them, or they hold a larger buffer in memory. */
  readonly bytes: Buffer;
  /** Whether a line feed follows. */
  readonly isEnded: boolean;
}

/** Returns the file at `path`, or a node's files in that folder, oldest day first. `others` is the rest of the folder. */
export function listPrivateFiles(path: string): { files: string[]; others: string[] } {
  const found = statSync(path, { throwIfNoEntry: false });
  if (found === undefined) {
    throw new CliError(`${path} does not exist: give --private the node's node.private_dir, or a file`, EXIT.usage);
  }
  if (!found.isDirectory()) return { files: [path], others: [] };
  const files: string[] = [];
  const others: string[] = [];
  let hasMarker = false;
  for (const name of readdirSync(path).toSorted()) {
    const file = join(path, name);
    const stats = PRIVATE_FILE_NAME.test(name) ? statSync(file, { throwIfNoEntry: false }) : undefined;
    if (PRIVATE_MARKER_NAME.test(name) && stats?.size === 0) hasMarker = true;
    else if (name !== 'lost+found') (stats?.isFile() ? files : others).push(file);
  }
  if (!hasMarker && files.length === 0 && others.length > 0) {
    throw new CliError(
      `${path} has no files of private records: give --private the node's node.private_dir, or a file`,
      EXIT.usage,
    );
  }
  return { files, others };
}

/** Yields all lines in batches, including erased and damaged ones. Clears the progress line at the end. */
export async function* scanLines(files: readonly string[], progress: ProgressLine): AsyncGenerator<StoredLine[]> {
  const total = files.reduce((sum, file) => sum + (statSync(file, { throwIfNoEntry: false })?.size ?? 0), 0);
  let done = 0;
  try {
    for (const file of files) {
      for await (const lines of linesOf(file)) {
        yield lines;
        for (const { bytes } of lines) done += bytes.length + 1;
        const size = Math.max(total, done, 1);
        progress.show(`reading private records: ${percent(done / size)} of ${byteSize(size)}`);
      }
    }
  } finally {
    await progress.clear();
  }
}

/** `erase` first overwrites a line's first byte with a space, and later the rest. */
export function isErased({ bytes }: Pick<StoredLine, 'bytes'>): boolean {
  return bytes.length === 0 || bytes[0] === SPACE;
}

/** Returns undefined if the line is erased or damaged. */
export function recordOf({ bytes }: Pick<StoredLine, 'bytes'>): PrivateRecord | undefined {
  return isUtf8(bytes) ? readPrivateLine(bytes.toString()) : undefined;
}

async function* linesOf(file: string): AsyncGenerator<StoredLine[]> {
  let pending: Buffer[] = [];
  let position = 0;
  let offset = 0;
  let number = 1;
  const take = (last: Buffer, isEnded: boolean): StoredLine => {
    const bytes = pending.length === 0 ? last : Buffer.concat([...pending, last]);
    const line = { file, number, offset, bytes, isEnded };
    pending = [];
    offset += bytes.length + Number(isEnded);
    number += Number(isEnded);
    return line;
  };
  try {
    for await (const chunk of createReadStream(file) as AsyncIterable<Buffer>) {
      const lines: StoredLine[] = [];
      let start = 0;
      for (let end; (end = chunk.indexOf(LINE_FEED, start)) >= 0; start = end + 1)
        lines.push(take(chunk.subarray(start, end), true));
      position += chunk.length;
      if (position - offset > MAX_LINE_BYTES) lines.push(take(chunk.subarray(start), false));
      else if (start < chunk.length) pending.push(chunk.subarray(start));
      yield lines;
    }
  } catch (error) {
    // `erase` may have deleted the file since it was listed.
    const { code } = error as NodeJS.ErrnoException;
    if (code === undefined) throw error;
    // An error during a read does not name its file.
    if (code !== 'ENOENT')
      throw new CliError(
        `cannot read ${printable(file)} (${code}): correct its permissions, or restore it`,
        EXIT.failed,
      );
  }
  if (pending.length > 0) yield [take(Buffer.alloc(0), false)];
}
