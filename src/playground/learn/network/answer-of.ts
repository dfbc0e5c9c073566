import { until } from '../until.js';

/** Long enough for a slow computer to start a dozen nodes. */
const GIVE_UP_MS = 120_000;

/**
 * Polls until `read` returns something.
 * @throws the signal's reason, so that an action goes no further when the reader has left, or an Error after GIVE_UP_MS.
 */
export async function answerOf<T>(read: () => Promise<T | undefined>, ended: AbortSignal): Promise<T> {
  let answer: T | undefined;
  await until(async () => (answer = await read()) !== undefined, ended, GIVE_UP_MS);
  ended.throwIfAborted();
  return answer!;
}
