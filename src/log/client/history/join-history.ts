// Keeps a Joiner in step with a history that is resumed or reorganised.
import type { HistoryQuery } from '../../consensus/history/query.js';
import type { HistoryRow } from '../../../client/answers.js';
import { START_CURSOR, readHistory, type HistoryItem, type HistoryOptions } from './history.js';
import type { Http } from '../../../client/http/http.js';
import { Joiner, type JoinedRow } from './joiner.js';

export interface JoinOptions {
  /**
   * Yield records instead of their envelopes. An item's `cursor` stays before the first incomplete record, so resuming
   * can repeat records but loses none.
   */
  readonly join?: boolean | undefined;
}

/** Like readHistory, with records in place of their envelopes. */
export async function* readRecords(
  node: Pick<Http, 'json' | 'url'>,
  query: HistoryQuery,
  options: HistoryOptions,
): AsyncGenerator<HistoryItem, void, void> {
  const { after = START_CURSOR, order, signal } = options;
  const readAgain = (): AsyncIterable<HistoryItem> =>
    readHistory(node, query, { ...options, after: undefined, follow: false, afterPage: undefined });
  const create = (): ResumableJoiner => new ResumableJoiner(START_CURSOR, new Joiner());
  // Any block before `after` may have completed a record whose first parts this run has not seen.
  const spannedHeight = after === START_CURSOR ? 0 : Infinity;
  let records = new ResumableJoiner(after, new Joiner({ held: [], spannedHeight }));
  for await (const item of readHistory(node, query, options)) {
    if (item.type === 'undone') {
      records = order === 'newest' ? create() : await rewind(records, item.height, readAgain, create);
      if (signal?.aborted) return;
      records.lastRead = item.cursor;
      yield { ...item, cursor: records.cursor };
      continue;
    }
    const before = records.cursor;
    const rows = records.add(item.entry);
    for (const entry of rows) {
      if (signal?.aborted) return;
      yield { type: 'entry', entry, cursor: entry === rows.at(-1) ? records.cursor : before };
    }
  }
  for (const entry of records.joiner.end()) {
    if (signal?.aborted) return;
    yield { type: 'entry', entry, cursor: records.cursor };
  }
}

/** Tracks the latest cursor that neither skips a held part nor splits a joined record. */
class ResumableJoiner {
  /** @param resumeAt for each held part's id, in order of arrival, the cursor from which to read that part again. */
  constructor(
    public lastRead: string,
    readonly joiner: Joiner,
    private readonly resumeAt: Map<string, string> = new Map(),
  ) {}

  get cursor(): string {
    return this.resumeAt.values().next().value ?? this.lastRead;
  }

  add(entry: HistoryRow): JoinedRow[] {
    this.resumeAt.set(entry.id, this.lastRead);
    this.lastRead = entry.cursor;
    const rows = this.joiner.add(entry);
    for (const { id, record } of rows) {
      const ids = record?.ids ?? [id];
      if (ids.length > 1) this.#keepTogether(new Set(ids));
      for (const released of ids) this.resumeAt.delete(released);
    }
    return rows;
  }

  rewound(height: number): ResumableJoiner | undefined {
    const joiner = this.joiner.rewound(height);
    if (joiner === undefined) return undefined;
    const held = new Set(joiner.state.held.map(({ id }) => id));
    return new ResumableJoiner(this.lastRead, joiner, new Map([...this.resumeAt].filter(([id]) => held.has(id))));
  }

  /** Resuming between a record's parts would repeat its last part as partial, under the record's id. */
  #keepTogether(ids: ReadonlySet<string>): void {
    let start: string | undefined;
    for (const [id, cursor] of this.resumeAt) {
      if (start !== undefined) this.resumeAt.set(id, start);
      else if (ids.has(id)) start = cursor;
    }
  }
}

/**
 * Returns a joiner without the blocks above `height`.
 * @param readAgain called if the first parts of a record must be recovered, because its last parts were undone.
 */
export async function rewind<T extends Pick<Joiner, 'add'> & { rewound(height: number): T | undefined }>(
  joiner: T,
  height: number,
  readAgain: () => AsyncIterable<HistoryItem>,
  create: () => T,
): Promise<T> {
  const rewound = joiner.rewound(height);
  if (rewound !== undefined) return rewound;
  let replayed = create();
  for await (const item of readAgain()) {
    if (item.type === 'undone') replayed = await rewind(replayed, item.height, readAgain, create);
    else if (item.entry.height > height) break;
    else replayed.add(item.entry);
  }
  return replayed;
}
