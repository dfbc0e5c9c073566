import { pino } from 'pino';
import { Registry } from 'prom-client';
import { expect, it, onTestFinished, vi } from 'vitest';
import { Faults } from './faults.js';
import { systemClock } from './time/clock.js';

it('counts a fault each time, and logs it once a minute', async () => {
  const now = vi.spyOn(systemClock, 'monotonicMs');
  onTestFinished(() => now.mockRestore());
  const lines: string[] = [];
  const registry = new Registry();
  const faults = new Faults(pino({}, { write: (line) => void lines.push(line) }), registry);
  for (const [ms, message] of [
    [0, 'full'],
    [1_000, 'full'],
    [2_000, 'other'],
    [59_000, 'full'],
    [60_000, 'full'],
  ] as const) {
    now.mockReturnValue(ms);
    faults.report(new Error(message));
  }
  expect(lines.map((line) => /this node: (\w+)/.exec(line)?.[1])).toEqual(['full', 'other', 'full']);
  expect(await registry.metrics()).toContain('minichain_faults_total 5');
});
