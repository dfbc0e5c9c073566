import { ByteReader } from '../../codec.js';
import { HEADER_BYTES, decodeHeader } from '../../header.js';
import { RuleError } from '../../rule-error.js';
import type { MerkleTree } from '../work/merkle-tree.js';
import { encodePartialTree, readPartialTree, type PartialMerkleTree } from './partial-merkle-tree.js';
import { ProofError } from '../proof-error.js';

interface MerkleBlock extends PartialMerkleTree {
  readonly header: Buffer;
}

/** Encodes Bitcoin's merkleblock as gettxoutproof returns it: a header followed by a partial Merkle tree. */
export function encodeMerkleBlock(header: Uint8Array, tree: MerkleTree, positions: readonly number[]): Buffer {
  return Buffer.concat([header, encodePartialTree(tree, positions)]);
}

/**
 * Decodes a merkleblock and rejects trailing bytes.
 * @throws ProofError `format`, or `merkle` if the tree does not lead to the header's Merkle root.
 */
export function decodeMerkleBlock(bytes: Uint8Array): MerkleBlock {
  const reader = new ByteReader(bytes, 'bad-blk-encoding');
  try {
    const header = reader.bytes(HEADER_BYTES);
    const tree = readPartialTree(reader);
    reader.end();
    const { merkleRoot } = decodeHeader(header);
    if (tree.root !== merkleRoot) {
      throw new ProofError('merkle', `the tree leads to ${tree.root}, the header has the Merkle root ${merkleRoot}`);
    }
    return { ...tree, header };
  } catch (error) {
    if (error instanceof RuleError) throw new ProofError('format', `not a complete merkleblock: it ${error.message}`);
    throw error;
  }
}
