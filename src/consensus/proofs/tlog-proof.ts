// A final entry with the signatures of members: c2sp.org/tlog-proof. The line `extra` holds the entry.
import { fromBase64, readCheckpoint, type Checkpoint } from './checkpoint.js';
import { checkCosignatures, type CosignatureOptions, type Cosigned } from './cosignatures.js';
import { rootOfPath } from './log-tree.js';
import { plainText } from './plain-text.js';
import { ProofError } from './proof-error.js';
import { TLOG_HEAD } from './proof-form.js';
import { readEntry } from './read-entry.js';
import { checkData, type ProofData, type Proven } from './verify-proof.js';

const FORM = /^(.*)\nextra (\S{1,65536})\nindex (0|[1-9]\d{0,14})\n((?:\S{42}[^\s=]=\n){0,63})\n(.[^]{0,32768})$/;

/** What a proof with the signatures of members has shown. */
export interface TlogProven extends Pick<Proven, 'id' | 'author' | 'fileSha256'>, Cosigned {
  readonly entry: NonNullable<Proven['entry']>;
  /** The position of the entry in the log. */
  readonly index: number;
}

interface TlogOptions extends CosignatureOptions {
  readonly data?: ProofData | undefined;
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
