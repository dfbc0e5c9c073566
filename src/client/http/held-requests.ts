import { MinichainError } from '../minichain-error.js';

/** How long to poll a node that holds too many requests, if it names no delay. */
const FULL_NODE_MS = 1_000;

/** The query parameters that make a node delay its response. */
export type WaitQuery = {
  /** A number of confirmations, or `final`. */
  readonly wait?: number | 'final' | undefined;
  /** Longest wait, after which the node responds with the present state. */
  readonly timeoutMs?: number | undefined;
};

/**
 * Sends requests that the node holds open until an entry is ready (long polling). Remembers if the node holds too
 * many already.
 */
export class HeldRequests {
  #pollUntilMs = 0;

  /** @param nodeCount the number of nodes among which the time for one request is divided. */
  constructor(private readonly nodeCount: number) {}

  /**
   * Returns how long a node may hold a request.
   * @param requestMs the time limit for the whole request. Each node gets an equal part, to leave time for failover.
   * Half of that part is for waiting, and half for the response.
   */
  holdMs(requestMs: number): number {
    return Math.floor(requestMs / this.nodeCount / 2);
  }

  /**
   * Sends one request that the node may hold.
   * @param send receives the time for which the node may hold the request.
   * @param throwsIfFull whether to throw `too-many-waiting`, for a caller that would otherwise send many requests.
   * @returns undefined if the node has too many waiting requests. The request then had no effect.
   */
  async attempt<T>(
    requestMs: number,
    send: (holdMs: number) => Promise<T>,
    { throwsIfFull = false } = {},
  ): Promise<T | undefined> {
    if (performance.now() < this.#pollUntilMs) return undefined;
    try {
      return await send(this.holdMs(requestMs));
    } catch (error) {
      if (!(error instanceof MinichainError)) throw error;
      if (throwsIfFull || error.code !== 'too-many-waiting') throw error;
      this.#pollUntilMs = performance.now() + (error.retryAfterMs ?? FULL_NODE_MS);
      return undefined;
    }
  }
}
