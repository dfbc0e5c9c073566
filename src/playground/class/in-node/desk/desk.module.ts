import { Module } from '@nestjs/common';
import { ChainModule } from '../../../../node/core/chain/chain.module.js';
import { MempoolModule } from '../../../../node/core/mempool/mempool.module.js';
import { PeersModule } from '../../../../node/core/peers/peers.module.js';
import { DeskMetrics } from './desk.metrics.js';
import { WorkDesk } from './work-desk.js';

/** A node loads this module only if external miners can mine for it. */
@Module({
  imports: [ChainModule, MempoolModule, PeersModule],
  providers: [DeskMetrics, WorkDesk],
  exports: [WorkDesk],
})
export class DeskModule {}
