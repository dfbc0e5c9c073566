/** "1,204", of a whole number. The first toLocaleString() of a process takes 20 ms and 6 MiB for the data of languages. */
export function count(value: number): string {
  return String(value).replaceAll(/\B(?=(\d{3})+$)/g, ',');
}

/** "45 %". Never 100 % before all is done. @param share from 0 to 1. */
export function percent(share: number): string {
  return `${Math.floor(share * 100)} %`;
}

/** "1 block", "2 blocks", "3 entries" */
export function plural(value: number, one: string, many = `${one}s`): string {
  return `${count(value)} ${value === 1 ? one : many}`;
}

/** "node-1", "node-1 and node-2", "node-1, node-2 and node-3" */
export function list(words: readonly string[]): string {
  return words.length < 2 ? words.join('') : `${words.slice(0, -1).join(', ')} and ${words.at(-1)}`;
}

export function capital(sentence: string): string {
  return sentence.charAt(0).toUpperCase() + sentence.slice(1);
}

/** What stands for a node where there is no room for its name. */
export interface NodeLetter {
  readonly letter: string;
  /** From 0: chooses a colour. */
  readonly place: number;
}

/** Numbers up to this are those of a cluster's nodes. */
const MOST_NUMBERED = 26;

/**
 * A letter for each node, which it keeps when others join. A name that ends in a number has the letter of that place (node-2: B),
 * so that the page and the terminal agree; other names take the first free one.
 */
export class NodeLetters {
  readonly #letters = new Map<string, NodeLetter>();
  readonly #taken = new Set<number>();

  /** @returns the letters of these nodes and of all that were named before. */
  name(nodeIds: Iterable<string>): ReadonlyMap<string, NodeLetter> {
    const fresh = [...new Set(nodeIds)].filter((nodeId) => !this.#letters.has(nodeId));
    if (fresh.length === 0) return this.#letters;
    fresh.sort((a, b) => a.localeCompare(b, 'en', { numeric: true }));
    const [numbered, others] = [fresh.filter(isNumbered), fresh.filter((nodeId) => !isNumbered(nodeId))];
    for (const nodeId of [...numbered, ...others]) {
      const wanted = isNumbered(nodeId) ? numberOf(nodeId) - 1 : 0;
      const place = this.#taken.has(wanted) ? this.#firstFree() : wanted;
      this.#taken.add(place);
      this.#letters.set(nodeId, { letter: letterAt(place), place });
    }
    return this.#letters;
  }

  #firstFree(): number {
    let place = 0;
    while (this.#taken.has(place)) place++;
    return place;
  }
}

function numberOf(nodeId: string): number {
  return Number(/\d+$/.exec(nodeId)?.[0] ?? 0);
}

function isNumbered(nodeId: string): boolean {
  return numberOf(nodeId) >= 1 && numberOf(nodeId) <= MOST_NUMBERED;
}

/** A to Z, then AA and so on. */
function letterAt(place: number): string {
  const last = String.fromCodePoint(65 + (place % 26));
  return place < 26 ? last : letterAt(Math.floor(place / 26) - 1) + last;
}
