// Keeps a Joiner in step with a history that is resumed or reorganised.
import type { HistoryQuery } from '../consensus/history/query.js';
import { START_CURSOR, readHistory, type HistoryItem, type HistoryOptions } from './history.js';
import type { Http } from './http.js';
import { Joiner } from './joiner.js';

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
    readHistory(node, query, { ...options, follow: false, afterPage: undefined });
  let joiner = new Joiner();
  let cursor = after;
  for await (const item of readHistory(node, query, options)) {
    if (item.type === 'undone') {
      joiner = order === 'newest' ? new Joiner() : await rewind(joiner, item.height, readAgain);
      if (signal?.aborted) return;
      cursor = joiner.isWaiting ? after : item.cursor;
      yield { ...item, cursor };
      continue;
    }
    const rows = joiner.add(item.entry);
    for (const entry of rows) {
      if (signal?.aborted) return;
      if (entry === rows.at(-1) && !joiner.isWaiting) cursor = item.cursor;
      yield { type: 'entry', entry, cursor };
    }
  }
  for (const entry of joiner.end()) {
    if (signal?.aborted) return;
    yield { type: 'entry', entry, cursor };
  }
}

/**
 * Returns a joiner without the blocks above `height`.
 * @param readAgain called if the first parts of a record must be recovered, because its last parts were undone.
 */
export async function rewind(
  joiner: Joiner,
  height: number,
  readAgain: () => AsyncIterable<HistoryItem>,
): Promise<Joiner> {
  const rewound = joiner.rewound(height);
  if (rewound !== undefined) return rewound;
  let replayed = new Joiner();
  for await (const item of readAgain()) {
    if (item.type === 'undone') replayed = await rewind(replayed, item.height, readAgain);
    else if (item.entry.height > height) break;
    else replayed.add(item.entry);
  }
  return replayed;
}
