import { Module } from '@nestjs/common';
import { ChainModule } from '../../core/chain/chain.module.js';
import { ChainService } from '../../core/chain/chain.service.js';
import { MempoolModule } from '../../core/mempool/mempool.module.js';
import { MempoolService } from '../../core/mempool/mempool.service.js';
import { machineSpeed } from '../../core/miner/machine-speed.js';
import { MinerModule } from '../../core/miner/miner.module.js';
import { MinerService } from '../../core/miner/miner.service.js';
import { SafetyQueries } from './entry-safety.js';
import { SafetyController } from './safety.controller.js';

const queries = {
  provide: SafetyQueries,
  useFactory: (chain: ChainService, mempool: MempoolService, miner: MinerService) =>
    new SafetyQueries({
      chain,
      mempool,
      minesAlways: () => miner.settings.autoMine && miner.settings.mineEmptyBlocks === 'always',
      hashesPerSecond: machineSpeed,
    }),
  inject: [ChainService, MempoolService, MinerService],
};

/** Reports how hard it would be to undo an entry. */
@Module({
  imports: [ChainModule, MempoolModule, MinerModule],
  controllers: [SafetyController],
  providers: [queries],
})
export class SafetyModule {}
