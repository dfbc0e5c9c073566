import { createBlock, type Block } from '../../src/consensus/block.js';
import { linkHeader, type BlockNode } from '../../src/consensus/block-tree.js';
import { ZERO_HASH, encodeVarint, type Hash } from '../../src/consensus/codec.js';
import { computeMerkleRoot } from '../../src/consensus/merkle.js';
import { type DataTransaction } from '../../src/consensus/data-transaction.js';
import { decodeTransaction, type Transaction } from '../../src/consensus/transaction.js';

/** A made-up hash, distinct for each `n`. */
export function fakeHash(n: number): Hash {
  return n.toString(16).padStart(64, '0');
}

/**
 * Builds a chain of BlockNodes with the given header times, genesis first. All have the same difficulty, and their ids
 * count up from 1.
 */
export function linkTimes(times: readonly number[], bits: number): BlockNode[] {
  const nodes: BlockNode[] = [];
  for (const time of times) {
    nodes.push(linkHeader(fakeHash(nodes.length), { time, bits }, nodes.at(-1), nodes.length + 1));
  }
  return nodes;
}

/**
 * Encodes a data transaction without checking field sizes, to produce bytes that createDataTransaction would reject.
 */
export function rawDataBytes(timestampMs: bigint, salt: Uint8Array, data: Uint8Array): Buffer {
  const head = Buffer.alloc(9);
  head.writeUInt8(1, 0);
  head.writeBigUInt64LE(timestampMs, 1);
  return Buffer.concat([head, encodeVarint(salt.length), salt, encodeVarint(data.length), data]);
}

export function rawData(saltBytes: number, data: string): DataTransaction {
  return decodeTransaction(rawDataBytes(1n, Buffer.alloc(saltBytes, 7), Buffer.from(data))) as DataTransaction;
}

/** Returns an unmined block whose header commits to exactly these transactions. */
export function committedBlock(transactions: readonly Transaction[]): Block {
  const { root } = computeMerkleRoot(transactions.map((transaction) => transaction.id));
  return createBlock(
    { version: 1, previousHash: ZERO_HASH, merkleRoot: root, time: 0, bits: 0x2100ffff, nonce: 0 },
    transactions,
  );
}
