import { expect, it, vi } from 'vitest';
import { VirtualClock } from '../playground/simulation/virtual-clock.js';
import { NodeClock } from './node-clock.js';

it('runs timers only until the node has shut down', async () => {
  const source = new VirtualClock();
  const clock = new NodeClock(source);
  const task = vi.fn<() => void>();
  clock.after(10, task);
  clock.after(20, task);
  await source.advance(10);
  clock.onApplicationShutdown();
  await source.advance(10);
  expect(task).toHaveBeenCalledOnce();
});
