// Reads an untrusted zip (PKWARE's APPNOTE.TXT, section 4.3). fflate only decompresses here, because its own reader
// trusts the declared sizes, and notices neither encryption nor a wrong checksum.
import { Inflate } from 'fflate';
import { ProofError } from '../../consensus/proofs/proof-error.js';
import { crc32 } from './crc32.js';

const MAX_MIB = 32;
/** Limits what is read or unpacked at once: a zip's directory, or the files of one part of a history. */
export const MAX_ZIP_BYTES = MAX_MIB * 1024 * 1024;
/** The most that a zip without the Zip64 extension can count. */
export const MAX_ZIP_FILES = 65_534;

const LOCAL = { magic: 0x04034b50, bytes: 30 };
const CENTRAL = { magic: 0x02014b50, bytes: 46 };
const END = { magic: 0x06054b50, bytes: 22 };
const ZIP64_LOCATOR = { magic: 0x07064b50, bytes: 20 };
const ZIP64_END_BYTES = 56;
const ZIP64_FIELD = 1;
const SEE_ZIP64 = 0xffffffff;
const MAX_COMMENT_BYTES = 0xffff;
const ENCRYPTED = 1;
const STORED = 0;
export const DEFLATED = 8;
/** Deflate expands at most 1,032 times, so one step overshoots a limit by at most about 4 MiB. */
const STEP_BYTES = 4_096;
/** fflate copies all unused input at every step. A real stream gives output after at most 64 KiB. */
const MAX_IDLE_BYTES = 128 * 1024;

/** A Buffer, or a file that is read on demand. */
export interface ZipBytes {
  readonly length: number;
  subarray(start: number, end: number): Buffer;
}

export interface ZipEntry {
  readonly path: string;
  readonly flags: number;
  readonly method: number;
  readonly crc: number;
  readonly size: number;
  readonly packedStart: number;
  readonly packedSize: number;
}

/** @throws ProofError */
export function checkZipSize(bytes: number): void {
  if (bytes > MAX_ZIP_BYTES) throw zipError(`has a part that is larger than ${MAX_MIB} MiB, packed or unpacked`);
}

/** @throws ProofError */
export function checkFileCount(count: number, max: number): void {
  if (count > max) throw zipError(`has more than ${max.toLocaleString('en')} files`);
}

export function zipError(problem: string, advice = 'ask for the original file'): ProofError {
  return new ProofError('format', `the zip ${problem}: ${advice}`);
}

/** @throws ProofError */
export function listZip(zip: ZipBytes): ZipEntry[] {
  if (zip.subarray(0, 2).toString('latin1') !== 'PK') throw zipError('is empty, or is another kind of file');
  return unlessDamaged(() => {
    const { count, start, length } = findDirectory(zip);
    checkFileCount(count, MAX_ZIP_FILES);
    ensure(length <= MAX_ZIP_BYTES);
    const directory = zip.subarray(start, start + length);
    const entries: ZipEntry[] = [];
    let at = 0;
    while (entries.length < count) {
      const { entry, headerBytes } = readEntry(zip, directory.subarray(at));
      entries.push(entry);
      at += headerBytes;
    }
    ensure(at === length);
    // Entries that share their data would multiply the work.
    ensure(entries.reduce((sum, { packedSize }) => sum + packedSize, 0) <= zip.length);
    return entries;
  });
}

/**
 * Stops as soon as the content exceeds the entry's `size`. The caller must have checked both sizes.
 * @throws ProofError
 */
export function unpack(zip: ZipBytes, { flags, method, crc, size, packedStart, packedSize }: ZipEntry): Uint8Array {
  const advice = 'unpack it yourself, and check the folder';
  if (flags & ENCRYPTED) throw zipError('is encrypted', advice);
  if (method !== STORED && method !== DEFLATED) throw zipError('uses a compression other than Deflate', advice);
  return unlessDamaged(() => {
    const packed = zip.subarray(packedStart, packedStart + packedSize);
    const content = method === STORED ? new Uint8Array(packed) : inflate(packed, size);
    ensure(content.length === size && crc32(content) === crc);
    return content;
  });
}

