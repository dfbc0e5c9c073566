import { Module } from '@nestjs/common';
import { ChainModule } from './chain/chain.module.js';
import { EventsModule } from './events/events.module.js';
import { HistoryProofsModule } from './history-proofs/history-proofs.module.js';
import { HistoryModule } from './history/history.module.js';
import { restEnhancers } from './http/rest-enhancers.js';
import { RestServer } from './http/rest-server.js';
import { LogModule } from './log/log.module.js';
import { MembersModule } from './members/members.module.js';
import { MempoolModule } from './mempool/mempool.module.js';
import { MinerPeersBridge } from './miner-peers-bridge.js';
import { MinerModule } from './miner/miner.module.js';
import { NodeServers } from './node-servers.js';
import { OpsModule } from './ops/ops.module.js';
import { PeersModule } from './peers/peers.module.js';
import { ProofsModule } from './proofs/proofs.module.js';
import { rpcServerProvider } from './rpc/rpc.provider.js';
import { SafetyModule } from './safety/safety.module.js';
import { StorageModule } from './storage/storage.module.js';
import { TokensModule } from './tokens/tokens.module.js';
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
