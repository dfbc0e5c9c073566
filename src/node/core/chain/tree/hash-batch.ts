/** Marks an unused block id. Real keys are not negative. */
export const NO_KEY = -1;

/** The average number of blocks in a group, unless there are more than MAX_GROUP_BITS allows. */
const GROUP_BLOCKS = 8;
const MAX_GROUP_BITS = 18;
const KEY_BITS = 31;

export type HashRow = readonly [key: number, id: number];

/**
 * The hash keys of consecutive block ids, grouped by their leading bits. The groups make a key quick to find, and let
 * the rows be written in order, so that each database page is written once.
 */
export class HashBatch {
  readonly #shift: number;
  /** The positions in `keys`, group by group. */
  readonly #grouped: Uint32Array;
  /** Where each group starts in `#grouped`, followed by where the last one ends. */
  readonly #starts: Uint32Array;
  #nextGroup = 0;

  constructor(
    private readonly firstId: number,
    private readonly keys: Int32Array,
  ) {
    const groupBits = Math.min(MAX_GROUP_BITS, Math.max(0, Math.floor(Math.log2(keys.length / GROUP_BLOCKS))));
    const shift = (this.#shift = KEY_BITS - groupBits);
    // A counting sort: count the keys of each group, sum the counts up, and fill each group from its end.
    const starts = (this.#starts = new Uint32Array(2 ** groupBits + 1));
    for (const key of keys) if (key !== NO_KEY) starts[key >> shift]! += 1;
    let count = 0;
    for (const [group, size] of starts.entries()) starts[group] = count += size;
    const grouped = (this.#grouped = new Uint32Array(count));
    for (let at = 0; at < keys.length; at++) {
      const key = keys[at] ?? NO_KEY;
      if (key !== NO_KEY) grouped[--starts[key >> shift]!] = at;
    }
  }

  get lastId(): number {
    return this.firstId + this.keys.length - 1;
  }

  get isWritten(): boolean {
    return this.#nextGroup === this.#starts.length - 1;
  }

  /** The share of the rows that is written, from 0 to 1. */
  get progress(): number {
    return this.#nextGroup / (this.#starts.length - 1);
  }

  idsOf(key: number): number[] {
    const ids: number[] = [];
    for (const at of this.#group(key >> this.#shift)) if (this.keys[at] === key) ids.push(this.firstId + at);
    return ids;
  }

  /** Passes about `count` more rows to `write`, sorted by key. If `write` throws, the next call passes them again. */
  writeStep(count: number, write: (rows: readonly HashRow[], isLast: boolean) => void): void {
    const rows: HashRow[] = [];
    const groups = this.#starts.length - 1;
    let group = this.#nextGroup;
    for (; group < groups && rows.length < count; group++) {
      for (const at of this.#group(group)) rows.push([this.keys[at] ?? NO_KEY, this.firstId + at]);
    }
    rows.sort(([one], [other]) => one - other);
    write(rows, group === groups);
    this.#nextGroup = group;
  }

  #group(number: number): Uint32Array {
    return this.#grouped.subarray(this.#starts[number], this.#starts[number + 1]);
  }
}
