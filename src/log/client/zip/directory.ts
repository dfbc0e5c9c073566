// Reads the records at the end of a zip, which say where its directory is.
import { ambiguous, ensureIntact, unlistedBytes } from './zip-error.js';

const END = { magic: 0x06054b50, bytes: 22 };
const ZIP64_LOCATOR = { magic: 0x07064b50, bytes: 20 };
const ZIP64_END = { magic: 0x06064b50, bytes: 56 };
const MAX_TAIL_BYTES = ZIP64_END.bytes + ZIP64_LOCATOR.bytes + END.bytes + 0xffff;

/** A field with this value refers to a wider field of the Zip64 extension. */
export const SEE_ZIP64 = { uint16: 0xffff, uint32: 0xffffffff };

/** A Buffer, or a file that is read on demand. */
export interface ZipBytes {
  readonly length: number;
  subarray(start: number, end: number): Buffer;
}

/** Wraps bytes without copying them. */
export function zipBytesOf({ buffer, byteOffset, byteLength }: Uint8Array): Buffer {
  // oxlint-disable-next-line no-restricted-globals -- The bundle for browsers supplies Buffer.
  return Buffer.from(buffer, byteOffset, byteLength);
}

interface Directory {
  readonly count: number;
  readonly start: number;
  readonly length: number;
}

/** @throws ProofError unless only the end records and a comment follow the directory; RangeError */
export function findDirectory(zip: ZipBytes): Directory {
  const tailStart = Math.max(0, zip.length - MAX_TAIL_BYTES);
  const tail = zip.subarray(tailStart, zip.length);
  let at = tail.length - END.bytes;
  while (tail.readUInt32LE(at) !== END.magic) at--;
  const end = tail.subarray(at);
  checkComment(end.subarray(END.bytes), end.readUInt16LE(20));

  let directory = { count: end.readUInt16LE(10), length: end.readUInt32LE(12), start: end.readUInt32LE(16) };
  ensureIntact(end.readUInt16LE(8) === directory.count);
  if (at >= ZIP64_LOCATOR.bytes && tail.readUInt32LE(at - ZIP64_LOCATOR.bytes) === ZIP64_LOCATOR.magic) {
    at -= ZIP64_END.bytes + ZIP64_LOCATOR.bytes;
    directory = widened(directory, tail.subarray(at), tailStart + at);
  } else ensureIntact(end.readUInt32LE(4) === 0);
  if (directory.start + directory.length !== tailStart + at) throw unlistedBytes();
  return directory;
}

export function uint64(bytes: Buffer, at: number): number {
  return bytes.readUInt32LE(at) + bytes.readUInt32LE(at + 4) * 2 ** 32;
}

/** Some programs fill their last block with zeros. */
function checkComment(rest: Buffer, length: number): void {
  ensureIntact(length <= rest.length);
  const hasRecord = ['PK\x03\x04', 'PK\x05\x06'].some((magic) => rest.includes(magic));
  if (hasRecord || rest.subarray(length).some((byte) => byte !== 0)) throw unlistedBytes();
}

/** @param records the Zip64 end record, which is at `offset` in the zip, and its locator. */
function widened(narrow: Directory, records: Buffer, offset: number): Directory {
  const locator = records.subarray(ZIP64_END.bytes);
  const isInPlace =
    records.readUInt32LE(0) === ZIP64_END.magic &&
    uint64(records, 4) === ZIP64_END.bytes - 12 &&
    uint64(locator, 8) === offset;
  if (!isInPlace) throw unlistedBytes();
  const wide = { count: uint64(records, 32), length: uint64(records, 40), start: uint64(records, 48) };
  const isOnOneDisk = uint64(records, 16) === 0 && locator.readUInt32LE(4) === 0 && locator.readUInt32LE(16) <= 1;
  ensureIntact(isOnOneDisk && uint64(records, 24) === wide.count);
  const isSame =
    [SEE_ZIP64.uint16, wide.count].includes(narrow.count) &&
    [SEE_ZIP64.uint32, wide.length].includes(narrow.length) &&
    [SEE_ZIP64.uint32, wide.start].includes(narrow.start);
  if (!isSame) throw ambiguous('has two end records that disagree');
  return wide;
}
