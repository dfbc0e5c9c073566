import { HASH_BYTES, hashFromBytes, hashToBytes, type Hash } from '../../codec.js';
import { sha256, sha256d } from '../../hash.js';
import { decodeTransaction } from '../../transaction.js';
import { HEADER_BYTES } from '../../header.js';
import { stampedDigest } from '../proof-data.js';
import { rootOf, type MerkleBranch } from '../work/merkle-branch.js';
import { decodeOts, encodeOts, type OtsPath, type OtsStep } from './ots-file.js';
import { ProofError } from '../proof-error.js';

/** Offset of the Merkle root in a header. */
const ROOT_OFFSET = 36;
const DOUBLE_HASH: readonly OtsStep[] = [{ op: 'sha256' }, { op: 'sha256' }];

/** The steps from a stamped file's SHA-256 to the Merkle root of a block. */
export interface OtsRoute {
  readonly digest: Uint8Array;
  readonly steps: readonly OtsStep[];
}

export function otsOfRoute({ digest, steps }: OtsRoute, height: number): Buffer {
  return encodeOts(digest, steps, height);
}

/**
 * Returns the route for a proof in which the stamped file is the encoded entry itself. `entry` is the response body of
 * `GET /transactions/:id?format=raw`.
 */
export function routeOfEntry(entry: Uint8Array, branch: MerkleBranch): OtsRoute {
  return { digest: sha256(entry), steps: [{ op: 'sha256' }, ...stepsOf(branch)] };
}

/** Returns the route for a file whose SHA-256 is the entry's salt. */
export function routeOfStampedFile(entry: Uint8Array, digest: Uint8Array, branch: MerkleBranch): OtsRoute {
  const bytes = Buffer.from(entry);
  const at = bytes.indexOf(digest);
  const head = bytes.subarray(0, at);
  const tail = bytes.subarray(at + HASH_BYTES);
  const around: OtsStep[] = [
    { op: 'prepend', argument: head },
    { op: 'append', argument: tail },
  ];
  return { digest, steps: [...around, ...DOUBLE_HASH, ...stepsOf(branch)] };
}

/** Returns the steps from a header's Merkle root to the block hash. */
export function stepsToBlock(header: Buffer): OtsStep[] {
  return [
    { op: 'prepend', argument: header.subarray(0, ROOT_OFFSET) },
    { op: 'append', argument: header.subarray(ROOT_OFFSET + HASH_BYTES) },
    ...DOUBLE_HASH,
  ];
}

/** What the OpenTimestamps calendars claim about a hash. Verifying these claims requires access to Bitcoin. */
export interface BitcoinTime {
  /**
   * Heights of the Bitcoin blocks that reportedly contain the hash, ascending. Empty while all calendars are pending.
   */
  readonly blocks: readonly number[];
  /** Addresses of the calendars that have promised to commit the hash to Bitcoin. */
  readonly calendars: readonly string[];
}

export function bitcoinTimeOf(paths: readonly OtsPath[]): BitcoinTime {
  const blocks = paths.flatMap(({ attestation: it }) => (it.kind === 'bitcoin' ? [it.height] : []));
  const calendars = paths.flatMap(({ attestation: it }) => (it.kind === 'pending' ? [it.uri] : []));
  return { blocks: [...new Set(blocks)].toSorted((one, other) => one - other), calendars: [...new Set(calendars)] };
}

interface OtsProof {
  /** SHA-256 of the stamped file. */
  readonly digest: Buffer;
  /** The entry that has the digest as its salt; undefined when the stamped file is the entry itself. */
  readonly entry: Buffer | undefined;
  readonly id: Hash;
  readonly branch: MerkleBranch;
  /**
   * The minichain block that contains the entry, given by its height. If the proof continues from that block to
   * Bitcoin, the block is given by its header instead.
   */
  readonly block: { readonly height: number } | { readonly header: Buffer; readonly bitcoin: BitcoinTime };
}

/**
 * Parses a proof that ends at a minichain block, or leads through such a block to Bitcoin.
 * @throws ProofError `format`; `attestation` if it names no block; `transaction` or `merkle` if its steps do not lead
 * through an entry to a Merkle root.
 */
