import { hashFromBytes, hashToBytes, type Hash } from '../../consensus/codec.js';
import { hash256, sha256d } from '../../consensus/hash.js';
import { decodeHeader } from '../../consensus/header.js';
import { MAX_BRANCH } from '../../consensus/proofs/work/merkle-branch.js';
import type { JsonProof } from '../../consensus/proofs/work/json-proof.js';

/** Two sibling hashes in the Merkle tree, which are hashed together from left to right. */
interface Pair {
  /** The hash computed from the level below. */
  readonly own: Hash;
  /** The hash that the proof supplies. */
  readonly sibling: Hash;
  readonly isOwnRight: boolean;
}

/** The Merkle path from an entry to its block, computed from a proof even if the proof is inconsistent. */
export interface MerklePath {
  readonly entryHash: Hash;
  /** The entry id stated in the proof. The path starts here. */
  readonly id: Hash;
  /** One pair per level, from the entry upwards. */
  readonly pairs: readonly Pair[];
  readonly root: Hash;
  /** The Merkle root in the block's header, or undefined if the proof lacks that header. */
  readonly headerRoot: Hash | undefined;
}

export function pathOf(proof: JsonProof): MerklePath {
  const pairs: Pair[] = [];
  let own = proof.id;
  for (const [level, sibling] of proof.merkle.slice(0, MAX_BRANCH).entries()) {
    const isOwnRight = Math.floor(proof.pos / 2 ** level) % 2 === 1;
    pairs.push({ own, sibling, isOwnRight });
    const [left, right] = isOwnRight ? [sibling, own] : [own, sibling];
    own = hashFromBytes(sha256d(Buffer.concat([hashToBytes(left), hashToBytes(right)])));
  }
  const header = proof.headers[proof.block_height - proof.anchor.height - 1];
  return {
    entryHash: hash256(Buffer.from(proof.transaction, 'hex')),
    id: proof.id,
    pairs,
    root: own,
    headerRoot: header === undefined ? undefined : decodeHeader(Buffer.from(header, 'hex')).merkleRoot,
  };
}
