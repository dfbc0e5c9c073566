import type { HistoryQuery } from '../../consensus/history/query.js';
import type { HistoryPage } from '../../../client/answers.js';
import type { Http } from '../../../client/http/http.js';
import type { JoinedRow } from './joiner.js';
import { MinichainError, noMembers } from '../../../client/minichain-error.js';
import { pause, pollDelay, retry, type RetryOptions } from '../../../client/http/retry.js';
import { queryText } from '../../../client/routes.js';

const MAX_BACK_OFF_MS = 1_000;
/** How long to retry a node that has stopped responding, unless `follow` is set. */
const OUTAGE_MS = 30_000;
/** The cursor before the first entry, in either order. */
export const START_CURSOR = 'start';

export interface HistoryOptions {
  /** Which entries come first; `oldest` by default. `newest` cannot be combined with `follow`. */
  readonly order?: 'oldest' | 'newest' | undefined;
  /** Continue after the item with this `cursor`. */
  readonly after?: string | undefined;
  /** Wait for new entries at the end of the history. */
  readonly follow?: boolean | undefined;
  /** Yield only final entries. With `follow`, wait for the others to become final. */
  readonly final?: boolean | undefined;
  /** Entries per request: 100 by default, at most 1,000. */
  readonly pageSize?: number | undefined;
  /** Aborting this signal ends the iteration without an error. */
  readonly signal?: AbortSignal | undefined;
  /** Called before a request is repeated. The error's code is `history-indexing` while the node builds its index. */
  readonly onRetry?: ((error: MinichainError) => void) | undefined;
  /** Called and awaited once the entries of a page have been consumed, for example to commit them. */
  readonly afterPage?: (() => unknown) | undefined;
}

export interface HistoryItemEntry {
  readonly type: 'entry';
  readonly entry: JoinedRow;
  readonly cursor: string;
}

/** A reorganisation undid the entries of all blocks above `height`. Entries that the new branch contains are yielded again. */
export interface HistoryItemUndone {
  readonly type: 'undone';
  readonly height: number;
  readonly cursor: string;
}

export type HistoryItem = HistoryItemEntry | HistoryItemUndone;

type Node = Pick<Http, 'json' | 'url'>;

/**
 * The entries that match a query, read page by page.
 * @throws MinichainError `no-members` for `final` in a network without members, the node's
 *   refusal, or the failure of the first request. Later failures are retried for 30 s, and without limit when following.
 */
export async function* readHistory(
  node: Node,
  query: HistoryQuery,
  options: HistoryOptions,
): AsyncGenerator<HistoryItem, void, void> {
  const { follow = false, final = false, signal } = options;
  const isBackwards = options.order === 'newest';
  if (isBackwards && follow) {
    throw new MinichainError({
      code: 'bad-query',
      detail: 'a history can be followed only oldest first: leave out `order` or `follow`',
    });
  }
  const reader = new PageReader(node, query, options);
  let cursor = options.after ?? START_CURSOR;
  // The height of the last entry that the caller has received. A reorganisation is reported only if it undoes blocks at
  // or below this height. If the caller passed `after`, the height is unknown because cursors are opaque, so assume
  // that any reorganisation affects the caller.
  let yieldedHeight = cursor === START_CURSOR ? 0 : Infinity;
  let idlePolls = 0;
  try {
    if (final) await checkHasMembers(node, signal);
    for (;;) {
      const page = await reader.read(cursor === START_CURSOR ? undefined : cursor);
      if ('type' in page) {
        // Going backwards, everything read so far was undone, and the new branch has not been read.
        cursor = isBackwards ? START_CURSOR : page.cursor;
        if (page.height < yieldedHeight) yield { ...page, cursor };
        yieldedHeight = Math.min(yieldedHeight, page.height);
        continue;
      }
      const heldAt = final && !isBackwards ? page.entries.findIndex((entry) => entry.final !== true) : -1;
      for (const entry of heldAt < 0 ? page.entries : page.entries.slice(0, heldAt)) {
        signal?.throwIfAborted();
        if (final && entry.final !== true) continue;
        cursor = entry.cursor;
        yieldedHeight = entry.height;
        idlePolls = 0;
        yield { type: 'entry', entry, cursor };
      }
      await options.afterPage?.();
      if (heldAt < 0) cursor = page.next ?? page.cursor ?? cursor;
      if (heldAt < 0 && page.next !== null) continue;
      if (!follow) return;
      await pause(pollDelay(idlePolls++), signal);
    }
  } catch (error) {
    if (!signal?.aborted) throw error;
  }
}

export function historyPath(
  { key, authors, since, until }: HistoryQuery,
  after?: string,
  limit?: number,
  order?: HistoryOptions['order'],
): string {
  return `/history${queryText({ key, since, until, after, limit, order: order === 'oldest' ? undefined : order, author: authors })}`;
}

async function checkHasMembers(node: Node, signal: AbortSignal | undefined): Promise<void> {
  const { body } = await node.json<{ readonly final?: unknown }>('GET', '/status', undefined, { signal });
  if (!body.final) throw noMembers();
}

class PageReader {
  #hasResponded = false;

  constructor(
    private readonly node: Node,
    private readonly query: HistoryQuery,
    private readonly options: HistoryOptions,
  ) {}

  async read(cursor: string | undefined): Promise<HistoryPage | HistoryItemUndone> {
    const { follow = false, signal, onRetry } = this.options;
    let failingSinceMs: number | undefined;
    const shouldRetry = ({ code, isTransient }: MinichainError): boolean => {
      if (!isTransient) return false;
      if (code === 'history-indexing') {
        this.#hasResponded = true;
        failingSinceMs = undefined;
        return true;
      }
      failingSinceMs ??= performance.now();
      return this.#hasResponded && (follow || performance.now() - failingSinceMs <= OUTAGE_MS);
    };
    const options: RetryOptions = { timeoutMs: Infinity, signal, onRetry: (error) => onRetry?.(error) };
    const page = await retry(() => this.#request(cursor), options, { shouldRetry, maxBackOffMs: MAX_BACK_OFF_MS });
    this.#hasResponded = true;
    return page;
  }

  async #request(cursor: string | undefined): Promise<HistoryPage | HistoryItemUndone> {
    const { pageSize, order, signal } = this.options;
    const path = historyPath(this.query, cursor, pageSize, order);
    try {
      return (await this.node.json<HistoryPage>('GET', path, undefined, { signal })).body;
    } catch (error) {
      if (!(error instanceof MinichainError)) throw error;
      const { forkHeight, resume } = error.problem;
      if (error.code !== 'cursor-undone' || typeof forkHeight !== 'number' || typeof resume !== 'string') throw error;
      return { type: 'undone', height: forkHeight, cursor: resume };
    }
  }
}
