// Finds private records by their entries. Only the places of the lines stay in memory, not their texts.
import { createHash } from 'node:crypto';
import { closeSync, openSync, readSync } from 'node:fs';
import { InvalidArgumentError } from 'commander';
import { encodingOf } from '../../common/disclosure.js';
import { FORMAT_ADVICE } from '../../common/line-splitter.js';
import { identityOf, type PrivateEntry, type PrivateRecord } from '../../common/private-record.js';
import { CliError, EXIT } from '../exit.js';
import { isFile, pathExists } from '../files/files.js';
import { printable } from '../output/format.js';
import { ProgressLine, QUIET_MS } from '../output/progress-line.js';
import type { Terminal } from '../output/terminal.js';
import { isErased, listPrivateFiles, recordOf, scanLines, type StoredLine } from './scan-files.js';

/** `tag` is a further part of the hash, which saves reading most lines of a bucket. */
type Place = [tag: number, file: number, offset: number, length: number, next: number];
const PLACE_LENGTH = 5;
const PAGE_PLACES = 1024;
const BUCKETS = 2 ** 20;

/** Commander parser for a repeatable --private. */
export function privatePaths(path: string, earlier: readonly string[] = []): string[] {
  if (path === '') throw new InvalidArgumentError('the path is empty.');
  return [...new Set([...earlier, path])];
}

export class StoredRecords {
  readonly #files: string[] = [];
  /** A hash table with chains of places, which count from 1. A Map would need several times the memory. */
  readonly #buckets = new Uint32Array(BUCKETS);
  readonly #pages: Float64Array[] = [];
  #count = 0;

  /**
   * @param key if given, records without this key may be left out.
   * @throws CliError (usage)
   */
  static async scan(paths: readonly string[], key: string | undefined, terminal: Terminal): Promise<StoredRecords> {
    const files = paths.flatMap((path) => listPrivateFiles(path).files);
    const pipe = files.find((file) => !isFile(file) && pathExists(file));
    if (pipe !== undefined) throw new CliError(`${printable(pipe)} must be a folder or a regular file`, EXIT.usage);
    const stored = new StoredRecords();
    const wanted = Buffer.from(JSON.stringify(key ?? ''));
    for await (const lines of scanLines(files, new ProgressLine(terminal, QUIET_MS))) {
      for (const line of lines) {
        if (line.offset === 0 && paths.includes(line.file) && encodingOf(line.bytes) !== 'utf-8')
          throw new CliError(`${printable(line.file)} ${FORMAT_ADVICE.utf16}`, EXIT.usage);
        if (!isErased(line) && (key === undefined || line.bytes.includes(wanted))) stored.#add(line);
      }
    }
    return stored;
  }

  /** Reads the line again, so a record that was erased since the scan is not returned. */
  find(entry: PrivateEntry): PrivateRecord | undefined {
    const [bucket, wantedTag] = bucketAndTag(entry.hash);
    for (let at = this.#buckets[bucket]!; at !== 0;) {
      const [tag, file, offset, length, next] = [...this.#place(at)] as Place;
      at = next;
      if (tag !== wantedTag) continue;
      const record = readRecord(this.#files[file]!, offset, length);
      if (record !== undefined && identityOf(record) === identityOf(entry)) return record;
    }
    return undefined;
  }

  #add({ file, offset, bytes }: StoredLine): void {
    // A saved copy may have a byte order mark and carriage returns.
    const start = bytes.indexOf('{');
    if (start < 0) return;
    const line = bytes.subarray(start, bytes.lastIndexOf('}') + 1);
    const [bucket, tag] = bucketAndTag(createHash('sha256').update(line).update('\n').digest('hex'));
    if (this.#files.at(-1) !== file) this.#files.push(file);
    const place: Place = [tag, this.#files.length - 1, offset + start, line.length, this.#buckets[bucket]!];
    this.#buckets[bucket] = ++this.#count;
    this.#place(this.#count).set(place);
  }

  #place(number: number): Float64Array {
    const page = (this.#pages[Math.floor(number / PAGE_PLACES)] ??= new Float64Array(PAGE_PLACES * PLACE_LENGTH));
    const start = (number % PAGE_PLACES) * PLACE_LENGTH;
    return page.subarray(start, start + PLACE_LENGTH);
  }
}

function bucketAndTag(hash: string): [number, number] {
  return [Number.parseInt(hash.slice(0, 8), 16) % BUCKETS, Number.parseInt(hash.slice(8, 16), 16)];
}

function readRecord(file: string, position: number, length: number): PrivateRecord | undefined {
  let handle: number | undefined;
  try {
    handle = openSync(file, 'r');
    const bytes = Buffer.allocUnsafe(length);
    return readSync(handle, bytes, { position }) === length ? recordOf({ bytes }) : undefined;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  } finally {
    if (handle !== undefined) closeSync(handle);
  }
}
