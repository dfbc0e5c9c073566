import type { Status, TransactionStatus } from './answers.js';
import type { HeldRequests, WaitQuery } from './held-requests.js';
import type { RequestOptions } from './http.js';
import { MinichainError } from './minichain-error.js';
import { NoBlocksWatch, type NoBlocks } from './no-blocks.js';
import { pause } from './retry.js';

/** For nodes that cannot wait. The interval grows, so that a long wait costs the node little. */
const FIRST_POLL_MS = 100;
const MAX_POLL_MS = 1_000;
const POLL_GROWTH = 1.5;
/** A node holds one request for at most this long, so that progress and stalls are reported. */
const MAX_HOLD_MS = 1_000;
/** An entry that was just posted to another node may take this long to arrive. */
const GOSSIP_MS = 1_000;
/** A question for which the time is nearly up has so long. */
const LEAST_REQUEST_MS = 1_000;
const MOST_REQUEST_MS = 10_000;

/** The entries of all outboxes that are open, by their ids: nodes may not have them yet. */
export const keptEntries = new Set<ReadonlyMap<string, unknown>>();

export interface WaitOptions {
  /** Blocks from the entry's to the tip, both counted. By default 1: its own block. */
  readonly confirmations?: number | undefined;
  /** Wait until the members have made the entry's block final, instead of for a number of confirmations. */
  readonly final?: boolean | undefined;
  /** By default a minute. */
  readonly timeoutMs?: number | undefined;
  /** Ends the wait; what is thrown is the signal's reason. */
  readonly signal?: AbortSignal | undefined;
  /** Told each time the node has answered and the entry is not safe enough yet. */
  readonly onProgress?: ((status: TransactionStatus) => void) | undefined;
  /** Told each time the node cannot be reached or is busy. It is asked again. */
  readonly onRetry?: ((error: MinichainError) => void) | undefined;
  /** Told when no new block comes, or members do not vote, once for each reason. The wait goes on; `mine` gives the missing blocks. */
  readonly onNoBlocks?: ((told: NoBlocks) => void) | undefined;
}

interface Node {
  readonly held: HeldRequests;
  transaction(id: string, query: WaitQuery, options: RequestOptions): Promise<TransactionStatus>;
  status(options: RequestOptions): Promise<Status>;
}

/** An entry in a block of the active chain. */
export type Confirmed = TransactionStatus & { readonly block: NonNullable<TransactionStatus['block']> };

/** What somebody hears who waits for a final entry where nothing becomes final. */
export function noMembers(): MinichainError {
  return new MinichainError({ code: 'no-members', detail: 'this network has no members, so no entry becomes final' });
}

/**
 * Waits until the entry has its confirmations, or is final. A node that does not answer for a while, because it restarts, has kept the entry.
 * A reorganisation may take the entry out of its block meanwhile: it goes back to the mempool, and is waited for.
 * @throws MinichainError `not-confirmed` when the time is up; `no-members` where nothing becomes final; `transaction-not-found` when neither the node nor an open outbox has it.
 */
export async function waitForEntry(
  node: Node,
  id: string,
  { confirmations = 1, final = false, timeoutMs = 60_000, signal, onProgress, onRetry, onNoBlocks }: WaitOptions = {},
): Promise<Confirmed> {
  const endMs = performance.now() + timeoutMs;
  const gossipEndMs = performance.now() + Math.min(GOSSIP_MS, timeoutMs);
  const watch = new NoBlocksWatch(node);
  let last: TransactionStatus | undefined;
  let reason: string | undefined;
  let isKept = false;
  // `onProgress` receives the present state without delay.
  let mayHold = onProgress === undefined;
  const wait = final ? 'final' : confirmations;
  const isValidGoal = final || (Number.isInteger(confirmations) && confirmations >= 1 && confirmations < 1e9);
  for (let pollMs = FIRST_POLL_MS; ; pollMs = Math.min(MAX_POLL_MS, pollMs * POLL_GROWTH)) {
    let failure: MinichainError | undefined;
    const startMs = performance.now();
    const isHeld = mayHold && isValidGoal;
    isKept ||= [...keptEntries].some((entries) => entries.has(id));
    try {
      const leftMs = endMs - performance.now();
      const requestMs = Math.min(MOST_REQUEST_MS, Math.max(LEAST_REQUEST_MS, leftMs));
      const request = { signal, timeoutMs: requestMs };
      const hold = (holdMs: number): Promise<TransactionStatus> => {
        const timeoutMs = Math.max(0, Math.floor(Math.min(holdMs, MAX_HOLD_MS, leftMs)));
        return node.transaction(id, { wait, timeoutMs }, request);
      };
      const held = isHeld ? await node.held.attempt(requestMs, hold) : undefined;
      last = held ?? (await node.transaction(id, {}, request));
      // Nodes of older versions do not say it.
      if (final && typeof last.final !== 'boolean') throw noMembers();
      const isSafe = final ? last.final : confirmations === 1 || last.confirmations >= confirmations;
      if (isConfirmed(last) && isSafe) return last;
      onProgress?.(last);
      const told = await watch.look(last.confirmations, signal, { final });
      if (told !== undefined) {
        reason = told;
        const { confirmations: has } = last;
        onNoBlocks?.({ confirmations: has, missing: final ? Math.max(0, 1 - has) : confirmations - has, reason });
      }
    } catch (error) {
      if (!(error instanceof MinichainError)) throw error;
      if (error.code === 'no-members') throw noMembers();
      // While a reorganisation gives back the entries of its old branch, one may be in no block and not yet in the mempool.
      const mayArrive = isKept || last !== undefined || performance.now() + pollMs < gossipEndMs;
      const isOnItsWay = error.code === 'transaction-not-found' && mayArrive;
      if (!error.isTransient && !isOnItsWay) throw error;
      failure = error;
      if (error.isTransient) onRetry?.(error);
    }
    // The time for which the node has held the request counts towards the interval.
    const restMs = mayHold ? pollMs - (performance.now() - startMs) : 0;
    const delayMs = failure === undefined ? Math.max(0, restMs) : Math.max(pollMs, failure.retryAfterMs ?? 0);
    mayHold = true;
    if (performance.now() + delayMs > endMs) {
      const has = last?.confirmations ?? 0;
      const missing = final ? 'is not final yet' : `has ${has} of ${confirmations} confirmations`;
      const state = has > 0 ? missing : 'is in no block yet';
      const detail = `entry ${id} ${state}${reason === undefined ? '' : `: ${reason}`}`;
      throw new MinichainError({ code: 'not-confirmed', detail, cause: failure });
    }
    if (delayMs > 0) await pause(delayMs, signal);
  }
}

function isConfirmed(status: TransactionStatus): status is Confirmed {
  return status.status === 'confirmed';
}
