import type { MinichainError } from '../../../client/minichain-error.js';
import { retry } from '../../../client/http/retry.js';
import { reasonOf } from '../../../cli/kit/ask/node-client.js';
import { duration } from '../../../cli/kit/output/format.js';
import type { LineReport } from './line-report.js';

/**
 * Caps the pause between attempts. When a quota is exhausted, Retry-After can ask for a whole day, but an operator may
 * raise the quota sooner.
 */
const MAX_PAUSE_MS = 60_000;
const REMINDER_MS = 600_000;
/** Statuses that are retried in addition to transient errors: request timeout, internal error and full disk. */
const RETRIED_STATUSES: ReadonlySet<number | undefined> = new Set([408, 500, 507]);

/**
 * Repeats a request until it succeeds or is refused permanently. Reports each new reason for a failure, and reports
 * when the request succeeds after failing.
 */
export async function keepTrying<T>(attempt: () => Promise<T>, report: LineReport, signal: AbortSignal): Promise<T> {
  let reported: { readonly code: string; readonly atMs: number } | undefined;
  const onRetry = (error: MinichainError): void => {
    const { code, retryAfterMs = 0 } = error;
    if (reported?.code === code && performance.now() - reported.atMs <= REMINDER_MS) return;
    reported = { code, atMs: performance.now() };
    const outlook = retryAfterMs > MAX_PAUSE_MS ? `, which may take ${duration(retryAfterMs)}` : '';
    report.note(`${reasonOf(error)}; trying again until it succeeds${outlook}`);
  };
  const policy = { shouldRetry, maxRetryAfterMs: MAX_PAUSE_MS };
  const result = await retry(attempt, { timeoutMs: Infinity, signal, onRetry }, policy);
  if (reported !== undefined) report.note('continuing');
  return result;
}

function shouldRetry({ isTransient, status }: MinichainError): boolean {
  return isTransient || RETRIED_STATUSES.has(status);
}
