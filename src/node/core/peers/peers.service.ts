// The network as the rest of the node sees it. It starts and stops the module's parts, which then run by themselves:
// meet-peer.ts opens sessions, and message-handlers.ts leads to everything that happens within one.
import { Injectable } from '@nestjs/common';
import type { Hash } from '../../../consensus/codec.js';
import type { VerifiedBlock } from '../../../consensus/verify-block.js';
import type { EventSource } from '../../base/common/event-hub.js';
import type { Service } from '../../base/common/lifecycle.js';
import { BlockAnnouncer } from './block-announcer.js';
import { BlockReceiver } from './block-receiver.js';
import { BlockOrder } from './block-transfer/block-order.js';
import { Connections } from './connections/connections.js';
import { Dialling } from './connections/dialling.js';
import { PendingSessions } from './connections/pending-sessions.js';
import { OwnIdentity } from './connections/own-identity.js';
import { EntryRelay } from './entry-relay.js';
import { ExtensionSlot, type ExtensionHost, type PeerExtension } from './extension/peer-extension.js';
import { HealthChecks } from './health/health-checks.js';
import { MeetPeer } from './meet-peer.js';
import { PeerTable } from './peer-table.js';
import { PeersEvents, type PeersEventMap } from './peers.events.js';
import type { KeyId } from './protocol/node-key.js';
import { BlockReports } from './reports/block-reports.js';
import { ClockWatch } from './reports/clock-watch.js';
import { PeerControls } from './rest/peer-controls.js';
import { PeerViews } from './rest/peer-view.js';
import type { Channel } from './sessions/channel.js';
import type { Session } from './sessions/session.js';
import { BlockRepair } from './sync/block-repair.js';
import { MiningPause } from './sync/mining-pause.js';
import { LagDetector, type LagStatus } from './sync/lag-detector.js';
import { SyncScheduler, type SyncStatus } from './sync/sync-scheduler.js';

@Injectable()
export class PeersService implements Service {
  readonly events: EventSource<PeersEventMap>;

  constructor(
    private readonly self: OwnIdentity,
    private readonly peers: PeerTable,
    private readonly dialling: Dialling,
    private readonly meeting: MeetPeer,
    private readonly pending: PendingSessions,
    private readonly connections: Connections,
    private readonly receiver: BlockReceiver,
    private readonly order: BlockOrder,
    private readonly announcer: BlockAnnouncer,
    private readonly reports: BlockReports,
    private readonly entries: EntryRelay,
    private readonly sync: SyncScheduler,
    private readonly pause: MiningPause,
    private readonly lag: LagDetector,
    private readonly repair: BlockRepair,
    private readonly health: HealthChecks,
    private readonly clockWatch: ClockWatch,
    readonly views: PeerViews,
    readonly controls: PeerControls,
    private readonly extension: ExtensionSlot,
    events: PeersEvents,
  ) {
    this.events = events;
  }

  start(): void {
    this.announcer.start();
    this.extension.current.start();
    this.entries.start();
    this.repair.start();
    this.dialling.start();
    this.health.start();
  }

  /** Ends the sessions before the servers close, because the gRPC server waits for open streams. */
  stop(): void {
    this.extension.current.stop();
    this.sync.stop();
    this.announcer.stop();
    this.reports.flush();
    this.entries.stop();
    this.repair.stop();
    this.dialling.stop();
    this.pending.stop();
    this.connections.stop();
    this.health.stop();
  }

  /** Takes a connection from a node that has dialled us. */
  acceptInbound(channel: Channel): void {
    if (this.pending.letIn(channel)) this.meeting.meet(channel);
  }

  /** Sends a block that this node mined on its tip to the peers, before the block is stored locally. */
  announce(block: VerifiedBlock): void {
    this.announcer.announceFound(block);
  }

  /** Checks all peers again for a better chain. */
  startSync(): void {
    this.sync.restart();
  }

  syncStatus(): SyncStatus {
    return this.sync.status;
  }

  /** Whether blocks of a better chain are arriving quickly, so that mining on the current tip would be wasted. */
  get isCatchingUp(): boolean {
    return this.pause.isCatchingUp;
  }

  /** The hashes of the tips that the peers last reported. */
  get tips(): Hash[] {
    return this.peers.all.map(({ tip }) => tip.hash);
  }

  /** The public key that identifies this node to its peers. */
  get key(): KeyId {
    return this.self.key.id;
  }

  get advertisedAddress(): string {
    return this.self.advertisedAddress;
  }

  /** Returns the open session with the node that has this key. */
  sessionWith(key: KeyId): Session | undefined {
    return this.peers.get(key)?.session;
  }

  /** Describes the problem with this node's clock, or undefined if there is none. */
  get clockProblem(): string | undefined {
    return this.clockWatch.problem;
  }

  /** Lets the members' votes decide whether this node reports that it is behind. */
  judgeLagBy(votes: () => LagStatus): void {
    this.lag.byVotes = votes;
  }

  /** The members attach their messages and policies here, before the service starts. */
  useExtension(create: (host: ExtensionHost) => PeerExtension): void {
    const { order, peers, receiver, sync } = this;
    this.extension.current = create({
      peers: () => peers.all,
      considerSync: (peer) => sync.consider(peer),
      interruptSyncs: () => sync.interrupt(),
      isVerifying: (hash) => order.isInProgress(hash),
      isDelivering: (peer) => peer.session.isReceiving || !order.isFree(peer, 0),
      fetchBlocks: (peer, query) => receiver.fetch(peer, query),
    });
  }
}
