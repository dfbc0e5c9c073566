import { Module } from '@nestjs/common';
import { ChainModule } from '../chain/chain.module.js';
import { ChainService } from '../chain/chain.service.js';
import type { Clock } from '../common/clock.js';
import { CLOCK, NODE_CONFIG } from '../common/tokens.js';
import { Warnings } from '../common/warnings.js';
import type { NodeConfig } from '../config/node-config.js';
import { EventsModule } from '../events/events.module.js';
import { MembersModule } from '../members/members.module.js';
import { MembersService } from '../members/members.service.js';
import { MempoolModule } from '../mempool/mempool.module.js';
import { MempoolService } from '../mempool/mempool.service.js';
import { MinerModule } from '../miner/miner.module.js';
import { MinerService } from '../miner/miner.service.js';
import { PeersModule } from '../peers/peers.module.js';
import { PeersService } from '../peers/peers.service.js';
import { HealthService } from './health.service.js';
import { HealthStore } from './health.store.js';
import { HealthController, MetricsController, StatusController } from './ops.controllers.js';
import { OpsMetrics } from './ops.metrics.js';
import { StatusQuery } from './status-query.js';

type StatusDepList = [
  NodeConfig,
  Clock,
  ChainService,
  MembersService,
  MempoolService,
  MinerService,
  PeersService,
  HealthService,
];

const statusQuery = {
  provide: StatusQuery,
  useFactory: (...[config, clock, chain, members, mempool, miner, peers, health]: StatusDepList) =>
    new StatusQuery({ config, clock, chain, members, mempool, miner, peers, health }),
  inject: [NODE_CONFIG, CLOCK, ChainService, MembersService, MempoolService, MinerService, PeersService, HealthService],
};

@Module({
  imports: [ChainModule, MembersModule, MempoolModule, MinerModule, PeersModule, EventsModule],
  controllers: [HealthController, MetricsController, StatusController],
  providers: [HealthService, HealthStore, OpsMetrics, statusQuery],
  exports: [HealthService, OpsMetrics, StatusQuery],
})
export class OpsModule {
  constructor(members: MembersService, warnings: Warnings) {
    warnings.register('members', () => members.warnings);
  }
}