export function readOtsProof(bytes: Uint8Array): OtsProof {
  const { hash, digest, paths } = decodeOts(bytes);
  const header = headerIn(paths[0]!.steps);
  if (header !== undefined && hash === 'sha256') return readAnchored(digest, paths, header);
  const found = paths.flatMap(({ steps, attestation }) =>
    attestation.kind === 'bitcoin' ? [{ steps, height: attestation.height }] : [],
  );
  if (found.length === 0) {
    const others = paths.map(({ attestation }) => (attestation.kind === 'pending' ? 'pending' : attestation.kind));
    throw new ProofError('attestation', `the proof names no block, only: ${[...new Set(others)].join(', ')}`);
  }
  if (found.length > 1) throw new ProofError('attestation', `the proof names ${found.length} blocks, not one`);
  if (hash !== 'sha256') throw new ProofError('transaction', `the file is hashed by ${hash}, entries by sha256`);
  const { steps, height } = found[0]!;
  const { entry, id, rest } = readEntrySteps(digest, steps);
  return { digest, entry, id, branch: readBranch(rest), block: { height } };
}

/** The bytes of a header before and after its Merkle root. `at` is the index of the step that prepends `before`. */
interface HeaderSteps {
  readonly at: number;
  readonly before: Buffer;
  readonly after: Buffer;
}

function headerIn(steps: readonly OtsStep[]): HeaderSteps | undefined {
  for (const [at, step] of steps.entries()) {
    const next = steps[at + 1];
    if (step.op !== 'prepend' || next?.op !== 'append' || !isDoubleHash(steps, at + 2)) continue;
    const [before, after] = [step.argument, next.argument];
    if (before.length === ROOT_OFFSET && after.length === HEADER_BYTES - ROOT_OFFSET - HASH_BYTES)
      return { at, before, after };
  }
  return undefined;
}

function readAnchored(digest: Buffer, paths: readonly OtsPath[], { at, before, after }: HeaderSteps): OtsProof {
  const { steps } = paths[0]!;
  // The step at `at + 3` yields the block hash, and all paths must agree up to there. Decoded paths share the step
  // objects of their common prefix, so it is enough to compare that one step by identity.
  if (paths.some((path) => path.steps[at + 3] !== steps[at + 3])) {
    throw new ProofError('attestation', 'the proof leads through several blocks, not one');
  }
  const bitcoin = bitcoinTimeOf(paths);
  if (bitcoin.blocks.length + bitcoin.calendars.length === 0) {
    throw new ProofError('attestation', 'the proof names neither a Bitcoin block nor a calendar');
  }
  const { entry, id, rest } = readEntrySteps(digest, steps.slice(0, at));
  const branch = readBranch(rest);
  const header = Buffer.concat([before, hashToBytes(rootOf(id, branch)), after]);
  return { digest, entry, id, branch, block: { header, bitcoin } };
}

interface EntrySteps {
  readonly entry: Buffer | undefined;
  readonly id: Hash;
  readonly rest: readonly OtsStep[];
}

function readEntrySteps(digest: Buffer, steps: readonly OtsStep[]): EntrySteps {
  const [first, second] = steps;
  if (first?.op === 'sha256') {
    return { entry: undefined, id: hashFromBytes(sha256(digest)), rest: steps.slice(1) };
  }
  if (first?.op !== 'prepend' || second?.op !== 'append' || !isDoubleHash(steps, 2)) {
    throw new ProofError('transaction', 'the proof is not from a minichain: its first steps do not form an entry');
  }
  const entry = Buffer.concat([first.argument, digest, second.argument]);
  if (!stampedDigest(decodeTransaction(entry))?.equals(digest)) {
    throw new ProofError('transaction', 'the SHA-256 of the stamped file is not the salt of the entry');
  }
  return { entry, id: hashFromBytes(sha256d(entry)), rest: steps.slice(4) };
}

function readBranch(steps: readonly OtsStep[]): MerkleBranch {
  const merkle: Hash[] = [];
  let pos = 0;
  for (let at = 0; at < steps.length; at += 3) {
    const step = steps[at]!;
    if (!('argument' in step) || step.argument.length !== HASH_BYTES || !isDoubleHash(steps, at + 1)) {
      throw new ProofError('merkle', 'the steps after the entry are not a path to a Merkle root');
    }
    if (step.op === 'prepend') pos += 2 ** merkle.length;
    merkle.push(hashFromBytes(step.argument));
  }
  return { merkle, pos };
}

function stepsOf({ merkle, pos }: MerkleBranch): OtsStep[] {
  return merkle.flatMap((sibling, level): OtsStep[] => {
    const isRight = Math.floor(pos / 2 ** level) % 2 === 1;
    return [{ op: isRight ? 'prepend' : 'append', argument: hashToBytes(sibling) }, ...DOUBLE_HASH];
  });
}

function isDoubleHash(steps: readonly OtsStep[], at: number): boolean {
  return steps[at]?.op === 'sha256' && steps[at + 1]?.op === 'sha256';
}
