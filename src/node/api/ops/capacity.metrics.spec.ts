import { statfsSync, type StatsFs } from 'node:fs';
import { expect, it, vi } from 'vitest';
import { readDiskSpace } from './capacity.metrics.js';

vi.mock('node:fs', { spy: true });

it.each([
  ['the fragment size', { bsize: 1_048_576, frsize: 4_096 }],
  ['the block size if Node.js reports no fragment size', { bsize: 4_096 }],
])('measures disk space in units of %s', (_, sizes) => {
  vi.mocked(statfsSync).mockReturnValueOnce({ blocks: 10, bavail: 2, ...sizes } as StatsFs);
  expect(readDiskSpace('data')).toEqual({ sizeBytes: 40_960, freeBytes: 8_192 });
});
