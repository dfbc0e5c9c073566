// How a connection becomes a peer. Both sides send a Hello, which names their network, their key and their tip. Each
// then proves that it owns its key by signing the other's random number. Only then do they exchange anything else.
import { Injectable } from '@nestjs/common';
import { ChainService } from '../chain/chain.service.js';
import { Heartbeat } from './connections/heartbeat.js';
import { PendingSessions } from './connections/pending-sessions.js';
import { Penalties } from './defence/penalties.js';
import { Discovery } from './discovery.js';
import { EntryRelay } from './entry-relay.js';
import { ExtensionSlot } from './extension/peer-extension.js';
import { MessageHandlers } from './message-handlers.js';
import type { Peer } from './peer.js';
import { PeersEvents } from './peers.events.js';
import type { Channel } from './sessions/channel.js';
import { BlockRepair } from './sync/block-repair.js';
import { SyncScheduler } from './sync/sync-scheduler.js';

@Injectable()
export class MeetPeer {
  constructor(
    private readonly chain: ChainService,
    private readonly pending: PendingSessions,
    private readonly handlers: MessageHandlers,
    private readonly heartbeat: Heartbeat,
    private readonly sync: SyncScheduler,
    private readonly discovery: Discovery,
    private readonly entries: EntryRelay,
    private readonly repair: BlockRepair,
    private readonly penalties: Penalties,
    private readonly extension: ExtensionSlot,
    private readonly events: PeersEvents,
  ) {}

  /**
   * Runs the handshake on a new connection. A step that fails closes the connection.
   * @param dialled the address that we dialled, or undefined if the other node dialled us.
   * @param onEnd called when the handshake has succeeded or failed.
   */
  meet(channel: Channel, dialled?: string, onEnd: () => void = () => {}): void {
    const { chain, pending } = this;
    const handshake = pending.open(channel, dialled, onEnd);
    handshake.shakeHands({
      tip: () => chain.tip,
      // The node must have our genesis block, speak our protocol, and not be banned.
      checkHello: (hello) => pending.checkHello(handshake, hello),
      // By now it has proved its key.
      findSlot: (newcomer, hello) => pending.findSlot(handshake, hello, newcomer),
      admit: (newcomer) => {
        const peer = pending.admit(handshake, newcomer);
        this.#startExchanging(peer);
        this.heartbeat.reportRetreat(peer, handshake.claimedWork);
      },
    });
  }

  #startExchanging(peer: Peer): void {
    const { nodeId, direction, displayAddress: address, tip } = peer;
    // Members exchange further messages through the extension. Without members it does nothing.
    const extension = this.extension.current;
    peer.session.handlers = { ...this.handlers.of(peer), ...extension.handlersFor(peer) };
    this.heartbeat.monitor(peer);
    this.events.emit('connected', { nodeId, direction, address, tip });
    // If the tip in the peer's Hello is ahead of ours, this starts catch-up.ts.
    this.sync.consider(peer);
    extension.connected(peer);
    this.discovery.introduce(peer).catch((error: unknown) => this.penalties.failed(peer, error));
    this.entries.connected(peer);
    this.repair.connected();
  }
}
