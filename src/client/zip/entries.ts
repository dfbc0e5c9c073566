// Reads an untrusted zip (PKWARE's APPNOTE.TXT, section 4.3). fflate only decompresses here, because its own reader
// trusts the declared sizes, and notices neither encryption nor a wrong checksum.
import { Inflate } from 'fflate';
import { ProofError } from '../../consensus/proofs/proof-error.js';

const MAX_MIB = 32;
/** Applies to the zip, and to the sum of what is unpacked from it. */
export const MAX_ZIP_BYTES = MAX_MIB * 1024 * 1024;
const MAX_ENTRIES = 1_000;

const LOCAL = { magic: 0x04034b50, bytes: 30 };
const CENTRAL = { magic: 0x02014b50, bytes: 46 };
const END = { magic: 0x06054b50, bytes: 22 };
const ZIP64_LOCATOR = { magic: 0x07064b50, bytes: 20 };
const ZIP64_FIELD = 1;
const SEE_ZIP64 = 0xffffffff;
const MAX_COMMENT_BYTES = 0xffff;
const ENCRYPTED = 1;
const STORED = 0;
const DEFLATED = 8;
/** Deflate expands at most 1,032 times, so one step overshoots a limit by at most about 4 MiB. */
const STEP_BYTES = 4_096;
/** fflate copies all unused input at every step. A real stream gives output after at most 64 KiB. */
const MAX_IDLE_BYTES = 128 * 1024;

export interface ZipEntry {
  readonly path: string;
  readonly flags: number;
  readonly method: number;
  readonly crc: number;
  readonly size: number;
  readonly packed: Buffer;
}

/** @throws ProofError */
export function checkZipSize(bytes: number): void {
  if (bytes > MAX_ZIP_BYTES) throw zipError(`is larger than ${MAX_MIB} MiB, packed or unpacked`);
}

export function zipError(problem: string, advice = 'ask for the original file'): ProofError {
  return new ProofError('format', `the zip ${problem}: ${advice}`);
}

/** @throws ProofError */
export function listZip(zip: Buffer): ZipEntry[] {
  checkZipSize(zip.length);
  if (zip.toString('latin1', 0, 2) !== 'PK') throw zipError('is empty, or is another kind of file');
  return unlessDamaged(() => {
    const { count, start, length } = findDirectory(zip);
    if (count > MAX_ENTRIES) throw zipError(`has more than ${MAX_ENTRIES.toLocaleString('en')} files`);
    const entries: ZipEntry[] = [];
    let at = start;
    while (entries.length < count) {
      const { entry, headerBytes } = readEntry(zip, zip.subarray(at));
      entries.push(entry);
      at += headerBytes;
    }
    ensure(at === start + length);
    // Entries that share their data would multiply the work.
    ensure(entries.reduce((sum, { packed }) => sum + packed.length, 0) <= zip.length);
    return entries;
  });
}

/**
 * Stops as soon as the content exceeds the entry's `size`, which the caller must have checked.
 * @throws ProofError
 */
export function unpack({ flags, method, crc, size, packed }: ZipEntry): Uint8Array {
  const advice = 'unpack it yourself, and check the folder';
  if (flags & ENCRYPTED) throw zipError('is encrypted', advice);
  if (method !== STORED && method !== DEFLATED) throw zipError('uses a compression other than Deflate', advice);
  return unlessDamaged(() => {
    const content = method === STORED ? new Uint8Array(packed) : inflate(packed, size);
    ensure(content.length === size && crc32(content) === crc);
    return content;
  });
}

function findDirectory(zip: Buffer): { count: number; start: number; length: number } {
  let end = zip.length - END.bytes;
  for (; zip.readUInt32LE(end) !== END.magic; end--) ensure(zip.length - end < END.bytes + MAX_COMMENT_BYTES);
  const locator = end - ZIP64_LOCATOR.bytes;
  if (locator < 0 || zip.readUInt32LE(locator) !== ZIP64_LOCATOR.magic) {
    return { count: zip.readUInt16LE(end + 10), length: zip.readUInt32LE(end + 12), start: zip.readUInt32LE(end + 16) };
  }
  const end64 = uint64(zip, locator + 8);
  return { count: uint64(zip, end64 + 32), length: uint64(zip, end64 + 40), start: uint64(zip, end64 + 48) };
}

function readEntry(zip: Buffer, header: Buffer): { entry: ZipEntry; headerBytes: number } {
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

  const local = zip.subarray(offset);
  const localNameEnd = LOCAL.bytes + local.readUInt16LE(26);
  ensure(local.readUInt32LE(0) === LOCAL.magic && name.equals(local.subarray(LOCAL.bytes, localNameEnd)));
  const dataStart = localNameEnd + local.readUInt16LE(28);
  const entry = {
    // Windows PowerShell separates folders with backslashes.
    path: name.toString().replaceAll('\\', '/'),
    flags: header.readUInt16LE(8),
    method: header.readUInt16LE(10),
    crc: header.readUInt32LE(16),
    size,
    packed: local.subarray(dataStart, dataStart + packedSize),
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

function crc32(bytes: Uint8Array): number {
  let crc = -1;
  for (const byte of bytes) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (0xedb88320 & -(crc & 1));
  }
  return ~crc >>> 0;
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
