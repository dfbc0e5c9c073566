import { useEffect, useState } from 'preact/hooks';
import { MinichainError, reasonOf, retryNoticeOf } from '../model/rest.js';

const RETRY_MS = 1_500;

interface Answer<T> {
  readonly value: T | undefined;
  readonly error: string | undefined;
}

/**
 * Returns the result of `load`, and calls `load` again when `key` changes. The previous result is kept until the new
 * one arrives. Transient errors are retried.
 */
export function useAnswer<T>(key: string, load: () => Promise<T>): Answer<T> {
  const [answer, setAnswer] = useState<Answer<T> & { readonly key: string }>({
    key,
    value: undefined,
    error: undefined,
  });
  useEffect(() => {
    let isCurrent = true;
    const attempt = async (): Promise<void> => {
      try {
        const value = await load();
        if (isCurrent) setAnswer({ key, value, error: undefined });
      } catch (error) {
        if (!isCurrent) return;
        const isTransient = error instanceof MinichainError && error.isTransient;
        const message = isTransient ? retryNoticeOf(error) : reasonOf(error);
        setAnswer({ key, value: undefined, error: message });
        if (isTransient) setTimeout(() => void (isCurrent && attempt()), RETRY_MS);
      }
    };
    void attempt();
    return () => {
      isCurrent = false;
    };
  }, [key]);
  return answer;
}
