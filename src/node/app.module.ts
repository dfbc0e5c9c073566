import { Module } from '@nestjs/common';
import { ChainModule } from './core/chain/chain.module.js';
import { EventsModule } from './api/events/events.module.js';
import { HistoryProofsModule } from './members/history-proofs/history-proofs.module.js';
import { HistoryModule } from './history/history.module.js';
import { restEnhancers } from './api/http/rest-enhancers.js';
import { RestServer } from './api/http/rest-server.js';
import { LogModule } from './members/log/log.module.js';
import { MembersModule } from './members/members.module.js';
import { MempoolModule } from './core/mempool/mempool.module.js';
import { MinerPeersBridge } from './core/miner-peers-bridge.js';
import { MinerModule } from './core/miner/miner.module.js';
import { NodeServers } from './node-servers.js';
import { OpsModule } from './api/ops/ops.module.js';
import { PeersModule } from './core/peers/peers.module.js';
import { ProofsModule } from './api/proofs/proofs.module.js';
import { rpcServerProvider } from './api/rpc/rpc.provider.js';
import { SafetyModule } from './work-proofs/safety/safety.module.js';
import { StorageModule } from './base/storage/storage.module.js';
import { TokensModule } from './api/tokens/tokens.module.js';
import { WaitingModule } from './api/entries/entries.module.js';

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
  SafetyModule,
  PeersModule,
  ProofsModule,
  EventsModule,
  OpsModule,
  TokensModule,
];

/**
 * The providers that connect several modules are in the root module. Nest orders lifecycle hooks by each module's depth
 * in the import graph, so moving these providers into a separate module would change the order of start-up and
 * shutdown.
 */
@Module({
  imports: modules,
  providers: [MinerPeersBridge, RestServer, ...restEnhancers, rpcServerProvider, NodeServers],
})
export class AppModule {}
