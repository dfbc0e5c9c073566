import { keyWarningOf } from '../../consensus/entry-keys.js';
import type { PostedEntry, PostedList } from '../routes.js';

/** Warnings already printed. All clients share the set, because some programs create a client for each request. */
const printed = new Set<string>();

function printOnce(warning: string): void {
  // oxlint-disable-next-line no-console -- The only output that both browsers and Node.js have.
  if (!printed.has(warning)) console.warn(`minichain: ${warning}`);
  printed.add(warning);
}

/** Warns when an entry's text has a `key` field that nodes will ignore. Reports each warning of a client once. */
export class KeyWarnings {
  readonly #reported = new Set<string>();

  constructor(private readonly onWarning: (warning: string) => void = printOnce) {}

  check({ data }: PostedEntry | PostedList): void {
    if (typeof data !== 'string') {
      for (const item of data) this.check(typeof item === 'string' ? { data: item } : item);
      return;
    }
    const warning = keyWarningOf(data);
    if (warning !== undefined) this.report(warning);
  }

  report(warning: string): void {
    if (this.#reported.has(warning)) return;
    this.#reported.add(warning);
    this.onWarning(warning);
  }
}
