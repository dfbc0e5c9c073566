import type { KeyOption } from '../../../client/http/http.js';
import { MinichainError } from '../../../client/minichain-error.js';
import type { PreparedEntry } from '../../../client/entries/prepare-entry.js';
import type { Acknowledgement } from '../../../client/answers.js';
import type { Deadline } from './deadline.js';
import { asAnswer, reasonOf, toCliError, type Answer, type NodeClient } from './node-client.js';
import type { Terminal } from '../output/terminal.js';

const MAX_POST_MS = 30_000;

interface Attempts extends KeyOption {
  /** Receives the error of each attempt, including the last. */
  readonly onFailure?: (error: MinichainError) => void;
}

/**
 * Posts an entry, and retries while the node is busy or its response is lost. Retries never create a second entry. If
 * the first attempt cannot connect, the address is probably wrong, so the call fails immediately.
 * @param entry a text, or an entry whose id is known.
 * @throws CliError
 */
export async function submitEntry(
  client: NodeClient,
  entry: string | PreparedEntry,
  { stderr }: Pick<Terminal, 'stderr'>,
  deadline: Deadline,
  { idempotencyKey, onFailure }: Attempts = {},
): Promise<Answer<Acknowledgement>> {
  let isRepeated = false;
  const onRetry = (error: MinichainError): void => {
    onFailure?.(error);
    if (isRepeated) return;
    isRepeated = true;
    if (error.code === 'unreachable' && neverArrived(error.cause)) throw toCliError(error);
    stderr.write(`minichain: ${reasonOf(error)}; trying again\n`);
  };
  return client.call((api) =>
    api
      .submit(entry, { idempotencyKey, onRetry, ...deadline.request(MAX_POST_MS) })
      .then(asAnswer, (error: unknown) => {
        if (error instanceof MinichainError) onFailure?.(error);
        throw error;
      }),
  );
}

/**
 * Reports whether it is certain that the request never reached the node. If the connection was cut, the request may
 * have arrived first, so the result is false.
 */
export function neverArrived(cause: unknown): boolean {
  const { code } = (cause instanceof AggregateError ? cause.errors[0] : cause) as NodeJS.ErrnoException;
  return code !== 'ECONNRESET' && code !== 'EPIPE';
}
