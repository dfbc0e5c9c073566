import { Module } from '@nestjs/common';
import { ChainModule } from '../chain/chain.module.js';
import { MempoolModule } from '../mempool/mempool.module.js';
import { GrpcServerController } from './grpc-server/grpc-server.controller.js';
import { PeerServer } from './grpc-server/peer-server.js';
import { dialerProvider, peerTrustProvider, privateApisProvider } from './grpc/transport.js';
import { PeersController } from './rest/peers.controller.js';
import { PeersMetrics } from './reports/peers.metrics.js';
import { PeersService } from './peers.service.js';

/** Sessions with other nodes, gossip, sync and discovery. */
@Module({
  imports: [ChainModule, MempoolModule],
  controllers: [GrpcServerController, PeersController],
  providers: [PeersService, PeersMetrics, PeerServer, peerTrustProvider, privateApisProvider, dialerProvider],
  exports: [PeersService, PeerServer],
})
export class PeersModule {}
