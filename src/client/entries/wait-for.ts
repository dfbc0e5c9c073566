import { forbiddenByOwnRule, waitsInBacklog } from '../../common/text/words.js';
import type { Status, TransactionStatus } from '../answers.js';
import type { HeldRequests, WaitQuery } from '../http/held-requests.js';
import type { RequestOptions } from '../http/http.js';
import { MinichainError, noMembers } from '../minichain-error.js';
import { NoBlocksWatch, type NoBlocks } from './no-blocks.js';
import { LAST_REQUEST_MS, pause, pollDelay, sharedLimit, timeLeft } from '../http/retry.js';

/**
 * Longest time for which the node is asked to hold one request open. It is short, because the client can report
 * progress and stalls only between requests.
 */
const MAX_HOLD_MS = 1_000;
/** An entry that was just posted to another node may take this long to arrive. */
const GOSSIP_MS = 1_000;
/** Timeout of the only request of a call with `timeoutMs: 0`. */
const SINGLE_REQUEST_MS = 1_000;
const MAX_REQUEST_MS = 10_000;

/** The pending entries of all open outboxes, by id. Nodes may not have these entries yet. */
export const keptEntries = new Set<ReadonlyMap<string, unknown>>();

export interface WaitOptions {
  /** Confirmations to wait for; the entry's own block counts as one. The default is 1. */
  readonly confirmations?: number | undefined;
  /** Wait until the members have made the entry's block final, instead of for a number of confirmations. */
  readonly final?: boolean | undefined;
  /** Time limit for the whole wait. The default is one minute. */
  readonly timeoutMs?: number | undefined;
  /** Aborts the wait, which then throws the signal's reason. */
  readonly signal?: AbortSignal | undefined;
  /** Called after each response that shows that the entry has not reached the goal yet. */
  readonly onProgress?: ((status: TransactionStatus) => void) | undefined;
  /** Called each time the node is unreachable or busy. The request is then repeated. */
  readonly onRetry?: ((error: MinichainError) => void) | undefined;
  /**
   * Called when no new block arrives, the members are not voting, or the node's own rule forbids the entry, once for
   * each distinct reason. The wait continues. Call `mine` to add the missing blocks, if there are any. A backlog that
   * is draining is not reported here.
   */
  readonly onNoBlocks?: ((stall: NoBlocks) => void) | undefined;
}

interface Node {
  readonly held: HeldRequests;
  transaction(id: string, query: WaitQuery, options: RequestOptions): Promise<TransactionStatus>;
  status(options: RequestOptions): Promise<Status>;
}

/** An entry in a block of the active chain. */
export type Confirmed = TransactionStatus & {
  readonly status: 'confirmed';
  readonly block: NonNullable<TransactionStatus['block']>;
};

/**
 * Waits until the entry has its confirmations, or is final. The wait survives a restart of the node, which keeps the
 * entry. It also survives a reorganisation, which returns the entry to the mempool.
 * @throws MinichainError `not-confirmed` after the timeout; `no-members` for `final` in a network without members;
 * `transaction-not-found` if neither the node nor an open outbox has the entry; `payment-dropped`.
 */
