import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import { readMemoryUse, type MemoryUse } from './memory-limit.js';

const MACHINE_BYTES = 8_000;

function read(cgroup: string | undefined, files: Record<string, string>): MemoryUse {
  const root = temporaryDirectory();
  const write = (path: string, text: string): void => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), `${text}\n`);
  };
  if (cgroup !== undefined) write('proc/self/cgroup', cgroup);
  for (const [path, text] of Object.entries(files)) write(`sys/fs/cgroup/${path}`, text);
  return readMemoryUse(root, MACHINE_BYTES);
}

it('counts tmpfs but not the page cache in a container with cgroup v2', () => {
  const stat = 'anon 100\nfile 400\nshmem 10\nactive_file 300\ninactive_file 90\nslab_unreclaimable 2';
  expect(read('0::/', { 'memory.max': '512', 'memory.stat': stat })).toEqual({ limitBytes: 512, usedBytes: 112 });
});

it("finds a container's cgroup v1, although /proc gives the host's path", () => {
  const files = {
    'memory/memory.limit_in_bytes': '512',
    'memory/memory.stat': 'rss 90\ntotal_cache 400\ntotal_rss 100\ntotal_rss_huge 50\ntotal_shmem 10',
  };
  expect(read('5:cpu:/\n4:memory:/docker/abc\n0::/', files)).toEqual({ limitBytes: 512, usedBytes: 110 });
});

it("uses the lowest limit among the ancestors, and that cgroup's usage", () => {
  const files = {
    'a/memory.max': '512',
    'a/memory.stat': 'anon 300',
    'a/b/memory.max': '1024',
    'a/b/memory.stat': 'anon 200',
    'a/b/c/memory.max': 'max',
    'a/b/c/memory.stat': 'anon 100',
  };
  expect(read('0::/a/b/c', files)).toEqual({ limitBytes: 512, usedBytes: 300 });
});

it.each([
  ['no cgroups', undefined, {}],
  ['no limit in v2', '0::/', { 'memory.max': 'max', 'memory.stat': 'anon 1' }],
  ['no limit in v1', '4:memory:/', { 'memory/memory.limit_in_bytes': '9223372036854771712', 'memory/memory.stat': '' }],
])("uses the machine's memory with %s", (_, cgroup, files) => {
  expect(read(cgroup, files).limitBytes).toBe(MACHINE_BYTES);
});
