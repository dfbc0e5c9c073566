export interface TaskQueue {
  /** Runs `task` after all earlier tasks have ended. A failure reaches only the returned promise. */
  readonly run: <T>(task: () => T | Promise<T>) => Promise<T>;
  /** Resolves when the tasks that are in the queue now have ended. Never rejects. */
  readonly drained: () => Promise<unknown>;
}

export function taskQueue(): TaskQueue {
  let last: Promise<unknown> = Promise.resolve();
  return {
    run: (task) => {
      const result = last.then(task);
      // The queue must not keep a result in memory, because it may be large.
      last = result.then(ignore, ignore);
      return result;
    },
    drained: () => last,
  };
}

function ignore(): void {}
