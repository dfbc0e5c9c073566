import { statfsSync, type StatsFs } from 'node:fs';
import { Inject, Injectable } from '@nestjs/common';
import { Gauge, type Registry } from 'prom-client';
import type { Clock } from '../../base/common/clock.js';
import { CLOCK, NODE_CONFIG, REGISTRY } from '../../base/common/injection-keys.js';
import { mirrorGauge } from '../../base/common/mirror-metrics.js';
import type { NodeConfig } from '../../base/config/node-config.js';
import { DiskForecast } from './disk-forecast.js';
import { readMemoryUse } from './memory-limit.js';

interface DiskSpace {
  readonly sizeBytes: number;
  readonly freeBytes: number;
}

/** Metrics of the disk space and memory that the node has left. */
@Injectable()
export class CapacityMetrics {
  constructor(
    @Inject(REGISTRY) registry: Registry,
    @Inject(CLOCK) clock: Clock,
    @Inject(NODE_CONFIG) { node }: NodeConfig,
  ) {
    const diskGauge = (name: string, help: string, read: (space: DiskSpace) => number): void => {
      new Gauge({
        name,
        help,
        registers: [registry],
        collect() {
          const space = readDiskSpace(node.dataDir);
          if (space === undefined) this.remove();
          else this.set(read(space));
        },
      });
    };
    const forecast = new DiskForecast();
    diskGauge(
      'minichain_disk_size_bytes',
      'Size of the file system that holds the data directory.',
      ({ sizeBytes }) => sizeBytes,
    );
    diskGauge(
      'minichain_disk_free_bytes',
      'Space that the node can still use on the file system that holds the data directory.',
      ({ freeBytes }) => freeBytes,
    );
    diskGauge(
      'minichain_disk_full_in_seconds',
      'Time until the disk is full at the rate of the last day. +Inf if it is not filling, and for the first 15 minutes.',
      ({ freeBytes }) => forecast.secondsLeft(clock.monotonicMs(), freeBytes),
    );
    mirrorGauge(
      registry,
      'minichain_memory_limit_bytes',
      "Memory limit of the node's container or service (its cgroup), or the machine's memory if there is no limit.",
      () => readMemoryUse().limitBytes,
    );
    mirrorGauge(
      registry,
      'minichain_memory_used_bytes',
      'Memory that counts towards the limit, without the page cache. Without a limit, the resident size of the process.',
      () => readMemoryUse().usedBytes,
    );
  }
}

/** Returns undefined for a database in memory or a lost data directory. Neither may fail the whole scrape. */
export function readDiskSpace(directory: string): DiskSpace | undefined {
  try {
    const stats: Omit<StatsFs, 'frsize'> & { frsize?: number } = statfsSync(directory);
    // The counts are in units of `frsize`, which older versions of Node.js lack. On some file systems `bsize` is larger.
    const unitBytes = stats.frsize ?? stats.bsize;
    return { sizeBytes: stats.blocks * unitBytes, freeBytes: stats.bavail * unitBytes };
  } catch {
    return undefined;
  }
}
