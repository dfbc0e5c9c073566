// fflate only decompresses here, because its own reader trusts the declared sizes, and notices neither encryption nor
// a wrong checksum.
import crc32 from 'crc-32';
import { Inflate } from 'fflate';
import type { ZipBytes } from './directory.js';
import { DEFLATED, DESCRIPTOR_MAGIC, ENCRYPTED, HAS_DATA_DESCRIPTOR, STORED, type ZipEntry } from './entries.js';
import { UNPACK_YOURSELF, ambiguous, ensureIntact, unlessDamaged, unlistedBytes, zipError } from './zip-error.js';

/** The flags for patches and for PKWARE's own encryption. */
const RARE_FLAGS = 0x2060;
/** Info-ZIP skips a file that asks for more than version 4.6 of the format. */
const MAX_VERSION = 46;
/** Deflate expands at most 1,032 times, so one step overshoots a limit by at most about 4 MiB. */
const STEP_BYTES = 4_096;
/** fflate copies all unused input at every step. A real stream gives output after at most 64 KiB. */
const MAX_IDLE_BYTES = 128 * 1024;
const MAX_SEARCHED_MIB = 256;

/**
 * Private state of fflate, which has no public way to tell where a stream ended. Bytes after the end must be refused,
 * because another program may read them as a further file.
 */
interface InflateState {
  /** The input that is left. */
  readonly p: Uint8Array;
  /** `p` counts the used bits in the first byte of that input, and `f` is set in the last block. */
  readonly s: { readonly p?: number; readonly f?: number };
}

/**
 * Stops as soon as the content exceeds the entry's `size`. The caller must have checked both sizes.
 * @throws ProofError
 */
export function unpack(zip: ZipBytes, entry: ZipEntry): Uint8Array {
  const { flags, method, version, crc, size, packedStart, packedSize } = entry;
  if (flags & ENCRYPTED) throw zipError('is encrypted', UNPACK_YOURSELF);
  if (method !== STORED && method !== DEFLATED)
    throw zipError('uses a compression other than Deflate', UNPACK_YOURSELF);
  if (flags & RARE_FLAGS || version > MAX_VERSION) throw ambiguous('needs a rare feature of the format');
  return unlessDamaged(() => {
    const packed = zip.subarray(packedStart, packedStart + packedSize);
    if (method === STORED && flags & HAS_DATA_DESCRIPTOR && packed.includes(DESCRIPTOR_MAGIC)) throw unlistedBytes();
    const content = method === STORED ? new Uint8Array(packed) : inflate(packed, size);
    ensureIntact(content.length === size && crc32.buf(content) >>> 0 === crc);
    return content;
  });
}

/**
 * A program that reads from the front may take whatever follows a file's data for the next file. Only unpacking shows
 * that the data does not end early, so files are unpacked even if nothing checks their content.
 * @throws ProofError
 */
export function checkEnds(zip: ZipBytes, entries: readonly ZipEntry[]): void {
  if (entries.reduce((sum, entry) => sum + largerSizeOf(entry), 0) > MAX_SEARCHED_MIB * 1024 * 1024)
    throw zipError(`has more than ${MAX_SEARCHED_MIB} MiB of files beside the history`, UNPACK_YOURSELF);
  for (const entry of entries) unpack(zip, entry);
}

export function largerSizeOf({ size, packedSize }: ZipEntry): number {
  return Math.max(size, packedSize);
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
    ensureIntact(idleBytes <= MAX_IDLE_BYTES);
  });
  for (let at = 0; at < packed.length; at += STEP_BYTES) {
    stream.push(packed.subarray(at, at + STEP_BYTES), at + STEP_BYTES >= packed.length);
  }
  const { p: rest, s: state } = stream as unknown as InflateState;
  ensureIntact(Boolean(state.f));
  if (rest.length !== (state.p ? 1 : 0)) throw unlistedBytes();
  return content.subarray(0, length);
}
