/*
 * The search meets the same few situations millions of times. These caches belong to one search, and are bounded by its
 * scenario.
 */

export class Memo<T extends object> {
  readonly #results = new Map<string | number, T>();

  get(key: string | number, compute: () => T): T {
    let result = this.#results.get(key);
    if (result === undefined) this.#results.set(key, (result = compute()));
    return result;
  }
}

/** A value that has only one instance, so that it can be compared by identity, and its id can serve as a key. */
export type Interned<T> = T & { readonly id: number };

export class Interner<T extends object> {
  readonly #instances = new Memo<Interned<T>>();
  #count = 0;

  constructor(private readonly keyOf: (value: T) => string) {}

  of(value: T): Interned<T> {
    return this.#instances.get(this.keyOf(value), () => ({ ...value, id: this.#count++ }));
  }
}

/** Returns every way to pick one item from each list. */
export function combinations<T>(lists: readonly (readonly T[])[]): T[][] {
  return lists.reduce<T[][]>((rows, list) => rows.flatMap((row) => list.map((item) => [...row, item])), [[]]);
}

export const ascending = (one: number, other: number): number => one - other;
export const byId = (one: { id: number }, other: { id: number }): number => one.id - other.id;
export const idsOf = (values: readonly { id: number }[]): string => values.map(({ id }) => id).join();
