import { Injectable } from '@nestjs/common';
import { taskQueue, type TaskQueue } from '../../../../common/task-queue.js';
import type { Hash } from '../../../../consensus/codec.js';
import { Turns } from '../../../base/common/time/turns.js';
import type { Peer } from '../peer.js';

/**
 * A block up to this size (at most about 2,700 transactions) is verified immediately, unless the same peer has blocks
 * queued.
 */
const SMALL_BYTES = 32 * 1024;
/**
 * Maximum total size of the blocks from one peer that are waiting to be verified. Honest peers announce only a few at a
 * time.
 */
const MAX_WAITING_BYTES = 16 * 1024 * 1024;
/** A queue lets the event loop run after this many blocks, because thousands of small ones may wait behind a slow one. */
export const MAX_BLOCKS_AT_ONCE = 16;

interface Queue {
  /** Blocks that have entered the queue since it was last empty. */
  entered: number;
  waitingBytes: number;
  readonly tasks: TaskQueue;
}

/**
 * Orders the processing of announced blocks. Each peer's blocks are processed in order of arrival, and a block that
 * several peers announce is verified only once.
 */
@Injectable()
export class BlockOrder {
  readonly #queues = new Map<Peer, Queue>();
  readonly #inProgress = new Map<Hash, Promise<unknown>>();

  constructor(private readonly turns: Turns) {}

  /** Reports whether a block of this size from the peer may be verified immediately. */
  isFree(peer: Peer, bytes: number): boolean {
    return bytes <= SMALL_BYTES && !this.#queues.has(peer);
  }

  /** Reports whether a block of this size would overflow the peer's queue. */
  isFull(peer: Peer, bytes: number): boolean {
    const waitingBytes = this.#queues.get(peer)?.waitingBytes ?? 0;
    return waitingBytes > 0 && waitingBytes + bytes > MAX_WAITING_BYTES;
  }

  isInProgress(hash: Hash): boolean {
    return this.#inProgress.has(hash);
  }

  /**
   * Runs `work` after the peer's earlier blocks have been processed. Blocks from other peers are not delayed.
   * @throws whatever `work` throws.
   */
  async afterEarlier<T>(peer: Peer, bytes: number, work: () => Promise<T>): Promise<T> {
    const queue = this.#queues.get(peer) ?? { entered: 0, waitingBytes: 0, tasks: taskQueue() };
    this.#queues.set(peer, queue);
    queue.waitingBytes += bytes;
    queue.entered += 1;
    const place = queue.entered;
    try {
      return await queue.tasks.run(place % MAX_BLOCKS_AT_ONCE === 0 ? () => this.turns.next().then(work) : work);
    } finally {
      queue.waitingBytes -= bytes;
      if (place === queue.entered) this.#queues.delete(peer);
    }
  }

  /**
   * Runs `work` for a block. If the same block or its parent is already being processed because another peer sent it,
   * waits for that to finish first.
   * @throws whatever `work` throws.
   */
  async once<T>(hash: Hash, parent: Hash, work: () => Promise<T>): Promise<T> {
    const others = [hash, parent].flatMap((other) => this.#inProgress.get(other) ?? []);
    const done = Promise.all(others).then(work);
    const finished = done.catch(() => {});
    this.#inProgress.set(hash, finished);
    try {
      return await done;
    } finally {
      if (this.#inProgress.get(hash) === finished) this.#inProgress.delete(hash);
    }
  }
}
