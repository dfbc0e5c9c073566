import { MAX_BLOCK_TRANSACTIONS } from '../../block.js';
import { ByteReader, encodeVarint, hashFromBytes, type Hash } from '../../codec.js';
import { parentOf } from '../work/merkle-branch.js';
import type { MerkleTree } from '../work/merkle-tree.js';
import { ProofError } from '../proof-error.js';

/** A transaction that the tree shows to be in its block. */
interface Match {
  readonly id: Hash;
  /** Place in the block, from 0. */
  readonly pos: number;
}

export interface PartialMerkleTree {
  /** Of the whole block, as the tree says; nothing in it proves that number. */
  readonly transactions: number;
  readonly root: Hash;
  readonly matches: readonly Match[];
}

/** BIP 37's partial Merkle tree, as gettxoutproof gives it: it shows the transactions at these places, in order. */
export function encodePartialTree(tree: MerkleTree, places: readonly number[]): Buffer {
  /** Which hashes of each row have such a transaction below them. */
  const marked = [new Set(places)];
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
 * Reads a tree off `reader`, and computes its root. As strict as Bitcoin Core's ExtractMatches, and stricter in one point:
 * the bits that only fill the last byte are 0.
 * @throws ProofError `format` or `merkle`; RuleError of the reader when the bytes end too early.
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
    // Equal siblings are refused here: CVE-2012-2459.
    return parentOf(walk(height - 1, at * 2 + 1), left, true);
  };
  let height = 0;
  while (widthAt(height) > 1) height += 1;
  const root = hashFromBytes(walk(height, 0));
  if (hashesUsed < hashes.length) throw new ProofError('format', 'the tree has hashes that belong nowhere');
  if (Math.ceil(bitsUsed / 8) < flags.length) throw new ProofError('format', 'the tree has bits that belong nowhere');
  const padding = (flags.at(-1) ?? 0) >> (bitsUsed & 7);
  if ((bitsUsed & 7) !== 0 && padding !== 0) {
    throw new ProofError('format', 'the bits that fill the last byte of the tree are not 0');
  }
  return { transactions, root, matches };
}
