// Converts between the program's messages and those of peer.proto.
import { hashFromBytes } from '../../../consensus/codec.js';
import { ACCEPTED, DUPLICATE, ORPHAN, REJECTED, type Verdict } from '../../../node/core/peers/protocol/announcement.js';
import { WireError, type Body as WireBody, type BodyOf } from '../../../node/core/peers/protocol/messages.js';
import { decodeTip, encodeTip, type OwnTip } from '../../../node/core/peers/protocol/wire.js';
import { RESULTS, plain, type Body, type Kind, type Message, type Result, type Tip } from '../messages.js';

/** The name that peer.proto's generated code has for each kind of message. */
export const CASES = {
  ping: 'ping',
  pong: 'pong',
  get_peers: 'getPeers',
  peers: 'peers',
  goodbye: 'goodbye',
  new_block: 'newBlock',
  verdict: 'verdict',
  get_headers: 'getHeaders',
  headers: 'headers',
  get_blocks: 'getBlocks',
  blocks: 'blocks',
  new_transactions: 'newTransactions',
  get_mempool: 'getMempool',
  mempool: 'mempool',
  get_transactions: 'getTransactions',
  transactions: 'transactions',
} as const satisfies Record<Kind, WireBody['$case']>;

export type WireOf<K extends Kind> = BodyOf<(typeof CASES)[K]>;
type WireTip = BodyOf<'ping'>['tip'];

interface Codec<Lines, Wire> {
  write(body: Lines): Wire;
  read(value: Wire): Lines;
}

const VERDICTS: Readonly<Record<Result, Verdict>> = {
  RESULT_ACCEPTED: ACCEPTED,
  RESULT_DUPLICATE: DUPLICATE,
  RESULT_ORPHAN: ORPHAN,
  RESULT_REJECTED: REJECTED,
};

export const bytesOf = (hex: string): Buffer => Buffer.from(hex, 'hex');
const hexOf = (bytes: Buffer): string => bytes.toString('hex');
const writeRaw = ({ raw }: { raw: string }): { raw: Buffer } => ({ raw: bytesOf(raw) });
const readRaw = ({ raw }: { raw: Buffer }): { raw: string } => ({ raw: hexOf(raw) });

const EMPTY = { write: () => ({}), read: () => ({}) };
const WITH_TIP: Codec<Body<'ping'>, WireOf<'ping'>> = {
  write: ({ tip }) => ({ tip: encodeTip(ownTipOf(tip)) }),
  read: ({ tip }) => ({ tip: readTip(tip) }),
};
const WITH_IDS: Codec<Body<'get_transactions'>, WireOf<'get_transactions'>> = {
  write: ({ ids }) => ({ ids: ids.map(bytesOf) }),
  read: ({ ids }) => ({ ids: ids.map(hexOf) }),
};
const WITH_ENTRIES: Codec<Body<'transactions'>, WireOf<'transactions'>> = {
  write: ({ transactions }) => ({ transactions: transactions.map(writeRaw) }),
  read: ({ transactions }) => ({ transactions: transactions.map(readRaw) }),
};

const CODECS: { readonly [K in Kind]: Codec<Body<K>, WireOf<K>> } = {
  ping: WITH_TIP,
  pong: WITH_TIP,
  get_peers: EMPTY,
  peers: { write: (body) => body, read: (value) => value },
  goodbye: { write: ({ reason }) => ({ reason, detail: '' }), read: ({ reason }) => ({ reason: plain(reason) }) },
  new_block: {
    write: (body) => ({ block: writeRaw(body.block), ...WITH_TIP.write(body) }),
    read({ block, tip }) {
      if (block === undefined) throw new WireError('malformed-message', 'a NewBlock without a block');
      return { block: readRaw(block), tip: readTip(tip) };
    },
  },
  verdict: {
    write: ({ result, code }) => ({ ...VERDICTS[result], code }),
    read: ({ result, code }) => ({
      result: RESULTS.find((name) => VERDICTS[name].result === result) ?? 'RESULT_REJECTED',
      code: plain(code),
    }),
  },
  get_headers: {
    write: ({ locator }) => ({ locator: locator.map(bytesOf), stopHash: Buffer.alloc(0) }),
    read: ({ locator }) => ({ locator: locator.map(hexOf) }),
  },
  headers: {
    write: ({ headers }) => ({ headers: headers.map(writeRaw) }),
    read: ({ headers }) => ({ headers: headers.map(readRaw) }),
  },
  get_blocks: {
    write: ({ hashes }) => ({ hashes: hashes.map(bytesOf), startIndex: 0, limit: 0 }),
    read: ({ hashes }) => ({ hashes: hashes.map(hexOf) }),
  },
  blocks: {
    write: ({ blocks }) => ({ blocks: blocks.map(writeRaw) }),
    read: ({ blocks }) => ({ blocks: blocks.map(readRaw) }),
  },
  new_transactions: WITH_ENTRIES,
  get_mempool: EMPTY,
  mempool: WITH_IDS,
  get_transactions: WITH_IDS,
  transactions: WITH_ENTRIES,
};

export function toWire<K extends Kind>({ kind, body }: Message<K>): WireBody {
  return { $case: CASES[kind], value: CODECS[kind].write(body) } as WireBody;
}

/** @throws WireError */
export function fromWire<K extends Kind>(peer: string, kind: K, value: WireOf<K>): Message {
  return { kind, peer, body: CODECS[kind].read(value) } as Message;
}

/** @throws WireError */
export function readTip(tip: WireTip): Tip {
  const { length, chainWork } = decodeTip(tip);
  const work = chainWork.toString(16);
  return { length, hash: hexOf(tip!.hash), chain_work: work.padStart(work.length > 16 ? 64 : 16, '0') };
}

export function ownTipOf({ length, hash, chain_work }: Tip): OwnTip {
  return { height: length - 1, hash: hashFromBytes(bytesOf(hash)), chainWork: BigInt(`0x${chain_work}`) };
}
