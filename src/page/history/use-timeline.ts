import { useEffect, useRef, useState } from 'preact/hooks';
import type { HistoryRow } from '../../client/answers.js';
import { readHistory } from '../../client/history.js';
import type { Http } from '../../client/http.js';
import { pause } from '../../client/retry.js';
import { MAX_KEY_BYTES } from '../../consensus/history/keys.js';
import { t } from '../model/format.js';
import { finalBlock, home, HOME_URL } from '../model/network.js';
import { MinichainError, read, reasonOf, retryNoticeOf } from '../model/rest.js';

/** Minimum time between two reloads of the timeline, no matter how fast blocks arrive. */
const REFRESH_MS = 500;
const MAX_PAGE_ENTRIES = 1_000;

interface TimelineState {
  readonly entries: readonly HistoryRow[];
  readonly hasMore: boolean;
  /** Why the entries are missing or may be out of date. */
  readonly notice?: string;
}

/**
 * Returns the oldest `wanted` entries that have this key. Reloads them when the tip changes or another block becomes
 * final.
 */
export function useTimeline(key: string, wanted: number): TimelineState {
  const [state, setState] = useState<TimelineState>({ entries: [], hasMore: false });
  const chain = useRef('');
  chain.current = `${home.value?.tip?.hash} ${finalBlock.value?.hash}`;
  useEffect(() => {
    if (new TextEncoder().encode(key).length > MAX_KEY_BYTES) return undefined;
    const stopped = new AbortController();
    const { signal } = stopped;
    const report = (error: unknown): void => setState((old) => ({ ...old, notice: noticeOf(error) }));
    const keepCurrent = async (): Promise<void> => {
      let shownChain: string | undefined;
      for (;;) {
        if (shownChain !== chain.current) {
          shownChain = chain.current;
          try {
            const entries = await read(HOME_URL, (http) => readEntries(http, key, wanted + 1, signal, report));
            if (!signal.aborted) setState({ entries: entries.slice(0, wanted), hasMore: entries.length > wanted });
          } catch (error) {
            report(error);
            if (error instanceof MinichainError && error.isTransient) shownChain = undefined;
          }
        }
        await pause(REFRESH_MS, signal);
      }
    };
    // The loop rejects only when it is aborted.
    keepCurrent().catch(() => undefined);
    return () => stopped.abort();
  }, [key, wanted]);
  return state;
}

async function readEntries(
  http: Http,
  key: string,
  limit: number,
  signal: AbortSignal,
  onRetry: (error: MinichainError) => void,
): Promise<HistoryRow[]> {
  let entries: HistoryRow[] = [];
  const pageSize = Math.min(limit, MAX_PAGE_ENTRIES);
  for await (const item of readHistory(http, { key }, { pageSize, signal, onRetry })) {
    if (item.type === 'undone') entries = entries.filter(({ height }) => height <= item.height);
    else entries.push(item.entry);
    if (entries.length === limit) break;
  }
  return entries;
}

function noticeOf(error: unknown): string {
  if (!(error instanceof MinichainError) || !error.isTransient) return reasonOf(error);
  return error.code === 'history-indexing' ? t('history.indexing') : retryNoticeOf(error);
}
