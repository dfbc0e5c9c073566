import { MAX_BLOCK_TRANSACTIONS } from '../../block.js';
import { ByteReader, encodeVarint, hashFromBytes, type Hash } from '../../codec.js';
import { parentOf } from '../work/merkle-branch.js';
import type { MerkleTree } from '../work/merkle-tree.js';
import { ProofError } from '../proof-error.js';

interface Match {
  readonly id: Hash;
  /** Position in the block, starting at 0. */
  readonly pos: number;
}

export interface PartialMerkleTree {
  /** Number of transactions in the whole block, as the tree claims. Nothing proves this number. */
  readonly transactions: number;
  readonly root: Hash;
  readonly matches: readonly Match[];
}

/** Encodes BIP 37's partial Merkle tree, as gettxoutproof returns it, for the transactions at these positions. */
export function encodePartialTree(tree: MerkleTree, positions: readonly number[]): Buffer {
  /** For each row, the indexes of the hashes that have a selected transaction below them. */
  const marked = [new Set(positions)];
  for (let height = 0; height < tree.height; height++) {
    marked.push(new Set([...marked[height]!].map((at) => at >> 1)));
  }
  const bits: boolean[] = [];
  const hashes: Buffer[] = [];
  const walk = (height: number, at: number): void => {
    const isParent = marked[height]!.has(at);
    bits.push(isParent);
    if (height === 0 || !isParent) {
      hashes.push(tree.hashAt(height, at));
      return;
    }
    walk(height - 1, at * 2);
    if (at * 2 + 1 < tree.widthAt(height - 1)) walk(height - 1, at * 2 + 1);
  };
  walk(tree.height, 0);
  const flags = Buffer.alloc(Math.ceil(bits.length / 8));
  for (const [at, bit] of bits.entries()) if (bit) flags[at >> 3]! |= 1 << (at & 7);
  const count = Buffer.alloc(4);
  count.writeUInt32LE(tree.widthAt(0));
  return Buffer.concat([count, encodeVarint(hashes.length), ...hashes, encodeVarint(flags.length), flags]);
}

/**
 * Reads a tree from `reader` and computes its root. As strict as Bitcoin Core's ExtractMatches, and also requires the
 * padding bits in the last byte to be 0.
 * @throws ProofError `format` or `merkle`, or the reader's RuleError if the input is truncated.
 */
export function readPartialTree(reader: ByteReader): PartialMerkleTree {
  const transactions = reader.uint32();
  if (transactions === 0 || transactions > MAX_BLOCK_TRANSACTIONS) {
    throw new ProofError(
      'format',
      `a block has 1 to ${MAX_BLOCK_TRANSACTIONS} transactions, the tree says ${transactions}`,
    );
  }
  const hashCount = reader.varint();
  if (hashCount === 0 || hashCount > transactions) {
    throw new ProofError('format', `a tree of ${transactions} transactions cannot have ${hashCount} hashes`);
  }
  const hashes = Array.from({ length: hashCount }, () => reader.bytes(32));
  const flags = reader.bytes(reader.varint());
  const matches: Match[] = [];
  let bitsUsed = 0;
  let hashesUsed = 0;
  const widthAt = (height: number): number => Math.ceil(transactions / 2 ** height);
  const walk = (height: number, at: number): Uint8Array => {
    if (bitsUsed >= flags.length * 8) throw new ProofError('format', 'the tree has too few bits');
    const isParent = ((flags[bitsUsed >> 3]! >> (bitsUsed & 7)) & 1) === 1;
    bitsUsed += 1;
    if (height === 0 || !isParent) {
      const hash = hashes[hashesUsed++];
      if (hash === undefined) throw new ProofError('format', 'the tree has too few hashes');
      if (height === 0 && isParent) matches.push({ id: hashFromBytes(hash), pos: at });
      return hash;
    }
    const left = walk(height - 1, at * 2);
    if (at * 2 + 1 >= widthAt(height - 1)) return parentOf(left, left, false);
    // parentOf rejects equal siblings (CVE-2012-2459).
    return parentOf(walk(height - 1, at * 2 + 1), left, true);
  };
  let height = 0;
  while (widthAt(height) > 1) height += 1;
  const root = hashFromBytes(walk(height, 0));
  if (hashesUsed < hashes.length) throw new ProofError('format', 'the tree has unused hashes');
  if (Math.ceil(bitsUsed / 8) < flags.length) throw new ProofError('format', 'the tree has unused bits');
  const padding = (flags.at(-1) ?? 0) >> (bitsUsed & 7);
  if ((bitsUsed & 7) !== 0 && padding !== 0) {
    throw new ProofError('format', 'the padding bits in the last byte of the tree are not 0');
  }
  return { transactions, root, matches };
}
