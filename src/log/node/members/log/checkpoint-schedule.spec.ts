import { beforeEach, expect, it, vi } from 'vitest';
import { VirtualClock } from '../../../../playground/simulation/virtual-clock.js';
import { SIGNING_INTERVAL_MS, BURST_STRIDE, CheckpointSchedule, type LogSizes } from './checkpoint-schedule.js';

/** Each block has ten leaves. */
const sizeAt = (height: number) => 10 * (height + 1);
const logOf = (height: number): LogSizes => ({ height, sizeAt, heightOf: (index) => Math.floor(index / 10) });
const log = logOf(BURST_STRIDE + 5);
const onDue = vi.fn<() => void>();
let clock: VirtualClock;
let schedule: CheckpointSchedule;

beforeEach(() => {
  onDue.mockClear();
  clock = new VirtualClock();
  schedule = new CheckpointSchedule(clock, onDue);
  schedule.noteFinal();
  schedule.takeDueSize(logOf(1), 1, 0);
});

it('signs every block when blocks are far apart', async () => {
  await clock.advance(SIGNING_INTERVAL_MS);
  schedule.noteFinal();
  expect(schedule.takeDueSize(log, log.height, 0)).toBe(sizeAt(log.height));
});

it('signs a block at the common stride during a burst, and the last block when the burst ends', async () => {
  schedule.noteFinal();
  expect(schedule.takeDueSize(log, log.height, 0)).toBe(sizeAt(BURST_STRIDE));
  await clock.advance(SIGNING_INTERVAL_MS);
  expect(onDue).toHaveBeenCalledOnce();
  expect(schedule.takeDueSize(log, log.height, 0)).toBe(sizeAt(log.height));
});

it('signs once per interval during a burst that never ends', async () => {
  const signed: number[] = [];
  for (let height = 2; height < 12; height++) {
    await clock.advance(SIGNING_INTERVAL_MS / 4);
    schedule.noteFinal();
    if (schedule.takeDueSize(logOf(height), height, 0) > 0) signed.push(height);
  }
  expect(signed).toEqual([5, 9]);
});

it('signs the last block during a burst if a caller is waiting', () => {
  schedule.noteFinal();
  schedule.hurry();
  expect(schedule.takeDueSize(log, log.height, 0)).toBe(sizeAt(log.height));
});

it.each<[string, () => unknown]>([
  ['the burst ends', () => clock.advance(SIGNING_INTERVAL_MS)],
  ['a caller is waiting', () => schedule.hurry()],
  ['another member has signed more', () => schedule.noteSignature('bolt', sizeAt(log.height + 1))],
])('leaves the log behind during a burst, until %s', async (_, act) => {
  schedule.noteFinal();
  schedule.noteSignature('bolt', sizeAt(log.height));
  expect(schedule.isAppendDue(log, log.height + 2)).toBe(false);
  await act();
  expect(schedule.isAppendDue(log, log.height + 2)).toBe(true);
});

it('extends the log at each stride of a burst', () => {
  schedule.noteFinal();
  expect(schedule.isAppendDue(log, 2 * BURST_STRIDE - 1)).toBe(false);
  expect(schedule.isAppendDue(log, 2 * BURST_STRIDE)).toBe(true);
});

it("cosigns another member's checkpoint only if it ends at a block boundary of this log", () => {
  schedule.noteFinal();
  schedule.noteSignature('bolt', sizeAt(BURST_STRIDE + 2));
  schedule.noteSignature('corp', sizeAt(BURST_STRIDE + 3) + 1);
  schedule.noteSignature('dyna', sizeAt(log.height + 1));
  expect(schedule.takeDueSize(log, log.height, 0)).toBe(sizeAt(BURST_STRIDE + 2));
});
