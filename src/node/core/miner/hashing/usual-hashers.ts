import type { Clock } from '../../../base/common/time/clock.js';
import type { Logger } from '../../../base/common/logging/logger.js';
import { HashPool } from './hash-pool.js';
import type { NewHasher } from './hasher.js';
import { InlineHasher } from './inline-hasher.js';

/** With `threads = 0` the node mines on its main thread, which suits simulations of many nodes. */
export function usualHashers(threads: number, log: Logger, clock: Clock): NewHasher {
  return (maxHashRate) =>
    threads === 0
      ? new InlineHasher({ clock, maxHashRate })
      : new HashPool({ threads, log: log.child({ module: 'miner' }), maxHashRate, triesEasyTargets: true });
}
