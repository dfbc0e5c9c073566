import type { Peer } from '../peer.js';
import type { SyncResult } from './sync-run.js';

/** Back-off after a failed sync with a peer. It doubles with each consecutive failure. */
const FIRST_RETRY_MS = 4_000;
const MAX_RETRY_MS = 64_000;
/** Timeout for a peer's headers. It doubles with each consecutive failure, up to MAX_TIMEOUT_MS. */
const FIRST_TIMEOUT_MS = 5_000;
const MAX_TIMEOUT_MS = 40_000;
/**
 * A peer's claim to a better chain is disregarded after this many failed runs, which take more than a minute. Several
 * failures are allowed because on a slow link the first headers may need several attempts.
 */
export const MAX_FAILURES = 5;

interface Attempt {
  readonly result: SyncResult;
  readonly triedAtMs: number;
  /**
   * Number of consecutive failed sync runs with the peer. Failures delay the next attempt, but we never stop trying.
   */
  readonly failures: number;
  readonly retryAtMs: number;
}

/**
 * Chooses the next peer to sync with. Every peer gets an attempt, so none can block the sync by overstating its work.
 * All times are monotonic.
 */
export class PeerChooser {
  #records = new WeakMap<Peer, Attempt>();

  isDue(peer: Peer, nowMs: number): boolean {
    return this.#retryAtMs(peer) <= nowMs;
  }

  /**
   * Returns the peer that was tried longest ago, among those whose back-off has expired. Ties go to the peer with the
   * most work.
   */
  next(peers: readonly Peer[], nowMs: number): Peer | undefined {
    const due = peers.filter((peer) => this.isDue(peer, nowMs));
    due.sort((a, b) => this.#lastAttemptMs(a) - this.#lastAttemptMs(b) || Number(b.tip.chainWork - a.tip.chainWork));
    return due[0];
  }

  /** Reports whether the peer's claim to a better chain still counts. */
  isPromising(peer: Peer): boolean {
    return this.#failures(peer) < MAX_FAILURES && this.#records.get(peer)?.result !== 'declined';
  }

  /** Returns the time until the first of `peers` is due. The list must not be empty. */
  waitMs(peers: readonly Peer[], nowMs: number): number {
    return Math.min(...peers.map((peer) => this.#retryAtMs(peer))) - nowMs;
  }

  /**
   * Returns the peer's timeout for headers. It grows with each failure to accommodate slow links. If `hasToShare` is
   * true (another run is in progress), the base timeout is returned, so that other peers do not have to wait.
   */
  timeoutMs(peer: Peer, hasToShare: boolean): number {
    const failures = this.#failures(peer);
    return hasToShare ? FIRST_TIMEOUT_MS : Math.min(MAX_TIMEOUT_MS, FIRST_TIMEOUT_MS * 2 ** failures);
  }

  /** Records the outcome of a run with the peer. */
  record(peer: Peer, result: SyncResult, nowMs: number): void {
    const failures = result === 'failed' ? this.#failures(peer) + 1 : 0;
    const waitMs = result === 'advanced' ? 0 : Math.min(MAX_RETRY_MS, FIRST_RETRY_MS * 2 ** Math.max(0, failures - 1));
    this.#records.set(peer, { result, triedAtMs: nowMs, failures, retryAtMs: nowMs + waitMs });
  }

  /** Forgets all earlier attempts, so that every peer can be tried immediately. */
  forget(): void {
    this.#records = new WeakMap();
  }

  #failures(peer: Peer): number {
    return this.#records.get(peer)?.failures ?? 0;
  }

  #retryAtMs(peer: Peer): number {
    return this.#records.get(peer)?.retryAtMs ?? -Infinity;
  }

  #lastAttemptMs(peer: Peer): number {
    return this.#records.get(peer)?.triedAtMs ?? peer.connectedAtMs;
  }
}
