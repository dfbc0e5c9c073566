import type { HistoryRow } from '../../client/answers.js';
import { HOME_URL } from '../model/network.js';
import { request } from '../model/rest.js';

const PAGE_ENTRIES = 1_000;

interface Scan {
  readonly matches: (entry: HistoryRow) => boolean;
  readonly wanted: number;
  readonly maxPages: number;
  readonly after?: string | undefined;
}

export interface Newest {
  readonly entries: readonly HistoryRow[];
  readonly examined: number;
  /** The time of the oldest entry that was examined. */
  readonly time: number | undefined;
  /** Where to continue. Undefined if the start of the log was reached. */
  readonly next: string | undefined;
}

/** Reads the log backwards until enough entries match. The first page is small, because it usually suffices. */
export async function readNewest({ matches, wanted, maxPages, after }: Scan): Promise<Newest> {
  const entries: HistoryRow[] = [];
  let examined = 0;
  let time: number | undefined;
  let next = after;
  for (let pages = 0; pages < maxPages; pages++) {
    const limit = pages === 0 ? 2 * wanted : PAGE_ENTRIES;
    const page = await request(HOME_URL, 'GET /history', { query: { order: 'newest', after: next, limit } });
    for (const entry of page.entries) {
      if (entries.length === wanted) return { entries, examined, time, next };
      if (matches(entry)) entries.push(entry);
      examined++;
      time = entry.time;
      next = entry.cursor;
    }
    next = page.next ?? undefined;
    if (next === undefined) break;
  }
  return { entries, examined, time, next };
}
