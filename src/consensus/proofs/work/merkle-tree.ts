import { HASH_BYTES, hashToBytes, type Hash } from '../../codec.js';
import { sha256d } from '../../hash.js';
import { finishNow, type Steps } from '../../steps.js';

const PAIR_BYTES = 2 * HASH_BYTES;
/** Number of pairs hashed per step, which takes a fraction of a millisecond. */
const PAIRS_IN_STEP = 64;

/** The complete Merkle tree of a block, for proving any of its transactions. The tree of a full block takes 640 kB. */
export class MerkleTree {
  /** The rows from the transaction ids up to the root. Each row is a buffer of concatenated hashes. */
  readonly #rows: readonly Buffer[];

  private constructor(rows: readonly Buffer[]) {
    this.#rows = rows;
  }

  /** @param ids the ids of all transactions in the block, at least one. */
  static of(ids: readonly Hash[]): MerkleTree {
    return finishNow(MerkleTree.stepsOf(ids));
  }

  /** Like of(), but in steps. */
  static *stepsOf(ids: readonly Hash[]): Steps<MerkleTree> {
    const rows: Buffer[] = [Buffer.concat(ids.map(hashToBytes))];
    while (rows.at(-1)!.length > HASH_BYTES) rows.push(yield* rowAbove(rows.at(-1)!));
    return new MerkleTree(rows);
  }

  /** Number of rows above the transactions. */
  get height(): number {
    return this.#rows.length - 1;
  }

  /** Returns the transaction's position in the block, starting at 0. */
  positionOf(id: Hash): number {
    return this.#rows[0]!.indexOf(hashToBytes(id)) / HASH_BYTES;
  }

  /** Returns the number of hashes in the row at this height. The transactions are at height 0. */
  widthAt(height: number): number {
    return this.#rows[height]!.length / HASH_BYTES;
  }

  /** Returns the hash at this index of a row. Past the end of an odd row, returns the last hash again. */
  hashAt(height: number, at: number): Buffer {
    const start = Math.min(at, this.widthAt(height) - 1) * HASH_BYTES;
    return this.#rows[height]!.subarray(start, start + HASH_BYTES);
  }
}

function* rowAbove(row: Buffer): Steps<Buffer> {
  const above = Buffer.allocUnsafe(Math.ceil(row.length / PAIR_BYTES) * HASH_BYTES);
  for (let at = 0; at < row.length; at += PAIR_BYTES) {
    if ((at / PAIR_BYTES) % PAIRS_IN_STEP === PAIRS_IN_STEP - 1) yield PAIRS_IN_STEP;
    const pair = row.subarray(at, at + PAIR_BYTES);
    sha256d(pair.length === PAIR_BYTES ? pair : Buffer.concat([pair, pair]), above, at / 2);
  }
  return above;
}
