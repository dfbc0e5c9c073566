// A final entry with the signatures of members: c2sp.org/tlog-proof. The line `extra` holds the entry.
import { isValidAt, membersOf, type Member } from './allowed-signers.js';
import { fromBase64, isCosignedBy, keyOf, keysNamedBy, readCheckpoint, tally } from './checkpoint.js';
import type { Checkpoint, Cosignature } from './checkpoint.js';
import { rootOfPath } from './log-tree.js';
import { plainText } from './plain-text.js';
import { ProofError } from './proof-error.js';
import { TLOG_HEAD } from './proof-form.js';
import { readEntry } from './read-entry.js';
import type { SignersWanted } from './signatures.js';
import { checkData, type ProofData, type Proven } from './verify-proof.js';

const FORM = /^(.*)\nextra (\S{1,65536})\nindex (0|[1-9]\d{0,14})\n((?:\S{42}[^\s=]=\n){0,63})\n(.[^]{0,32768})$/;

/** What a proof with the signatures of members has shown. */
export interface TlogProven extends Pick<Proven, 'id' | 'author' | 'fileSha256'> {
  readonly entry: NonNullable<Proven['entry']>;
  readonly network: { readonly name: string; readonly genesis: string };
  /** The place of the entry in the log. */
  readonly index: number;
  /** The entry existed by then, in seconds since the epoch, unless `needed` members lied or had wrong clocks. */
  readonly timeSeconds: number;
  readonly needed: number;
  /** By name; `key` is a fingerprint. */
  readonly signed: readonly { readonly name: string; readonly key: string; readonly timeSeconds: number }[];
  /** Why other signatures count for nothing, in words. */
  readonly notCounted: readonly string[];
}

interface TlogOptions extends SignersWanted {
  readonly data?: ProofData | undefined;
  /** Name or genesis of the network that it has to be of. */
  readonly network?: string | undefined;
}

/** @param note the checkpoint with its signatures. */
export function writeTlogProof(leaf: Buffer, index: number, path: readonly Buffer[], note: string): string {
  const hashes = path.map((hash) => hash.toString('base64'));
  return [TLOG_HEAD, `extra ${leaf.toString('base64')}`, `index ${index}`, ...hashes, '', note].join('\n');
}

/** Checks all that needs no list of members. Mail and editors may have changed the line breaks. @throws ProofError */
export function readTlogProof(file: Uint8Array | string): ReadProof {
  const text = plainText(Buffer.from(file)).toString('utf8').replaceAll('\r\n', '\n');
  const [, head, extra = '', place, hashes = '', note = ''] = FORM.exec(text) ?? [];
  if (head !== TLOG_HEAD) throw new ProofError('format', 'this is no whole .tlog-proof: get the file again');
  const checkpoint = readCheckpoint(note.replace(/\n{0,9}$/, '\n'));
  const [leaf, index] = [fromBase64(extra), Number(place)];
  const root = rootOfPath(leaf, index, checkpoint.size, hashes.split('\n').slice(0, -1).map(fromBase64));
  if (!root?.equals(checkpoint.root)) throw new ProofError('merkle', 'the entry is not in the log that was signed');
  return { checkpoint, index, ...readEntry(leaf, undefined, checkpoint.network.genesis) };
}

type ReadProof = Pick<TlogProven, 'index' | 'entry' | 'author'> & { checkpoint: Checkpoint };

/** @throws ProofError */
export function checkTlogProof(file: Uint8Array | string, options: TlogOptions): TlogProven {
  const { checkpoint, ...read } = readTlogProof(file);
  const vouched = checkCosignatures(checkpoint, options);
  const fileSha256 = checkData(options.data, read.entry.bytes, read.entry);
  return { id: read.entry.id, ...read, fileSha256, ...vouched };
}

type Vouched = Pick<TlogProven, 'network' | 'timeSeconds' | 'needed' | 'signed' | 'notCounted'>;

/** @throws ProofError unless enough members of the list have signed the checkpoint. */
export function checkCosignatures({ network, signatures, text }: Checkpoint, options: TlogOptions): Vouched {
  const members = membersOf(options.lines, network.genesis);
  const where = `the proof is of network ${network.name} (${network.genesis})`;
  if (![undefined, network.name, network.genesis].includes(options.network)) {
    throw new ProofError('network', `${where}, not of ${options.network}`);
  }
  if (!signatures.some((signature) => keyOf(signature, members))) {
    throw new ProofError('network', `${where}, and the list has none of its keys: it is the list of another network`);
  }
  const reasons = signatures.map((signature) => whyNotCounted(signature, text, members));
  const counted = signatures.filter((_, at) => reasons[at] === undefined);
  const notCounted = reasons.filter((reason) => reason !== undefined);
  const { signed: all, needed, time } = tally(counted, members, options.need);
  if (time === undefined) {
    const few = `too few members have signed: ${all.length}, and it takes ${needed}`;
    throw new ProofError('signers', [few, ...notCounted].join('; '));
  }
  const signed = all
    .map((one) => ({ name: one.name, key: keyOf(one, members)!.fingerprint!, timeSeconds: one.time }))
    .sort((one, other) => (one.name < other.name ? -1 : 1));
  return { network, timeSeconds: time, needed, signed, notCounted };
}

/** A key that has left the list does not spoil old proofs. @throws ProofError where the proof or the list was changed. */
function whyNotCounted(signature: Cosignature, text: string, members: readonly Member[]): string | undefined {
  const { name, time } = signature;
  const key = keyOf(signature, members);
  if (key !== undefined) {
    if (!isCosignedBy(signature, text, key)) throw new ProofError('signature', `${name} has not signed this`);
    return isValidAt(key, time) ? undefined : `${name} signed with a key that was not valid at that time`;
  }
  const owner = members.find(({ keys }) => keys.some((other) => isCosignedBy(signature, text, other)));
  if (owner !== undefined) {
    throw new ProofError('signature', `the proof and the list give the key of ${owner.name} different names`);
  }
  const unknown = `${name} signed with a key that is not in the list`;
  if (!keysNamedBy(signature, members).some((other) => isValidAt(other, time))) return unknown;
  throw new ProofError('signers', `${unknown}, which has another key of ${name} for that time`);
}
