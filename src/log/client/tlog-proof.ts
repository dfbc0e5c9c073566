import type { HeldRequests } from '../../client/http/held-requests.js';
import type { Http, RequestOptions } from '../../client/http/http.js';
import { MinichainError } from '../../client/minichain-error.js';
import { LAST_REQUEST_MS, retry, sharedLimit } from '../../client/http/retry.js';
import { queryText } from '../../client/routes.js';

/** A node may hold even a plain read for a second, so a timeout in a shorter attempt is no sign of a failure. */
const SHORT_ATTEMPT_MS = 2_000;

/** Implements `tlogProof` of MinichainClient, where its behaviour is documented. */
export function fetchTlogProof(
  http: Pick<Http, 'text'>,
  held: HeldRequests,
  id: string,
  { timeoutMs = 10_000, signal }: RequestOptions = {},
): Promise<string> {
  const entry = `/transactions/${encodeURIComponent(id)}`;
  const read = (request: RequestOptions): Promise<string> => http.text(`${entry}/proof?format=tlog`, request);
  if (timeoutMs <= 0) return read({ signal });
  /** The node's last explanation of what is missing. */
  let early: MinichainError | undefined;
  const attempt = async (attemptMs: number): Promise<string> => {
    const request = sharedLimit({ signal, timeoutMs: Math.max(LAST_REQUEST_MS, attemptMs) });
    const isCutShort = ({ code }: MinichainError): boolean => code === 'timeout' && attemptMs < SHORT_ATTEMPT_MS;
    try {
      return await read(request());
    } catch (error) {
      if (!(error instanceof MinichainError)) throw error;
      if (!isEarly(error)) throw isCutShort(error) ? (early ?? error) : error;
      early = error;
    }
    const hold = (holdMs: number): Promise<string> =>
      http.text(entry + queryText({ wait: 'proof', timeoutMs: holdMs }), request());
    try {
      const text = await held.attempt(Math.min(attemptMs, request().timeoutMs!), hold);
      // If its wait times out, the node responds with JSON. The proof route's error then says what is missing.
      if (text !== undefined) return text.startsWith('{') ? await read(request()) : text;
    } catch (error) {
      // The node cannot wait for an entry that only a side block contains, and responds with 404.
      if (!(error instanceof MinichainError) || (error.status !== 404 && !isCutShort(error))) throw error;
    }
    throw early;
  };
  return retry(attempt, { timeoutMs, signal }, { shouldRetry: isEarly });
}

function isEarly({ status, code }: MinichainError): boolean {
  return status === 409 && !['no-members', 'log-split'].includes(code);
}
