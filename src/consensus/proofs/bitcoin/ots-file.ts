import { sha256 } from '../../hash.js';
import { ProofError } from '../proof-error.js';

/** The magic bytes at the start of every .ots file. */
export const OTS_MAGIC: Buffer = Buffer.from('004f70656e54696d657374616d7073000050726f6f6600bf89e2e884e89294', 'hex');
const VERSION = 1;
const BITCOIN_TAG = '0588960d73d71901';
const PENDING_TAG = '83dfe30d2ef90c8e';
const OTHER_CHAINS: Readonly<Record<string, string>> = {
  '06869a0d73d71b45': 'Litecoin',
  '30fe8087b5c7ead7': 'Ethereum',
};
const [ATTESTATION, FORK] = [0x00, 0xff];
/** Maximum size of a step's input and output, in bytes. This and the next three limits are part of the format. */
export const MAX_MESSAGE = 4_096;
const MAX_PAYLOAD = 8_192;
const MAX_URI = 1_000;
const MAX_DEPTH = 256;
/** The largest factor by which a byte of a varint is multiplied: 128^7, because a varint has at most 8 bytes. */
const MAX_SCALE = 2 ** 49;
/** Our own limit, not part of the format. Real proofs have a few kilobytes. */
export const MAX_OTS_BYTES = 262_144;

const HASHES = { 0x02: ['sha1', 20], 0x03: ['ripemd160', 20], 0x08: ['sha256', 32], 0x67: ['keccak256', 32] } as const;
const WITH_ARGUMENT = { 0xf0: 'append', 0xf1: 'prepend' } as const;
const CHANGES = { 0xf2: 'reverse', 0xf3: 'hexlify' } as const;

/** One operation, applied to the result of the previous steps. */
export type OtsStep =
  | { readonly op: (typeof HASHES)[keyof typeof HASHES][0] | (typeof CHANGES)[keyof typeof CHANGES] }
  | { readonly op: (typeof WITH_ARGUMENT)[keyof typeof WITH_ARGUMENT]; readonly argument: Buffer };

/**
 * A claim that the result of the steps existed. For `bitcoin`, the result is the Merkle root of the block at `height`.
 */
type KnownAttestation =
  | { readonly kind: 'bitcoin'; readonly height: number }
  /** The calendar (an OpenTimestamps server) at `uri` has promised to commit the result of the steps to Bitcoin. */
  | { readonly kind: 'pending'; readonly uri: string };
type OtsAttestation = KnownAttestation | { readonly kind: 'other'; readonly name: string };

/** A path from the file's digest to an attestation. */
export interface OtsPath<A extends OtsAttestation = OtsAttestation> {
  readonly steps: readonly OtsStep[];
  readonly attestation: A;
}

/** A path whose attestation this module can encode. */
export type KnownPath = OtsPath<KnownAttestation>;

/** A detached OpenTimestamps proof (`.ots`). */
interface OtsFile {
  readonly hash: (typeof HASHES)[keyof typeof HASHES][0];
  readonly digest: Buffer;
  readonly paths: readonly OtsPath[];
}

/** Encodes a proof with one path from a file's SHA-256 to the Merkle root of a block. */
export function encodeOts(digest: Uint8Array, steps: readonly OtsStep[], height: number): Buffer {
  return encodeOtsPaths(digest, [{ steps, attestation: { kind: 'bitcoin', height } }]);
}

/**
 * Encodes a proof for a file's SHA-256. If several paths begin with the same steps, those steps are encoded only once.
 */
export function encodeOtsPaths(digest: Uint8Array, paths: readonly KnownPath[]): Buffer {
  return Buffer.concat([OTS_MAGIC, encodeVaruint(VERSION), Buffer.from([0x08]), digest, encodeTimestamp(paths)]);
}

/**
 * Encodes only the paths, as in a calendar's response.
 * @param from the number of steps that are already encoded.
 */
