import { useEffect, useRef, useState } from 'preact/hooks';
import { rereader, type Outcome } from '../model/rereader.js';
import { MinichainError, MISSING_PART, reasonOf, retryNoticeOf } from '../model/rest.js';
import { whenVisible } from '../streams/batches.js';

export const RETRY_MS = 1_500;
/** More than one, so that a slow load does not delay the answer for the next key. */
const MAX_RUNNING = 2;

export interface Answer<T> {
  readonly value?: T | undefined;
  readonly error?: string | undefined;
}

interface Loads {
  /** The read for the current key. Undefined once the component is gone. */
  read?: (() => Promise<Outcome>) | undefined;
  reread?: () => Promise<void>;
}

interface Pace<T> {
  /** Loads run one at a time, with this pause after each. */
  readonly pauseMs?: number;
  /** Returns when to load the same key again, if at all. */
  readonly againMs?: (value: T) => number | undefined;
}

/**
 * Returns the result of `load`, and calls `load` again when `key` changes. The previous result is kept until a newer
 * one arrives. If the key changes faster than the node responds, some keys are skipped. Transient errors are retried,
 * and so is a part of the page that failed to load.
 */
export function useAnswer<T>(key: string, load: () => Promise<T>, { pauseMs, againMs }: Pace<T> = {}): Answer<T> {
  const [answer, setAnswer] = useState<Answer<T>>({});
  const loads = useRef<Loads>({}).current;
  useEffect(() => {
    const read = async (): Promise<Outcome> => {
      try {
        const value = await load();
        // Also show the result for an outdated key. On a busy network, every key may be outdated when its result arrives.
        return { show: () => setAnswer({ value }), pauseMs, againMs: againMs?.(value) };
      } catch (failure) {
        if (loads.read !== read) return {};
        const isTransient = failure instanceof MinichainError && failure.isTransient;
        const error = isTransient ? retryNoticeOf(failure) : reasonOf(failure);
        // Older browsers remember that an import has failed, so the text for a missing part still advises a reload.
        const isRetried = isTransient || (failure instanceof Error && MISSING_PART.test(failure.message));
        return { show: () => setAnswer({ error }), pauseMs, againMs: isRetried ? RETRY_MS : undefined };
      }
    };
    const isFirst = loads.reread === undefined;
    const reread = (loads.reread ??= rereader(async () => loads.read?.(), pauseMs === undefined ? MAX_RUNNING : 1));
    loads.read = read;
    if (isFirst) void reread();
    else whenVisible(() => loads.read === read && void reread());
    return () => (loads.read = undefined);
  }, [key]);
  return answer;
}
