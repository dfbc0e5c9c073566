// Lists an untrusted zip (PKWARE's APPNOTE.TXT, section 4.3). A zip describes each file twice: in a header before its
// data, and in the directory at its end. Programs differ in what they believe, and the auditor will read what their
// program extracts. So we accept a zip only if it has a single reading: both descriptions agree, the listed files fill
// the zip without a gap or an overlap, and no field that we do not know could give a file another name or kind.
import { SEE_ZIP64, findDirectory, uint64, type ZipBytes } from './directory.js';
import { readPaths, type Paths } from './names.js';
import { AmbiguousName, ambiguous, ensureIntact, unlessDamaged, unlistedBytes, zipError } from './zip-error.js';

const MAX_MIB = 32;
/** Limits what is read or unpacked at once: a zip's directory, or the files of one part of a history. */
export const MAX_ZIP_BYTES = MAX_MIB * 1024 * 1024;
/** The most that a zip without the Zip64 extension can count. */
export const MAX_ZIP_FILES = 65_534;

export const STORED = 0;
export const DEFLATED = 8;
export const ENCRYPTED = 1;
/** The header flag which says that a file's checksum and sizes follow its data. */
export const HAS_DATA_DESCRIPTOR = 8;
export const DESCRIPTOR_MAGIC = 'PK\x07\x08';
/** The flags that may differ between the two descriptions. Two of them only tell the level of compression. */
const LOCAL_FLAGS = HAS_DATA_DESCRIPTOR | 0b110;

const LOCAL = { magic: 0x04034b50, bytes: 30 };
const CENTRAL = { magic: 0x02014b50, bytes: 46 };
const MAX_DESCRIPTOR_BYTES = 24;

const ZIP64_FIELD = 1;
export const UNICODE_PATH_FIELD = 0x7075;
/** The other extra fields hold padding, times, owners, permissions, comments, the mark of a jar, or a cipher's name. */
const KNOWN_FIELDS = new Set([
  ...[ZIP64_FIELD, UNICODE_PATH_FIELD],
  ...[0, 0xa220, 0xd935, 0x000a, 0x5455, 0x5855, 0x7855, 0x7875, 0x4453, 0x6375, 0xcafe, 0x9901],
]);

interface Sizes {
  readonly crc: number;
  readonly size: number;
  readonly packedSize: number;
}

export interface ZipEntry extends Paths, Sizes {
  /** Those of the header before the data. Some zips, including our older ones, mark a descriptor only there. */
  readonly flags: number;
  readonly method: number;
  /** The version of the format that a program needs, times ten. */
  readonly version: number;
  readonly packedStart: number;
}

/** What both descriptions of a file contain. */
interface Header extends Sizes, Pick<ZipEntry, 'flags' | 'method' | 'version'> {
  readonly name: Buffer;
  readonly fields: ReadonlyMap<number, Buffer>;
}

interface Listed extends Header {
  readonly attributes: number;
  readonly offset: number;
}

/** @throws ProofError */
export function checkZipSize(bytes: number): void {
  if (bytes > MAX_ZIP_BYTES) throw zipError(`has a part that is larger than ${MAX_MIB} MiB, packed or unpacked`);
}

/** @throws ProofError */
export function checkFileCount(count: number, max: number): void {
  if (count > max) throw zipError(`has more than ${max.toLocaleString('en')} files`);
}

/** @throws ProofError */
export function listZip(zip: ZipBytes): ZipEntry[] {
  if (zip.subarray(0, 2).toString('latin1') !== 'PK') throw zipError('is empty, or is another kind of file');
  return unlessDamaged(() => {
    const { count, start, length } = findDirectory(zip);
    checkFileCount(count, MAX_ZIP_FILES);
    ensureIntact(length <= MAX_ZIP_BYTES);
    const entries: ZipEntry[] = [];
    let at = 0;
    for (const listed of readDirectory(zip.subarray(start, start + length), count)) {
      if (listed.offset !== at) throw unlistedBytes();
      const { entry, end } = readEntry(zip, listed);
      entries.push(entry);
      at = end;
    }
    if (at !== start) throw unlistedBytes();
    return entries;
  });
}

/** Returns the files in the order of their data. */
function readDirectory(directory: Buffer, count: number): Listed[] {
  const listed: Listed[] = [];
  let at = 0;
  while (listed.length < count) {
    const bytes = directory.subarray(at);
    ensureIntact(bytes.readUInt32LE(0) === CENTRAL.magic && [0, SEE_ZIP64.uint16].includes(bytes.readUInt16LE(34)));
    const { header, length, numberAt } = readHeader(bytes, 6, CENTRAL.bytes);
    listed.push({ ...header, attributes: bytes.readUInt32LE(38), offset: numberAt(42) });
    at += length + bytes.readUInt16LE(32);
  }
  if (at !== directory.length) throw unlistedBytes();
  return listed.sort((one, other) => one.offset - other.offset);
}

