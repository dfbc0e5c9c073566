// Any node of a lab may be dead, paused or without the lab. The nodes, the command and the page share these
// means to notice that soon, and to say so.
import type { RequestOptions } from '../http/http.js';
import { MinichainError } from '../minichain-error.js';
import { pause } from '../http/retry.js';

/**
 * A paused node accepts connections but never responds, so only a time limit reveals it. An absent node may add five
 * seconds to a command, which leaves room to wait this long once.
 */
export const ABSENT_MS = 2_500;
/** The limit for a request through the relay, which may first have to wait for an absent node to learn the ids. */
export const RELAYED_ABSENT_MS = 3_500;
const CHECK_INTERVAL_MS = 500;

export function isLabOff({ status, problem }: MinichainError): boolean {
  return status === 404 && problem.labOff === true;
}

/** Says why a request to a lab route of a node has failed. */
export function whyAbsent(error: MinichainError): string {
  return isLabOff(error) ? 'its lab is off' : error.detail;
}

/**
 * Waits for a request that may take any time, such as mining, for as long as its node responds to `check`.
 * @throws the `timeout` of a check, or the error of the request.
 */
export async function whileResponding<T>(
  check: (options: RequestOptions) => Promise<unknown>,
  request: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const ended = new AbortController();
  const { signal } = ended;
  const watch = async (): Promise<never> => {
    for (;;) {
      await pause(CHECK_INTERVAL_MS, signal);
      await check({ signal, timeoutMs: ABSENT_MS }).catch((error: unknown) => {
        // The request itself reports any other failure.
        if (error instanceof MinichainError && error.code === 'timeout') throw error;
      });
    }
  };
  try {
    return await Promise.race([request(signal), watch()]);
  } finally {
    ended.abort();
  }
}
