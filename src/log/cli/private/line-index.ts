// A hash table from a line's SHA-256 to its place. A Map of objects would need 200 MB for a million lines; this needs 40.

export interface Place {
  /** An index into the caller's list of files. */
  readonly file: number;
  readonly offset: number;
  readonly length: number;
  readonly lineNumber: number;
}

export const BUCKETS = 2 ** 20;
const PAGE_ROWS = 4_096;

/** A list of numbers that grows without being copied. */
class Column {
  readonly #pages: (Uint32Array | Float64Array)[] = [];

  constructor(private readonly Page: typeof Uint32Array | typeof Float64Array = Uint32Array) {}

  get(row: number): number {
    return this.#pages[Math.floor(row / PAGE_ROWS)]?.[row % PAGE_ROWS] ?? 0;
  }

  set(row: number, value: number): void {
    (this.#pages[Math.floor(row / PAGE_ROWS)] ??= new this.Page(PAGE_ROWS))[row % PAGE_ROWS] = value;
  }
}

/** Rows count from 1, so that 0 can end a bucket's chain. */
export class LineIndex {
  readonly #firstRows = new Uint32Array(BUCKETS);
  readonly #next = new Column();
  /** A further part of the hash, which saves reading most lines of a bucket. */
  readonly #tag = new Column();
  readonly #file = new Column();
  readonly #offset = new Column(Float64Array);
  readonly #length = new Column();
  readonly #lineNumber = new Column();
  readonly #hasEntry = new Column();
  #rows = 0;

  add(hash: string, { file, offset, length, lineNumber }: Place): void {
    const row = ++this.#rows;
    this.#next.set(row, this.#firstRows[bucketOf(hash)]!);
    this.#firstRows[bucketOf(hash)] = row;
    this.#tag.set(row, tagOf(hash));
    this.#file.set(row, file);
    this.#offset.set(row, offset);
    this.#length.set(row, length);
    this.#lineNumber.set(row, lineNumber);
  }

  /** Yields the rows whose lines may have this hash. */
  *candidates(hash: string): Generator<number> {
    for (let row = this.#firstRows[bucketOf(hash)]!; row !== 0; row = this.#next.get(row)) {
      if (this.#tag.get(row) === tagOf(hash)) yield row;
    }
  }

  placeOf(row: number): Place {
    return {
      file: this.#file.get(row),
      offset: this.#offset.get(row),
      length: this.#length.get(row),
      lineNumber: this.#lineNumber.get(row),
    };
  }

  noteEntry(row: number): void {
    this.#hasEntry.set(row, 1);
  }

  *withoutEntry(): Generator<Place> {
    for (let row = 1; row <= this.#rows; row++) if (this.#hasEntry.get(row) === 0) yield this.placeOf(row);
  }
}

export function bucketOf(hash: string): number {
  return Number.parseInt(hash.slice(0, 8), 16) % BUCKETS;
}

function tagOf(hash: string): number {
  return Number.parseInt(hash.slice(8, 16), 16);
}
