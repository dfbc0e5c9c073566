import type { ChainService } from '../../chain/chain.service.js';
import { decodeInSteps, type Block } from '../../../../consensus/block.js';
import type { BlockNode } from '../../../../consensus/block-tree.js';
import { hashFromBytes, hashToBytes, type Hash } from '../../../../consensus/codec.js';
import { hash256 } from '../../../../consensus/hash.js';
import { decodeHeader, type BlockHeader } from '../../../../consensus/header.js';
import { DEFAULT_MAX_BLOCK_BYTES } from '../../../../consensus/params.js';
import { RuleError } from '../../../../consensus/rule-error.js';
import type { Steps } from '../../../../consensus/steps.js';
import { decodeTransaction, type NetworkKinds, type Transaction } from '../../../../consensus/transaction.js';
import type { VerifiedBlock } from '../../../../consensus/verify-block.js';
import type { ChainTip } from '../generated/minichain/v1/types.js';
import { WireError, type BodyOf } from './messages.js';

/** Limits on the contents of one message. A peer that exceeds them is at fault. */
export const LIMITS = {
  messageBytes: 8 * 1024 * 1024,
  headers: 2_000,
  /** A locator grows logarithmically with the height. The limit is Bitcoin Core's MAX_LOCATOR_SZ. */
  locator: 101,
  blocksRequested: 512,
  /** No more blocks are added to a Blocks response beyond this size. A single block always fits. */
  blocksBytes: 2 * 1024 * 1024,
  /**
   * A response whose items total less than this cannot have been cut short by the 2 MiB limit. One more item would have
   * fitted, because no block or entry is larger than 1 MiB.
   */
  fullAnswerBytes: 1024 * 1024,
  transactions: 2_000,
  transactionsBytes: 2 * 1024 * 1024,
  mempoolIds: 50_000,
  ancestors: 512,
  addresses: 100,
  addressBytes: 261,
} as const;

/** The tip of a peer's active chain, as claimed by the peer. */
export interface PeerTip {
  readonly length: number;
  readonly chainWork: bigint;
  readonly hash: Hash;
}

/** What a message says about our own tip. */
export type OwnTip = Pick<BlockNode, 'height' | 'chainWork' | 'hash'>;

export function encodeTip(node: OwnTip): ChainTip {
  const hex = node.chainWork.toString(16);
  return {
    length: node.height + 1,
    chainWork: Buffer.from(hex.length % 2 === 0 ? hex : `0${hex}`, 'hex'),
    hash: hashToBytes(node.hash),
  };
}

/** @throws WireError `malformed-message`. */
export function decodeTip(tip: ChainTip | undefined): PeerTip {
  if (tip === undefined) throw new WireError('malformed-message', 'a tip is missing');
  if (tip.length === 0) throw new WireError('malformed-message', 'a tip of length 0; the genesis counts as 1');
  if (tip.chainWork.length > 32) throw new WireError('malformed-message', 'chain work of more than 32 bytes');
  return {
    length: tip.length,
    chainWork: tip.chainWork.length === 0 ? 0n : BigInt(`0x${tip.chainWork.toString('hex')}`),
    hash: decodeHash(tip.hash),
  };
}

/** @throws WireError `malformed-message` unless there are 32 bytes. */
export function decodeHash(bytes: Uint8Array): Hash {
  if (bytes.length !== 32) throw new WireError('malformed-message', `a hash of ${bytes.length} bytes instead of 32`);
  return hashFromBytes(bytes);
}

/**
 * @throws WireError `oversized-message` if there are more than `limit` hashes, or `malformed-message` if one has the
 * wrong size.
 */
export function decodeHashes(list: readonly Uint8Array[], limit: number): Hash[] {
  checkCount(list.length, limit, 'hashes');
  return list.map(decodeHash);
}

export function encodeHashes(hashes: readonly Hash[]): Buffer[] {
  return hashes.map(hashToBytes);
}

/** A received header and its hash, not yet validated. */
export interface HashedHeader {
  readonly hash: Hash;
  readonly header: BlockHeader;
}

/** @throws WireError `oversized-message`; RuleError `bad-header-encoding`. */
export function decodeHeaders(message: BodyOf<'headers'>): HashedHeader[] {
  checkCount(message.headers.length, LIMITS.headers, 'headers');
  return message.headers.map(({ raw }) => ({ header: decodeHeader(raw), hash: hash256(raw) }));
}

/** @throws WireError `oversized-message`. */
export function checkBlockCount(count: number): void {
  checkCount(count, LIMITS.blocksRequested, 'blocks');
}

/**
 * Decodes a block. The size is checked first, because decoding 8 MiB of tiny transactions would take seconds.
 * @param known the header hash, if the caller has already computed it.
 * @throws RuleError `bad-blk-length`, and the errors of decodeBlock.
 */
export function* readWireBlock(raw: Uint8Array, known?: Hash, network?: NetworkKinds): Steps<Block> {
  checkBlockBytes(raw.length);
  return yield* decodeInSteps(raw, known, network);
}

/**
 * Decodes and verifies a block.
 * @throws the RuleErrors of readWireBlock and BlockValidator.verify.
 */
export function* verifyWireBlock(
  raw: Uint8Array,
  chain: Pick<ChainService, 'params' | 'validator'>,
): Steps<VerifiedBlock> {
  return yield* chain.validator.verifyInSteps(yield* readWireBlock(raw, undefined, chain.params));
}

/** @throws RuleError `bad-blk-length` */
export function checkBlockBytes(bytes: number): void {
  if (bytes <= DEFAULT_MAX_BLOCK_BYTES) return;
  throw new RuleError(
    'bad-blk-length',
    `a block of ${bytes} bytes; no network allows more than ${DEFAULT_MAX_BLOCK_BYTES}`,
  );
}

/**
 * Decodes the transactions of a message lazily, so that the caller can pause between them.
 * @throws WireError `oversized-message` immediately, and the RuleErrors of decodeTransaction during iteration.
 */
export function decodeTransactions(
  { transactions }: BodyOf<'transactions'>,
  network?: NetworkKinds,
): Iterable<Transaction> {
  checkCount(transactions.length, LIMITS.transactions, 'transactions');
  const bytes = transactions.reduce((sum, { raw }) => sum + raw.length, 0);
  checkCount(bytes, LIMITS.transactionsBytes, 'bytes of transactions');
  return transactions.values().map(({ raw }) => decodeTransaction(raw, network));
}

/** Splits a list into batches within the count and byte limits of one message. Each batch has at least one item. */
export function inBatches<T extends { readonly bytes: Buffer }>(items: readonly T[]): T[][] {
  const batches: T[][] = [];
  let batch: T[] = [];
  let bytes = 0;
  for (const item of items) {
    if (
      batch.length > 0 &&
      (batch.length >= LIMITS.transactions || bytes + item.bytes.length > LIMITS.transactionsBytes)
    ) {
      batches.push(batch);
      batch = [];
      bytes = 0;
    }
    batch.push(item);
    bytes += item.bytes.length;
  }
  if (batch.length > 0) batches.push(batch);
  return batches;
}

export function checkCount(count: number, limit: number, what: string): void {
  if (count > limit)
    throw new WireError('oversized-message', `${count} ${what} in a message, at most ${limit} allowed`);
}
