// Wires the miner, which takes entries from the mempool and adds blocks to the chain. Start with miner.service.ts.
import { Module } from '@nestjs/common';
import { ChainModule } from '../chain/chain.module.js';
import { NODE_CONFIG } from '../../base/common/injection-keys.js';
import type { NodeConfig } from '../../base/config/node-config.js';
import { MempoolModule } from '../mempool/mempool.module.js';
import { HASHER, NEW_HASHER, type NewHasher } from './hashing/hasher.js';
import { MinerController } from './rest/miner.controller.js';
import { MinerMetrics } from './reports/miner.metrics.js';
import { MinerService } from './miner.service.js';

@Module({
  imports: [ChainModule, MempoolModule],
  controllers: [MinerController],
  providers: [
    MinerService,
    MinerMetrics,
    {
      provide: HASHER,
      useFactory: (newHasher: NewHasher, config: NodeConfig) => newHasher(config.blockchain.maxHashRate),
      inject: [NEW_HASHER, NODE_CONFIG],
    },
  ],
  exports: [MinerService],
})
export class MinerModule {}
