import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { until } from './until.js';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const busy = new Error('busy');
const isTransient = (error: unknown): boolean => error === busy;

/** Returns the result or the error of a wait, once all its timers have run. */
async function outcomeOf(wait: Promise<unknown>): Promise<unknown> {
  const outcome = wait.catch((error: unknown) => error);
  await vi.runAllTimersAsync();
  return outcome;
}

it('returns the first result other than false, even if it is zero', async () => {
  const results: (number | false)[] = [false, false, 0, 1];
  expect(await outcomeOf(until(() => results.shift()))).toBe(0);
});

it.each([
  [0, 1],
  [300, 4],
])('checks at once and at each interval, and returns false after %i ms', async (timeoutMs, checks) => {
  const check = vi.fn<() => boolean>(() => false);
  expect(await outcomeOf(until(check, { timeoutMs, intervalMs: 100 }))).toBe(false);
  expect(check).toHaveBeenCalledTimes(checks);
});

it('polls on after a transient error, and throws any other', async () => {
  const broken = new Error('broken');
  const errors = [busy, busy, broken, busy];
  expect(await outcomeOf(until(() => Promise.reject(errors.shift()!), { isTransient }))).toBe(broken);
  expect(await outcomeOf(until(() => Promise.reject(busy)))).toBe(busy);
});

it('throws a transient error when the time is up', async () => {
  expect(await outcomeOf(until(() => Promise.reject(busy), { timeoutMs: 300, isTransient }))).toBe(busy);
});

it("throws the signal's reason", async () => {
  const stop = new AbortController();
  const wait = until(() => false, { signal: stop.signal });
  stop.abort('stopped');
  expect(await outcomeOf(wait)).toBe('stopped');
});
