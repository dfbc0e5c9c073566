import type { Registry } from 'prom-client';
import { tryAgainLater } from '../http/http-problem.js';
import { mirrorCounter, mirrorGauge } from '../mirror-metrics.js';

const RETRY_AFTER_SECONDS = 1;

/** Counts the requests that the node holds open. All routes share the limit, so that some connections stay free. */
export class WaitingRequests {
  #count = 0;
  #refused = 0;

  constructor(
    private readonly limit: number,
    registry: Registry,
  ) {
    const waiting = 'REST requests that wait for an entry or a proof.';
    mirrorGauge(registry, 'minichain_waiting_requests', waiting, () => this.#count);
    const refused = 'Requests that were refused because too many were waiting.';
    mirrorCounter(registry, 'minichain_waiting_requests_refused_total', refused, () => this.#refused);
  }

  get isFull(): boolean {
    return this.#count >= this.limit;
  }

  /** @throws HttpProblem 503 `too-many-waiting`, without calling `wait`. */
  async hold<T>(wait: () => Promise<T>): Promise<T> {
    if (this.isFull) {
      this.#refused += 1;
      const reason = `${this.limit} requests are waiting already (http.max_waiting_requests), so this one had no effect`;
      throw tryAgainLater(503, 'too-many-waiting', reason, RETRY_AFTER_SECONDS);
    }
    this.#count += 1;
    try {
      return await wait();
    } finally {
      this.#count -= 1;
    }
  }
}
