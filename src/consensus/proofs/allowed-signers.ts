import type { Hash } from '../codec.js';
import { fingerprintOf, publicKeyLine, signatureNamespace } from '../ssh-signature.js';
import { ProofError } from './proof-error.js';

/** A line of a list of signers. Times are seconds since the epoch, both included. */
export interface SignerLine {
  /** Of one person. */
  readonly names: readonly string[];
  /** undefined for a key that cannot sign entries, such as one of RSA. */
  readonly fingerprint: string | undefined;
  /** The 32 bytes of a key that has a fingerprint. */
  readonly publicKey: Uint8Array;
  /** Patterns, separated by commas; undefined for every purpose. */
  readonly namespaces: string | undefined;
  readonly validAfter: number;
  readonly validBefore: number;
}

/** One person or organisation, with all the keys that it has or had. */
export interface Member {
  readonly name: string;
  readonly keys: readonly SignerLine[];
}

/** Words of a line; white space between quotes does not part them. */
const FIELD = /(?:[^\s"]|"(?:\\"|\\(?!")|[^"\\])*")+/g;
const KEY_TYPE = /^(sk-)?(ssh|ecdsa)-/;
const OPTION = /^(?:(cert-authority)|(namespaces|valid-after|valid-before)="([^"]*)")(?:,(?!$)|$)/i;
const TIME = /^(\d{4})(\d\d)(\d\d)(?:(\d\d)(\d\d)(\d\d)?)?(Z|UTC)?$/i;

/**
 * Reads a list of signers as `ssh-keygen -Y verify -f` takes it ("ALLOWED SIGNERS" in its manual).
 * @throws ProofError `signers` for a line that ssh-keygen would not take.
 */
export function readSigners(text: string): SignerLine[] {
  return text.split(/\r?\n/).flatMap((line, index) => {
    if (/^\s*(#|$)/.test(line)) return [];
    const read = readLine(line);
    if (typeof read === 'string') throw new ProofError('signers', `line ${index + 1} of the list of signers ${read}`);
    return read ?? [];
  });
}

/** The content of members.txt. */
export interface SignerFile {
  readonly lines: readonly SignerLine[];
  /** The lines that begin with `# stolen`. Other programs take them for comments. */
  readonly stolen: readonly SignerLine[];
}

/** @throws ProofError `signers`, as readSigners. */
export function readSignerFile(text: string): SignerFile {
  const marked = text.split(/\r?\n/).flatMap((line) => /^# stolen (.* ssh-ed25519 .*)/.exec(line)?.[1] ?? []);
  return { lines: readSigners(text), stolen: readSigners(marked.join('\n')) };
}

/** @returns undefined for an authority, which signs no entries; or what is wrong. */
function readLine(line: string): SignerLine | string | undefined {
  if (/[\v\f]/.test(line)) return 'has a control character';
  const [principals = '', ...rest] = line.match(FIELD) ?? [];
  const given = KEY_TYPE.test(rest[0] ?? '') ? '' : (rest.shift() ?? '');
  const [type = '', base64 = ''] = rest;
  if (!KEY_TYPE.test(type) || base64 === '') return 'is not "name key" or "name options key"';
  const options = readOptions(given);
  if (typeof options === 'string') return options;
  const { isAuthority, namespaces, validAfter = 0, validBefore = Infinity } = options;
  if (isAuthority) return undefined;
  const key = Buffer.from(base64, 'base64').subarray(-32);
  if (type === 'ssh-ed25519' && publicKeyLine(key) !== `${type} ${base64}`) return 'holds a damaged key';
  const names = principals.replaceAll('"', '').split(',').filter(Boolean);
  if (names.length === 0) return 'names nobody';
  const fingerprint = type === 'ssh-ed25519' ? fingerprintOf(key) : undefined;
  return { names, fingerprint, publicKey: key, namespaces, validAfter, validBefore };
}

interface Options {
  isAuthority?: boolean;
  namespaces?: string;
  validAfter?: number;
  validBefore?: number;
}

function readOptions(text: string): Options | string {
  const options: Options = {};
  for (let rest = text; rest !== '';) {
    const [whole, authority, name = '', value = ''] = OPTION.exec(rest) ?? [];
    if (whole === undefined) return `has an option that is unknown or not in quotes: ${rest.slice(0, 60)}`;
    rest = rest.slice(whole.length);
    if (authority !== undefined) options.isAuthority = true;
    else if (name.toLowerCase() === 'namespaces') options.namespaces = value;
    else {
      const time = readTime(value);
      if (time === undefined) return `has a time that is not YYYYMMDD[HHMM[SS]][Z]: ${value.slice(0, 60)}`;
      options[name.toLowerCase() === 'valid-after' ? 'validAfter' : 'validBefore'] = time;
    }
  }
  return options;
}

/** By the clock of this place unless it ends with Z, as ssh-keygen reads it. */
function readTime(text: string): number | undefined {
  const [whole, ...parts] = TIME.exec(text) ?? [];
  if (whole === undefined) return undefined;
  const [year, month, day, hours, minutes, seconds] = parts.slice(0, 6).map((part) => Number(part ?? 0)) as [
    ...[number, number, number, number, number, number],
  ];
  if (month < 1 || month > 12 || day < 1 || day > 31 || hours > 23 || minutes > 59 || seconds > 60) return undefined;
  const fields = [year, month - 1, day, hours, minutes, seconds] as const;
  return (parts[6] === undefined ? new Date(...fields).getTime() : Date.UTC(...fields)) / 1000;
}

/**
 * Who may sign for the network with this genesis. Lines that share a name or a key are one member: who has two keys must not
 * count as two.
 */
export function membersOf(lines: readonly SignerLine[], genesis: Hash): Member[] {
  const namespace = signatureNamespace(genesis);
  let members: SignerLine[][] = [];
  for (const line of lines) {
    if (line.namespaces !== undefined && !isInPatterns(namespace, line.namespaces)) continue;
    const isSame = (keys: readonly SignerLine[]): boolean => keys.some((other) => isOneMember(line, other));
    members = [...members.filter((keys) => !isSame(keys)), [...members.filter(isSame).flat(), line]];
  }
  return members.map((keys) => ({ name: keys[0]!.names[0]!, keys }));
}

/** @param time seconds since the epoch. */
export function isValidAt({ validAfter, validBefore }: SignerLine, time: number): boolean {
  return time >= validAfter && time <= validBefore;
}

function isOneMember(line: SignerLine, other: SignerLine): boolean {
  if (line.fingerprint !== undefined && line.fingerprint === other.fingerprint) return true;
  return line.names.some((name) => other.names.includes(name));
}

/** PATTERNS of ssh_config(5): `*`, `?`, and `!` before one that excludes. */
function isInPatterns(text: string, patterns: string): boolean {
  const matches = (pattern: string): boolean => {
    const source = pattern
      .replaceAll(/[.+^${}()|[\]\\]/g, '\\$&')
      .replaceAll(/\*+/g, '.*')
      .replaceAll('?', '.');
    return new RegExp(`^${source}$`, 's').test(text);
  };
  const list = patterns.split(',').map((pattern) => pattern.trim());
  if (list.some((pattern) => pattern.startsWith('!') && matches(pattern.slice(1)))) return false;
  return list.some((pattern) => !pattern.startsWith('!') && matches(pattern));
}
