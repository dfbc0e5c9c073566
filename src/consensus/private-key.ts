import { PUBLIC_KEY_BYTES, publicKeyOf, signerOf } from './ed25519.js';
import { publicKeyLine } from './ssh-signature.js';

/** The contents of a key file, as far as they can be read without a passphrase. */
export type KeyFile =
  | { readonly kind: 'private'; readonly publicKey: Uint8Array; readonly key: Ed25519Key }
  /** Signing needs ssh-keygen, which prompts for the passphrase. Only OpenSSH's format shows the public key. */
  | { readonly kind: 'encrypted'; readonly publicKey?: Uint8Array }
  /** Signing needs ssh-keygen, which asks the SSH agent. */
  | { readonly kind: 'public'; readonly publicKey: Uint8Array }
  /** `keyCount` is present if the reason is that there are several keys, or none. */
  | { readonly kind: 'unusable'; readonly publicKey?: undefined; readonly reason: string; readonly keyCount?: number };

/** An Ed25519 key pair. Both fields have 32 bytes. */
export interface Ed25519Key {
  readonly publicKey: Uint8Array;
  /** The secret from which the private key is derived. */
  readonly seed: Uint8Array;
}

/** A signing key that does not expose its secret, so the secret cannot end up in a log. */
export interface OwnKey {
  /** 32 bytes. */
  readonly publicKey: Uint8Array;
  readonly sign: (bytes: Uint8Array) => Uint8Array;
}

const KEY_TYPE = 'ssh-ed25519';
const MAGIC = 'openssh-key-v1\0';
const PEM = /-----BEGIN ([A-Z\d ]{0,30})(PRIVATE|PUBLIC) KEY-----([^-]*)(-----END)?/g;
/** The line of a .pub file. All key blobs begin with three zero bytes. */
const KEY_LINE = /(?<![\w-])((?:ssh|ecdsa|sk)-[\w@.-]{1,64})\s+(AAAA[A-Za-z\d+/=]*)/g;
/** RFC 4716, as PuTTYgen saves a public key. The blob is on the last lines, after any headers. */
const SSH2_PUBLIC_KEY = /^(AAAA[A-Za-z\d+/=\s]{0,4096})---- END SSH2 PUBLIC KEY ----/gm;
const PUTTY_KEY = /PuTTY-User-Key-File/g;
/** SubjectPublicKeyInfo of RFC 8410: algorithm, key. */
const SPKI = /^302a300506032b6570032100(.{64})$/;
/** PrivateKeyInfo and OneAsymmetricKey of RFC 8410 and 5958: version, algorithm, seed. */
const PKCS8 = /^30..02010[01]300506032b657004220420(.{64})/;
/** Names of unsupported PKCS #8 algorithms, keyed by their object identifiers in hex. */
const ALGORITHMS = { '2a864886f70d0101': 'RSA', '2a8648ce3d0201': 'ECDSA', '2b656e': 'X25519', '2b6571': 'Ed448' };
const MAX_SHOWN_CHARS = 80;
const ONLY_ED25519 = 'only Ed25519 keys can sign; make one with `ssh-keygen -t ed25519`';

/** Returns the only key in a text, whatever surrounds it. If there is none or several, the result is unusable. */
export function readKeyFile(text: string): KeyFile {
  const keys = findKeys(text);
  const [first] = keys;
  if (first === undefined) {
    return { kind: 'unusable', reason: 'it contains no key: it is not an OpenSSH key file', keyCount: 0 };
  }
  if (keys.length === 1 || keys.every(({ kind }) => kind === 'unusable')) return first;
  const reason = `it contains ${keys.length} different keys: put the one that you mean into a file of its own`;
  return { kind: 'unusable', reason, keyCount: keys.length };
}

/**
 * Finds OpenSSH's keys (PROTOCOL.key and .pub lines), PEM keys and PuTTY's. A secret key and its public key count once.
 * Bare hex digits are no key, because a hash or a secret looks the same.
 */
function findKeys(text: string): KeyFile[] {
  const pems = Array.from(text.matchAll(PEM), readPem);
  const found = [
    ...pems.filter(({ kind }) => kind !== 'public'),
    ...pems.filter(({ kind }) => kind === 'public'),
    ...Array.from(text.matchAll(KEY_LINE), ([, type = '', base64 = '']) => readPublicKey(type, base64)),
    ...Array.from(text.matchAll(SSH2_PUBLIC_KEY), ([, lines = '']) => readSsh2PublicKey(lines)),
    ...Array.from(text.matchAll(PUTTY_KEY), () =>
      unusable('it is a PuTTY key file: export it from PuTTYgen as an OpenSSH key'),
    ),
  ];
  const distinct = new Map<unknown, KeyFile>();
  for (const file of found) {
    const identity = file.publicKey === undefined ? file : latin1(file.publicKey);
    if (!distinct.has(identity)) distinct.set(identity, file);
  }
  return [...distinct.values()];
}

/**
 * Parses a key file for a program that signs unattended, and therefore cannot ask for a passphrase.
 * @returns the key, or a message that says what is wrong with the file and what to do.
 */
