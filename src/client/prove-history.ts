// Asks a node for the proof that a history is complete.
import { canonicalQuery, problemOfQuery, type HistoryQuery } from '../consensus/history/query.js';
import { readStatement } from '../consensus/history/statement.js';
import { checkHistory } from '../consensus/proofs/history/history-proof.js';
import { ProofError } from '../consensus/proofs/proof-error.js';
import type { HistoryProof, PendingHistoryProof } from './answers.js';
import type { RequestOptions } from './http.js';
import { MinichainError } from './minichain-error.js';
import { pause, retry, type RetryOptions } from './retry.js';

const PROOF_TIMEOUT_MS = 60_000;
/** How long the node may hold one request. */
const HOLD_MS = 2_000;
/** Timeout of one request, which may have to transfer a history of several megabytes. */
const REQUEST_MS = 30_000;
const POLL_MS = 100;

type Outcome = HistoryProof | PendingHistoryProof;

export interface ProofRoutes {
  post(query: HistoryQuery, holdMs: number, request: RequestOptions): Promise<Outcome>;
  get(id: string, holdMs: number, request: RequestOptions): Promise<Outcome>;
}

/**
 * Requests a history proof and waits for the members to sign it. The POST is never retried, because each one adds a
 * permanent entry to the chain.
 * @throws MinichainError `bad-query`, `not-proven` after the timeout, `other-history` if the response does not match
 * the query, `no-history` if the node is too old, or the node's refusal.
 */
export async function requestHistoryProof(
  routes: ProofRoutes,
  given: HistoryQuery,
  { timeoutMs = PROOF_TIMEOUT_MS, signal, onRetry }: Partial<RetryOptions>,
): Promise<HistoryProof> {
  const problem =
    problemOfQuery(given) ??
    (given.authors?.length === 0 ? 'name at least one author, or leave `authors` out' : undefined);
  if (problem !== undefined) throw new MinichainError({ code: 'bad-query', detail: problem });
  const query = canonicalQuery(given);
  const endMs = performance.now() + timeoutMs;
  const leftMs = (): number => Math.max(0, Math.floor(endMs - performance.now()));
  const holdMs = (): number => Math.min(HOLD_MS, leftMs());
  const request = { signal, timeoutMs: REQUEST_MS };
  let outcome = await routes.post(query, holdMs(), request).catch(explainOldNode);
  const { id } = outcome;
  while ('detail' in outcome) {
    if (leftMs() === 0) {
      const detail = `the members have not signed in time: ${outcome.detail}; GET /history/proofs/${id} returns the proof once they have`;
      throw new MinichainError({ code: 'not-proven', detail, problem: { id } });
    }
    await pause(POLL_MS, signal);
    outcome = await retry(() => routes.get(id, holdMs(), request), { timeoutMs: leftMs(), signal, onRetry });
  }
  const detail = mismatchOf(outcome, id, query);
  if (detail !== undefined)
    throw new MinichainError({ code: 'other-history', detail: `${detail}; ask another member` });
  return outcome;
}

function explainOldNode(error: unknown): never {
  if (!(error instanceof MinichainError) || error.status !== 404) throw error;
  throw new MinichainError({
    code: 'no-history',
    detail: 'the node cannot prove histories: upgrade it, or ask another member',
    cause: error,
  });
}

function mismatchOf(proof: HistoryProof, id: string, query: HistoryQuery): string | undefined {
  const isWhole =
    typeof proof.history === 'string' && [proof.signatures, proof.dissenters, proof.missing].every(Array.isArray);
  const statement = isWhole ? readStatement(proof.statement) : undefined;
  if (statement === undefined) return 'the response is not the proof of a history';
  if (JSON.stringify(statement.query) !== JSON.stringify(query)) return 'the node returned the proof of another query';
  if (statement.requestId !== id) return 'the node returned the proof of another request';
  try {
    checkHistory(new TextEncoder().encode(proof.history), statement);
    return undefined;
  } catch (error) {
    if (error instanceof ProofError) return 'the node returned a history that does not match the statement';
    throw error;
  }
}
