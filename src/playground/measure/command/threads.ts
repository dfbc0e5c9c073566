// Spreads the rows over threads. A row depends only on its task, so the number of threads changes no result.
import { on } from 'node:events';
import { Worker } from 'node:worker_threads';
import type { Action, RaceEvent } from '../../assignments/race.js';
import type { Row } from '../experiments.js';
import type { FromThread, Task, ToThread } from './thread-messages.js';

/** scripts/bundle.mjs makes this file from thread.ts. */
const ENTRY = new URL('../../../bundle/measure.js', import.meta.url);

export type Ask = (event: RaceEvent) => Promise<Action>;

export interface Listener {
  onProgress(index: number, done: number): void;
  onRow(index: number, row: Row): Promise<void>;
  /** Runs the student's program for one row, until `use` is done. */
  withStrategy(
    odds: { alpha: number; gamma: number },
    use: (ask: Ask) => Promise<Row>,
    ended: AbortSignal,
  ): Promise<Row>;
  /** Returns the error to throw for a row that has failed. */
  failureOf(index: number, error: Error): Error;
}

/**
 * Resolves when all rows are done or `stopped` aborts, and all threads have ended.
 * @throws the first error of a row, which also stops the others.
 */
export async function measureRows(
  tasks: readonly Task[],
  threads: number,
  listener: Listener,
  stopped: AbortSignal,
): Promise<void> {
  const failed = new AbortController();
  const signal = AbortSignal.any([stopped, failed.signal]);
  const queue = tasks.entries();
  const work = async (): Promise<void> => {
    await using thread = new Thread(signal);
    for (const [index, task] of queue) {
      const row = await thread.measure(index, task, listener).catch((error: Error) => {
        throw listener.failureOf(index, error);
      });
      await listener.onRow(index, row);
    }
  };
  const count = Math.min(threads, tasks.length);
  await Promise.all(Array.from({ length: count }, () => work().catch((error: unknown) => failed.abort(error))));
  if (!stopped.aborted) failed.signal.throwIfAborted();
}

class Thread implements AsyncDisposable {
  readonly #worker = new Worker(ENTRY, { name: 'measure' });
  readonly #ended = new Promise((resolve) => this.#worker.once('exit', resolve));
  readonly #messages: AsyncIterator<unknown[]>;

  constructor(private readonly signal: AbortSignal) {
    // An error that comes after the signal has no reader.
    this.#worker.on('error', () => undefined);
    this.#messages = on(this.#worker, 'message', { signal });
  }

  measure(index: number, task: Task, listener: Listener): Promise<Row> {
    const serve = async (ask?: Ask): Promise<Row> => {
      for (;;) {
        const [message] = (await this.#messages.next()).value as [FromThread];
        if (message.kind === 'row') return message.row;
        if (message.kind === 'odds') return listener.withStrategy(message, serve, this.signal);
        if (message.kind === 'progress') listener.onProgress(index, message.done);
        else this.#post(await ask!(message.event));
      }
    };
    this.#post(task);
    return serve();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#post('stop');
    await this.#ended;
  }

  #post(message: ToThread): void {
    // oxlint-disable-next-line unicorn/require-post-message-target-origin -- a thread, not a window
    this.#worker.postMessage(message);
  }
}
