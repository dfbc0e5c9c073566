import { expect, it, onTestFinished } from 'vitest';
import { begin, run } from '../support/cli-rig.js';
import { startRestApp } from '../support/rest-app.js';
import { waitFor } from '../support/wait.js';
import { systemClock } from '../../src/node/base/common/time/clock.js';

const HOUR_MS = 3_600_000;

it('status and submit --wait name a chain that is ahead of the clock, exactly while no block can be mined', async () => {
  const correctMs = Date.UTC(2027, 0, 1, 12);
  let nowMs = correctMs + 5 * HOUR_MS;
  const node = await startRestApp({}, { clock: { ...systemClock, nowMs: () => nowMs } });
  onTestFinished(() => node.close());
  const url = `http://127.0.0.1:${node.port}`;
  await node.post('/mine', { blocks: 3 });
  nowMs = correctMs;

  const { out } = await run(['status', '--url', url]);
  expect(out).toMatch(/mining +impossible for 3 h/);
  expect(out.replaceAll(/\s+/g, ' ')).toMatch(/no block can be mined before 2027-01-01 15:00:0\d UTC.*--data-dir/);
  const submit = begin(['submit', 'hello', '--wait', '--url', url]);
  await waitFor('submit names the clock', () => submit.err.includes('If the clock is wrong, correct it'));
  expect(submit.err).not.toContain('minichain mine');

  nowMs += (await node.get('/status')).json.chainAhead.waitSeconds * 1000 - 1;
  expect((await node.post('/mine', {})).json.code).toBe('time-too-new');
  expect((await node.get('/status')).json.chainAhead.waitSeconds).toBe(1);
  nowMs += 1;
  expect((await node.get('/status')).json).not.toHaveProperty('chainAhead');
  await node.post('/mine', {});
  expect(await submit.code).toBe(0);
});