export function readOwnKey(text: string, suggestedName: string = 'witness_key'): OwnKey | string {
  const file = readKeyFile(text);
  if (file.kind === 'private') {
    const { publicKey, seed } = file.key;
    return { publicKey, sign: signerOf(seed) };
  }
  if (file.kind === 'unusable') return file.reason;
  if (file.kind === 'public') return 'it is the public key: name the file without .pub';
  return `it has a passphrase, which cannot be typed here: create a dedicated key with \`ssh-keygen -t ed25519 -N "" -f ${suggestedName}\``;
}

function readPem([, label = '', side, body = '', end]: RegExpExecArray): KeyFile {
  const form = label.trim();
  if (!['', 'OPENSSH', 'ENCRYPTED'].includes(form)) return unusable(wrongType(form === 'EC' ? 'ECDSA' : form));
  if (end === undefined) return unusable('it is corrupt');
  if (form === 'ENCRYPTED') return { kind: 'encrypted' };
  // A mail program may have indented or quoted the lines.
  const blob = Buffer.from(body.replaceAll(/[\s>]/g, ''), 'base64');
  if (form === 'OPENSSH') return readOpenSsh(blob);
  const der = blob.toString('hex');
  const hex = (side === 'PRIVATE' ? PKCS8 : SPKI).exec(der)?.[1];
  if (hex !== undefined) {
    const bytes = Buffer.from(hex, 'hex');
    return side === 'PRIVATE' ? keyOf(bytes) : { kind: 'public', publicKey: bytes };
  }
  const other = Object.entries(ALGORITHMS).find(([identifier]) => der.slice(0, 80).includes(identifier));
  return unusable(other === undefined ? 'it is corrupt' : wrongType(other[1]));
}

function readPublicKey(type: string, base64: string): KeyFile {
  if (type !== KEY_TYPE) return unusable(wrongType(type));
  const publicKey = Buffer.from(base64, 'base64').subarray(-PUBLIC_KEY_BYTES);
  const isWhole = publicKey.length === PUBLIC_KEY_BYTES && publicKeyLine(publicKey) === `${type} ${base64}`;
  return isWhole ? { kind: 'public', publicKey } : unusable('it has a corrupt key: copy it again');
}

function readSsh2PublicKey(lines: string): KeyFile {
  const base64 = lines.replaceAll(/\s/g, '');
  const [type = KEY_TYPE] = /(ssh|ecdsa|sk)-[\w@.-]+/.exec(latin1(Buffer.from(base64, 'base64'))) ?? [];
  return readPublicKey(type, base64);
}

function readOpenSsh(blob: Uint8Array): KeyFile {
  try {
    if (latin1(blob.subarray(0, MAGIC.length)) !== MAGIC) throw new RangeError('no magic');
    const file = new Strings(blob.subarray(MAGIC.length));
    const cipher = file.text();
    file.next();
    file.next();
    file.skip(4);
    const shown = new Strings(file.next());
    const type = shown.text();
    if (type !== KEY_TYPE) return unusable(wrongType(type));
    const secret = file.next();
    if (cipher !== 'none') {
      const publicKey = shown.next();
      if (publicKey.length !== PUBLIC_KEY_BYTES) throw new RangeError('no key');
      return { kind: 'encrypted', publicKey };
    }
    const fields = new Strings(secret.subarray(8));
    fields.next();
    const publicKey = fields.next();
    // This field contains the seed followed by a second copy of the public key.
    const read = keyOf(fields.next().slice(0, 32));
    if (Buffer.compare(read.publicKey, publicKey) !== 0) throw new RangeError('two keys');
    return read;
  } catch {
    return unusable('it is corrupt');
  }
}

function keyOf(seed: Uint8Array): Extract<KeyFile, { kind: 'private' }> {
  const publicKey = publicKeyOf(seed);
  return { kind: 'private', publicKey, key: { publicKey, seed } };
}

function unusable(reason: string): KeyFile {
  return { kind: 'unusable', reason };
}

/** @param type untrusted text from the file, of any length and content. */
function wrongType(type: string): string {
  const shown = type.replaceAll(/[^\x21-\x7e]/g, '?').slice(0, MAX_SHOWN_CHARS);
  return `it contains a key of type ${shown}, and ${ONLY_ED25519}`;
}

function latin1(bytes: Uint8Array): string {
  return String.fromCharCode(...bytes);
}

/**
 * Reads strings that each have a 4-byte length prefix.
 * @throws RangeError if the input is truncated.
 */
class Strings {
  #offset = 0;

  constructor(private readonly bytes: Uint8Array) {}

  next(): Uint8Array {
    const { buffer, byteOffset, byteLength } = this.bytes;
    const length = new DataView(buffer, byteOffset, byteLength).getUint32(this.#offset);
    this.skip(4 + length);
    return this.bytes.subarray(this.#offset - length, this.#offset);
  }

  text(): string {
    return latin1(this.next());
  }

  skip(length: number): void {
    this.#offset += length;
    if (this.#offset > this.bytes.length) throw new RangeError('too short');
  }
}
