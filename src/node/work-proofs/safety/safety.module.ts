import { Module } from '@nestjs/common';
import { CoreModule } from '../../core/core.module.js';
import { ChainService } from '../../core/chain/chain.service.js';
import { MempoolService } from '../../core/mempool/mempool.service.js';
import { machineSpeed } from '../../core/miner/hashing/machine-speed.js';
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
  imports: [CoreModule],
  controllers: [SafetyController],
  providers: [queries],
})
export class SafetyModule {}
