import { expect, it } from 'vitest';
import { VirtualClock } from '../../../playground/simulation/virtual-clock.js';
import { Throttle } from './throttle.js';

it('runs the task immediately, then once per period that has requests', async () => {
  const clock = new VirtualClock();
  const startMs = clock.monotonicMs();
  const runs: number[] = [];
  const paced = new Throttle(clock, 100, () => runs.push(clock.monotonicMs() - startMs));
  paced.request();
  for (let i = 0; i < 25; i++) {
    await clock.advance(10);
    paced.request();
  }
  await clock.advance(1_000);
  expect(runs).toEqual([0, 100, 200, 300]);
  paced.request();
  expect(runs).toEqual([0, 100, 200, 300, 1_250]);
  expect(clock.pendingTimers).toBe(0);
});

it('does not run a cancelled request', async () => {
  const clock = new VirtualClock();
  let runs = 0;
  const paced = new Throttle(clock, 100, () => (runs += 1));
  paced.cancel();
  paced.request();
  paced.request();
  paced.cancel();
  await clock.advance(1_000);
  expect(runs).toBe(1);
});
