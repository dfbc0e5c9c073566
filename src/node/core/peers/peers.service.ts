import { Inject, Injectable, Optional } from '@nestjs/common';
import type { Database } from 'better-sqlite3';
import { ChainService } from '../chain/chain.service.js';
import { every, type Clock, type Timer } from '../../base/common/clock.js';
import type { Service } from '../../base/common/lifecycle.js';
import { EventHub, type EventSource } from '../../base/common/event-hub.js';
import { Faults } from '../../base/common/faults.js';
import type { Logger } from '../../base/common/logger.js';
import type { Random } from '../../base/common/random.js';
import { CLOCK, DATABASE, LOGGER, NODE_CONFIG, RANDOM } from '../../base/common/injection-keys.js';
import type { NodeConfig } from '../../base/config/node-config.js';
import type { VerifiedBlock } from '../../../consensus/verify-block.js';
import { MempoolService } from '../mempool/mempool.service.js';
import { assemblePeers, type PeersParts } from './assemble-peers.js';
import { CHANNEL_WRAPPER, DIALER, type Channel, type ChannelWrapper, type Dialer } from './sessions/channel.js';
import type { Refuser } from './connections/link-refusals.js';
import type { KeyId } from './protocol/node-key.js';
import type { Session } from './sessions/session.js';
import type { PeerView, PeersSummary } from './rest/peer-view.js';
import { NO_EXTENSION, type ExtensionHost, type PeerExtension } from './extension/peer-extension.js';
import type { PeersEventMap } from './peers.events.js';
import { PeersMetrics } from './reports/peers.metrics.js';
import type { Ban } from './defence/scoring.js';
import type { SyncStatus } from './sync/sync.js';

/** Whether there is a session with a node, and whether this node refuses to have one. */
export interface LinkState {
  readonly connected: boolean;
  readonly refused: boolean;
}

const POLL_INTERVAL_MS = 1_000;

/**
 * The peer-to-peer layer's interface to other modules. Runs sessions, gossip, sync and discovery for the lifetime of
 * the application.
 */
@Injectable()
export class PeersService implements Service {
  readonly #events: EventHub<PeersEventMap>;
  readonly #log: Logger;
  readonly #components: PeersParts;
  #extension = NO_EXTENSION;
  #timer: Timer | undefined;
  #isInMajority = false;

  constructor(
    @Inject(NODE_CONFIG) config: NodeConfig,
    @Inject(DATABASE) database: Database,
    @Inject(CLOCK) private readonly clock: Clock,
    @Inject(RANDOM) random: Random,
    @Inject(LOGGER) logger: Logger,
    @Inject(DIALER) dialer: Dialer,
    private readonly chain: ChainService,
    mempool: MempoolService,
    faults: Faults,
    metrics: PeersMetrics,
    @Optional() @Inject(CHANNEL_WRAPPER) wrapChannel?: ChannelWrapper,
  ) {
    const events = (this.#events = new EventHub<PeersEventMap>(faults.report));
    const log = (this.#log = logger.child({ module: 'peers' }));
    const extension = (): PeerExtension => this.#extension;
    this.#components = assemblePeers({
      config,
      database,
      clock,
      random,
      log,
      dialer,
      wrapChannel,
      chain,
      mempool,
      extension,
      faults,
      metrics,
      events,
    });
  }

