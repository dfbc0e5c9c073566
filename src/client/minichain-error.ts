/**
 * Codes of errors that the client detects itself, as opposed to a node's refusals:
 * - `unreachable`: no node responded, or the response ended early. The request may or may not have arrived.
 * - `timeout`: the request timed out. It may or may not have arrived.
 * - `not-a-node`: the server is not a minichain node.
 * - `too-long`: the response exceeds the option `maxBytes`.
 * - `bad-argument`: an argument or option has the wrong type.
 * - `bad-url`, `bad-token`, `bad-ca`: the address, token or authority cannot be used in a request.
 * - `other-id`: the node created a different entry than the one that was posted.
 * - `not-confirmed`: a wait timed out. `cause` is the last failure, if any.
 * - `no-members`: the caller asked for a final entry, but the network has no members to vote.
 * - `no-blocks`: entries of an outbox are waiting for confirmations, and no new block arrives. Never thrown.
 * - `not-final`: entries of an outbox are waiting to become final, and the members are not voting. Never thrown.
 * - `other-network`: a node or a header file belongs to a different network.
 * - `outbox-folder`: the outbox's folder cannot be read or written.
 * - `bad-query`, `not-proven`, `other-history`: see `proveHistory`.
 * - `bad-key`, `bad-genesis`: `signEntry` or `pay` cannot sign with this key or genesis hash.
 * - `bad-wallet`, `bad-amount`, `insufficient-funds`, `too-many-inputs`, `payment-known`: see `pay`.
 * - `payment-prepared`, `node-behind`: see `preparePayment`.
 * - `doubtful-recipient`, `high-fee`: the order is probably a mistake, and needs the option `force`.
 * - `witness-statement`: the text is reserved for witnesses or members, and was not signed.
 * - `bad-position`, `position-gone`: the position given to `follow` is invalid, or its chain no longer exists.
 */
export type ClientCode =
  | 'unreachable'
  | 'timeout'
  | 'not-a-node'
  | 'too-long'
  | 'bad-argument'
  | 'bad-url'
  | 'bad-token'
  | 'bad-ca'
  | 'other-id'
  | 'not-confirmed'
  | 'no-members'
  | 'no-blocks'
  | 'not-final'
  | 'other-network'
  | 'outbox-folder'
  | 'bad-query'
  | 'not-proven'
  | 'other-history'
  | 'bad-key'
  | 'bad-genesis'
  | 'bad-wallet'
  | 'bad-amount'
  | 'insufficient-funds'
  | 'too-many-inputs'
  | 'payment-known'
  | 'payment-prepared'
  | 'node-behind'
  | 'doubtful-recipient'
  | 'high-fee'
  | 'witness-statement'
  | 'bad-position'
  | 'position-gone';

/** HTTP statuses with which a node, or a proxy in front of it, reports that it is temporarily unavailable. */
const BUSY = new Set([429, 502, 503, 504]);

export interface ErrorFacts {
  readonly code: string;
  readonly detail: string;
  readonly advice?: string | undefined;
  readonly status?: number | undefined;
  readonly retryAfterMs?: number | undefined;
  readonly problem?: Readonly<Record<string, unknown>> | undefined;
  readonly url?: string | undefined;
  readonly cause?: unknown;
}

/** The error type for every failure of the client. */
export class MinichainError extends Error {
  override readonly name = 'MinichainError';
  /** The node's error code, the code of a broken rule, a ClientCode, or `http-<status>` if the response has no code. */
  readonly code: string;
  /** A human-readable description. It may contain untrusted text, so escape it before printing it to a terminal. */
  readonly detail: string;
  /** What to change in the client's address or options, if that may help. The message ends with it. */
  readonly advice: string | undefined;
  /** The HTTP status of the refusal, or undefined if the error is not a refusal. */
  readonly status: number | undefined;
  /** The delay that the node requested before a retry. */
  readonly retryAfterMs: number | undefined;
  /** The whole body of the refusal (RFC 9457), with problem-specific fields next to the standard ones. */
  readonly problem: Readonly<Record<string, unknown>>;
  /** The address of the node, if the error is that it did not respond. */
  readonly url: string | undefined;

  constructor({ code, detail, advice, status, retryAfterMs, problem = {}, url, cause }: ErrorFacts) {
    super(`${detail} (${code})${advice === undefined ? '' : `: ${advice}`}`, { cause });
    this.code = code;
    this.detail = detail;
    this.advice = advice;
    this.status = status;
    this.retryAfterMs = retryAfterMs;
    this.problem = problem;
    this.url = url;
  }

  /** Whether the same request may succeed later. */
  get isTransient(): boolean {
    if (this.status !== undefined) return BUSY.has(this.status);
    return this.code === 'unreachable' || this.code === 'timeout';
  }
}

/** Reports whether the node wants a token, or another token than the one that was sent. */
export function isTokenRefusal(error: unknown): boolean {
  return error instanceof MinichainError && (error.status === 401 || error.code === 'missing-scope');
}

/** For `catch`: turns a 404 response into undefined, and throws any other error again. */
export function undefinedIfMissing(error: unknown): undefined {
  if (error instanceof MinichainError && error.status === 404) return undefined;
  throw error;
}

export function noMembers(): MinichainError {
  return new MinichainError({ code: 'no-members', detail: 'this network has no members, so no entry becomes final' });
}

/** The node began a response and did not finish it. The code is `unreachable`, as for every lost connection. */
export class ResponseCutError extends MinichainError {
  constructor(detail: string, cause: unknown) {
    super({ code: 'unreachable', detail, cause });
  }
}

/** The node has stopped responding. `symptom` completes a sentence about the node, as in "ended the stream". */
export class SilentNodeError extends MinichainError {
  constructor(
    code: ClientCode,
    url: string,
    readonly symptom: string,
  ) {
    super({ code, detail: `the node at ${url} ${symptom}`, url });
  }
}