export function encodeTimestamp(paths: readonly KnownPath[], from = 0): Buffer {
  const branches: Buffer[] = [];
  const pathsByStep = new Map<string, KnownPath[]>();
  for (const path of paths) {
    const step = path.steps[from];
    if (step === undefined) branches.push(encodeAttestation(path.attestation));
    else {
      const key = encodeStep(step).toString('latin1');
      pathsByStep.set(key, [...(pathsByStep.get(key) ?? []), path]);
    }
  }
  for (const [step, rest] of pathsByStep) {
    branches.push(Buffer.concat([Buffer.from(step, 'latin1'), encodeTimestamp(rest, from + 1)]));
  }
  const last = branches.length - 1;
  return Buffer.concat(branches.flatMap((branch, at) => (at < last ? [Buffer.from([FORK]), branch] : [branch])));
}

/**
 * Decodes a calendar's response for a message of `length` bytes.
 * @throws ProofError `format`.
 */
export function decodeTimestamp(bytes: Uint8Array, length: number): OtsPath[] {
  const reader = new OtsReader(bytes);
  const paths: OtsPath[] = [];
  readTree(reader, length, [], paths);
  reader.end();
  return paths;
}

/** @throws ProofError `format` if a step uses an operation that OpenTimestamps calendars do not use. */
export function resultOf(message: Uint8Array, steps: readonly OtsStep[]): Buffer {
  let bytes: Uint8Array = message;
  for (const step of steps) {
    if (step.op === 'sha256') bytes = sha256(bytes);
    else if ('argument' in step)
      bytes = Buffer.concat(step.op === 'append' ? [bytes, step.argument] : [step.argument, bytes]);
    else throw malformed(`${step.op} is not expected here`);
  }
  return Buffer.from(bytes);
}

/**
 * Decodes any version 1 proof. It is as strict as the Python library of OpenTimestamps, and also requires numbers in
 * their shortest form.
 * @throws ProofError `format`.
 */
export function decodeOts(bytes: Uint8Array): OtsFile {
  if (bytes.length > MAX_OTS_BYTES) throw malformed(`it has more than ${MAX_OTS_BYTES} bytes`);
  const reader = new OtsReader(bytes);
  if (!reader.bytes(OTS_MAGIC.length).equals(OTS_MAGIC)) throw malformed('it does not begin with the magic bytes');
  const version = reader.varuint();
  if (version !== VERSION) throw malformed(`it has version ${version}, but only version ${VERSION} is supported`);
  const tag = reader.byte();
  if (!isKeyOf(HASHES, tag)) throw malformed(`${formatTag(tag)} is not a supported file hash`);
  const [hash, length] = HASHES[tag];
  const digest = reader.bytes(length);
  const paths: OtsPath[] = [];
  readTree(reader, length, [], paths);
  reader.end();
  return { hash, digest, paths };
}

function readTree(reader: OtsReader, length: number, steps: readonly OtsStep[], paths: OtsPath[]): void {
  if (steps.length >= MAX_DEPTH) throw malformed(`it has more than ${MAX_DEPTH} steps`);
  for (let isLast = false; !isLast;) {
    let tag = reader.byte();
    isLast = tag !== FORK;
    if (!isLast) tag = reader.byte();
    if (tag === ATTESTATION) {
      paths.push({ steps, attestation: readAttestation(reader) });
      continue;
    }
    const step = readStep(reader, tag);
    const next = lengthAfter(step, length);
    if (next > MAX_MESSAGE) throw malformed(`a step gives ${next} bytes, at most ${MAX_MESSAGE} are allowed`);
    readTree(reader, next, [...steps, step], paths);
  }
}

function readStep(reader: OtsReader, tag: number): OtsStep {
  if (isKeyOf(HASHES, tag)) return { op: HASHES[tag][0] };
  if (isKeyOf(CHANGES, tag)) return { op: CHANGES[tag] };
  if (isKeyOf(WITH_ARGUMENT, tag)) return { op: WITH_ARGUMENT[tag], argument: reader.varbytes(MAX_MESSAGE, 1) };
  throw malformed(`${formatTag(tag)} is not a known operation`);
}

