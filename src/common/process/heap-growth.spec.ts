import { performance } from 'node:perf_hooks';
import { getHeapStatistics, setFlagsFromString, type HeapInfo } from 'node:v8';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { growHeapUnderLoad, limitHeapGrowth } from './heap-growth.js';

vi.mock('node:v8');

const { execArgv } = process;

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout'] }));
afterEach(() => {
  process.execArgv = execArgv;
  vi.useRealTimers();
  vi.restoreAllMocks();
  vi.resetAllMocks();
});

function passSecond(utilization: number, heapMiB: number): void {
  vi.spyOn(performance, 'eventLoopUtilization').mockReturnValue({ idle: 0, active: 0, utilization });
  vi.mocked(getHeapStatistics).mockReturnValue({ used_heap_size: heapMiB * 2 ** 20 } as HeapInfo);
  vi.advanceTimersByTime(1_000);
}

it.each([
  ['an idle process', 0.05, 40, 30],
  ['a busy process', 0.6, 40, 150],
  ['a busy process', 0.6, 100, 60],
  ['a busy process', 0.6, 200, 30],
])('%s (utilization %d) lets a heap of %i MiB grow by %i percent', (_, utilization, heapMiB, percent) => {
  growHeapUnderLoad();
  passSecond(1, 50);
  passSecond(utilization, heapMiB);
  expect(setFlagsFromString).toHaveBeenLastCalledWith(`--heap-growing-percent=${percent}`);
});

it.each(['--heap-growing-percent=70', '--heap_growing_percent=70'])("keeps the user's %s", (flag) => {
  process.execArgv = [flag];
  limitHeapGrowth();
  growHeapUnderLoad();
  passSecond(1, 40);
  expect(setFlagsFromString).not.toHaveBeenCalled();
});
