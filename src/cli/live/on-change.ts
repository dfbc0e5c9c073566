import { setTimeout as sleep } from 'node:timers/promises';
import type { FeedEvent } from '../../client/answers.js';
import { NodeBusyError, type NodeClient } from '../kit/ask/node-client.js';
import { EXIT } from '../kit/exit.js';
import type { Terminal } from '../kit/output/terminal.js';
import { followEvents } from './event-stream.js';

const RETRY_MS = 1_000;

interface ChangeWatch {
  readonly client: NodeClient;
  readonly terminal: Pick<Terminal, 'stderr'>;
  readonly signal: AbortSignal;
  /** Whether an event may have changed what is shown. */
  readonly isRelevant: (event: FeedEvent) => boolean;
  /**
   * Queries the node and shows the result. It is called once at the start and then after changes. Calls never overlap:
   * if something changes during a call, another call follows.
   */
  readonly refresh: () => Promise<void>;
  /** Minimum pause between two calls of `refresh`, however many events arrive. */
  readonly pauseMs: number;
  /** Interval at which to refresh even without an event. By default only events trigger a refresh. */
  readonly everyMs?: number;
}

/**
 * Runs `refresh` after each change until `signal` is aborted. Waits while the node is down.
 * @throws CliError for errors that waiting cannot fix, such as a rejected request.
 */
export async function onChange(watch: ChangeWatch): Promise<void> {
  const { client, terminal, signal, isRelevant, refresh, pauseMs, everyMs } = watch;
  const failed = new AbortController();
  const until = AbortSignal.any([signal, failed.signal]);
  let failure: unknown;
  let reportedReason: string | undefined;
  let isDue = true;
  let wake = (): void => {};
  const changed = (): void => {
    isDue = true;
    wake();
  };
  const stream = followEvents(
    client,
    {
      opened: changed,
      event: (event) => {
        if (event.type === 'reset' || isRelevant(event)) changed();
      },
      lost: (reason) => terminal.stderr.write(`minichain: ${client.url} is not responding: ${reason}; still waiting\n`),
    },
    until,
  ).catch((error: unknown) => {
    failure = error;
    failed.abort();
  });
  until.addEventListener('abort', () => wake());
  while (!until.aborted) {
    isDue = false;
    try {
      await refresh();
      reportedReason = undefined;
    } catch (error) {
      if (!(error instanceof NodeBusyError)) {
        if (!signal.aborted) failure = error;
        failed.abort();
        break;
      }
      // The event stream's listener already reports an unreachable node. Report only error responses here, such as the
      // one for a corrupt block.
      if (error.exitCode !== EXIT.unreachable && error.reason !== reportedReason) {
        terminal.stderr.write(`minichain: ${error.reason}; still waiting\n`);
        reportedReason = error.reason;
      }
      isDue = true;
      await sleep(RETRY_MS, undefined, { signal: until }).catch(() => undefined);
    }
    await sleep(pauseMs, undefined, { signal: until }).catch(() => undefined);
    if (isDue || until.aborted) continue;
    await new Promise<void>((resolve) => {
      const timer = everyMs === undefined ? undefined : setTimeout(resolve, everyMs);
      wake = () => {
        clearTimeout(timer);
        resolve();
      };
    });
  }
  await stream;
  if (failure !== undefined) throw failure;
}
