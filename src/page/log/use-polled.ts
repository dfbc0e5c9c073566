import { useEffect, useState } from 'preact/hooks';
import { reasonOf } from '../model/rest.js';

const POLL_MS = 1_000;

interface Polled<T> {
  /** The last result, which is kept while `error` is set. */
  readonly value?: T | undefined;
  readonly error?: string;
}

/** Calls `load` once a second while the tab is visible, one call at a time. It starts afresh when `key` changes. */
export function usePolled<T>(key: string, load: (last: T | undefined) => Promise<T>, isPaused = false): Polled<T> {
  const [polled, setPolled] = useState<Polled<T>>({});
  useEffect(() => {
    let isCurrent = !isPaused;
    let last: T | undefined;
    const poll = async (): Promise<void> => {
      if (!isCurrent) return;
      try {
        if (!document.hidden || last === undefined) {
          last = await load(last);
          if (isCurrent) setPolled({ value: last });
        }
      } catch (error) {
        if (isCurrent) setPolled(({ value }) => ({ value, error: reasonOf(error) }));
      }
      setTimeout(() => void poll(), POLL_MS);
    };
    void poll();
    return () => {
      isCurrent = false;
    };
  }, [key, isPaused]);
  return polled;
}
