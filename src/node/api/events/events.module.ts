import { Module } from '@nestjs/common';
import { ChainModule } from '../../core/chain/chain.module.js';
import { MembersModule } from '../../members/members.module.js';
import { MempoolModule } from '../../core/mempool/mempool.module.js';
import { MinerModule } from '../../core/miner/miner.module.js';
import { PeersModule } from '../../core/peers/peers.module.js';
import { EventFeed } from './event-feed.js';
import { EventsController } from './events.controller.js';
import { EventsMetrics } from './events.metrics.js';
import { Reporters } from './reporters.js';

/** The typed event feed behind GET /events. */
@Module({
  imports: [ChainModule, MembersModule, MempoolModule, MinerModule, PeersModule],
  controllers: [EventsController],
  providers: [EventFeed, EventsMetrics, Reporters],
  exports: [EventFeed],
})
export class EventsModule {}
