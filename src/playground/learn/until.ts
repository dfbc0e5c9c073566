import { pause } from '../../client/http/retry.js';
import { t } from '../../page/model/format.js';
import { isTransient } from '../../page/model/rest.js';
import { isCatchingUp } from '../../page/streams/batches.js';

const POLL_MS = 250;

export type Condition = () => boolean | Promise<boolean>;

/**
 * Polls until the condition is true or `ended` is aborted. A read that a node has not answered counts as false.
 * @param onLate is called after each failed poll once `lateMs` have passed in a visible tab. By default it throws
 * an Error.
 */
export async function until(
  condition: Condition,
  ended: AbortSignal | undefined,
  lateMs: number,
  onLate: () => void = giveUp,
): Promise<void> {
  let beganMs = performance.now();
  for (;;) {
    if (ended?.aborted || (await holds(condition))) return;
    // A hidden tab does not follow the nodes, so most conditions cannot come true there.
    if (document.hidden || isCatchingUp()) beganMs = performance.now();
    if (performance.now() - beganMs > lateMs) onLate();
    await pause(POLL_MS, undefined);
  }
}

async function holds(condition: Condition): Promise<boolean> {
  try {
    return await condition();
  } catch (error) {
    if (isTransient(error)) return false;
    throw error;
  }
}

function giveUp(): never {
  throw new Error(t('learn.disagree'));
}
