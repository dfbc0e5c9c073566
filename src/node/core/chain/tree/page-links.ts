import type { Hash } from '../../../../consensus/codec.js';

const HASH_BYTES = 32;
const LINK_BYTES = 12;

/** What the tree takes from a block's header. */
export interface Link {
  readonly hash: Hash;
  /** 0 for the genesis block. */
  readonly parentId: number;
  readonly time: number;
  readonly bits: number;
}

/** Returns the part of a hash by which it is looked up: its last 31 bits, because it starts with zeros. */
export function keyOfHash(hash: Hash): number {
  return Number.parseInt(hash.slice(-8), 16) & 0x7fff_ffff;
}

/** The links of the blocks with the ids from `firstId` on, in the format of the table `tree_pages`. Ids may be unused. */
export class PageLinks {
  readonly firstId: number;
  /** The first id of the next page. */
  readonly endId: number;

  /**
   * @param hashes the hash of each block, in display byte order.
   * @param links the parent id, time and bits of each block, as little-endian u32 values.
   */
  constructor(
    readonly number: number,
    readonly size: number,
    readonly hashes: Buffer = Buffer.alloc(size * HASH_BYTES),
    readonly links: Buffer = Buffer.alloc(size * LINK_BYTES),
  ) {
    this.firstId = number * size;
    this.endId = this.firstId + size;
  }

  get isWellFormed(): boolean {
    return this.hashes.length === this.size * HASH_BYTES && this.links.length === this.size * LINK_BYTES;
  }

  /** The ids of the parents that are in earlier pages. */
  get outerParents(): Set<number> {
    const ids = new Set<number>();
    for (let id = this.firstId; id < this.endId; id++) {
      const parentId = this.parentOf(id);
      if (parentId !== 0 && parentId < this.firstId) ids.add(parentId);
    }
    return ids;
  }

  has(id: number): boolean {
    return this.bitsOf(id) !== 0;
  }

  hashOf(id: number): Hash {
    const start = (id - this.firstId) * HASH_BYTES;
    return this.hashes.toString('hex', start, start + HASH_BYTES);
  }

  /** Like keyOfHash(hashOf(id)), but fast enough for millions of blocks. */
  keyOf(id: number): number {
    return this.hashes.readInt32BE((id - this.firstId + 1) * HASH_BYTES - 4) & 0x7fff_ffff;
  }

  parentOf(id: number): number {
    return this.links.readUInt32LE((id - this.firstId) * LINK_BYTES);
  }

  timeOf(id: number): number {
    return this.links.readUInt32LE((id - this.firstId) * LINK_BYTES + 4);
  }

  bitsOf(id: number): number {
    return this.links.readUInt32LE((id - this.firstId) * LINK_BYTES + 8);
  }

  set(id: number, { hash, parentId, time, bits }: Link): void {
    const at = id - this.firstId;
    this.hashes.write(hash, at * HASH_BYTES, 'hex');
    this.links.writeUInt32LE(parentId, at * LINK_BYTES);
    this.links.writeUInt32LE(time, at * LINK_BYTES + 4);
    this.links.writeUInt32LE(bits, at * LINK_BYTES + 8);
  }

  equals(other: PageLinks): boolean {
    return this.hashes.equals(other.hashes) && this.links.equals(other.links);
  }
}
