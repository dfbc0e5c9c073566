import { setImmediate } from 'node:timers/promises';
import { expect, it, vi } from 'vitest';
import { taskQueue } from './task-queue.js';

it('starts a task only when the one before it has ended, and returns the result of each', async () => {
  const queue = taskQueue();
  const first = Promise.withResolvers<string>();
  const second = vi.fn<() => string>(() => 'second');
  const results = Promise.all([queue.run(() => first.promise), queue.run(second)]);
  await setImmediate();
  expect(second).not.toHaveBeenCalled();
  first.resolve('first');
  expect(await results).toEqual(['first', 'second']);
});

it('reports a failure only to the caller of that task', async () => {
  const queue = taskQueue();
  const rejected = queue.run(() => Promise.reject(new Error('rejected')));
  const thrown = queue.run(() => {
    throw new Error('thrown');
  });
  await queue.drained();
  await expect(rejected).rejects.toThrow('rejected');
  await expect(thrown).rejects.toThrow('thrown');
  expect(await queue.run(() => 'next')).toBe('next');
});

it('is drained when the tasks so far have ended, whatever is added later', async () => {
  const queue = taskQueue();
  let hasEnded = false;
  void queue.run(() => setImmediate().then(() => (hasEnded = true)));
  const drained = queue.drained();
  void queue.run(() => new Promise(() => {}));
  await drained;
  expect(hasEnded).toBe(true);
});
