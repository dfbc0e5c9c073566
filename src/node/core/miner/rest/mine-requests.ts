import { taskQueue, type TaskQueue } from '../../../../common/task-queue.js';
import type { BlockNode } from '../../../../consensus/block-tree.js';
import { BoundedMap } from '../../../base/common/limits/bounded-map.js';
import type { Clock } from '../../../base/common/time/clock.js';

/** Number of request ids to remember, far more than can wait at a time. */
const MAX_REMEMBERED = 256;

interface MineInput {
  readonly blocks: number;
  /** Maximum time until the response, which then contains the blocks mined so far. */
  readonly waitMs?: number | undefined;
  /**
   * Idempotency key chosen by the caller. A request with the same key continues the earlier request, and its response
   * includes the blocks that were already mined.
   */
  readonly requestId?: string | undefined;
  /** The key, in hex, that the blocks pay. */
  readonly to?: string | undefined;
}

interface Remembered {
  readonly mined: BlockNode[];
  /**
   * Aborts the latest attempt. This happens when the request is repeated, because the caller is then no longer waiting
   * for that attempt's response.
   */
  stop: AbortController;
  readonly attempts: TaskQueue;
}

type Mine = (blocks: number, signal: AbortSignal, found: BlockNode[], to: Buffer | undefined) => Promise<BlockNode[]>;

/**
 * Makes mining requests resumable. Callers cannot wait indefinitely, because fetch and proxies close idle connections,
 * so they poll. Repeating a request whose response was lost does not mine its blocks twice.
 */
export class MineRequests {
  /** Requests by id, with the most recently used last. */
  readonly #remembered = new BoundedMap<string, Remembered>(MAX_REMEMBERED);

  constructor(
    private readonly mine: Mine,
    private readonly clock: Clock,
  ) {}

  /**
   * @param disconnected a signal that is aborted when the caller closes the connection.
   * @throws the same errors as MinerService.mine.
   */
  async run({ blocks, waitMs, requestId, to }: MineInput, disconnected: AbortSignal): Promise<readonly BlockNode[]> {
    const request = this.#remember(requestId);
    request.stop.abort();
    const payee = to === undefined ? undefined : Buffer.from(to, 'hex');
    const stop = new AbortController();
    request.stop = stop;
    await request.attempts.run(async () => {
      const timer = waitMs === undefined ? undefined : this.clock.after(waitMs, () => stop.abort());
      try {
        if (request.mined.length < blocks) {
          await this.mine(blocks, AbortSignal.any([disconnected, stop.signal]), request.mined, payee);
        }
      } finally {
        timer?.cancel();
      }
    });
    return request.mined;
  }

  #remember(id: string | undefined): Remembered {
    const known = id === undefined ? undefined : this.#remembered.get(id);
    const request = known ?? { mined: [], stop: new AbortController(), attempts: taskQueue() };
    if (id !== undefined) this.#remembered.set(id, request);
    return request;
  }
}
