import type { Acknowledgement } from '../answers.js';
import type { PreparedEntry } from './prepare-entry.js';

/**
 * A node accepts at most 1,000 entries in one list. MAX_CHARS keeps a list far below the node's default size limit for
 * a request body.
 */
const MAX_ENTRIES = 1_000;
const MAX_CHARS = 100_000;

export type SharedEntry = Pick<PreparedEntry, 'id' | 'body'>;

interface Group {
  readonly entries: SharedEntry[];
  chars: number;
  readonly outcome: Promise<readonly Acknowledgement[]>;
}

/**
 * Collects the entries that are submitted in one event-loop iteration and posts them as a single list. This is faster,
 * because a request costs more than an entry does.
 */
export class SharedPosts {
  #open: Group | undefined;

  /**
   * @param post sends one list, and returns an acknowledgement for each entry. An empty result means that each caller
   * must post its own entry.
   */
  constructor(private readonly post: (entries: readonly SharedEntry[]) => Promise<readonly Acknowledgement[]>) {}

  /**
   * Adds an entry to the next list.
   * @returns undefined if the caller has to post the entry itself.
   * @throws the error of `post`, to every caller of the list.
   */
  async add(entry: SharedEntry): Promise<Acknowledgement | undefined> {
    const chars = entry.body.data.length;
    const open = this.#open;
    const fits = open !== undefined && open.entries.length < MAX_ENTRIES && open.chars + chars <= MAX_CHARS;
    const group = fits ? open : this.#startGroup();
    const at = group.entries.push(entry) - 1;
    group.chars += chars;
    return (await group.outcome)[at];
  }

  #startGroup(): Group {
    const entries: SharedEntry[] = [];
    const outcome = endOfIteration().then(() => {
      if (this.#open?.entries === entries) this.#open = undefined;
      return entries.length > 1 ? this.post(entries) : [];
    });
    this.#open = { entries, chars: 0, outcome };
    return this.#open;
  }
}

/**
 * Resolves at the end of the current event-loop iteration. Browsers have no setImmediate, so a microtask is used there.
 * In a browser, entries therefore share a list only if the same task submits them.
 */
function endOfIteration(): Promise<void> {
  const { setImmediate = queueMicrotask } = globalThis as { setImmediate?: (task: () => void) => void };
  return new Promise((resolve) => setImmediate(resolve));
}
