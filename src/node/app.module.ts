import { Module } from '@nestjs/common';
import { ChainModule } from './chain/chain.module.js';
import { EventsModule } from './events/events.module.js';
import { HistoryProofsModule } from './history-proofs/history-proofs.module.js';
import { HistoryModule } from './history/history.module.js';
import { LogModule } from './log/log.module.js';
import { MembersModule } from './members/members.module.js';
import { MempoolModule } from './mempool/mempool.module.js';
import { MinerModule } from './miner/miner.module.js';
import { OpsModule } from './ops/ops.module.js';
import { PeersModule } from './peers/peers.module.js';
import { ProofsModule } from './proofs/proofs.module.js';
import { StorageModule } from './storage/storage.module.js';
import { WaitingModule } from './waiting/waiting.module.js';

const modules = [
  StorageModule,
  ChainModule,
  MempoolModule,
  HistoryModule,
  MembersModule,
  LogModule,
  WaitingModule,
  HistoryProofsModule,
  MinerModule,
  PeersModule,
  ProofsModule,
  EventsModule,
  OpsModule,
];

@Module({ imports: modules })
export class AppModule {}
