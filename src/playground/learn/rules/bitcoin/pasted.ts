// Reads a Bitcoin header in the forms in which nodes and block explorers show it.
import { ignoringErrors } from '../../../../common/ignoring-errors.js';
import { HASH_BYTES } from '../../../../consensus/codec.js';
import { encodeHeader, HEADER_BYTES } from '../../../../consensus/header.js';
import { decodeBits } from '../../../../consensus/target.js';
import { headerSegments, type Segment } from '../../../../page/proof/proof-bytes.js';
import { judgeHeader, REGTEST_BITS } from './check.js';

/** Signet's easiest target. A hash meets it by chance once in five million tries. */
const SIGNET_LIMIT = decodeBits(0x1e0377ae).target;

type Pasted =
  | { readonly kind: 'header'; readonly hex: string }
  | { readonly kind: 'empty' | 'notHex' | 'hash' | 'badJson' }
  | { readonly kind: 'short' | 'long'; readonly digits: number }
  | { readonly kind: 'badField'; readonly field: string };

export function readPasted(text: string): Pasted {
  if (!text.includes('{')) return readHex(text);
  // A copy from a terminal often includes the command and the next prompt.
  const object = text.slice(text.indexOf('{'), text.lastIndexOf('}') + 1);
  const json = ignoringErrors(() => JSON.parse(object) as Record<string, unknown>);
  if (json === undefined) return { kind: 'badJson' };
  const result = 'result' in json || 'error' in json ? json.result : json;
  if (typeof result === 'string') return readHex(result);
  return typeof result === 'object' && result !== null ? readFields({ ...result }) : { kind: 'badJson' };
}

function readHex(text: string): Pasted {
  const hex = text.toLowerCase().replaceAll(/\b0x|[\s"'`“”„‘’«»]|[,;]\s*$/g, '');
  const digits = hex.length;
  if (digits === 0) return { kind: 'empty' };
  if (/[^0-9a-f]/.test(hex)) return { kind: 'notHex' };
  if (digits === 2 * HASH_BYTES) return { kind: 'hash' };
  if (digits === 2 * HEADER_BYTES) return { kind: 'header', hex };
  return { kind: digits < 2 * HEADER_BYTES ? 'short' : 'long', digits };
}

/** The names that Bitcoin Core, Esplora (as at mempool.space) and blockchain.info give the fields. */
const NAMES = {
  version: ['version', 'ver'],
  previousHash: ['previousblockhash', 'prev_block'],
  merkleRoot: ['merkleroot', 'merkle_root', 'mrkl_root'],
  time: ['time', 'timestamp'],
  bits: ['bits'],
  nonce: ['nonce'],
} as const;

function readFields(fields: Record<string, unknown>): Pasted {
  const nameOf = (field: keyof typeof NAMES): string => NAMES[field].find((name) => name in fields) ?? NAMES[field][0];
  const valueOf = (field: keyof typeof NAMES): unknown => fields[nameOf(field)];
  const refuse = (field: keyof typeof NAMES): Pasted => ({ kind: 'badField', field: nameOf(field) });
  const [version, merkleRoot, time, nonce] = (['version', 'merkleRoot', 'time', 'nonce'] as const).map(valueOf);
  const previousHash = valueOf('previousHash') ?? '00'.repeat(HASH_BYTES);
  const bits = isHex(fields.bits, 4) ? Number.parseInt(fields.bits, 16) : fields.bits;
  if (!isInt32(version)) return refuse('version');
  if (!isHex(previousHash, HASH_BYTES)) return refuse('previousHash');
  if (!isHex(merkleRoot, HASH_BYTES)) return refuse('merkleRoot');
  if (!isUint32(time)) return refuse('time');
  if (!isUint32(bits)) return refuse('bits');
  if (!isUint32(nonce)) return refuse('nonce');
  const hex = encodeHeader({ version, previousHash, merkleRoot, time, bits, nonce }).toString('hex');
  // Only a genesis block has no parent. If the height is missing too, the work shows whether this is one.
  const isGenesis = 'height' in fields ? fields.height === 0 : judgeHeader(hex).result === 'passes';
  return valueOf('previousHash') == null && !isGenesis ? refuse('previousHash') : { kind: 'header', hex };
}

const isInt32 = (value: unknown): value is number => typeof value === 'number' && (value | 0) === value;
const isUint32 = (value: unknown): value is number => typeof value === 'number' && value >>> 0 === value;
const isHex = (value: unknown, bytes: number): value is string =>
  typeof value === 'string' && value.length === 2 * bytes && /^[0-9a-f]*$/i.test(value);

/** Returns the names of the fields whose bytes must be reversed for the hash to meet the target, if there are any. */
export function reversedFields(hex: string): string[] {
  const pasted = judgeHeader(hex);
  let combinations: Segment[][] = [[]];
  for (const field of headerSegments()) combinations = combinations.flatMap((others) => [others, [...others, field]]);
  // A combination comes after all of its parts, so the first match names no field that reads the same both ways.
  const match = combinations.find((fields) => {
    const bytes = Buffer.from(hex, 'hex');
    for (const { from, to } of fields) bytes.subarray(from, to).reverse();
    const { header, result } = judgeHeader(bytes.toString('hex'));
    if (result !== 'testNetwork') return result === 'passes';
    // Every second hash meets regtest's target, so only its reversed bits are evidence of a wrong order.
    if (header.bits === REGTEST_BITS) return pasted.header.bits !== REGTEST_BITS;
    return decodeBits(header.bits).target <= SIGNET_LIMIT;
  });
  return match?.map(({ name }) => name) ?? [];
}
