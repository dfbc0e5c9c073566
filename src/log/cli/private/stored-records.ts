// Finds private records by their entries. Only the places of the lines stay in memory, not their texts.
//
// A changed line has another hash, so its entry lacks a text, as after an erasure. The line itself then has no entry,
// as after a crash. Only both together indicate a change: a line without an entry, and a record without a text that has
// the same author, shares a key with it, and is not older than the line's file.
import { createHash } from 'node:crypto';
import { closeSync, openSync, readSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import { InvalidArgumentError } from 'commander';
import { FORMAT_ADVICE, startsLikeUtf16 } from '../../../common/files/line-splitter.js';
import {
  identityOf,
  PRIVATE_FILE_NAME,
  type PrivateEntry,
  type PrivateRecord,
} from '../../common/records/private-record.js';
import { CliError, EXIT } from '../../../cli/kit/exit.js';
import { isFile, pathExists } from '../../../cli/kit/files/files.js';
import { plural, printable } from '../../../cli/kit/output/format.js';
import { ProgressLine, QUIET_MS } from '../../../cli/kit/output/progress-line.js';
import type { Terminal } from '../../../cli/kit/output/terminal.js';
import { LineIndex, type Place } from './line-index.js';
import { isErased, listPrivateFiles, recordOf, scanLines, type StoredLine } from './scan-files.js';

/** Every record has the key of its source, so this limit on remembered keys rarely hides a change. */
const MAX_LACKING_KEYS = 200_000;
const MAX_NAMED_LINES = 10;
const DAY_SECONDS = 86_400;

export interface ChangedLines {
  readonly count: number;
  /** The first few. A line that is no record any more has no hash. */
  readonly first: readonly { readonly file: string; readonly line: number; readonly hash: string | undefined }[];
}

/** Commander parser for a repeatable --private. */
export function privatePaths(path: string, earlier: readonly string[] = []): string[] {
  if (path === '') throw new InvalidArgumentError('the path is empty.');
  return [...new Set([...earlier, path])];
}

export class StoredRecords {
  readonly #files: string[] = [];
  readonly #index = new LineIndex();
  /** The time of the newest record without a text, by author and key. */
  readonly #lacking = new Map<string, number>();

  /** @param skipped the files in the folders that the node did not write, such as a compressed day. */
  private constructor(readonly skipped: readonly string[]) {}

  /**
   * Warns of the files that it skips.
   * @param key if given, records without this key may be left out.
   * @throws CliError
   */
  static async scan(paths: readonly string[], key: string | undefined, terminal: Terminal): Promise<StoredRecords> {
    const listed = paths.map((path) => listPrivateFiles(path));
    const files = listed.flatMap((one) => one.files);
    const pipe = files.find((file) => !isFile(file) && pathExists(file));
    if (pipe !== undefined) throw new CliError(`${printable(pipe)} must be a folder or a regular file`, EXIT.usage);
    const named = new Set(paths.map((path) => resolve(path)));
    const stored = new StoredRecords(
      listed.flatMap(({ others }) => others).filter((other) => !named.has(resolve(other))),
    );
    for (const other of stored.skipped) {
      terminal.stderr.write(
        `minichain: warning: skipped ${printable(other)}: if it has records, unpack or rename it\n`,
      );
    }
    const wanted = Buffer.from(JSON.stringify(key ?? ''));
    for await (const lines of scanLines(files, new ProgressLine(terminal, QUIET_MS))) {
      for (const line of lines) {
        if (line.offset === 0 && paths.includes(line.file) && startsLikeUtf16(line.bytes))
          throw new CliError(`${printable(line.file)} ${FORMAT_ADVICE.utf16}`, EXIT.usage);
        // A damaged line may have lost its key.
        if (!isErased(line) && (key === undefined || line.bytes.includes(wanted) || !line.bytes.includes('"line":"')))
          stored.#add(line);
      }
    }
    return stored;
  }

  /** Reads the line again, so a record that was erased since the scan is not returned. */
  find(entry: PrivateEntry): PrivateRecord | undefined {
    let found: PrivateRecord | undefined;
    // Each copy of the line has this entry.
    for (const row of this.#index.candidates(entry.hash)) {
      const record = recordOf({ bytes: this.#read(this.#index.placeOf(row)) });
      if (record === undefined || identityOf(record) !== identityOf(entry)) continue;
      this.#index.noteEntry(row);
      found = record;
    }
    return found;
  }

  /** @param time when the entry was stored, in seconds since the epoch. */
  noteLacking({ author, keys }: PrivateEntry, time: number): void {
    for (const name of keys.map((key) => `${author} ${key}`)) {
      const before = this.#lacking.get(name);
      if (before !== undefined || this.#lacking.size < MAX_LACKING_KEYS)
        this.#lacking.set(name, Math.max(before ?? 0, time));
    }
  }

  /** Returns the lines that were possibly changed. Call it once `find` has seen all entries. */
  changedLines(): ChangedLines {
    const first: ChangedLines['first'][number][] = [];
    let count = 0;
    if (this.#lacking.size === 0) return { count, first };
    const newest = this.#lacking.values().reduce((one, other) => Math.max(one, other));
    for (const place of this.#index.withoutEntry()) {
      const file = this.#files[place.file]!;
      // The clocks of the node and of the block's miner may differ.
      const earliest = (Date.parse(PRIVATE_FILE_NAME.exec(basename(file))?.[1] ?? '') / 1_000 || 0) - DAY_SECONDS / 2;
      const bytes = newest >= earliest ? this.#read(place) : undefined;
      if (bytes === undefined || isErased({ bytes })) continue;
      const record = recordOf({ bytes });
      const isSuspect =
        record?.keys.some((key) => (this.#lacking.get(`${record.author} ${key}`) ?? -Infinity) >= earliest) ?? true;
      if (isSuspect && ++count <= MAX_NAMED_LINES) first.push({ file, line: place.lineNumber, hash: record?.hash });
    }
    return { count, first };
  }

  #add({ file, number, offset, bytes }: StoredLine): void {
    // A saved copy may have a byte order mark and carriage returns.
    const start = Math.max(0, bytes.indexOf('{'));
    const line = bytes.subarray(start, bytes.lastIndexOf('}') + 1 || undefined);
    if (line.length <= 3 && line.toString().trim() === '') return;
    if (this.#files.at(-1) !== file) this.#files.push(file);
    const hash = createHash('sha256').update(line).update('\n').digest('hex');
    this.#index.add(hash, {
      file: this.#files.length - 1,
      offset: offset + start,
      length: line.length,
      lineNumber: number,
    });
  }

  /** Returns no bytes if `erase` has deleted the file meanwhile. */
  #read({ file, offset, length }: Place): Buffer {
    let handle: number | undefined;
    try {
      handle = openSync(this.#files[file]!, 'r');
      const bytes = Buffer.allocUnsafe(length);
      return bytes.subarray(0, readSync(handle, bytes, { position: offset }));
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ENOENT') return Buffer.alloc(0);
      throw error;
    } finally {
      if (handle !== undefined) closeSync(handle);
    }
  }
}

/** Says what may have become of the records that were not found. */
export function whereElse({ skipped }: StoredRecords, changed: ChangedLines): string {
  if (changed.count > 0) return 'possibly changed';
  return skipped.length > 0 ? 'possibly in a skipped file' : 'erased, or stored elsewhere';
}

/** Returns a line of text for each of the first changed lines. */
export function listChanged({ count, first }: ChangedLines): string {
  const lines = first.map(
    ({ file, line, hash }) =>
      `line ${line} of ${printable(file)} ${hash === undefined ? 'is unreadable' : 'fits no entry'}`,
  );
  if (count > first.length) lines.push(`and ${plural(count - first.length, 'more line')}`);
  return lines.map((line) => `  ${line}\n`).join('');
}
