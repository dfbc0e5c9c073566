import { MinichainError } from './minichain-error.js';

const FIRST_DELAY_MS = 100;
const MAX_DELAY_MS = 5_000;
/** Timeout of a single attempt. */
const ATTEMPT_MS = 10_000;

export interface RetryOptions {
  /** Time limit for all attempts together. */
  readonly timeoutMs: number;
  /** Aborts the current attempt or delay. The call then throws the signal's reason. */
  readonly signal?: AbortSignal | undefined;
  /** Called before the delay that precedes each retry. If it throws, the call fails with that error. */
  readonly onRetry?: ((error: MinichainError, delayMs: number) => void) | undefined;
}

/**
 * Repeats an attempt that failed because a node is unreachable or busy. The delay grows exponentially, and is at least
 * the node's Retry-After.
 * @param attempt receives the time limit for that one attempt.
 * @throws the last error, if the next attempt would start after `timeoutMs`.
 */
export async function retry<T>(
  attempt: (timeoutMs: number) => Promise<T>,
  { timeoutMs, signal, onRetry }: RetryOptions,
  shouldRetry = ({ isTransient }: MinichainError): boolean => isTransient,
): Promise<T> {
  const endMs = performance.now() + timeoutMs;
  for (let failures = 0; ; failures++) {
    try {
      return await attempt(Math.min(ATTEMPT_MS, Math.max(1, endMs - performance.now())));
    } catch (error) {
      if (!(error instanceof MinichainError) || !shouldRetry(error)) throw error;
      const delayMs = Math.max(error.retryAfterMs ?? 0, backOff(failures));
      if (performance.now() + delayMs >= endMs) throw error;
      onRetry?.(error, delayMs);
      await pause(delayMs, signal);
    }
  }
}

/**
 * Returns a delay that doubles with each failure. Random jitter keeps many clients from retrying at the same moment.
 */
export function backOff(failures: number, maxMs = MAX_DELAY_MS): number {
  return Math.min(maxMs, FIRST_DELAY_MS * 2 ** failures) * (0.5 + Math.random() / 2);
}

/**
 * Resolves after a delay.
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
