import { useMemo, useRef } from 'preact/hooks';
import { reasonOf } from '../../../page/model/rest.js';
import { useAnswer, type Answer } from '../../../page/ui/use-answer.js';

const POLL_MS = 1_000;

/**
 * Calls `load` once a second while the tab is visible, and keeps the last result while `error` is set. `last` starts
 * afresh when `key` changes.
 */
export function usePolled<T>(key: string, load: (last: T | undefined) => Promise<T>, isPaused = false): Answer<T> {
  const shown = useRef<Answer<T>>({});
  const last = useMemo((): { value?: T } => ({}), [key, isPaused]);
  const poll = async (): Promise<Answer<T>> => {
    if (isPaused) return shown.current;
    try {
      return { value: (last.value = await load(last.value)) };
    } catch (error) {
      return { value: shown.current.value, error: reasonOf(error) };
    }
  };
  shown.current = useAnswer(`${key} ${isPaused}`, poll, isPaused ? {} : { againMs: () => POLL_MS }).value ?? {};
  return shown.current;
}
