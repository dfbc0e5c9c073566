import perfHooks from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { startRestApp, type RestApp } from '../../../../test/support/rest-app.js';

const STALL_MS = 600;

let rest: RestApp;
beforeAll(async () => {
  rest = await startRestApp();
});
afterAll(() => rest.close());

async function stalled(): Promise<number> {
  const { text } = await rest.get('/metrics');
  return Number(/^minichain_event_loop_stalled_seconds_total\{.*\} (\S+)$/m.exec(text)![1]);
}

function block(): void {
  const endMs = performance.now() + STALL_MS;
  while (performance.now() < endMs);
}

it('counts the full duration of long stalls, even if short iterations outnumber them', async () => {
  const before = await stalled();
  for (let stall = 0; stall < 3; stall++) {
    // Without the pause, the next stall would begin before the monitor noticed the end of this one.
    await sleep(1).then(block);
  }
  // Each stall may be slightly undercounted.
  const minSeconds = (3 * (STALL_MS - 100)) / 1000;
  expect((await stalled()) - before).toBeGreaterThanOrEqual(minSeconds);
});

it('a second node in the process shares the metrics and starts no monitor that would outlive it', async () => {
  const monitor = vi.spyOn(perfHooks, 'monitorEventLoopDelay');
  onTestFinished(() => monitor.mockRestore());
  const second = await startRestApp({ MINICHAIN_NODE_NODE_ID: 'second' });
  onTestFinished(() => second.close());
  expect(monitor).not.toHaveBeenCalled();
  expect((await second.get('/metrics')).text).toContain('nodejs_eventloop_lag_p99_seconds{node="second"}');
  expect((await rest.get('/metrics')).text).toContain('nodejs_eventloop_lag_p99_seconds{node="rest"}');
});
