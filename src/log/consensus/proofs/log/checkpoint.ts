// A log's size and root, signed by members: c2sp.org/tlog-checkpoint, /signed-note and /tlog-cosignature.
import type { Hash } from '../../../../consensus/codec.js';
import { MAX_TIMESTAMP_MS } from '../../../../consensus/data-transaction.js';
import { isSignedBy } from '../../../../consensus/ed25519.js';
import { sha256 } from '../../../../consensus/hash.js';
import type { OwnKey } from '../../../../consensus/private-key.js';
import type { Member, SignerLine } from '../../../../consensus/proofs/allowed-signers.js';
import { ProofError } from '../../../../consensus/proofs/proof-error.js';

/**
 * Matches a signed note. Extension lines are not allowed, because implementations disagree on whether a cosignature
 * covers them.
 */
const NOTE = /^(minichain\/([\w.-]{1,64})\/([\da-f]{64})\n([1-9]\d{0,14})\n(\S{44})\n)\n((?:— [^\s+]+ \S+\n){1,100})$/;
/** The key type byte of Ed25519 cosignatures. */
const COSIGNER = Buffer.from([4]);

export interface Checkpoint {
  /** The three lines that members sign. */
  readonly text: string;
  readonly network: { readonly name: string; readonly genesis: Hash };
  readonly size: number;
  readonly root: Buffer;
  /** The signatures that have the form of an Ed25519 cosignature. They are not verified yet. */
  readonly signatures: readonly Cosignature[];
  /** Signatures of other algorithms. A verifier must ignore them, unless they claim a key that it knows. */
  readonly others: readonly Cosignature[];
}

export interface Cosignature {
  /** The signature line as it appears in a note. */
  readonly line: string;
  readonly name: string;
  /** The key id (4 bytes), the time (8 bytes) and the signature (64 bytes). */
  readonly bytes: Buffer;
  /** Time of signing, in seconds since the epoch. */
  readonly time: number;
}

export function checkpointText({ name, genesis }: Checkpoint['network'], size: number, root: Buffer): string {
  return `minichain/${name}/${genesis}\n${size}\n${root.toString('base64')}\n`;
}

/** @throws ProofError `format` */
export function readCheckpoint(note: string): Checkpoint {
  const [, text, name = '', genesis = '', size, root = '', lines = ''] = NOTE.exec(note) ?? [];
  if (text === undefined) throw new ProofError('format', 'the signed part is corrupt, or is not from a minichain');
  const all = lines.match(/.+\n/g)!.map((line) => {
    const [, signer, base64] = line.trimEnd().split(' ');
    const bytes = fromBase64(base64!);
    return { line, name: signer!, bytes, time: bytes.length === 76 ? Number(bytes.readBigUInt64BE(4)) : Infinity };
  });
  const signatures = all.filter(({ time }) => time * 1000 <= MAX_TIMESTAMP_MS);
  const others = all.filter((signature) => !signatures.includes(signature));
  return { text, network: { name, genesis }, size: Number(size), root: fromBase64(root), signatures, others };
}

/** @throws ProofError `format` unless the text is canonical base64. Buffer.from would also accept other forms. */
export function fromBase64(text: string): Buffer {
  const bytes = Buffer.from(text, 'base64');
  if (bytes.toString('base64') === text) return bytes;
  throw new ProofError('format', `the line with "${text.slice(0, 20)}" is corrupt`);
}

/** Signs a checkpoint's text and returns the signature line. */
export function cosign(text: string, name: string, key: OwnKey, time: number): string {
  const head = Buffer.concat([keyId(name, key.publicKey)], 12);
  head.writeBigUInt64BE(BigInt(time), 4);
  return `— ${noteName(name)} ${Buffer.concat([head, key.sign(signedBytes(text, time))]).toString('base64')}\n`;
}

export function isCosignedBy({ bytes, time }: Cosignature, text: string, key: SignerLine): boolean {
  return key.fingerprint !== undefined && isSignedBy(signedBytes(text, time), key.publicKey, bytes.subarray(12));
}

export function keysNamedBy({ name }: Cosignature, members: readonly Member[]): readonly SignerLine[] {
  return members.find((member) => noteName(member.name) === name)?.keys ?? [];
}

export function keyOf(signature: Cosignature, members: readonly Member[]): SignerLine | undefined {
  const id = signature.bytes.subarray(0, 4);
  return keysNamedBy(signature, members).find(({ publicKey }) => keyId(signature.name, publicKey).equals(id));
}

/** Reports whether the member made this signature, but its name or key id was corrupted afterwards. */
export function isMislabelled(signature: Cosignature, text: string, name: string, key: SignerLine): boolean {
  const hasName = signature.name === noteName(name);
  const hasId = keyId(name, key.publicKey).equals(signature.bytes.subarray(0, 4));
  return hasName !== hasId && isCosignedBy(signature, text, key);
}

/** Formats a key as the verifier key that other transparency log tools expect. */
export function verifierKey(name: string, publicKey: Uint8Array): string {
  const typed = Buffer.concat([COSIGNER, publicKey]).toString('base64');
  return `${noteName(name)}+${keyId(name, publicKey).toString('hex')}+${typed}`;
}

/**
 * Returns the bytes that a cosignature signs. Signatures for votes, entries, SSH and TLS cover bytes with other
 * prefixes, so a cosignature cannot be mistaken for any of them.
 */
const signedBytes = (text: string, time: number): Buffer => Buffer.from(`cosignature/v1\ntime ${time}\n${text}`);
const noteName = (name: string): string => name.replaceAll(/[\s+]/g, '_');
const keyId = (name: string, publicKey: Uint8Array): Buffer =>
  sha256(Buffer.concat([Buffer.from(`${noteName(name)}\n`), COSIGNER, publicKey])).subarray(0, 4);
