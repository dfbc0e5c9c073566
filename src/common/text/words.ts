/**
 * Formats a whole number as "1,204". toLocaleString() is avoided because its first call loads locale data, which takes
 * 20 ms and 6 MiB.
 */
export function count(value: number): string {
  return String(value).replaceAll(/\B(?=(\d{3})+$)/g, ',');
}

/**
 * Formats a share as "45 %". Rounds down, so that 100 % appears only on completion.
 * @param share from 0 to 1.
 */
export function percent(share: number): string {
  return `${Math.floor(share * 100)} %`;
}

/** Formats a count with its noun: "1 block", "2 blocks", "3 entries". */
export function plural(value: number, one: string, many = `${one}s`): string {
  return `${count(value)} ${value === 1 ? one : many}`;
}

/** Joins words as an English list: "node-1", "node-1 and node-2", "node-1, node-2 and node-3". */
export function list(words: readonly string[]): string {
  return words.length < 2 ? words.join('') : `${words.slice(0, -1).join(', ')} and ${words.at(-1)}`;
}

export function capital(sentence: string): string {
  return sentence.charAt(0).toUpperCase() + sentence.slice(1);
}

/** A short label for a node, used if its id does not fit. */
export interface NodeLetter {
  readonly letter: string;
  /** The zero-based index of the letter, which also selects the node's colour. */
  readonly index: number;
}

/** An id that ends in a number from 1 to this limit gets the corresponding letter, as node-2 gets B. */
const MAX_NUMBERED = 26;

/**
 * Assigns each node a letter that does not change when other nodes join. An id that ends in a number gets the
 * corresponding letter (node-2 is B), so that the page and the terminal agree. Other ids get the first free letter.
 */
export class NodeLetters {
  readonly #letters = new Map<string, NodeLetter>();
  readonly #taken = new Set<number>();

  /** Assigns letters to any new nodes, and returns the letters of all nodes seen so far. */
  name(nodeIds: Iterable<string>): ReadonlyMap<string, NodeLetter> {
    const fresh = [...new Set(nodeIds)].filter((nodeId) => !this.#letters.has(nodeId));
    if (fresh.length === 0) return this.#letters;
    fresh.sort((a, b) => a.localeCompare(b, 'en', { numeric: true }));
    const [numbered, others] = [fresh.filter(isNumbered), fresh.filter((nodeId) => !isNumbered(nodeId))];
    for (const nodeId of [...numbered, ...others]) {
      const wanted = isNumbered(nodeId) ? numberOf(nodeId) - 1 : 0;
      const index = this.#taken.has(wanted) ? this.#firstFree() : wanted;
      this.#taken.add(index);
      this.#letters.set(nodeId, { letter: letterAt(index), index });
    }
    return this.#letters;
  }

  #firstFree(): number {
    let index = 0;
    while (this.#taken.has(index)) index++;
    return index;
  }
}

function numberOf(nodeId: string): number {
  return Number(/\d+$/.exec(nodeId)?.[0] ?? 0);
}

function isNumbered(nodeId: string): boolean {
  return numberOf(nodeId) >= 1 && numberOf(nodeId) <= MAX_NUMBERED;
}

/** Returns the letter for an index: A to Z, then AA and so on. */
function letterAt(index: number): string {
  const last = String.fromCodePoint(65 + (index % 26));
  return index < 26 ? last : letterAt(Math.floor(index / 26) - 1) + last;
}

const TIME_UNITS = [
  ['day', 86_400],
  ['hour', 3_600],
  ['minute', 60],
] as const;

/** Rounds a duration down to the largest unit that fits into it at least twice. */
export function inLargestUnit(seconds: number): { readonly amount: number; readonly unit: string } {
  const [unit, size] = TIME_UNITS.find(([, length]) => seconds >= 2 * length) ?? ['second', 1];
  return { amount: Math.floor(seconds / size), unit };
}

/** Says where a pending entry waits, given the number of entries in the backlog. */
export function waitsInBacklog(entries: number): string {
  return `waits in the node's backlog of ${plural(entries, 'entry', 'entries')}`;
}

/** Explains `isForbidden`. */
export function forbiddenByOwnRule(kind: string): string {
  const what = kind === 'payment' ? 'this payment or one that it depends on' : 'this entry';
  return `the node's own rule forbids ${what}, so the node neither mines it nor follows a block that contains it`;
}
