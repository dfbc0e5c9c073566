// Turns a decoded message into what a reader sees. A peer may have sent anything, so nothing here assumes valid content.
import { describeDecodedPayment } from '../../../client/payments/decoded-payment.js';
import { openBlock } from '../../../consensus/block.js';
import { hashFromBytes, type Hash } from '../../../consensus/codec.js';
import { paymentKind } from '../../../consensus/coins/payment.js';
import { hash256 } from '../../../consensus/hash.js';
import { decodeHeader, HEADER_BYTES } from '../../../consensus/header.js';
import { RuleError } from '../../../consensus/rule-error.js';
import { formatBits } from '../../../consensus/target.js';
import { decodeTransaction, type Transaction } from '../../../consensus/transaction.js';
import type { Body } from '../../../node/core/peers/protocol/messages.js';
import type { MessageFacts } from './message-schemas.js';

const MAX_ITEMS = 4;
const MAX_CHARS = 200;
const MAX_HEX_BYTES = 64;
const HASH_BYTES = 32;
/** Verdict.Result in peer.proto, by number. */
const RESULTS = ['unspecified', 'accepted', 'duplicate', 'orphan', 'rejected'];
/** These fields hold hashes, which the wire has in the reverse of the order that people read. */
const HASH_FIELDS = new Set(['hash', 'hashes', 'locator', 'stopHash', 'ids', 'genesisHash']);

type Raw = { readonly raw: Uint8Array };
type Fields = Record<string, unknown>;

export function resultName(result: number): string {
  return RESULTS[result] ?? String(result);
}

/** Returns the hashes of the blocks and the ids of the entries that a message carries or asks for. */
export function subjectsOf({ $case, value }: Body): Hash[] {
  const ofBlocks = (...blocks: (Raw | undefined)[]): Hash[] =>
    blocks.flatMap((block) => (block === undefined ? [] : hash256(block.raw.subarray(0, HEADER_BYTES))));
  const named = (hashes: readonly Uint8Array[]): Hash[] => hashes.flatMap((bytes) => hashOf(bytes) ?? []);
  if ($case === 'newBlock') return ofBlocks(value.block);
  if ($case === 'newCompactBlock') return ofBlocks(value.header);
  if ($case === 'blocks') return value.blocks.flatMap((block) => ofBlocks(block));
  if ($case === 'headers') return value.headers.flatMap((header) => ofBlocks(header));
  if ($case === 'getBlocks') return named(value.hashes);
  if ($case === 'getBlockEntries') return named([value.hash]);
  if ($case === 'votes') return named(value.votes.map(({ hash }) => hash));
  if ($case === 'getTransactions' || $case === 'mempool') return named(value.ids);
  if ($case === 'newTransactions' || $case === 'transactions') return value.transactions.map(({ raw }) => hash256(raw));
  return [];
}

/** What the describing node knows. */
export interface Knowledge {
  /** Returns undefined for a block that the node does not have. */
  readonly heightOf: (hash: Hash) => number | undefined;
  readonly walletNameOf: (key: string) => string;
}

export function factsOf({ $case, value }: Body, { heightOf, walletNameOf }: Knowledge): MessageFacts {
  const at = (hash: Uint8Array | undefined): number | undefined => heightOf(hashOf(hash) ?? '');
  switch ($case) {
    case 'hello':
    case 'ping':
    case 'pong':
    case 'chainLength':
      return { height: value.tip && value.tip.length - 1 };
    case 'newBlock':
      return { height: blockHeight(value.block) };
    case 'newCompactBlock':
      return { height: coinbaseHeight(() => value.coinbase && decodeTransaction(value.coinbase.raw)) };
    case 'getHeaders':
      return { height: at(value.locator[0]) };
    case 'getBlockEntries':
      return { height: at(value.hash) };
    case 'votes': {
      const [first] = value.votes;
      return { count: value.votes.length, height: at(first?.hash), result: first?.commit ? 'commit' : 'prepare' };
    }
    case 'newTransactions':
    case 'transactions': {
      const [only, other] = value.transactions;
      const single = only && other === undefined ? unlessInvalid(() => decodeTransaction(only.raw)) : undefined;
      return { ...countsOf(value.transactions), text: single && textOf(single, walletNameOf) };
    }
    case 'getBlocks':
      return { count: value.hashes.length || value.limit };
    case 'verdict':
      return { result: resultName(value.result), text: cut(value.code) };
    case 'goodbye':
      return { text: cut(value.reason) };
    case 'peers':
      return { count: value.peers.length };
    case 'headers':
      return { count: value.headers.length };
    case 'blocks':
      return { count: value.blocks.length, height: blockHeight(value.blocks[0]) };
    case 'blockEntries':
      return countsOf(value.entries);
    case 'getTransactions':
    case 'mempool':
      return { count: value.ids.length };
    default:
      return {};
  }
}

