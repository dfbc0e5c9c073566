import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import * as batches from '../../page/streams/batches.js';
import { until } from './until.js';

const LATE_MS = 10_000;
const tab = { hidden: false };
const onLate = vi.fn<() => void>();
let ended: AbortController;

beforeEach(() => {
  vi.useFakeTimers();
  vi.stubGlobal('document', tab);
  onLate.mockClear();
  ended = new AbortController();
});
afterEach(() => {
  ended.abort();
  vi.restoreAllMocks();
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

it('does not count the time during which the tab is hidden', async () => {
  tab.hidden = true;
  void until(() => false, ended.signal, LATE_MS, onLate);
  await vi.advanceTimersByTimeAsync(5 * LATE_MS);
  tab.hidden = false;
  await vi.advanceTimersByTimeAsync(LATE_MS / 2);
  expect(onLate).not.toHaveBeenCalled();

  await vi.advanceTimersByTimeAsync(LATE_MS);
  expect(onLate).toHaveBeenCalled();
});

it('is not late if the browser has delayed a poll until the tab is shown', async () => {
  tab.hidden = true;
  void until(() => false, ended.signal, LATE_MS, onLate);
  await vi.advanceTimersByTimeAsync(0);
  vi.spyOn(performance, 'now').mockReturnValue(performance.now() + 5 * LATE_MS);
  tab.hidden = false;
  // The real `catchUp` would leave the fake time behind for other files in this worker.
  vi.spyOn(batches, 'isCatchingUp').mockReturnValue(true);
  await vi.advanceTimersToNextTimerAsync();
  expect(onLate).not.toHaveBeenCalled();
});
