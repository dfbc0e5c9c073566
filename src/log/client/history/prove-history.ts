// Asks a node for the proof that a history is complete.
import { canonicalQuery, problemOfQuery, type HistoryQuery } from '../../consensus/history/query.js';
import { readStatement, type HistoryStatement } from '../../consensus/history/statement.js';
import { isStatedHistory, linesOf, readLine } from '../../consensus/proofs/history/history-file.js';
import { checkContinues, checkLast } from '../../consensus/proofs/history/parts.js';
import { ProofError } from '../../../consensus/proofs/proof-error.js';
import type { HistoryProof, PendingHistoryProof } from '../../../client/answers.js';
import type { RequestOptions } from '../../../client/http/http.js';
import { MinichainError } from '../../../client/minichain-error.js';
import { pause, retry, timeLeft, type RetryOptions } from '../../../client/http/retry.js';
import type { QueryOf } from '../../../client/routes.js';

const PROOF_TIMEOUT_MS = 60_000;
/** How long the node may hold one request. */
const HOLD_MS = 2_000;
/** Lets the node's last response arrive, which says whose signatures are missing. */
const GRACE_MS = 2_000;
const POLL_MS = 100;
/** Temporary refusals that come before the node posts a request. */
const BUSY_CODES: ReadonlySet<string> = new Set(['rate-limited', 'too-many-waiting', 'history-indexing']);

type Outcome = HistoryProof | PendingHistoryProof;

interface Signed {
  readonly proof: HistoryProof;
  readonly statement: HistoryStatement;
}

export interface ProofRoutes {
  post(query: HistoryQuery, parameters: QueryOf<'POST /history/proofs'>, request: RequestOptions): Promise<Outcome>;
  get(id: string, holdMs: number, request: RequestOptions): Promise<Outcome>;
}

/**
 * Requests the proof of a whole history and waits for the members to sign it.
 * @throws MinichainError `bad-query`, `not-proven` after the timeout, `other-history` if the response does not match
 * the query, or the node's refusal.
 */
export async function requestHistoryProof(
  routes: ProofRoutes,
  query: HistoryQuery,
  options: Partial<RetryOptions>,
): Promise<HistoryProof> {
  const { proof, statement } = await requestStatement(routes, query, undefined, options);
  checkPlace(undefined, statement, true);
  return proof;
}

/**
 * Yields the proof of a history of any length. It asks for the whole history first, and for parts only if that is too long.
 * @throws MinichainError like `requestHistoryProof`.
 */
export async function* requestHistoryParts(
  routes: ProofRoutes,
  query: HistoryQuery,
  options: Partial<RetryOptions>,
): AsyncGenerator<HistoryProof, void, void> {
  const leftMs = options.timeoutMs === undefined ? undefined : timeLeft(options.timeoutMs, 0);
  try {
    yield await requestHistoryProof(routes, query, options);
    return;
  } catch (error) {
    if (!(error instanceof MinichainError) || error.code !== 'query-too-broad') throw error;
  }
  let previous: HistoryStatement | undefined;
  let part: string | undefined = 'first';
  while (part !== undefined) {
    const timeoutMs = leftMs?.() ?? PROOF_TIMEOUT_MS;
    if (timeoutMs === 0) {
      throw new MinichainError({
        code: 'not-proven',
        detail: 'the members have not signed all parts in time; allow more time',
      });
    }
    const { proof, statement }: Signed = await requestStatement(routes, query, part, { ...options, timeoutMs });
    part = proof.next ?? undefined;
    checkPlace(previous, statement, part === undefined);
    previous = statement;
    yield proof;
  }
}

/**
 * A POST that may have arrived is never repeated, because each adds a permanent entry to the chain. A refused request
 * for a part is, because a long history exceeds the node's rate limit.
 */
async function requestStatement(
  routes: ProofRoutes,
  given: HistoryQuery,
  part: string | undefined,
  { timeoutMs = PROOF_TIMEOUT_MS, signal, onRetry }: Partial<RetryOptions>,
): Promise<Signed> {
  const problem =
    problemOfQuery(given) ??
    (given.authors?.length === 0 ? 'name at least one author, or leave `authors` out' : undefined);
  if (problem !== undefined) throw new MinichainError({ code: 'bad-query', detail: problem });
  const query = canonicalQuery(given);
  const leftMs = timeLeft(timeoutMs, 0);
  const holdMs = (): number => Math.min(HOLD_MS, Math.floor(leftMs()));
  const request = (): RequestOptions => ({ signal, timeoutMs: leftMs() + GRACE_MS });
  let outcome = await retry(
    () => routes.post(query, { timeoutMs: holdMs(), part }, request()),
    { timeoutMs, signal, onRetry },
    { shouldRetry: ({ code }) => part !== undefined && BUSY_CODES.has(code) },
  );
  const { id } = outcome;
  while ('detail' in outcome) {
    if (leftMs() === 0) {
      const resume = part === undefined ? `; GET /history/proofs/${id} returns the proof once they have` : '';
      const detail = `the members have not signed in time: ${outcome.detail}${resume}`;
      throw new MinichainError({ code: 'not-proven', detail, problem: { id } });
    }
    await pause(POLL_MS, signal);
    outcome = await retry(() => routes.get(id, holdMs(), request()), { timeoutMs: leftMs(), signal, onRetry });
  }
  return { proof: outcome, statement: checkedStatement(outcome, id, query) };
}

function checkedStatement(proof: HistoryProof, id: string, query: HistoryQuery): HistoryStatement {
  const hasFields =
    typeof proof.history === 'string' && [proof.signatures, proof.dissenters, proof.missing].every(Array.isArray);
  const statement = hasFields ? readStatement(proof.statement) : undefined;
  if (statement === undefined) throw otherHistory('the response is not the proof of a history');
  if (JSON.stringify(statement.query) !== JSON.stringify(query))
    throw otherHistory('the node returned the proof of another query');
  if (statement.requestId !== id) throw otherHistory('the node returned the proof of another request');
  const file = new TextEncoder().encode(proof.history);
  const lines = linesOf(file);
  if (!isStatedHistory(file, statement) || lines.length !== statement.count || !lines.every(readLine)) {
    throw otherHistory('the node returned a history that does not match the statement');
  }
  return statement;
}

function checkPlace(previous: HistoryStatement | undefined, statement: HistoryStatement, isLast: boolean): void {
  try {
    checkContinues(previous, statement);
    if (isLast) checkLast(statement);
  } catch (error) {
    throw error instanceof ProofError
      ? otherHistory('the node returned parts that do not form the whole history')
      : error;
  }
}

function otherHistory(problem: string): MinichainError {
  return new MinichainError({ code: 'other-history', detail: `${problem}; ask another member` });
}
