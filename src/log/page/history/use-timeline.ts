import { useEffect, useRef, useState } from 'preact/hooks';
import type { JoinedRow } from '../../client/history/joiner.js';
import { pause } from '../../../client/http/retry.js';
import { problemOfQuery } from '../../consensus/history/query.js';
import { t } from '../../../page/model/format.js';
import { finalBlock, home } from '../../../page/model/network.js';
import { MinichainError, reasonOf, retryNoticeOf } from '../../../page/model/rest.js';
import { readNewest, type Selection } from './read-newest.js';

/** Minimum time between two reloads of the timeline, no matter how fast blocks arrive. */
const REFRESH_MS = 500;

interface TimelineState {
  /** Undefined until the node has responded. */
  readonly records?: readonly JoinedRow[];
  readonly hasMore: boolean;
  /** Why the records are missing or may be out of date. */
  readonly notice?: string;
}

/** Returns the newest `wanted` records. Reloads them when the tip changes or another block becomes final. */
export function useTimeline(selection: Selection, wanted: number): TimelineState {
  const [state, setState] = useState<TimelineState>({ hasMore: false });
  const chain = useRef('');
  chain.current = `${home.value?.tip?.hash} ${finalBlock.value?.hash}`;
  useEffect(() => {
    if (problemOfQuery(selection) !== undefined) return undefined;
    const stopped = new AbortController();
    const { signal } = stopped;
    const keepCurrent = async (): Promise<void> => {
      let shownChain: string | undefined;
      for (;;) {
        if (shownChain !== chain.current) {
          shownChain = chain.current;
          try {
            const { records, next } = await readNewest({ selection, wanted, maxPages: Infinity });
            if (!signal.aborted) setState({ records, hasMore: next !== undefined });
          } catch (error) {
            if (!signal.aborted) setState((old) => ({ ...old, notice: noticeOf(error) }));
            if (error instanceof MinichainError && error.isTransient) shownChain = undefined;
          }
        }
        await pause(REFRESH_MS, signal);
      }
    };
    // The loop rejects only when it is aborted.
    keepCurrent().catch(() => undefined);
    return () => stopped.abort();
  }, [selection.key, selection.since, selection.until, wanted]);
  return state;
}

function noticeOf(error: unknown): string {
  if (!(error instanceof MinichainError) || !error.isTransient) return reasonOf(error);
  return error.code === 'history-indexing' ? t('history.indexing') : retryNoticeOf(error);
}
