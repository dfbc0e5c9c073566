const CHUNK_BITS = 16;
const CHUNK = 1 << CHUNK_BITS;
const MASK = CHUNK - 1;
const HASH_BYTES = 32;

/**
 * A growable array of u32 values, at four bytes each. It grows in chunks, so growing copies nothing, and the operating
 * system allocates memory only for the written part of a chunk. Unset elements are 0.
 */
export class Column {
  readonly #chunks: Uint32Array[] = [];

  get(index: number): number {
    return this.#chunks[index >>> CHUNK_BITS]?.[index & MASK] ?? 0;
  }

  set(index: number, value: number): void {
    const chunk = index >>> CHUNK_BITS;
    while (this.#chunks.length <= chunk) this.#chunks.push(new Uint32Array(CHUNK));
    this.#chunks[chunk]![index & MASK] = value;
  }
}

/** Number of hashes in one chunk of a HashColumn. */
export const HASHES_PER_CHUNK = 512;

/** Like Column, but for 32-byte hashes. */
export class HashColumn {
  readonly #chunks: Buffer[] = [];

  /** Returns a view of the hash at `index`, which must have been set. */
  get(index: number): Buffer {
    const start = (index % HASHES_PER_CHUNK) * HASH_BYTES;
    return this.#chunks[Math.floor(index / HASHES_PER_CHUNK)]!.subarray(start, start + HASH_BYTES);
  }

  /**
   * Returns the last four bytes of the hash, for use as a hash table key. They suit that purpose because a block hash
   * in display order starts with zeros but ends with random bytes.
   */
  keyOf(index: number): number {
    const start = (index % HASHES_PER_CHUNK) * HASH_BYTES;
    return this.#chunks[Math.floor(index / HASHES_PER_CHUNK)]!.readUInt32BE(start + HASH_BYTES - 4);
  }

  set(index: number, hash: Uint8Array): void {
    const chunk = Math.floor(index / HASHES_PER_CHUNK);
    while (this.#chunks.length <= chunk) this.#chunks.push(Buffer.alloc(HASHES_PER_CHUNK * HASH_BYTES));
    this.#chunks[chunk]!.set(hash, (index % HASHES_PER_CHUNK) * HASH_BYTES);
  }

  /** Returns the buffer of one chunk, without copying it. Its first hash is at index `number * HASHES_PER_CHUNK`. */
  chunk(number: number): Buffer {
    return this.#chunks[number]!;
  }

  /** Uses `hashes` as the given chunk, without copying it. All earlier chunks must exist. */
  setChunk(number: number, hashes: Buffer): void {
    this.#chunks[number] = hashes;
  }
}

const SHARDS = 256;
const INITIAL_SLOTS = 16;

/**
 * A hash table whose values are positive integers and whose keys are random 32-bit numbers. It uses about six bytes per
 * value. Several values may share a key. The table has 256 shards that grow at different times, so that no single
 * insertion is slow.
 */
export class KeyIndex {
  readonly #shards: { count: number; slots: Uint32Array }[];

  /**
   * @param keyOf returns the key of a value.
   * @param expected the approximate number of values that will be added soon. Presizing avoids rehashing a shard each
   * time it grows.
   */
  constructor(
    private readonly keyOf: (value: number) => number,
    expected = 0,
  ) {
    const slots = Math.max(INITIAL_SLOTS, 2 ** Math.ceil(Math.log2((expected / SHARDS) * 1.5)));
    this.#shards = Array.from({ length: SHARDS }, () => ({ count: 0, slots: new Uint32Array(slots) }));
  }

  add(value: number): void {
    const key = this.keyOf(value);
    const shard = this.#shards[key % SHARDS]!;
    if (shard.count * 4 >= shard.slots.length * 3) {
      const old = shard.slots;
      shard.slots = new Uint32Array(old.length * 2);
      for (const each of old) if (each !== 0) put(shard.slots, this.keyOf(each), each);
    }
    put(shard.slots, key, value);
    shard.count += 1;
  }

  /** Returns the first value under this key that `matches` accepts. */
  find(key: number, matches: (value: number) => boolean): number | undefined {
    const { slots } = this.#shards[key % SHARDS]!;
    for (let at = slotOf(key, slots); slots[at] !== 0; at = (at + 1) % slots.length) {
      if (matches(slots[at]!)) return slots[at];
    }
    return undefined;
  }
}

function slotOf(key: number, slots: Uint32Array): number {
  return (key >>> 8) % slots.length;
}

function put(slots: Uint32Array, key: number, value: number): void {
  let at = slotOf(key, slots);
  while (slots[at] !== 0) at = (at + 1) % slots.length;
  slots[at] = value;
}
