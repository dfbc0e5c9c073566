import { setTimeout as sleep } from 'node:timers/promises';
import type { FeedEvent, Forks, Peers, Status } from '../../client/answers.js';
import type { Answer, NodeClient } from '../kit/ask/node-client.js';
import { downReason } from './down-reason.js';
import { followEvents } from './event-stream.js';

/**
 * Number of heights below the tip to request. The response stays small, because GET /forks collapses ranges without
 * forks.
 */
const TREE_HEIGHTS = 1_000;
/**
 * Interval between polls of the status and the peers. Polling is needed because latencies and hash rates change without
 * an event.
 */
const FIGURES_EVERY_MS = 5_000;
/** Minimum pause between two polls, however many events arrive. */
const FIGURES_PAUSE_MS = 1_000;
/** A node that takes longer to respond is considered hung. */
const FIGURES_TIMEOUT_MS = 4_000;

export interface Figures {
  readonly status: Status;
  readonly peers: Peers;
}

interface FeedListener {
  /** Delivers the node's complete state, which replaces any earlier state. */
  snapshot(figures: Figures, forks: Forks): void;
  event(event: FeedEvent, id: string): void;
  figures(figures: Figures): void;
  /**
   * Delivers blocks that were added by a sync. A sync emits no block events, so these blocks are fetched separately.
   */
  forks(forks: Forks): void;
  /** Called when the node does not respond. Retrying continues. */
  lost(reason: string): void;
  /** Called when the node responds again and no events were missed. */
  found(): void;
}

/**
 * Follows one node: opens its event stream, fetches a snapshot, and then applies the events that arrived in the
 * meantime. An event may repeat something that the snapshot already contains.
 */
export class NodeFeed {
  /** Events that arrived before the snapshot. Undefined once the snapshot has arrived. */
  #early: { readonly event: FeedEvent; readonly id: string }[] | undefined = [];
  #round = 0;
  /** The tip that the latest event reported. */
  #tip: Forks['tip'] | undefined;
  #figures: 'idle' | 'polling' | 'again' = 'idle';

  constructor(
    private readonly client: NodeClient,
    private readonly listener: FeedListener,
  ) {}

  /** @throws CliError if the node refuses the token. */
  async run(stopped: AbortSignal): Promise<void> {
    const ended = new AbortController();
    const signal = AbortSignal.any([stopped, ended.signal]);
    const stream = followEvents(
      this.client,
      {
        opened: () => {
          if (this.#early === undefined) this.listener.found();
          else void this.#fetch(signal);
        },
        event: (event, id) => this.#receive(event, id, signal),
        lost: (reason) => this.listener.lost(reason),
      },
      signal,
    );
    await Promise.all([stream, this.#pollPeriodically(signal)]).finally(() => ended.abort());
  }

  #receive(event: FeedEvent, id: string, signal: AbortSignal): void {
    if (event.type === 'reset') {
      this.#early = [];
      void this.#fetch(signal);
      return;
    }
    if (this.#early !== undefined) {
      this.#early.push({ event, id });
      return;
    }
    this.#apply(event, id, signal);
  }

  #apply(event: FeedEvent, id: string, signal: AbortSignal): void {
    this.listener.event(event, id);
    if (event.type === 'tip') this.#tip = event.tip;
    if (event.type === 'tip' && event.afterSync) void this.#fetchForks(event.tip.height);
    if (event.type !== 'sync') void this.#poll(signal);
  }

  async #fetch(signal: AbortSignal): Promise<void> {
    const round = ++this.#round;
    try {
      const figures = await this.#getFigures();
      const { body: forks } = await this.#getForks(figures.status.height);
      if (round !== this.#round) return;
      const early = this.#early ?? [];
      this.#early = undefined;
      this.listener.snapshot(figures, forks);
      for (const { event, id } of early) this.#apply(event, id, signal);
    } catch (error) {
      if (round !== this.#round || signal.aborted) return;
      this.listener.lost(downReason(error));
      await sleep(FIGURES_PAUSE_MS, undefined, { signal }).catch(() => undefined);
      if (round === this.#round && !signal.aborted) await this.#fetch(signal);
    }
  }

  async #fetchForks(height: number): Promise<void> {
    const answer = await this.#getForks(height).catch(() => undefined);
    if (answer !== undefined) this.listener.forks(answer.body);
  }

  async #pollPeriodically(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await sleep(FIGURES_EVERY_MS, undefined, { signal }).catch(() => undefined);
      if (this.#early === undefined && !signal.aborted) await this.#poll(signal);
    }
  }

  /**
   * Fetches the status and the peers, with one poll in flight at a time. Polls again if an event arrived in the
   * meantime.
   */
  async #poll(signal: AbortSignal): Promise<void> {
    if (this.#figures !== 'idle') {
      this.#figures = 'again';
      return;
    }
    do {
      this.#figures = 'polling';
      try {
        this.listener.figures(await this.#getFigures());
      } catch (error) {
        if (!signal.aborted) this.listener.lost(downReason(error));
      }
      await sleep(FIGURES_PAUSE_MS, undefined, { signal }).catch(() => undefined);
    } while ((this.#figures as string) === 'again' && !signal.aborted);
    this.#figures = 'idle';
  }

  async #getFigures(): Promise<Figures> {
    const before = this.#tip;
    const [status, peers] = await Promise.all([
      this.client.ask('GET /status', {}, { timeoutMs: FIGURES_TIMEOUT_MS }),
      this.client.ask('GET /peers', {}, { timeoutMs: FIGURES_TIMEOUT_MS }),
    ]);
    // A tip event may overtake the response, whose older tip must not replace it.
    const newer = this.#tip === before ? undefined : this.#tip;
    return { status: { ...status.body, ...(newer && { tip: newer.hash, height: newer.height }) }, peers: peers.body };
  }

  #getForks(height: number): Promise<Answer<Forks>> {
    return this.client.ask('GET /forks', { query: { from: Math.max(0, height - TREE_HEIGHTS + 1) } });
  }
}
