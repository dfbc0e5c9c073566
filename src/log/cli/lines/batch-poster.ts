import { MinichainError } from '../../../client/minichain-error.js';
import { reasonOf } from '../../../cli/kit/ask/node-client.js';
import { neverArrived } from '../../../cli/kit/ask/submit-entry.js';
import { keepTrying } from './keep-trying.js';
import type { LineReport } from './line-report.js';

/** The most entries that a node accepts in one request. */
export const MAX_BATCH_ENTRIES = 1_000;
/** Limits the size of a batch of long lines. If a node or proxy has a lower limit, the poster splits the batch. */
export const MAX_BATCH_CHARS = 250_000;
export const REQUEST_MS = 30_000;
/**
 * Error codes after which the batch is split in half. Retrying it unchanged might never succeed, because the batch may
 * be larger than the whole mempool or quota.
 */
const CAPACITY_CODES: ReadonlySet<string> = new Set(['mempool-full', 'quota-exceeded']);
/** If a node or proxy responds with one of these statuses, it is unknown whether the entries were stored. */
const UNCERTAIN_STATUSES: ReadonlySet<number> = new Set([500, 502, 504]);

interface Numbered {
  readonly line: number;
  readonly isLastPart: boolean;
}

export interface Destination<Entry> {
  /** Returns a request that stores the batch once, however often it is repeated. */
  requestFor(batch: readonly Entry[]): () => Promise<void>;
  afterStored?(batch: readonly Entry[]): Promise<void>;
}

/** Posts entries in order, with one request in flight. */
export class BatchPoster<Entry extends Numbered> {
  #batchSize = MAX_BATCH_ENTRIES;

  constructor(
    private readonly destination: Destination<Entry>,
    private readonly report: LineReport,
    private readonly signal: AbortSignal,
  ) {}

  /** Resolves when every entry has reached the goal or was reported as skipped. */
  async post(entries: readonly Entry[]): Promise<void> {
    for (let start = 0; start < entries.length;) {
      const batch = entries.slice(start, start + this.#batchSize);
      const send = this.destination.requestFor(batch);
      const outcome = await keepTrying(() => this.#attempt(batch, send), this.report, this.signal);
      if (outcome === 'split') {
        this.#batchSize = Math.ceil(batch.length / 2);
        continue;
      }
      if (outcome === 'stored') await this.destination.afterStored?.(batch);
      start += batch.length;
      this.#batchSize = Math.min(MAX_BATCH_ENTRIES, Math.ceil(this.#batchSize * 1.25));
    }
  }

  async #attempt(batch: readonly Entry[], send: () => Promise<void>): Promise<'stored' | 'split' | 'skipped'> {
    this.signal.throwIfAborted();
    const lastLine = batch.at(-1)!.line;
    try {
      await send();
      for (const { line, isLastPart } of batch) this.report.markPosted(line, isLastPart);
      return 'stored';
    } catch (error) {
      if (mayBeStored(error)) this.report.markInDoubt(lastLine);
      if (!(error instanceof MinichainError)) throw error;
      if (batch.length > 1 && (error.status === 413 || CAPACITY_CODES.has(error.code))) return 'split';
      if (error.status !== 413) throw error;
      this.report.markRefused(lastLine, reasonOf(error));
      return 'skipped';
    }
  }
}

function mayBeStored(error: unknown): boolean {
  if (!(error instanceof MinichainError)) return true;
  if (error.status !== undefined) return UNCERTAIN_STATUSES.has(error.status);
  return error.code !== 'unreachable' || !neverArrived(error.cause);
}