  /** Call this before the service starts. */
  useExtension(create: (host: ExtensionHost) => PeerExtension): void {
    const { connections, receiver, sync } = this.#components;
    this.#extension = create({
      peers: () => connections.peers.all,
      considerSync: (peer) => sync.consider(peer),
      interruptSyncs: () => sync.interrupt(),
      isVerifying: (hash) => receiver.isVerifying(hash),
      isDelivering: (peer) => peer.session.isReceiving || receiver.isBusyWith(peer),
      fetchBlocks: (peer, query) => receiver.fetch(peer, query),
    });
  }

  start(): void {
    const { aloneReport, connections, entries, announcer, repair, store, wakeWatch } = this.#components;
    announcer.start();
    this.#extension.start();
    entries.start();
    repair.start();
    connections.start();
    wakeWatch.start();
    aloneReport.start();
    // A new peer or tip may reveal that this node has fallen behind, so check immediately.
    this.#events.on('tip', () => this.#updateMajority());
    this.#events.on('connected', () => this.#updateMajority());
    this.#timer = every(this.clock, POLL_INTERVAL_MS, () => {
      store.retry();
      this.#updateMajority();
      this.#checkFuture();
    });
  }

  /** Ends the sessions before the servers close, because the gRPC server waits for open streams. */
  stop(): void {
    const { aloneReport, connections, entries, announcer, receiver, repair, store, sync, wakeWatch } = this.#components;
    this.#extension.stop();
    aloneReport.stop();
    wakeWatch.stop();
    sync.stop();
    announcer.stop();
    receiver.stop();
    entries.stop();
    repair.stop();
    connections.stop();
    this.#timer?.cancel();
    store.retry();
  }

  get events(): EventSource<PeersEventMap> {
    return this.#events;
  }

  /** The public key that identifies this node to its peers. */
  get key(): KeyId {
    return this.#components.key.id;
  }

  /** Sends a block that this node mined on its tip to the peers, before the block is stored locally. */
  announce(block: VerifiedBlock): void {
    this.#components.announcer.announceFound(block);
  }

  acceptInbound(channel: Channel): void {
    this.#components.connections.acceptInbound(channel);
  }

  /** Returns the open session with the node that has this key. */
  sessionWith(key: KeyId): Session | undefined {
    return this.#components.connections.peers.get(key)?.session;
  }

  list(): PeerView[] {
    return this.#components.views.list();
  }

  summary(): PeersSummary {
    return this.#components.views.summary();
  }

  /** Returns undefined if no known node has this name (a node id or a key). */
  linkOf(name: string): LinkState | undefined {
    if (!this.#components.views.has(name)) return undefined;
    const { peers, refusals } = this.#components.connections;
    return { connected: peers.named(name).length > 0, refused: refusals.has(name, name) };
  }

  /**
   * Ends any session with the named node, and neither dials nor accepts it until `allow` is called or the process
   * exits. The node need not be known yet.
   * @param name a key, or a node id, which applies to all nodes that have that id.
   */
  refuse(name: string, by: Refuser = 'operator'): void {
    this.#components.connections.refuse(name, by);
  }

  /**
   * Lifts a refusal and dials the node's known addresses immediately. Bans stay in force. Refusals by the lab and by
   * the operator are independent, so neither can lift the other's.
   */
  allow(name: string, by: Refuser = 'operator'): void {
    this.#components.connections.allow(name, by);
  }

  /** Dials all eligible addresses immediately, ignoring their back-off. */
  redial(): void {
    this.#components.connections.redial();
  }

  /** Describes the problem with this node's clock, or undefined if there is none. */
  get clockProblem(): string | undefined {
    return this.#components.clockWatch.problem;
  }

  syncStatus(): SyncStatus {
    return this.#components.sync.status;
  }

  /** Whether blocks of a better chain are arriving quickly, so that mining on the current tip would be wasted. */
  get isCatchingUp(): boolean {
    return this.#components.sync.isCatchingUp;
  }

  /** Returns the active bans. */
  bans(): readonly Ban[] {
    return this.#components.scoring.bans;
  }

  /**
   * Lifts the bans that match `name`: a node id, a key, a host, or a subject as listed by `bans`. Returns the lifted
   * bans.
   */
  pardon(name: string): readonly Ban[] {
    const lifted = this.#components.scoring.pardon(name, ...this.#components.book.keysOf(name));
    for (const { subject, code } of lifted) this.#log.info({ subject, code }, `Ban of ${subject} lifted`);
    return lifted;
  }

  /** Makes a ban end with this process at the latest. */
  endBanAtRestart(subject: string): void {
    this.#components.store.deleteBan(subject);
  }

  /** Checks all peers again for a better chain. */
  startSync(): void {
    this.#components.sync.restart();
  }

  /**
   * Handles blocks in our chain whose timestamps are in the future. Either our clock was ahead when they were mined, or
   * it is behind now. To find out which, this announces the first such block again. The chain drops the blocks only if
   * the peers also reject them as too new.
   */
  #checkFuture(): void {
    const first = this.chain.branches.fromFuture;
    if (first === undefined) return;
    if (this.#components.clockWatch.isAhead) this.chain.branches.leaveFuture();
    else this.#components.announcer.announceAgain(first);
  }

  #updateMajority(): void {
    const { majority, sync } = this.#components;
    const isInMajority = majority.isReached && !sync.isBehind;
    if (isInMajority === this.#isInMajority) return;
    this.#isInMajority = isInMajority;
    this.#events.emit('majority', isInMajority);
  }
}