function countsOf(transactions: readonly Raw[]): MessageFacts {
  const payments = transactions.filter(({ raw }) => raw[0] === paymentKind.byte).length;
  return { count: transactions.length, ...(payments > 0 && { payments }) };
}

function textOf(transaction: Transaction, walletNameOf: Knowledge['walletNameOf']): string | undefined {
  if (transaction.kind === 'coinbase') return undefined;
  if (transaction.kind === 'payment') return cut(describeDecodedPayment(transaction, walletNameOf));
  return cut(transaction.data);
}

function blockHeight(block: Raw | undefined): number | undefined {
  return block && coinbaseHeight(() => Iterator.from(openBlock(block.raw).transactions).next().value);
}

function coinbaseHeight(read: () => Transaction | undefined): number | undefined {
  const coinbase = unlessInvalid(read);
  return coinbase?.kind === 'coinbase' ? coinbase.height : undefined;
}

/** Returns the fields under their names in peer.proto, with headers, blocks and entries decoded. */
export function fieldsOf(message: object): Fields {
  const given = Object.entries(message).filter(([, value]) => value !== undefined);
  return Object.fromEntries(
    given.map(([name, value]) => [
      name.replaceAll(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`),
      shown(name, value),
    ]),
  );
}

function shown(name: string, value: unknown): unknown {
  if (Array.isArray(value)) return firstOf(value, value.length, (item) => shown(name, item));
  if (value instanceof Uint8Array) return (HASH_FIELDS.has(name) ? hashOf(value) : undefined) ?? hexOf(value);
  if (typeof value === 'string') return cut(value);
  if (typeof value === 'bigint') return String(value);
  if (name === 'result') return resultName(Number(value));
  if (typeof value !== 'object' || value === null) return value;
  if (!('raw' in value)) return fieldsOf(value);
  const { raw } = value as Raw;
  return unlessInvalid(() => decoded(name, raw)) ?? { raw: hexOf(raw) };
}

function decoded(name: string, raw: Uint8Array): Fields {
  if (name.startsWith('header')) return headerFields(raw);
  if (!name.startsWith('block')) return transactionFields(decodeTransaction(raw));
  const { count, transactions } = openBlock(raw);
  return {
    ...headerFields(raw.subarray(0, HEADER_BYTES)),
    transactions: firstOf(transactions, count, transactionFields),
  };
}

function headerFields(raw: Uint8Array): Fields {
  const header = decodeHeader(raw);
  return { hash: hash256(raw), ...fieldsOf({ ...header, bits: formatBits(header.bits) }) };
}

function transactionFields({ bytes: _bytes, ...fields }: Transaction): Fields {
  return fieldsOf(fields);
}

function firstOf<T>(items: Iterable<T>, count: number, show: (item: T) => unknown): unknown[] {
  const first = Iterator.from(items).take(MAX_ITEMS).map(show).toArray();
  return count > MAX_ITEMS ? [...first, `… +${count - MAX_ITEMS}`] : first;
}

function hashOf(bytes: Uint8Array | undefined): Hash | undefined {
  return bytes?.length === HASH_BYTES ? hashFromBytes(bytes) : undefined;
}

function hexOf(bytes: Uint8Array): string {
  return Buffer.from(bytes.subarray(0, MAX_HEX_BYTES)).toString('hex') + (bytes.length > MAX_HEX_BYTES ? '…' : '');
}

export function cut(text: string): string {
  return text.length > MAX_CHARS ? `${text.slice(0, MAX_CHARS).toWellFormed()}…` : text;
}

function unlessInvalid<T>(decode: () => T): T | undefined {
  try {
    return decode();
  } catch (error) {
    if (error instanceof RuleError) return undefined;
    throw error;
  }
}
