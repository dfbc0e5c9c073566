import { beforeEach, expect, it, vi } from 'vitest';
import { VirtualClock } from '../../../../test/support/virtual-clock.js';
import { BURST_GAP_MS, BURST_STRIDE, CheckpointSchedule, type LogSizes } from './checkpoint-schedule.js';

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
});

it('signs every block when blocks are far apart', async () => {
  await clock.advance(BURST_GAP_MS);
  schedule.noteFinal();
  expect(schedule.takeDueSize(log, 0)).toBe(sizeAt(log.height));
});

it('signs a block at the common stride during a burst, and the last block when the burst ends', async () => {
  schedule.noteFinal();
  expect(schedule.takeDueSize(log, 0)).toBe(sizeAt(BURST_STRIDE));
  await clock.advance(BURST_GAP_MS);
  expect(onDue).toHaveBeenCalledOnce();
  expect(schedule.takeDueSize(log, 0)).toBe(sizeAt(log.height));
});

it('signs the last block during a burst if a caller is waiting', () => {
  schedule.noteFinal();
  schedule.hurry();
  expect(schedule.takeDueSize(log, 0)).toBe(sizeAt(log.height));
});

it("cosigns another member's checkpoint only if it ends at a block boundary of this log", () => {
  schedule.noteFinal();
  schedule.noteSignature('bolt', sizeAt(BURST_STRIDE + 2));
  schedule.noteSignature('corp', sizeAt(BURST_STRIDE + 3) + 1);
  schedule.noteSignature('dyna', sizeAt(log.height + 1));
  expect(schedule.takeDueSize(log, 0)).toBe(sizeAt(BURST_STRIDE + 2));
});
