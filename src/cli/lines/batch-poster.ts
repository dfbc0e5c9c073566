import type { MinichainClient } from '../../client/minichain-client.js';
import { MinichainError } from '../../client/minichain-error.js';
import type { NoBlocks } from '../../client/no-blocks.js';
import { reasonOf } from '../ask/node-client.js';
import { neverArrived } from '../ask/submit-entry.js';
import { printable } from '../output/format.js';
import { keepTrying } from './keep-trying.js';
import type { LineEntry } from './line-entries.js';
import type { LineReport } from './line-report.js';

/** The most entries that a node accepts in one request. */
export const MAX_BATCH_ENTRIES = 1_000;
const REQUEST_MS = 30_000;
/**
 * Error codes after which the batch is split in half. Retrying it unchanged might never succeed, because the batch may
 * be larger than the whole mempool or quota.
 */
const CAPACITY_CODES: ReadonlySet<string> = new Set(['mempool-full', 'quota-exceeded']);
/** If a node or proxy responds with one of these statuses, it is unknown whether the entries were stored. */
const UNCERTAIN_STATUSES: ReadonlySet<number> = new Set([500, 502, 504]);

export type Goal = 'stored' | 'confirmed' | 'final';

/** Posts entries in order, with one request in flight. */
export class BatchPoster {
  #batchSize = MAX_BATCH_ENTRIES;

  constructor(
    private readonly api: MinichainClient,
    private readonly goal: Goal,
    private readonly report: LineReport,
    private readonly signal: AbortSignal,
  ) {}

  /** Resolves when every entry has reached the goal or was reported as skipped. */
  async post(entries: readonly LineEntry[]): Promise<void> {
    for (let start = 0; start < entries.length;) {
      const batch = entries.slice(start, start + this.#batchSize);
      const outcome = await keepTrying(() => this.#attempt(batch), this.report, this.signal);
      if (outcome === 'split') {
        this.#batchSize = Math.ceil(batch.length / 2);
        continue;
      }
      if (outcome === 'stored' && this.goal !== 'stored') await this.#waitFor(batch);
      start += batch.length;
      this.#batchSize = Math.min(MAX_BATCH_ENTRIES, Math.ceil(this.#batchSize * 1.25));
    }
  }

  async #attempt(batch: readonly LineEntry[]): Promise<'stored' | 'split' | 'skipped'> {
    this.signal.throwIfAborted();
    const lastLine = batch.at(-1)!.line;
    try {
      const input = { body: { data: batch.map(({ body }) => body) } };
      const { body } = await this.api.ask('POST /blocks', input, { signal: this.signal, timeoutMs: REQUEST_MS });
      if (!('ids' in body) || batch.some(({ id }, index) => body.ids[index] !== id)) {
        throw new MinichainError({
          code: 'other-id',
          detail: 'the node acknowledged different entries from those that were sent',
        });
      }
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

  async #waitFor(batch: readonly LineEntry[]): Promise<void> {
    const { api, report, signal } = this;
    let isReported = false;
    const options = {
      final: this.goal === 'final',
      timeoutMs: Infinity,
      signal,
      onNoBlocks: ({ reason }: NoBlocks): void => report.note(`${printable(reason)}; still waiting`),
      onRetry: (error: MinichainError): void => {
        if (!isReported) report.note(`${reasonOf(error)}; still waiting`);
        isReported = true;
      },
    };
    report.markAwaited(batch[0]!.line);
    const awaited = new Set(batch.map(({ id }) => id));
    for (const id of awaited) {
      const { block } = await api.waitFor(id, options);
      awaited.delete(id);
      if (awaited.size === 0) break;
      // Fetch the block, so that one request confirms all other awaited entries in it.
      const { transactions } = await keepTrying(() => api.block(block.hash, { signal }), report, signal);
      for (const transaction of transactions) awaited.delete(transaction.id);
    }
    report.markAwaited(undefined);
  }
}

function mayBeStored(error: unknown): boolean {
  if (!(error instanceof MinichainError)) return true;
  if (error.status !== undefined) return UNCERTAIN_STATUSES.has(error.status);
  return error.code !== 'unreachable' || !neverArrived(error.cause);
}