/** @returns also the offset at which the next entry must begin. */
function readEntry(zip: ZipBytes, listed: Listed): { entry: ZipEntry; end: number } {
  const { offset, method, crc, size, packedSize } = listed;
  const fixed = zip.subarray(offset, offset + LOCAL.bytes);
  ensureIntact(fixed.readUInt32LE(0) === LOCAL.magic);
  const packedStart = offset + LOCAL.bytes + fixed.readUInt16LE(26) + fixed.readUInt16LE(28);
  const { header: local } = readHeader(zip.subarray(offset, packedStart), 4, LOCAL.bytes);
  if (!local.name.equals(listed.name)) throw new AmbiguousName('has a file whose two headers give different names');
  const unicodeFields = [local, listed].flatMap(({ fields }) => fields.get(UNICODE_PATH_FIELD) ?? []);
  const paths = readPaths(listed.name, unicodeFields);
  checkKind(paths.path, listed);
  checkAgreement(local, listed);
  const { flags } = local;
  const packedEnd = packedStart + packedSize;
  const version = Math.max(local.version, listed.version);
  return {
    entry: { ...paths, flags, method, version, crc, size, packedSize, packedStart },
    end: flags & HAS_DATA_DESCRIPTOR ? endOfDescriptor(zip, packedEnd, local, listed) : packedEnd,
  };
}

/**
 * @param at where the fields begin that both kinds of header have.
 * @returns also a function that reads a further number, which may be the next one in the Zip64 field.
 */
function readHeader(
  bytes: Buffer,
  at: number,
  nameStart: number,
): { header: Header; length: number; numberAt: (at: number) => number } {
  const nameEnd = nameStart + bytes.readUInt16LE(at + 22);
  const length = nameEnd + bytes.readUInt16LE(at + 24);
  const fields = readFields(bytes.subarray(nameEnd, length));
  let wideCount = 0;
  const numberAt = (position: number): number => {
    const value = bytes.readUInt32LE(position);
    return value === SEE_ZIP64.uint32 ? uint64(fields.get(ZIP64_FIELD)!, 8 * wideCount++) : value;
  };
  const header = {
    version: bytes.readUInt8(at),
    flags: bytes.readUInt16LE(at + 2),
    method: bytes.readUInt16LE(at + 4),
    crc: bytes.readUInt32LE(at + 10),
    size: numberAt(at + 18),
    packedSize: numberAt(at + 14),
    name: bytes.subarray(nameStart, nameEnd),
    fields,
  };
  return { header, length, numberAt };
}

function readFields(extra: Buffer): Map<number, Buffer> {
  const fields = new Map<number, Buffer>();
  for (let at = 0; at < extra.length;) {
    const [id, start] = [extra.readUInt16LE(at), at + 4];
    at = start + extra.readUInt16LE(at + 2);
    ensureIntact(at <= extra.length);
    if (!KNOWN_FIELDS.has(id) || fields.has(id))
      throw ambiguous(`has an unknown or repeated extra field (0x${id.toString(16).padStart(4, '0')})`);
    fields.set(id, extra.subarray(start, at));
  }
  return fields;
}

/** The attributes hold a Unix mode in their upper half, and those of MS-DOS in their lowest byte. */
function checkKind(path: string, { attributes, size }: Listed): void {
  const [unixFolder, unixFile, dosFolderOrLabel] = [4, 8, 0x18];
  const isPlain = path.endsWith('/')
    ? size === 0 && [0, unixFolder, unixFile].includes(attributes >>> 28)
    : (attributes & dosFolderOrLabel) === 0 && [0, unixFile].includes(attributes >>> 28);
  if (!isPlain) throw ambiguous('has a link, or another entry that is neither a plain file nor a folder');
}

function checkAgreement(local: Header, listed: Header): void {
  const hasDescriptor = (local.flags & HAS_DATA_DESCRIPTOR) !== 0;
  const isSame = (key: keyof Sizes): boolean => local[key] === listed[key] || (hasDescriptor && local[key] === 0);
  const isRaw = listed.method === STORED && (listed.flags & ENCRYPTED) === 0;
  const agrees =
    local.method === listed.method &&
    ((local.flags ^ listed.flags) & ~LOCAL_FLAGS) === 0 &&
    (hasDescriptor || (listed.flags & HAS_DATA_DESCRIPTOR) === 0) &&
    (['crc', 'size', 'packedSize'] as const).every(isSame) &&
    (!isRaw || listed.size === listed.packedSize);
  if (!agrees) throw ambiguous('has a file whose headers contradict each other');
}

/** A descriptor's sizes are wide if its header has the Zip64 field. Its magic is optional after compressed data. */
function endOfDescriptor(zip: ZipBytes, start: number, local: Header, listed: Header): number {
  const bytes = zip.subarray(start, start + MAX_DESCRIPTOR_BYTES);
  const at = bytes.indexOf(DESCRIPTOR_MAGIC) === 0 ? DESCRIPTOR_MAGIC.length : 0;
  const width = local.fields.has(ZIP64_FIELD) ? 8 : 4;
  const sizeAt = (position: number): number => (width === 8 ? uint64(bytes, position) : bytes.readUInt32LE(position));
  const agrees =
    (at > 0 || listed.method !== STORED) &&
    bytes.readUInt32LE(at) === listed.crc &&
    sizeAt(at + 4) === listed.packedSize &&
    sizeAt(at + 4 + width) === listed.size;
  if (!agrees) throw ambiguous('has a file whose data descriptor contradicts the directory');
  return start + at + 4 + 2 * width;
}
