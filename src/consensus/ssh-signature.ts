import type { Hash } from './codec.js';
import { PUBLIC_KEY_BYTES, SIGNATURE_BYTES } from './ed25519.js';
import { sha256, sha512 } from './hash.js';

/**
 * SSH signatures as `ssh-keygen -Y sign` creates them (OpenSSH's PROTOCOL.sshsig, version 1), limited to Ed25519 keys
 * and SHA-512. In that protocol, `string(x)` is a 4-byte big-endian length followed by the bytes.
 */

const MAGIC = Buffer.from('SSHSIG', 'latin1');
const VERSION = 1;
const KEY_TYPE = 'ssh-ed25519';
const HASH_NAME = 'sha512';
const BEGIN = '-----BEGIN SSH SIGNATURE-----';
const END = '-----END SSH SIGNATURE-----';
const LINE_WIDTH = 70;
/** Key types that OpenSSH supports and minichain does not, keyed by the prefix of the type name. */
const OTHER_KEYS = {
  'ssh-rsa': 'an RSA key',
  'rsa-sha2-': 'an RSA key',
  'ecdsa-sha2-': 'an ECDSA key',
  'ssh-dss': 'a DSA key',
  'sk-': 'a key of a security token',
};

/** A 32-byte Ed25519 public key and a 64-byte signature. */
export interface KeyAndSignature {
  readonly publicKey: Uint8Array;
  readonly signature: Uint8Array;
}

/** The contents of an armoured signature, or the reason why minichain cannot accept it. */
export type DecodedArmour =
  | { readonly kind: 'decoded'; readonly publicKey: Buffer; readonly signature: Buffer; readonly namespace: string }
  | { readonly kind: 'malformed'; readonly reason: string }
  | { readonly kind: 'unsupported'; readonly reason: string };

/** Returns the network's signature namespace, which binds each signature to that network. */
export function signatureNamespace(genesis: Hash): string {
  return `minichain/${genesis}`;
}

/** The bytes that the key signs for `data`. */
export function bytesToSign(data: Uint8Array, namespace: string): Buffer {
  return Buffer.concat([MAGIC, string(namespace), string(''), string(HASH_NAME), string(sha512(data))]);
}

/** Encodes a signature exactly as `ssh-keygen -Y sign` writes it. */
export function encodeArmour({ publicKey, signature }: KeyAndSignature, namespace: string): string {
  const version = Buffer.alloc(4);
  version.writeUInt32BE(VERSION);
  const blob = Buffer.concat([
    MAGIC,
    version,
    string(keyBlob(publicKey)),
    string(namespace),
    string(''),
    string(HASH_NAME),
    string(Buffer.concat([string(KEY_TYPE), string(signature)])),
  ]);
  const lines = blob.toString('base64').match(new RegExp(`.{1,${LINE_WIDTH}}`, 'g'))!;
  return `${BEGIN}\n${lines.join('\n')}\n${END}\n`;
}

/**
 * Decodes an armoured signature. Lines may have any length and surrounding white space. No other text may precede or
 * follow it.
 */
export function decodeArmour(text: string): DecodedArmour {
  const lines = text.trim().split(/\s*\n\s*/);
  if (lines.at(0) !== BEGIN || lines.at(-1) !== END) {
    return malformed(`it must begin with "${BEGIN}" and end with "${END}", with no other text around it`);
  }
  const base64 = lines.slice(1, -1).join('');
  const blob = Buffer.from(base64, 'base64');
  // Buffer.from silently skips characters that are not base64.
  if (blob.length === 0 || blob.toString('base64') !== base64) return malformed('its content is not base64');
  try {
    return readBlob(new SshReader(blob));
  } catch (error) {
    if (error instanceof TruncatedError) return malformed(error.message);
    throw error;
  }
}

/** Encodes a private key as `ssh-keygen` writes it without a passphrase (OpenSSH's PROTOCOL.key). */
export function privateKeyFile({ publicKey, seed }: { publicKey: Uint8Array; seed: Uint8Array }): string {
  const blob = keyBlob(publicKey);
  // The private section begins with two equal check numbers (zero here), which OpenSSH uses to verify a passphrase. The
  // key and an empty comment follow. The section is padded to a multiple of 8 bytes.
  const secret = Buffer.concat([Buffer.alloc(8), blob, string(Buffer.concat([seed, publicKey])), string('')]);
  const padding = Buffer.from([1, 2, 3, 4, 5, 6, 7]).subarray(0, -secret.length & 7);
  const head = [Buffer.from('openssh-key-v1\0'), string('none'), string('none'), string(''), Buffer.from([0, 0, 0, 1])];
  const file = Buffer.concat([...head, string(blob), string(Buffer.concat([secret, padding]))]);
  const lines = file.toString('base64').match(new RegExp(`.{1,${LINE_WIDTH}}`, 'g'))!;
  return `-----BEGIN OPENSSH PRIVATE KEY-----\n${lines.join('\n')}\n-----END OPENSSH PRIVATE KEY-----\n`;
}

