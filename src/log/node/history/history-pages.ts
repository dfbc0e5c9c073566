import { Inject, Injectable } from '@nestjs/common';
import type { Position } from '../../consensus/history/line.js';
import type { HistoryQuery } from '../../consensus/history/query.js';
import { ChainService } from '../../../node/core/chain/chain.service.js';
import type { Clock } from '../../../node/base/common/time/clock.js';
import { HttpProblem } from '../../../node/base/common/http/http-problem.js';
import { CLOCK } from '../../../node/base/common/injection-keys.js';
import { Slice } from '../../../node/base/common/time/turns.js';
import { longAnswerTurns } from '../../../node/base/common/http/long-answer-turns.js';
import { activeAncestor } from '../../../node/core/chain/rest/active-ancestor.js';
import { cursorAfterBlock, writeCursor, type Cursor } from './cursor.js';
import { HistoryIndex } from './history-index.js';
import { HistoryQueries, RangeUndoneError } from './history-queries.js';
import type { HistoryPage, HistoryRow } from './history-schemas.js';

/**
 * A page ends after examining this many positions, matching or not. The limit exceeds the number of transactions in a
 * block, so that each page makes progress.
 */
const MAX_STEPS = 25_000;
/** A page also ends once its texts have this many characters. */
const MAX_CHARS = 2 * 1024 * 1024;
/** How long a request waits for the index to reach the tip. */
const CATCH_UP_TIMEOUT_MS = 2_000;
const RETRY_AFTER_SECONDS = 1;

export interface PageRequest {
  readonly query: HistoryQuery;
  readonly after?: Cursor | undefined;
  readonly order?: 'oldest' | 'newest' | undefined;
  readonly limit: number;
}

/** Splits histories into the pages of GET /history. */
@Injectable()
export class HistoryPages {
  constructor(
    private readonly chain: ChainService,
    private readonly index: HistoryIndex,
    private readonly queries: HistoryQueries,
    @Inject(CLOCK) private readonly clock: Clock,
  ) {}

  /** @throws HttpProblem, BlockDamagedError */
  async page(request: PageRequest, caller?: AbortSignal): Promise<HistoryPage> {
    for (;;) {
      await this.#awaitIndex();
      try {
        return await this.#read(request, caller);
      } catch (error) {
        if (!(error instanceof RangeUndoneError)) throw error;
      }
    }
  }

  /** Waits until the index has every entry that is confirmed now. */
  async #awaitIndex(): Promise<void> {
    const { chain, index } = this;
    const { height } = chain.tip;
    const isReady = (): boolean => index.indexed.height >= Math.min(height, chain.tip.height);
    if (!isReady() && index.obstacle === undefined) {
      const { promise, resolve } = Promise.withResolvers<void>();
      const timer = this.clock.after(CATCH_UP_TIMEOUT_MS, resolve);
      const unsubscribe = index.events.on('indexed', () => {
        if (isReady()) resolve();
      });
      await promise;
      timer.cancel();
      unsubscribe();
    }
    if (!isReady()) throw index.obstacle ?? stillIndexing(index.indexed.height, chain.tip.height);
  }

  async #read({ query, after, order, limit }: PageRequest, caller?: AbortSignal): Promise<HistoryPage> {
    const start = after && this.#positionOf(after);
    const top = this.index.indexed;
    const entries: HistoryRow[] = [];
    const slice = new Slice();
    let next: string | null = null;
    let examined: Cursor | undefined;
    let steps = 0;
    let chars = 0;
    const isBackwards = order === 'newest';
    const isAhead = after !== undefined && start !== undefined && start.height > top.height;
    if (isBackwards && isAhead) throw stillIndexing(top.height, this.chain.tip.height);
    const search = isBackwards
      ? this.queries.search(query, { before: start }, -1)
      : this.queries.search(query, { after: start });
    for (const { position, entry } of search) {
      const isFull = entry !== undefined && (entries.length >= limit || chars >= MAX_CHARS);
      if (examined !== undefined && (isFull || ++steps >= MAX_STEPS)) {
        next = writeCursor(examined);
        break;
      }
      const block = this.chain.nodeAt(position.height)!;
      examined = { block: block.hash, index: position.index };
      if (entry !== undefined) {
        entries.push({ ...entry, block: block.hash, final: this.chain.isFinal(block), cursor: writeCursor(examined) });
        chars += entry.data.length;
      }
      if (!slice.isOver) continue;
      await longAnswerTurns.next(caller);
      slice.restart();
    }
    // A cursor that came from another node can be ahead of this node's index. In that case, return it unchanged so that
    // the client's position does not move backwards.
    const end = isAhead ? writeCursor(after) : cursorAfterBlock(top.hash);
    const cursor = isBackwards ? end : (next ?? end);
    return { entries, next, cursor, indexedHeight: top.height, height: this.chain.tip.height };
  }

  #positionOf({ block: hash, index }: Cursor): Position {
    const block = this.chain.node(hash);
    if (block === undefined) {
      const detail = `this node does not have block ${hash} of the cursor: ask the node that issued the cursor, wait until this node has caught up, or start again without \`after\``;
      throw new HttpProblem(409, 'cursor-unknown', detail);
    }
    const fork = activeAncestor(this.chain, block);
    if (fork === block) return { height: block.height, index };
    const detail = `a reorganisation has undone block ${block.height} of the cursor: discard the entries above height ${fork.height}, and continue with \`resume\` as \`after\``;
    throw new HttpProblem(
      409,
      'cursor-undone',
      detail,
      {},
      { forkHeight: fork.height, resume: cursorAfterBlock(fork.hash) },
    );
  }
}

function stillIndexing(indexedHeight: number, height: number): HttpProblem {
  const detail = `the history index has reached block ${indexedHeight} of ${height}; try again in ${RETRY_AFTER_SECONDS} s`;
  const facts = { indexedHeight, height, retryAfterSeconds: RETRY_AFTER_SECONDS };
  return new HttpProblem(503, 'history-indexing', detail, { 'Retry-After': String(RETRY_AFTER_SECONDS) }, facts);
}
