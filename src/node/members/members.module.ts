import { Module } from '@nestjs/common';
import { ChainModule } from '../core/chain/chain.module.js';
import { MempoolModule } from '../core/mempool/mempool.module.js';
import { MembersController } from './members.controller.js';
import { MembersMetrics } from './members.metrics.js';
import { MembersService } from './members.service.js';

/** The members of the network, and their votes. */
@Module({
  imports: [ChainModule, MempoolModule],
  controllers: [MembersController],
  providers: [MembersMetrics, MembersService],
  exports: [MembersService],
})
export class MembersModule {}
