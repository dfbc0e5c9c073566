import type { MinichainClient } from '../../../client/minichain-client.js';
import { MinichainError } from '../../../client/minichain-error.js';
import type { NoBlocks } from '../../../client/entries/no-blocks.js';
import { reasonOf } from '../../../cli/kit/ask/node-client.js';
import { printable } from '../../../cli/kit/output/format.js';
import { REQUEST_MS, type Destination } from './batch-poster.js';
import { keepTrying } from './keep-trying.js';
import type { LineEntry } from './line-entries.js';
import type { LineReport } from './line-report.js';

export type Goal = 'stored' | 'confirmed' | 'final';

/** Repeating a request is safe, because the entries already have their ids. */
export class PublicLog implements Destination<LineEntry> {
  constructor(
    private readonly api: MinichainClient,
    private readonly goal: Goal,
    private readonly report: LineReport,
    private readonly signal: AbortSignal,
  ) {}

  requestFor(batch: readonly LineEntry[]): () => Promise<void> {
    return async () => {
      const input = { body: { data: batch.map(({ body }) => body) } };
      const { body } = await this.api.ask('POST /blocks', input, { signal: this.signal, timeoutMs: REQUEST_MS });
      if (!('ids' in body) || batch.some(({ id }, index) => body.ids[index] !== id)) {
        throw new MinichainError({
          code: 'other-id',
          detail: 'the node acknowledged different entries from those that were sent',
        });
      }
    };
  }

  async afterStored(batch: readonly LineEntry[]): Promise<void> {
    if (this.goal === 'stored') return;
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
