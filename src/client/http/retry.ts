import { checkOptions } from '../arguments.js';
import type { RequestOptions } from './http.js';
import { MinichainError } from '../minichain-error.js';

const FIRST_DELAY_MS = 100;
const MAX_DELAY_MS = 5_000;
const ATTEMPT_MS = 10_000;
/** The last request of a wait gets at least this long, so that it can still report the entry's state. */
export const LAST_REQUEST_MS = 500;
const MAX_POLL_MS = 1_000;
const POLL_GROWTH = 1.5;
/** Calls that failed with one shared request get the same jitter, so that they are retried together and in order. */
const jitters = new WeakMap<MinichainError, number>();

export interface RetryOptions {
  /** Time limit for all attempts together. */
  readonly timeoutMs: number;
  /** Aborts the current attempt or delay. The call then throws the signal's reason. */
  readonly signal?: AbortSignal | undefined;
  /** Called before the delay that precedes each retry. If it throws, the call fails with that error. */
  readonly onRetry?: ((error: MinichainError, delayMs: number) => void) | undefined;
}

interface RetryPolicy {
  /** By default, an attempt is repeated if the node is unreachable or busy. */
  readonly shouldRetry?: (error: MinichainError) => boolean;
  readonly maxBackOffMs?: number;
  /** By default, the node's Retry-After is obeyed however long it is. */
  readonly maxRetryAfterMs?: number;
}

/** Starts one time limit for several steps. The returned function gives the time that is left, but at least `minMs`. */
export function timeLeft(timeoutMs: number | string, minMs = 1): () => number {
  const endMs = performance.now() + Number(timeoutMs);
  return () => Math.max(minMs, endMs - performance.now());
}

/** Makes several requests share the caller's time limit, if there is one. Call the result for each request. */
export function sharedLimit(options: RequestOptions = {}): () => RequestOptions {
  const { signal, timeoutMs, maxBytes } = checkOptions(options);
  const leftMs = timeoutMs === undefined ? undefined : timeLeft(timeoutMs);
  return () => ({ signal, timeoutMs: leftMs?.(), maxBytes });
}

/**
 * Repeats a failed attempt after `retryDelay`.
 * @param attempt receives the time limit for that one attempt.
 * @throws the last error, if the next attempt would start after `timeoutMs`.
 */
export async function retry<T>(
  attempt: (timeoutMs: number) => Promise<T>,
  { timeoutMs, signal, onRetry }: RetryOptions,
  { shouldRetry = ({ isTransient }) => isTransient, ...limits }: RetryPolicy = {},
): Promise<T> {
  const leftMs = timeLeft(timeoutMs);
  for (let failures = 0; ; failures++) {
    try {
      return await attempt(Math.min(ATTEMPT_MS, leftMs()));
    } catch (error) {
      if (!(error instanceof MinichainError) || !shouldRetry(error)) throw error;
      if (!jitters.has(error)) jitters.set(error, Math.random());
      const delayMs = retryDelay(error, failures, limits, jitters.get(error));
      if (delayMs >= leftMs()) throw error;
      onRetry?.(error, delayMs);
      await pause(delayMs, signal);
    }
  }
}

/**
 * Returns a delay that doubles with each failure, and is at least the node's Retry-After. Random jitter keeps many
 * clients from retrying at the same moment.
 */
export function retryDelay(
  { retryAfterMs = 0 }: Partial<MinichainError>,
  failures: number,
  { maxBackOffMs = MAX_DELAY_MS, maxRetryAfterMs = Infinity }: Omit<RetryPolicy, 'shouldRetry'> = {},
  jitter = Math.random(),
): number {
  const backOffMs = Math.min(maxBackOffMs, FIRST_DELAY_MS * 2 ** failures) * (0.5 + jitter / 2);
  return Math.max(backOffMs, Math.min(retryAfterMs, maxRetryAfterMs));
}

/** The interval grows with each poll that brought nothing new, so that a long wait costs the node little. */
export function pollDelay(idlePolls: number): number {
  return Math.min(MAX_POLL_MS, FIRST_DELAY_MS * POLL_GROWTH ** idlePolls);
}

/**
 * @param keepsAlive whether the timer keeps the Node.js process running.
 * @throws the signal's reason once it is aborted.
 */
export function pause(delayMs: number, signal: AbortSignal | undefined, keepsAlive = true): Promise<void> {
  return new Promise((resolve, reject) => {
    if (signal?.aborted) return reject(signal.reason as Error);
    const end = (): void => {
      clearTimeout(timer);
      reject(signal!.reason as Error);
    };
    // The delay is capped at the maximum that setTimeout supports, because a longer timer would fire immediately.
    const timer = setTimeout(
      () => {
        signal?.removeEventListener('abort', end);
        resolve();
      },
      Math.min(delayMs, 2 ** 31 - 1),
    );
    if (!keepsAlive) (timer as { unref?(): void }).unref?.();
    signal?.addEventListener('abort', end, { once: true });
  });
}
