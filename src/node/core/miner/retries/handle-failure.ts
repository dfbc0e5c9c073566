import { TransientFault } from '../../../base/common/faults.js';
import type { Logger } from '../../../base/common/logger.js';
import { RuleError } from '../../../../consensus/rule-error.js';
import type { RetryBackoff } from './retry-backoff.js';

/**
 * Retry delay after a temporary storage fault. It is short, because another program can release its database lock at
 * any moment, and trying again to store a block is cheap.
 */
const STORE_RETRY_MS = 1_000;

/** Handles a failure to search for or store a block: starts the retry delay and logs the cause. */
export function handleFailure(error: unknown, backoff: RetryBackoff, log: Logger): void {
  const retryMs = backoff.fail(error instanceof TransientFault ? STORE_RETRY_MS : undefined);
  const next = `next attempt in ${retryMs / 1000} s`;
  if (error instanceof RuleError && error.code === 'time-too-new') {
    log.warn(
      { reason: error.message, retryMs },
      `Cannot mine, because the chain is ahead of this machine's clock; ${next}`,
    );
  } else if (error instanceof TransientFault) {
    log.debug({ reason: error.message, retryMs }, `Mining failed, because nothing can be stored now; ${next}`);
  } else {
    const what =
      error instanceof RuleError ? 'This is a bug: the chain refused a block that this node mined' : 'Mining failed';
    log.error({ err: error, retryMs }, `${what}; ${next}`);
  }
}
