import { Module } from '@nestjs/common';
import { ChainModule } from '../../core/chain/chain.module.js';
import { ChainService } from '../../core/chain/chain.service.js';
import type { Clock } from '../../base/common/clock.js';
import { CLOCK, NODE_CONFIG } from '../../base/common/injection-keys.js';
import { Warnings } from '../../base/common/warnings.js';
import type { NodeConfig } from '../../base/config/node-config.js';
import { EventsModule } from '../events/events.module.js';
import { MembersModule } from '../../members/members.module.js';
import { MembersService } from '../../members/members.service.js';
import { MempoolModule } from '../../core/mempool/mempool.module.js';
import { MempoolService } from '../../core/mempool/mempool.service.js';
import { MinerModule } from '../../core/miner/miner.module.js';
import { MinerService } from '../../core/miner/miner.service.js';
import { PeersModule } from '../../core/peers/peers.module.js';
import { PeersService } from '../../core/peers/peers.service.js';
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
