import pino from 'pino';
import { expect, it } from 'vitest';
import { VirtualClock } from '../../../../playground/simulation/virtual-clock.js';
import { ComplaintWatch } from './complaint-watch.js';

function rig() {
  const lines: string[] = [];
  const log = pino({}, { write: (line) => void lines.push((JSON.parse(line) as { msg: string }).msg) });
  const clock = new VirtualClock();
  const watch = new ComplaintWatch(clock, log);
  const complain = (complainsFor?: string): void =>
    watch.update([{ name: 'acme', hasOverdueEntries: true, complainsFor }]);
  return { clock, complain, lines, watch };
}

it('logs a lasting complaint once, with its follower', async () => {
  const { clock, complain, lines } = rig();
  for (let minute = 0; minute < 5; minute++) {
    complain('shop');
    await clock.advance(60_000);
  }
  expect(lines).toEqual([
    "acme complains for its follower shop that entries are overdue; the proposer's role rotates if this lasts",
  ]);
});

it('followers with ever new names cannot flood the log', async () => {
  const { clock, complain, lines } = rig();
  for (let n = 0; n < 1_000; n++) complain(`shop-${n}`);
  await clock.advance(60_000);
  expect(lines.slice(3)).toEqual(['Suppressed 997 more lines about complaints from acme in the last minute']);
});

it("counts the time of a member's own complaints apart from those for followers", async () => {
  const { clock, complain, watch } = rig();
  await clock.advance(500);
  complain();
  await clock.advance(1_000);
  complain('shop');
  await clock.advance(3_000);
  watch.update([{ name: 'acme', hasOverdueEntries: false, complainsFor: undefined }]);
  await clock.advance(9_000);
  watch.update([]);
  expect([watch.timesOf('acme'), watch.of('acme')]).toEqual([{ ownMs: 1_000, followerMs: 3_000 }, undefined]);
});