/** The line of an OpenSSH public key file, without a comment. */
export function publicKeyLine(publicKey: Uint8Array): string {
  return `${KEY_TYPE} ${keyBlob(publicKey).toString('base64')}`;
}

/** Returns the key's fingerprint as `ssh-keygen -l` prints it. */
export function fingerprintOf(publicKey: Uint8Array): string {
  return `SHA256:${sha256(keyBlob(publicKey)).toString('base64').replace(/=+$/, '')}`;
}

/**
 * Returns a line for the allowed signers file of `ssh-keygen -Y verify`.
 * @param principal the name to pass as `-I`. It must not contain white space.
 */
export function allowedSignersLine(principal: string, publicKey: Uint8Array, namespace: string): string {
  return `${principal} namespaces="${namespace}" ${publicKeyLine(publicKey)}\n`;
}

function readBlob(reader: SshReader): DecodedArmour {
  if (!reader.take(MAGIC.length).equals(MAGIC)) return malformed('its bytes do not begin with "SSHSIG"');
  const version = reader.uint32();
  if (version !== VERSION) return unsupported(`it has version ${version}, and only version ${VERSION} is known`);
  const key = new SshReader(reader.string());
  const keyType = key.text();
  if (keyType !== KEY_TYPE) return unsupported(`${nameOfKey(keyType)}, and only Ed25519 keys can sign entries`);
  const publicKey = key.string();
  const namespace = reader.text();
  if (reader.string().length > 0) return unsupported('its reserved field is not empty');
  const hash = reader.text();
  if (hash !== HASH_NAME) return unsupported(`its hash is "${sanitised(hash)}", and only ${HASH_NAME} is supported`);
  const signed = new SshReader(reader.string());
  const signatureType = signed.text();
  if (signatureType !== KEY_TYPE) return unsupported(nameOfKey(signatureType));
  const signature = signed.string();
  const extra = key.remaining + signed.remaining + reader.remaining;
  if (extra > 0) return malformed(`it has ${extra} bytes too many`);
  if (publicKey.length !== PUBLIC_KEY_BYTES || signature.length !== SIGNATURE_BYTES) {
    const found = `${publicKey.length} and ${signature.length}`;
    return malformed(`a key of ${PUBLIC_KEY_BYTES} bytes and a signature of ${SIGNATURE_BYTES} expected, got ${found}`);
  }
  return { kind: 'decoded', publicKey, signature, namespace };
}

function nameOfKey(type: string): string {
  const name = Object.entries(OTHER_KEYS).find(([start]) => type.startsWith(start))?.[1] ?? 'a key';
  return `it was made with ${name} ("${sanitised(type)}")`;
}

export function keyBlob(publicKey: Uint8Array): Buffer {
  return Buffer.concat([string(KEY_TYPE), string(publicKey)]);
}

function string(value: string | Uint8Array): Buffer {
  const bytes = Buffer.from(value as Uint8Array);
  const length = Buffer.alloc(4);
  length.writeUInt32BE(bytes.length);
  return Buffer.concat([length, bytes]);
}

function malformed(reason: string): DecodedArmour {
  return { kind: 'malformed', reason };
}

function unsupported(reason: string): DecodedArmour {
  return { kind: 'unsupported', reason };
}

function sanitised(name: string): string {
  return name.replaceAll(/[^\x20-\x7e]/g, '?').slice(0, 80);
}

class TruncatedError extends Error {}

class SshReader {
  #offset = 0;

  constructor(private readonly bytes: Buffer) {}

  get remaining(): number {
    return this.bytes.length - this.#offset;
  }

  take(length: number): Buffer {
    if (length > this.remaining) throw new TruncatedError(`it ends ${length - this.remaining} bytes too early`);
    this.#offset += length;
    return this.bytes.subarray(this.#offset - length, this.#offset);
  }

  uint32(): number {
    return this.take(4).readUInt32BE();
  }

  string(): Buffer {
    return this.take(this.uint32());
  }

  text(): string {
    return this.string().toString('utf8');
  }
}
