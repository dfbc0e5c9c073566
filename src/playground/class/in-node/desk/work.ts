import type { BlockNode } from '../../../../consensus/block-tree.js';
import { hashToBytes, type Hash } from '../../../../consensus/codec.js';
import type { BlockHeader } from '../../../../consensus/header.js';
import { isEntry, type Entry } from '../../../../consensus/transaction.js';
import type { BlockTemplate } from '../../../../node/miner/block-template.js';
import { branchOf, type MerkleBranch } from '../../../../consensus/proofs/work/merkle-branch.js';
import { MerkleTree } from '../../../../consensus/proofs/work/merkle-tree.js';

const TWO_256 = 1n << 256n;

/** One template for all miners: only the coinbase is each miner's own. */
export interface Work {
  readonly id: string;
  readonly parent: BlockNode;
  /** With the Merkle root of nobody's coinbase. */
  readonly header: BlockHeader;
  readonly entries: readonly Entry[];
  /** From the coinbase up to the Merkle root. */
  readonly branch: MerkleBranch;
}

export function workOfTemplate(id: string, { parent, header, transactions }: BlockTemplate): Work {
  const tree = MerkleTree.of(transactions.map((transaction) => transaction.id));
  return { id, parent, header, entries: transactions.filter(isEntry), branch: branchOf(tree, 0) };
}

/** The highest hash that takes so many tries, as a hash is written: such texts compare as the numbers do. */
export function targetFor(tries: number): Hash {
  const target = TWO_256 / BigInt(Math.ceil(tries)) - 1n;
  return target.toString(16).padStart(64, '0');
}

/** The same as a hasher takes it: 32 bytes, little endian. */
export function targetBytes(tries: number): Buffer {
  return hashToBytes(targetFor(tries));
}
