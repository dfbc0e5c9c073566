import { MAX_BLOCK_TRANSACTIONS } from '../../block.js';
import { hashFromBytes, hashToBytes, type Hash } from '../../codec.js';
import { sha256d } from '../../hash.js';
import type { MerkleTree } from './merkle-tree.js';
import { ProofError } from '../proof-error.js';

/** Number of rows in the largest Merkle tree, not counting the root. */
export const MAX_BRANCH = Math.ceil(Math.log2(MAX_BLOCK_TRANSACTIONS));

/**
 * The path from a transaction to the Merkle root. The field names are those of the Esplora block explorer's API.
 * `merkle` lists the sibling hashes from the leaf up.
 */
export interface MerkleBranch {
  readonly merkle: readonly Hash[];
  /** Position of the transaction in its block, starting at 0. */
  readonly pos: number;
}

export function branchOf(tree: MerkleTree, pos: number): MerkleBranch {
  const merkle: Hash[] = [];
  for (let height = 0; height < tree.height; height++) {
    merkle.push(hashFromBytes(tree.hashAt(height, (pos >> height) ^ 1)));
  }
  return { merkle, pos };
}

/** @throws ProofError `merkle` if no valid tree can have such a branch. */
export function rootOf(id: Hash, { merkle, pos }: MerkleBranch): Hash {
  if (merkle.length > MAX_BRANCH) {
    throw new ProofError('merkle', `the branch has ${merkle.length} hashes; no block needs more than ${MAX_BRANCH}`);
  }
  if (pos >= 2 ** merkle.length) {
    throw new ProofError('merkle', `a branch of ${merkle.length} hashes leads to no position ${pos}`);
  }
  let hash = hashToBytes(id);
  let at = pos;
  for (const sibling of merkle) {
    hash = parentOf(hash, hashToBytes(sibling), at % 2 === 1);
    at >>= 1;
  }
  return hashFromBytes(hash);
}

/**
 * @throws ProofError `merkle` if a right node equals its left sibling, because the tree would have the same root
 * without that node (CVE-2012-2459).
 */
export function parentOf(hash: Uint8Array, sibling: Uint8Array, isRight: boolean): Buffer {
  if (isRight && Buffer.compare(hash, sibling) === 0) {
    throw new ProofError(
      'merkle',
      'a hash of the branch equals its left sibling, which no valid tree allows (CVE-2012-2459)',
    );
  }
  return sha256d(Buffer.concat(isRight ? [sibling, hash] : [hash, sibling]));
}
