import { readFileSync } from 'node:fs';
import { totalmem } from 'node:os';
import { join } from 'node:path';

export interface MemoryUse {
  readonly limitBytes: number;
  /** Excludes the page cache, which fills any limit and which the kernel gives back instead of killing the node. */
  readonly usedBytes: number;
}

interface CgroupVersion {
  /** Matches the line of /proc/self/cgroup that has this process's path. */
  readonly line: RegExp;
  readonly mount: string;
  readonly limitFile: string;
  /** The fields of memory.stat that the kernel cannot reclaim without swap. */
  readonly usedFields: readonly string[];
}

/** Version 1 comes first, because a system that has both controls memory there. */
const VERSIONS: readonly CgroupVersion[] = [
  {
    line: /^\d+:(?:\w+,)*memory(?:,\w+)*:(.*)$/m,
    mount: 'sys/fs/cgroup/memory',
    limitFile: 'memory.limit_in_bytes',
    usedFields: ['total_rss', 'total_shmem'],
  },
  {
    line: /^0::(.*)$/m,
    mount: 'sys/fs/cgroup',
    limitFile: 'memory.max',
    usedFields: ['anon', 'shmem', 'sock', 'kernel_stack', 'pagetables', 'slab_unreclaimable'],
  },
];

/**
 * Returns the lowest memory limit of this process's cgroups, and how much of it is in use. Without a limit, returns the
 * machine's memory and the resident size of the process.
 */
export function readMemoryUse(root = '/', machineBytes = totalmem()): MemoryUse {
  const limited = cgroupUses(root).filter(({ limitBytes }) => limitBytes < machineBytes);
  const [lowest] = limited.sort((one, other) => one.limitBytes - other.limitBytes);
  return lowest ?? { limitBytes: machineBytes, usedBytes: process.memoryUsage.rss() };
}

/**
 * Reads the process's cgroup and all its ancestors. A container may have its own cgroup mounted at the top, although
 * /proc/self/cgroup gives the host's path. The deeper directories then do not exist.
 */
function cgroupUses(root: string): MemoryUse[] {
  const memberships = readIfPresent(join(root, 'proc/self/cgroup')) ?? '';
  for (const version of VERSIONS) {
    const names = version.line.exec(memberships)?.[1]?.split('/').filter(Boolean);
    if (names === undefined) continue;
    const top = join(root, version.mount);
    const directories = [top, ...names.map((_, depth) => join(top, ...names.slice(0, depth + 1)))];
    return directories.flatMap((directory) => readCgroup(directory, version) ?? []);
  }
  return [];
}

function readCgroup(directory: string, { limitFile, usedFields }: CgroupVersion): MemoryUse | undefined {
  const limitBytes = Number(readIfPresent(join(directory, limitFile)));
  // An unlimited cgroup of version 2 has the word "max".
  if (!(limitBytes > 0)) return undefined;
  const stat = readIfPresent(join(directory, 'memory.stat'));
  if (stat === undefined) return undefined;
  let usedBytes = 0;
  for (const line of stat.split('\n')) {
    const [field = '', bytes] = line.split(' ');
    if (usedFields.includes(field)) usedBytes += Number(bytes);
  }
  return { limitBytes, usedBytes };
}

function readIfPresent(path: string): string | undefined {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    // Other systems have no such files, and a sandbox may hide them.
    return undefined;
  }
}
