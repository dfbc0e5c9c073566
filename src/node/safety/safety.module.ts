import { Module } from '@nestjs/common';
import { ChainModule } from '../chain/chain.module.js';
import { ChainService } from '../chain/chain.service.js';
import { MempoolModule } from '../mempool/mempool.module.js';
import { MempoolService } from '../mempool/mempool.service.js';
import { machineSpeed } from '../miner/machine-speed.js';
import { MinerModule } from '../miner/miner.module.js';
import { MinerService } from '../miner/miner.service.js';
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
