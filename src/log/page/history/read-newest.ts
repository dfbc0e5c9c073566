import type { HistoryPage, HistoryRow } from '../../../client/answers.js';
import { joinAll, type JoinedRow } from '../../client/history/joiner.js';
import type { HistoryQuery } from '../../consensus/history/query.js';
import { homeUrl } from '../../../page/model/network.js';
import { request } from '../../../page/model/rest.js';

const PAGE_ENTRIES = 1_000;
/** The sizes of the further pages that are read to find the start of a long record. */
const LOOK_BACK_ENTRIES = [100, PAGE_ENTRIES, PAGE_ENTRIES];
const MAX_ORPHANS = 10_000;

/** Parts that older pages could not complete. A cursor names its block, so the entries before it never change. */
const orphans = new Set<string>();

export type Selection = Omit<HistoryQuery, 'authors'>;

interface Scan {
  readonly selection?: Selection;
  readonly matches?: (record: JoinedRow) => boolean;
  readonly wanted: number;
  readonly maxPages: number;
  /** The result to continue from. */
  readonly after?: Progress | undefined;
}

export interface Progress {
  readonly examined: number;
  /** The time of the oldest entry that was examined. */
  readonly time: number | undefined;
  /** Where to continue. Undefined if the start of the log was reached. */
  readonly next: string | undefined;
  /** Entries beyond `next` that belong to records that were already examined. */
  readonly joinedIds: ReadonlySet<string>;
}

interface Newest extends Progress {
  readonly records: readonly JoinedRow[];
}

/** Reads the log backwards until enough records match. The first page is small, because it usually suffices. */
export async function readNewest({
  selection = {},
  matches = () => true,
  wanted,
  maxPages,
  after,
}: Scan): Promise<Newest> {
  const records: JoinedRow[] = [];
  const joinedIds = new Set(after?.joinedIds);
  let { examined = 0, time, next } = after ?? {};
  for (let pages = 0; pages < maxPages; pages++) {
    const page = await readPage(selection, next, pages === 0 ? Math.min(2 * wanted, PAGE_ENTRIES) : PAGE_ENTRIES);
    const byId = await joinPage(selection, page, joinedIds);
    for (const entry of page.entries) {
      const row = byId.get(entry.id);
      if (row !== undefined) {
        if (records.length === wanted) return { records, examined, time, next, joinedIds };
        if (matches(row)) records.push(row);
        for (const id of row.record?.ids ?? []) joinedIds.add(id);
      }
      joinedIds.delete(entry.id);
      examined++;
      time = entry.time;
      next = entry.cursor;
    }
    next = page.next ?? undefined;
    if (next === undefined) break;
  }
  return { records, examined, time, next, joinedIds };
}

/** Returns records by the id of their newest entry. A record that ends on this page may begin on an older one. */
async function joinPage(
  selection: Selection,
  page: HistoryPage,
  joinedIds: ReadonlySet<string>,
): Promise<Map<string, JoinedRow>> {
  let { entries, next } = page;
  const join = (): Map<string, JoinedRow> =>
    new Map(joinAll(entries.filter(({ id }) => !joinedIds.has(id))).map((row) => [row.id, row]));
  let byId = join();
  const isPartial = ({ id }: HistoryRow): boolean => byId.get(id)?.partial === true;
  const labelOf = ({ cursor }: HistoryRow): string => JSON.stringify([selection, cursor]);
  const mayJoin = (entry: HistoryRow): boolean => isPartial(entry) && !orphans.has(labelOf(entry));
  for (const limit of LOOK_BACK_ENTRIES) {
    if (next === null || !page.entries.some(mayJoin)) break;
    const older = await readPage(selection, next, limit);
    entries = entries.concat(older.entries);
    next = older.next;
    byId = join();
  }
  if (orphans.size > MAX_ORPHANS) orphans.clear();
  for (const entry of page.entries.filter(isPartial)) orphans.add(labelOf(entry));
  return byId;
}

function readPage({ key, since, until }: Selection, after: string | undefined, limit: number): Promise<HistoryPage> {
  return request(homeUrl(), 'GET /history', { query: { key, since, until, order: 'newest', after, limit } });
}