function lengthAfter(step: OtsStep, length: number): number {
  if ('argument' in step) return length + step.argument.length;
  if (step.op === 'reverse') return length;
  if (step.op === 'hexlify') return length * 2;
  return Object.values(HASHES).find(([name]) => name === step.op)![1];
}

function readAttestation(reader: OtsReader): OtsAttestation {
  const tag = reader.bytes(8).toString('hex');
  const payload = new OtsReader(reader.varbytes(MAX_PAYLOAD, 0));
  if (tag === BITCOIN_TAG) {
    const height = payload.varuint();
    payload.end();
    return { kind: 'bitcoin', height };
  }
  if (tag === PENDING_TAG) {
    const uri = payload.varbytes(MAX_URI, 0).toString('latin1');
    payload.end();
    if (!/^[\w\-./:]*$/.test(uri)) throw malformed('the address of a calendar contains invalid characters');
    return { kind: 'pending', uri };
  }
  return { kind: 'other', name: OTHER_CHAINS[tag] ?? `tag ${tag}` };
}

function encodeAttestation(attestation: KnownAttestation): Buffer {
  const isPending = attestation.kind === 'pending';
  const payload = isPending
    ? encodeVarbytes(Buffer.from(attestation.uri, 'latin1'))
    : encodeVaruint(attestation.height);
  const tag = Buffer.from(isPending ? PENDING_TAG : BITCOIN_TAG, 'hex');
  return Buffer.concat([Buffer.from([ATTESTATION]), tag, encodeVarbytes(payload)]);
}

function encodeVarbytes(bytes: Buffer): Buffer {
  return Buffer.concat([encodeVaruint(bytes.length), bytes]);
}

function encodeStep(step: OtsStep): Buffer {
  if ('argument' in step) {
    const tag = step.op === 'append' ? 0xf0 : 0xf1;
    return Buffer.concat([Buffer.from([tag]), encodeVarbytes(step.argument)]);
  }
  const [tag] = [...Object.entries(HASHES), ...Object.entries(CHANGES)].find(
    ([, names]) => [names].flat()[0] === step.op,
  )!;
  return Buffer.from([Number(tag)]);
}

/** Encodes an unsigned LEB128 number. */
function encodeVaruint(value: number): Buffer {
  const bytes: number[] = [];
  let rest = value;
  for (; rest >= 0x80; rest = Math.floor(rest / 0x80)) bytes.push((rest % 0x80) | 0x80);
  return Buffer.from([...bytes, rest]);
}

class OtsReader {
  readonly #bytes: Buffer;
  #offset = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  }

  byte(): number {
    return this.bytes(1)[0]!;
  }

  bytes(length: number): Buffer {
    const end = this.#offset + length;
    if (end > this.#bytes.length) throw malformed(`it ends ${end - this.#bytes.length} bytes too early`);
    return this.#bytes.subarray(this.#offset, (this.#offset = end));
  }

  varuint(): number {
    let value = 0;
    for (let scale = 1; ; scale *= 0x80) {
      const byte = this.byte();
      value += (byte & 0x7f) * scale;
      if (value > Number.MAX_SAFE_INTEGER || scale > MAX_SCALE) throw malformed('a number in it is too large');
      if (byte >= 0x80) continue;
      if (byte === 0 && scale > 1) throw malformed('a number in it is not in its shortest form');
      return value;
    }
  }

  varbytes(max: number, min: number): Buffer {
    const length = this.varuint();
    if (length < min || length > max) throw malformed(`a field has ${length} bytes, expected ${min} to ${max}`);
    return this.bytes(length);
  }

  end(): void {
    const left = this.#bytes.length - this.#offset;
    if (left > 0) throw malformed(`${left} bytes follow its end`);
  }
}

function isKeyOf<T extends object>(table: T, key: number): key is keyof T & number {
  return Object.hasOwn(table, key);
}

function formatTag(tag: number): string {
  return `0x${tag.toString(16).padStart(2, '0')}`;
}

function malformed(what: string): ProofError {
  return new ProofError('format', `not an OpenTimestamps proof: ${what}`);
}
