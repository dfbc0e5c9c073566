import { setImmediate } from 'node:timers';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { callerLeft } from '../../base/common/http/caller-signal.js';
import type { HttpProblem } from '../../base/common/http/http-problem.js';
import { operationOf } from '../../base/common/http/operation.js';
import { noteArrival } from '../../base/common/http/request-time.js';
import { Slice } from '../../base/common/time/turns.js';

/**
 * Starts requests in order, and only as many per event-loop iteration as fit in one time slice. Without the queue, all
 * requests that arrive together would be served before the event loop did anything else.
 */
export class RequestQueue {
  readonly #waiting: (() => void)[] = [];
  /** The time slice of the current event-loop iteration, or undefined before its first request. */
  #slice: Slice | undefined;

  /** Runs `task` as soon as a time slice has time left. */
  add(task: () => void): void {
    this.#waiting.push(task);
    // Each task gets its own setImmediate callback. The microtasks that a task creates therefore run before the next
    // task, and their time counts against the time slice.
    setImmediate(() => this.#next());
  }

  /**
   * Like `add`, for work on a request. If the caller has disconnected in the meantime, `task` receives an error and
   * should skip the work.
   */
  begin({ raw }: FastifyRequest, task: (left?: HttpProblem) => void): void {
    this.add(() => (raw.socket.destroyed ? task(callerLeft()) : task()));
  }

  #next(): void {
    if (this.#slice === undefined) {
      this.#slice = new Slice();
      setImmediate(() => (this.#slice = undefined));
    }
    if (this.#slice.isOver) setImmediate(() => this.#next());
    else this.#waiting.shift()!();
  }
}

/**
 * Makes all non-urgent requests wait in `queue`. Must be the first hook, because even rejecting a request takes time.
 */
export function queueRequests(instance: FastifyInstance, queue: RequestQueue): void {
  instance.addHook('onRequest', (request, _reply, done) => {
    noteArrival(request);
    if (operationOf(request)?.isUrgent === true) done();
    else queue.begin(request, done);
  });
}
