import { createHash } from 'node:crypto';
import { Inject, Injectable } from '@nestjs/common';
import { MAX_BLOCK_TRANSACTIONS } from '../../../../consensus/block.js';
import { historyLine, type HistoryEntry, type Position } from '../../../consensus/history/line.js';
import type { HistoryQuery } from '../../../consensus/history/query.js';
import type { WantedPart } from '../../../consensus/history/statement.js';
import type { Clock } from '../../../../node/base/common/time/clock.js';
import type { Service } from '../../../../node/base/common/lifecycle.js';
import { HttpProblem } from '../../../../node/base/common/http/http-problem.js';
import { CLOCK } from '../../../../node/base/common/injection-keys.js';
import { Turns } from '../../../../node/base/common/time/turns.js';
import { HistoryQueries, type HistoryRange } from '../../history/history-queries.js';
import { MAX_HISTORY_ENTRIES, MAX_HISTORY_MIB } from './limits.js';

/** Maximum number of entries read in one event-loop iteration. The index may request a pause earlier. */
const STEP_ENTRIES = 64;

export interface HistoryDigest {
  readonly count: number;
  readonly sha256: string;
  /** The position of the first matching entry that did not fit, if there is one. */
  readonly next: Position | undefined;
}

interface DigestRange {
  readonly query: HistoryQuery;
  readonly part?: WantedPart | undefined;
  /** The cut-off. It must be in a final block, so that no reorganisation interrupts the search. */
  readonly before: Position;
}

interface DigestOptions {
  readonly onLine?: (line: string) => void;
  readonly caller?: AbortSignal;
}

/**
 * Returns a position after every entry in the block at `height`, for use as an exclusive bound. The position is still
 * within that block, so it does not depend on a later one.
 */
export function endOfBlock(height: number): Position {
  return { height, index: MAX_BLOCK_TRANSACTIONS + 1 };
}

/** Reads the history index in short steps, and stops reading when the node shuts down. */
@Injectable()
export class HistoryReader implements Service {
  readonly #turns: Turns;
  readonly #stop = new AbortController();

  constructor(
    @Inject(CLOCK) clock: Clock,
    private readonly queries: HistoryQueries,
  ) {
    this.#turns = new Turns((task) => clock.after(0, task));
  }

  get stopped(): AbortSignal {
    return this.#stop.signal;
  }

  /**
   * Resolves in a later event-loop iteration.
   * @throws HttpProblem if the node is stopping or the caller has disconnected.
   */
  async pause(caller?: AbortSignal): Promise<void> {
    await this.#turns.next(caller);
    this.stopped.throwIfAborted();
  }

  async *entries(query: HistoryQuery, range: HistoryRange, caller?: AbortSignal): AsyncGenerator<HistoryEntry> {
    let read = 0;
    for (const entry of this.queries.entries(query, range)) {
      if (entry !== undefined) yield entry;
      if (entry === undefined || ++read % STEP_ENTRIES === 0) await this.pause(caller);
    }
  }

  /** Counts and hashes as many lines of a history as fit in one part. */
  async digest({ query, part, before }: DigestRange, { onLine, caller }: DigestOptions = {}): Promise<HistoryDigest> {
    const after = typeof part === 'object' ? { height: part.start.height, index: part.start.index - 1 } : undefined;
    const hash = createHash('sha256');
    let count = 0;
    let bytes = 0;
    for await (const entry of this.entries(query, { after, before }, caller)) {
      const line = historyLine(entry);
      bytes += Buffer.byteLength(line);
      if (count === MAX_HISTORY_ENTRIES || bytes > MAX_HISTORY_MIB * 2 ** 20) {
        return { count, sha256: hash.digest('hex'), next: { height: entry.height, index: entry.index } };
      }
      count += 1;
      hash.update(line);
      onLine?.(line);
    }
    return { count, sha256: hash.digest('hex'), next: undefined };
  }

  stop(): void {
    this.#stop.abort(new HttpProblem(503, 'shutting-down', 'this node is shutting down; ask again when it is back'));
  }
}
