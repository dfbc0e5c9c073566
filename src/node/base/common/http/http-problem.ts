/** Additional JSON-safe fields for the response body of an HttpProblem. */
export type ProblemData = Readonly<Record<string, unknown>>;

/**
 * An error for the REST caller, sent as an RFC 9457 problem+json body with this HTTP status. `code` is a stable
 * kebab-case identifier that programs can match on. `detail` is a sentence that says what is wrong and what was
 * expected.
 */
export class HttpProblem extends Error {
  override readonly name = 'HttpProblem';

  constructor(
    readonly status: number,
    readonly code: string,
    readonly detail: string,
    readonly headers: Readonly<Record<string, string>> = {},
    readonly data: ProblemData = {},
  ) {
    super(detail);
  }
}

/** Creates a problem for a temporary condition. Both the body and the Retry-After header say when to retry. */
export function tryAgainLater(status: 429 | 503, code: string, reason: string, retryAfterSeconds: number): HttpProblem {
  const headers = { 'Retry-After': String(retryAfterSeconds) };
  return new HttpProblem(status, code, `${reason}; try again in ${retryAfterSeconds} s`, headers, {
    retryAfterSeconds,
  });
}
