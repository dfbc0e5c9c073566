// The peer-to-peer network: finding and meeting other nodes, passing on blocks and entries, and catching up.
import { Module } from '@nestjs/common';
import { turnsProvider } from '../../base/common/time/turns.js';
import { ChainModule } from '../chain/chain.module.js';
import { MempoolModule } from '../mempool/mempool.module.js';
import { hostRangesProvider } from './address-book/host-ranges.js';
import { PeerBook } from './address-book/peer-book.js';
import { peerStoreProvider } from './address-book/peer.store.js';
import { Seeds } from './address-book/seeds.js';
import { BlockAnnouncer } from './block-announcer.js';
import { BlockReceiver } from './block-receiver.js';
import { AnnouncementPacing } from './block-relay/announcement-pacing.js';
import { BodyVerifier } from './block-relay/body-verifier.js';
import { BlockOrder } from './block-transfer/block-order.js';
import { CatchUp } from './catch-up.js';
import { BlockRebuilder } from './compact-blocks/block-rebuild.js';
import { CompactBlocks } from './compact-blocks/compact-blocks.js';
import { NewcomerChecks } from './connections/newcomer-checks.js';
import { Connections } from './connections/connections.js';
import { Dialling } from './connections/dialling.js';
import { Heartbeat } from './connections/heartbeat.js';
import { CutLinks } from './connections/cut-links.js';
import { PendingSessions } from './connections/pending-sessions.js';
import { OwnIdentity } from './connections/own-identity.js';
import { SlotAllocator } from './connections/slot-allocator.js';
import { LimitAdvice } from './connections/limit-advice.js';
import { LocalHosts } from './defence/local-hosts.js';
import { Penalties } from './defence/penalties.js';
import { Scoring } from './defence/scoring.js';
import { Discovery } from './discovery.js';
import { CoveredBlocks } from './entry-order/covered-blocks.js';
import { EntrySender } from './entry-order/entry-sender.js';
import { EntryRelay } from './entry-relay.js';
import { ExtensionSlot } from './extension/peer-extension.js';
import { GrpcServerController } from './grpc-server/grpc-server.controller.js';
import { PeerServer } from './grpc-server/peer-server.js';
import { dialerProvider, peerTrustProvider, privateApisProvider } from './grpc/transport.js';
import { AloneReport } from './health/alone-report.js';
import { HealthChecks } from './health/health-checks.js';
import { Majority } from './health/majority.js';
import { MeetPeer } from './meet-peer.js';
import { MessageHandlers } from './message-handlers.js';
import { PeerTable } from './peer-table.js';
import { PeersEvents } from './peers.events.js';
import { PeersService } from './peers.service.js';
import { LIMIT_REPORTS } from './protocol/peer-limits.js';
import { BlockReports } from './reports/block-reports.js';
import { ClockWatch } from './reports/clock-watch.js';
import { logProviders } from './reports/peers-log.js';
import { PeersMetrics } from './reports/peers.metrics.js';
import { PeerControls } from './rest/peer-controls.js';
import { PeerViews } from './rest/peer-view.js';
import { PeersController } from './rest/peers.controller.js';
import { BlockRepair } from './sync/block-repair.js';
import { MiningPause } from './sync/mining-pause.js';
import { LagDetector } from './sync/lag-detector.js';
import { SyncScheduler } from './sync/sync-scheduler.js';

@Module({
  imports: [ChainModule, MempoolModule],
  controllers: [GrpcServerController, PeersController],
  providers: [
    // This folder
    ...[PeersService, PeersEvents, PeerTable, MeetPeer, MessageHandlers, Discovery],
    ...[BlockReceiver, BlockAnnouncer, CatchUp, EntryRelay],
    // Transport, addresses and sessions
    ...[PeerServer, peerTrustProvider, privateApisProvider, dialerProvider],
    ...[PeerBook, Seeds, peerStoreProvider, hostRangesProvider],
    ...[OwnIdentity, Dialling, PendingSessions, NewcomerChecks, SlotAllocator, CutLinks, Connections, Heartbeat],
    // Scale and defence
    ...[BodyVerifier, BlockOrder, AnnouncementPacing, CompactBlocks, BlockRebuilder, EntrySender, CoveredBlocks],
    ...[
      SyncScheduler,
      MiningPause,
      LagDetector,
      BlockRepair,
      LocalHosts,
      Penalties,
      Scoring,
      ExtensionSlot,
      turnsProvider,
    ],
    // Operators
    ...[HealthChecks, ClockWatch, Majority, AloneReport, PeerViews, PeerControls, BlockReports, PeersMetrics],
    ...[LimitAdvice, { provide: LIMIT_REPORTS, useExisting: LimitAdvice }],
    ...logProviders,
  ],
  exports: [PeersService, PeerServer],
})
export class PeersModule {}
