import { pause } from './retry.js';

type Check<T> = () => T | false | Promise<T | false>;

interface Polling {
  readonly intervalMs?: number;
  /** Ends a pause between two checks. The call then throws the signal's reason. */
  readonly signal?: AbortSignal;
  /** An error for which this is true counts as `false` until the time is up. Any other error is thrown at once. */
  readonly isTransient?: (error: unknown) => boolean | Promise<boolean>;
}

/** Polls until `check` returns something other than `false`, and returns that. Returns `false` after `timeoutMs`. */
export function until<T>(check: Check<T>, options: Polling & { readonly timeoutMs: number }): Promise<T | false>;
export function until<T>(check: Check<T>, options?: Polling): Promise<T>;
export async function until<T>(check: Check<T>, options: Polling & { timeoutMs?: number } = {}): Promise<T | false> {
  const { timeoutMs = Infinity, intervalMs = 50, signal, isTransient } = options;
  const endMs = performance.now() + timeoutMs;
  for (;;) {
    try {
      const result = await check();
      if (result !== false || performance.now() >= endMs) return result;
    } catch (error) {
      if (performance.now() >= endMs || !(await isTransient?.(error))) throw error;
    }
    await pause(intervalMs, signal);
  }
}