function findDirectory(zip: ZipBytes): { count: number; start: number; length: number } {
  const tail = zip.subarray(Math.max(0, zip.length - ZIP64_LOCATOR.bytes - END.bytes - MAX_COMMENT_BYTES), zip.length);
  let end = tail.length - END.bytes;
  while (tail.readUInt32LE(end) !== END.magic) end--;
  const locator = end - ZIP64_LOCATOR.bytes;
  if (locator < 0 || tail.readUInt32LE(locator) !== ZIP64_LOCATOR.magic) {
    return {
      count: tail.readUInt16LE(end + 10),
      length: tail.readUInt32LE(end + 12),
      start: tail.readUInt32LE(end + 16),
    };
  }
  const offset = uint64(tail, locator + 8);
  const end64 = zip.subarray(offset, offset + ZIP64_END_BYTES);
  return { count: uint64(end64, 32), length: uint64(end64, 40), start: uint64(end64, 48) };
}

function readEntry(zip: ZipBytes, header: Buffer): { entry: ZipEntry; headerBytes: number } {
  ensure(header.readUInt32LE(0) === CENTRAL.magic);
  const nameEnd = CENTRAL.bytes + header.readUInt16LE(28);
  const extraEnd = nameEnd + header.readUInt16LE(30);
  const name = header.subarray(CENTRAL.bytes, nameEnd);
  let wideCount = 0;
  const numberAt = (at: number): number => {
    const value = header.readUInt32LE(at);
    return value === SEE_ZIP64 ? uint64(zip64Field(header.subarray(nameEnd, extraEnd)), 8 * wideCount++) : value;
  };
  const [size, packedSize, offset] = [numberAt(24), numberAt(20), numberAt(42)];

  const local = zip.subarray(offset, offset + LOCAL.bytes + name.length);
  ensure(local.readUInt32LE(0) === LOCAL.magic);
  ensure(local.readUInt16LE(26) === name.length && name.equals(local.subarray(LOCAL.bytes)));
  const entry = {
    // Windows PowerShell separates folders with backslashes.
    path: name.toString().replaceAll('\\', '/'),
    flags: header.readUInt16LE(8),
    method: header.readUInt16LE(10),
    crc: header.readUInt32LE(16),
    size,
    packedStart: offset + local.length + local.readUInt16LE(28),
    packedSize,
  };
  return { entry, headerBytes: extraEnd + header.readUInt16LE(32) };
}

function zip64Field(extra: Buffer): Buffer {
  let at = 0;
  while (extra.readUInt16LE(at) !== ZIP64_FIELD) at += 4 + extra.readUInt16LE(at + 2);
  return extra.subarray(at + 4);
}

function inflate(packed: Buffer, size: number): Uint8Array {
  const content = new Uint8Array(size);
  let length = 0;
  let idleBytes = 0;
  const stream = new Inflate((part) => {
    if (length + part.length > size) throw zipError('unpacks to more than it declares');
    content.set(part, length);
    length += part.length;
    idleBytes = part.length > 0 ? 0 : idleBytes + STEP_BYTES;
    ensure(idleBytes <= MAX_IDLE_BYTES);
  });
  for (let at = 0; at < packed.length; at += STEP_BYTES) {
    stream.push(packed.subarray(at, at + STEP_BYTES), at + STEP_BYTES >= packed.length);
  }
  return content.subarray(0, length);
}

function uint64(bytes: Buffer, at: number): number {
  return bytes.readUInt32LE(at) + bytes.readUInt32LE(at + 4) * 2 ** 32;
}

function ensure(isIntact: boolean): void {
  if (!isIntact) throw damaged();
}

/** Buffer throws for a read outside the file, and fflate for an invalid stream. */
function unlessDamaged<T>(read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw error instanceof ProofError ? error : damaged();
  }
}

function damaged(): ProofError {
  return zipError('is cut off or damaged', 'download it again, or ask for a new copy');
}
