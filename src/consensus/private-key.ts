import { publicKeyOf, signerOf } from './ed25519.js';

/** What a key file holds, as far as it can be read without a passphrase. */
type KeyFile =
  | { readonly kind: 'private'; readonly key: Ed25519Key }
  /** It has a passphrase, or is only the public half: ssh-keygen asks for the one, or the agent for the other. */
  | { readonly kind: 'encrypted' | 'public' }
  | { readonly kind: 'refused'; readonly reason: string };

/** 32 bytes each. */
export interface Ed25519Key {
  readonly publicKey: Uint8Array;
  /** What the private key is made of. */
  readonly seed: Uint8Array;
}

/** A key that signs here; what it signs with cannot be read from it, nor come into a log. */
export interface OwnKey {
  /** 32 bytes. */
  readonly publicKey: Uint8Array;
  readonly sign: (bytes: Uint8Array) => Uint8Array;
}

const KEY_TYPE = 'ssh-ed25519';
const MAGIC = 'openssh-key-v1\0';
const ARMOUR =
  /^-----BEGIN (OPENSSH |ENCRYPTED )?PRIVATE KEY-----\s([A-Za-z0-9+/=\s]+)-----END (?:OPENSSH |ENCRYPTED )?PRIVATE KEY-----\s*$/;
/** PrivateKeyInfo and OneAsymmetricKey of RFC 8410 and 5958: version, algorithm, seed. */
const PKCS8 = /^30..02010[01]300506032b657004220420(.{64})/;
/** Other algorithms there, by the hex digits of their object identifiers. */
const ALGORITHMS = { '2a864886f70d0101': 'RSA', '2a8648ce3d0201': 'ECDSA', '2b656e': 'X25519', '2b6571': 'Ed448' };
const MAX_SHOWN_CHARS = 80;
const ONLY_ED25519 = 'only Ed25519 keys can sign entries; make one with `ssh-keygen -t ed25519`';

/** Reads a key file of OpenSSH (PROTOCOL.key), its .pub file, or a private key as PEM (PKCS #8). */
export function readKeyFile(given: string): KeyFile {
  const text = given.trimStart();
  const [, form, base64] = ARMOUR.exec(text) ?? [];
  if (base64 !== undefined) {
    if (form === 'ENCRYPTED ') return { kind: 'encrypted' };
    const blob = Buffer.from(base64.replaceAll(/\s/g, ''), 'base64');
    return form === undefined ? readPkcs8(blob.toString('hex')) : readOpenSsh(blob);
  }
  const [type = ''] = text.split(/\s/);
  if (type === KEY_TYPE) return { kind: 'public' };
  if (/^(ssh|ecdsa|sk)-[\x21-\x7e]+$/.test(type)) return refused(wrongType(type));
  const pem = /^-----BEGIN (RSA|EC|DSA) PRIVATE KEY-----/.exec(text)?.[1];
  if (pem !== undefined) return refused(wrongType(pem === 'EC' ? 'ECDSA' : pem));
  if (text.startsWith('PuTTY-')) {
    return refused('it is a key file of PuTTY: export it from PuTTYgen as an OpenSSH key');
  }
  return refused('it is not a key file of OpenSSH');
}

/**
 * The key of a program that signs by itself, when nobody is there.
 * @returns what is wrong with the file, and what to do, where it is no such key.
 */
export function readOwnKey(text: string): OwnKey | string {
  const file = readKeyFile(text);
  if (file.kind === 'private') {
    const { publicKey, seed } = file.key;
    return { publicKey, sign: signerOf(seed) };
  }
  if (file.kind === 'refused') return file.reason;
  if (file.kind === 'public') return 'it is the public half: name the file without .pub';
  return 'it has a passphrase, and nobody is there to type it: make a key for this alone, with `ssh-keygen -t ed25519 -N "" -f witness_key`';
}

function readPkcs8(der: string): KeyFile {
  const seed = PKCS8.exec(der)?.[1];
  if (seed !== undefined) return keyOf(Buffer.from(seed, 'hex'));
  const other = Object.entries(ALGORITHMS).find(([identifier]) => der.slice(0, 80).includes(identifier));
  return refused(other === undefined ? 'it is damaged' : wrongType(other[1]));
}

function readOpenSsh(blob: Uint8Array): KeyFile {
  try {
    if (latin1(blob.subarray(0, MAGIC.length)) !== MAGIC) throw new RangeError('no magic');
    const file = new Strings(blob.subarray(MAGIC.length));
    const cipher = file.text();
    file.next();
    file.next();
    file.skip(4);
    const type = new Strings(file.next()).text();
    if (type !== KEY_TYPE) return refused(wrongType(type));
    const secret = file.next();
    if (cipher !== 'none') return { kind: 'encrypted' };
    const fields = new Strings(secret.subarray(8));
    fields.next();
    const publicKey = fields.next();
    // The seed, and the public key once more.
    const read = keyOf(fields.next().slice(0, 32));
    if (Buffer.compare(read.key.publicKey, publicKey) !== 0) throw new RangeError('two keys');
    return read;
  } catch {
    return refused('it is damaged');
  }
}

function keyOf(seed: Uint8Array): Extract<KeyFile, { kind: 'private' }> {
  return { kind: 'private', key: { publicKey: publicKeyOf(seed), seed } };
}

function refused(reason: string): KeyFile {
  return { kind: 'refused', reason };
}

/** @param type as the file has it, which may be of any length and hold anything. */
function wrongType(type: string): string {
  const shown = type.replaceAll(/[^\x21-\x7e]/g, '?').slice(0, MAX_SHOWN_CHARS);
  return `it holds a key of type ${shown}, and ${ONLY_ED25519}`;
}

function latin1(bytes: Uint8Array): string {
  return String.fromCharCode(...bytes);
}

/** Strings with their lengths in 4 bytes. @throws RangeError where they end too early. */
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
