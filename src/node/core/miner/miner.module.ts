// Wires the miner, which takes entries from the mempool and adds blocks to the chain. Start with miner.service.ts.
import { Module } from '@nestjs/common';
import { ChainModule } from '../chain/chain.module.js';
import type { Clock } from '../../base/common/clock.js';
import type { Logger } from '../../base/common/logger.js';
import { CLOCK, LOGGER, NODE_CONFIG } from '../../base/common/injection-keys.js';
import type { NodeConfig } from '../../base/config/node-config.js';
import { MempoolModule } from '../mempool/mempool.module.js';
import { HashPool } from './hashing/hash-pool.js';
import { HASHER, type Hasher } from './hashing/hasher.js';
import { InlineHasher } from './hashing/inline-hasher.js';
import { MinerController } from './rest/miner.controller.js';
import { MinerMetrics } from './reports/miner.metrics.js';
import { MinerService } from './miner.service.js';

/** With `threads = 0` the node mines on its main thread, which suits simulations of many nodes. */
export function createHasher({ blockchain: { threads, maxHashRate } }: NodeConfig, log: Logger, clock: Clock): Hasher {
  return threads === 0
    ? new InlineHasher({ clock, maxHashRate })
    : new HashPool({ threads, log: log.child({ module: 'miner' }), maxHashRate, triesEasyTargets: true });
}

@Module({
  imports: [ChainModule, MempoolModule],
  controllers: [MinerController],
  providers: [
    MinerService,
    MinerMetrics,
    { provide: HASHER, useFactory: createHasher, inject: [NODE_CONFIG, LOGGER, CLOCK] },
  ],
  exports: [MinerService],
})
export class MinerModule {}