export async function waitForEntry(
  node: Node,
  id: string,
  { confirmations = 1, final = false, timeoutMs = 60_000, signal, onProgress, onRetry, onNoBlocks }: WaitOptions = {},
): Promise<Confirmed> {
  const endMs = performance.now() + timeoutMs;
  const gossipEndMs = performance.now() + Math.min(GOSSIP_MS, timeoutMs);
  const watch = new NoBlocksWatch(node, timeLeft(timeoutMs));
  const minRequestMs = timeoutMs > 0 ? LAST_REQUEST_MS : SINGLE_REQUEST_MS;
  let last: TransactionStatus | undefined;
  let reason: string | undefined;
  let isKept = false;
  // If `onProgress` is set, do not let the node hold the first request open, so that the callback receives the current
  // state immediately.
  let mayHold = onProgress === undefined;
  const wait = final ? 'final' : confirmations;
  const isValidGoal = final || (Number.isInteger(confirmations) && confirmations >= 1 && confirmations < 1e9);
  for (let polls = 0; ; polls++) {
    const pollMs = pollDelay(polls);
    let failure: MinichainError | undefined;
    const startMs = performance.now();
    const isHeld = mayHold && isValidGoal;
    isKept ||= [...keptEntries].some((entries) => entries.has(id));
    try {
      const leftMs = endMs - performance.now();
      const requestMs = Math.min(MAX_REQUEST_MS, Math.max(minRequestMs, leftMs));
      const request = sharedLimit({ signal, timeoutMs: requestMs });
      const hold = (holdMs: number): Promise<TransactionStatus> => {
        const timeoutMs = Math.max(0, Math.floor(Math.min(holdMs, MAX_HOLD_MS, leftMs)));
        return node.transaction(id, { wait, timeoutMs }, request());
      };
      const held = isHeld ? await node.held.attempt(requestMs, hold) : undefined;
      last = held ?? (await node.transaction(id, {}, request()));
      if (last.status === 'dropped') throw dropped(last);
      // `final` is null in a network without members.
      if (final && last.final === null) throw noMembers();
      const isSafe = final ? last.final : confirmations === 1 || last.confirmations >= confirmations;
      if (isConfirmed(last) && isSafe) return last;
      onProgress?.(last);
      const stall = last.isForbidden
        ? watch.unlessReported({ reason: forbiddenByOwnRule(last.kind), needs: 'rule' })
        : await watch.poll(last.confirmations, signal, { final });
      if (stall !== undefined) {
        reason = stall.reason;
        const { confirmations: has } = last;
        const missing = stall.needs === 'blocks' ? (final ? 1 : confirmations) - has : 0;
        onNoBlocks?.({ confirmations: has, missing, reason });
      }
    } catch (error) {
      if (!(error instanceof MinichainError)) throw error;
      if (error.code === 'no-members') throw noMembers();
      // "Not found" is retried if the entry may still appear. An outbox may not have sent it yet, or it may still be on
      // its way from another node. If the node had it before, a reorganisation may be moving it from a block back to
      // the mempool.
      const mayArrive = isKept || last !== undefined || performance.now() + pollMs < gossipEndMs;
      const isInTransit = error.code === 'transaction-not-found' && mayArrive;
      if (!error.isTransient && !isInTransit) throw error;
      failure = error;
      if (error.isTransient) onRetry?.(error);
    }
    // Subtract the time that the node held the request from the poll interval.
    const remainingMs = mayHold ? pollMs - (performance.now() - startMs) : 0;
    const delayMs = failure === undefined ? Math.max(0, remainingMs) : Math.max(pollMs, failure.retryAfterMs ?? 0);
    mayHold = true;
    if (performance.now() + delayMs > endMs) {
      const has = last?.confirmations ?? 0;
      const missing = final ? 'is not final yet' : `has ${has} of ${confirmations} confirmations`;
      const pending = last?.backlog === undefined ? 'is not in a block yet' : `still ${waitsInBacklog(last.backlog)}`;
      const state = has > 0 ? missing : pending;
      const what = last?.kind === 'payment' ? 'payment' : 'entry';
      const detail = `${what} ${id} ${state}${reason === undefined ? '' : `: ${reason}`}`;
      throw new MinichainError({ code: 'not-confirmed', detail, problem: { id }, cause: failure });
    }
    if (delayMs > 0) await pause(delayMs, signal);
  }
}

/** The error with which the node ends a held request for the same payment. */
function dropped({ id, reason = null, conflictsWith = null, sentence }: TransactionStatus): MinichainError {
  const problem = { id, reason, conflictsWith };
  // The client has no language files, so the node words the reason.
  const detail = sentence ?? `payment ${id} was dropped`;
  return new MinichainError({ code: 'payment-dropped', detail, status: 409, problem });
}

function isConfirmed(status: TransactionStatus): status is Confirmed {
  return status.status === 'confirmed';
}
