// Looks into a stamped file for what its stamp cannot prove. The content decides, because the sender chooses the name.
import { Gunzip, Inflate } from 'fflate';
import { statementBeside } from '../../consensus/proofs/history/folder.js';
import { linesOf, readLine } from '../../consensus/proofs/history/history-file.js';
import { ProofError } from '../../../consensus/proofs/proof-error.js';
import type { Unprovable } from '../../consensus/proofs/verdict.js';
import { concatBytes } from '../../../client/bytes.js';
import { zipBytesOf, type ZipBytes } from './directory.js';
import { UNICODE_PATH_FIELD, listZip } from './entries.js';
import { readPaths } from './names.js';
import { AmbiguousName } from './zip-error.js';

/** A zip's directory is in this many bytes at its end, or the zip is too large to hold a history. */
export const TAIL_BYTES = 33 * 1024 * 1024;
/** Holds a history's first line at the start of a file, and a zip's end record at its end. */
const EDGE_BYTES = 128 * 1024;
/** Limits what is unpacked from one document, at all depths together. */
const MAX_UNPACKED_BYTES = 64 * 1024 * 1024;
const MAX_DEPTH = 4;
const DIRECTORY_HEADER = { magic: 'PK\x01\x02', bytes: 46 };
const LOCAL_HEADER = { magic: 'PK\x03\x04', bytes: 30 };
const MAX_NAME_BYTES = 1024;
const TAR_BLOCK_BYTES = 512;
const INFLATE_STEP_BYTES = 16 * 1024;
const STORED = 0;
/** Matches a byte order mark and blank lines before a brace, in UTF-8 or UTF-16 that is read as Latin-1. */
const JSON_START = /^[\s\0\xbb\xbf\xef\xfe\xff]*\{/;
/** The oldest tar format has no magic, but it has a checksum in this form. */
const TAR_CHECKSUM = /^[0-7]{6}\0 $/;

interface Budget {
  bytes: number;
}

export function inspectDocument(file: ZipBytes): Unprovable | undefined {
  return inspect(file, { bytes: MAX_UNPACKED_BYTES }, 0);
}

function inspect(file: ZipBytes, budget: Budget, depth: number): Unprovable | undefined {
  const head = file.subarray(0, Math.min(file.length, EDGE_BYTES));
  if (startsWithEntry(head)) return 'history';
  if (depth === MAX_DEPTH) return undefined;
  const names = new Set<string>();
  const wanted = new Set<string | undefined>();
  try {
    for (const { name, content } of packedFiles(file, head, budget)) {
      const statement = statementBeside(name);
      if (wanted.has(name.toLowerCase()) || (statement !== undefined && names.has(statement))) return 'history';
      names.add(name.toLowerCase());
      wanted.add(statement);
      const found = content && inspect(content, budget, depth + 1);
      if (found !== undefined) return found;
    }
  } catch (error) {
    if (error instanceof AmbiguousName) return 'ambiguous-zip';
    // Honest zips have links, ciphers and other features that our reader refuses.
    if (!(error instanceof ProofError)) throw error;
  }
  return undefined;
}

function startsWithEntry(head: Buffer): boolean {
  if (!JSON_START.test(head.toString('latin1'))) return false;
  return readLine(linesOf(head).find((line) => line.trim() !== '') ?? '') !== undefined;
}

interface Packed {
  readonly name: string;
  readonly content?: ZipBytes | undefined;
}

function* packedFiles(file: ZipBytes, head: Buffer, budget: Budget): Generator<Packed> {
  if (head[0] === 0x1f && head[1] === 0x8b) yield { name: '', content: inflated(Gunzip, file, budget) };
  if (head.toString('latin1', 257, 262) === 'ustar' || TAR_CHECKSUM.test(head.toString('latin1', 148, 156)))
    yield* tarFiles(file);
  if (head.toString('latin1', 0, 2) !== 'PK' && !tailOf(file, EDGE_BYTES).includes('PK\x05\x06')) return;
  const tail = tailOf(file, TAIL_BYTES);
  yield* zipFiles(file, tail, budget);
  yield* localNames(tail);
  const entries = listZip(file);
  if (new Set(entries.map(({ path }) => path)).size < entries.length) throw new AmbiguousName('repeats a name');
}

function tailOf(file: ZipBytes, bytes: number): Buffer {
  return file.subarray(Math.max(0, file.length - bytes), file.length);
}

/** Searches for the directory's headers, so that a zip cannot escape by being one that `listZip` refuses. */
function* zipFiles(zip: ZipBytes, tail: Buffer, budget: Budget): Generator<Packed> {
  const { magic, bytes } = DIRECTORY_HEADER;
  for (let at = tail.indexOf(magic); at !== -1 && at + bytes <= tail.length; at = tail.indexOf(magic, at + 1)) {
    const nameEnd = at + bytes + tail.readUInt16LE(at + 28);
    const extraEnd = nameEnd + tail.readUInt16LE(at + 30);
    const end = extraEnd + tail.readUInt16LE(at + 32);
    // Compressed data can contain the magic by chance, but another record follows a real header.
    if (end < tail.length && tail.toString('latin1', end, end + 2) !== 'PK') continue;
    const name = tail.subarray(at + bytes, nameEnd);
    yield { name: name.toString(), content: contentOf(zip, tail.subarray(at), budget) };
    try {
      readPaths(name, unicodeFieldsIn(tail.subarray(nameEnd, extraEnd)));
    } catch (error) {
      if (error instanceof AmbiguousName || !(error instanceof ProofError)) throw error;
    }
    at = end - 1;
  }
}

/** @param header starts with the file's header in the directory. */
function contentOf(zip: ZipBytes, header: Buffer, budget: Budget): ZipBytes | undefined {
  const [size, offset] = [header.readUInt32LE(20), header.readUInt32LE(42)];
  if (size > budget.bytes || offset + LOCAL_HEADER.bytes > zip.length) return undefined;
  const local = zip.subarray(offset, offset + LOCAL_HEADER.bytes);
  const packed = partOf(zip, offset + LOCAL_HEADER.bytes + local.readUInt16LE(26) + local.readUInt16LE(28), size);
  // Packed bytes count too, because many headers can point at the same data.
  budget.bytes -= packed.length;
  return header.readUInt16LE(10) === STORED ? packed : inflated(Inflate, packed, budget);
}

function partOf(file: ZipBytes, start: number, size: number): ZipBytes {
  const length = Math.max(0, Math.min(size, file.length - start));
  return {
    length,
    subarray: (from, to) => file.subarray(start + Math.min(from, length), start + Math.min(to, length)),
  };
}

/** A program that reads a zip from the front takes the names from the headers before the data. */
function* localNames(zip: Buffer): Generator<Packed> {
  const { magic, bytes } = LOCAL_HEADER;
  for (let at = zip.indexOf(magic); at !== -1 && at + bytes <= zip.length; at = zip.indexOf(magic, at + 1)) {
    const length = Math.min(zip.readUInt16LE(at + 26), MAX_NAME_BYTES);
    yield { name: zip.toString('latin1', at + bytes, at + bytes + length).replace(/[\0;].*/s, '') };
  }
}

function unicodeFieldsIn(extra: Buffer): Buffer[] {
  const fields: Buffer[] = [];
  for (let at = 0; at + 4 <= extra.length;) {
    const end = at + 4 + extra.readUInt16LE(at + 2);
    if (extra.readUInt16LE(at) === UNICODE_PATH_FIELD) fields.push(extra.subarray(at + 4, end));
    at = end;
  }
  return fields;
}

function* tarFiles(tar: ZipBytes): Generator<Packed> {
  for (let at = 0; at + TAR_BLOCK_BYTES <= tar.length;) {
    const start = at + TAR_BLOCK_BYTES;
    const header = tar.subarray(at, start);
    const size = Number.parseInt(header.toString('latin1', 124, 136), 8);
    if (!(size >= 0)) return;
    yield { name: header.toString('utf8', 0, 100).replace(/\0.*/s, ''), content: partOf(tar, start, size) };
    at = start + Math.ceil(size / TAR_BLOCK_BYTES) * TAR_BLOCK_BYTES;
  }
}

/** Returns as much as the budget allows, or as precedes any damage. */
function inflated(Stream: typeof Gunzip | typeof Inflate, file: ZipBytes, budget: Budget): Buffer {
  const chunks: Uint8Array[] = [];
  const stream = new Stream((chunk) => {
    chunks.push(chunk);
    budget.bytes -= chunk.length;
  });
  try {
    for (let at = 0; at < file.length && budget.bytes > 0; at += INFLATE_STEP_BYTES)
      stream.push(file.subarray(at, at + INFLATE_STEP_BYTES), at + INFLATE_STEP_BYTES >= file.length);
  } catch {
    // Other programs also extract what precedes the damage.
  }
  return zipBytesOf(concatBytes(chunks));
}
