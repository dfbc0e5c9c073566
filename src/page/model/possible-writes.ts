// Tells whether the page may have changed a node, for code that must not repeat a write.
import { MinichainError } from '../../client/minichain-error.js';
import { outcomeAfter } from '../../client/payments/payment-outcome.js';

let underWay = 0;
/** The writes that have succeeded, or have failed without a verdict. */
let arrived = 0;

export async function countWrite<T>(write: Promise<T>): Promise<T> {
  underWay += 1;
  try {
    const answer = await write;
    arrived += 1;
    return answer;
  } catch (error) {
    if (!(error instanceof MinichainError) || outcomeAfter('not-sent', error) === 'uncertain') arrived += 1;
    throw error;
  } finally {
    underWay -= 1;
  }
}

/** Returns a function that reports whether any write may have taken effect since this call. */
export function watchWrites(): () => boolean {
  const before = arrived;
  return () => arrived > before || underWay > 0;
}
