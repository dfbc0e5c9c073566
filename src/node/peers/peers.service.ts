import {
  Inject,
  Injectable,
  Optional,
  type BeforeApplicationShutdown,
  type OnApplicationBootstrap,
} from '@nestjs/common';
import type { Database } from 'better-sqlite3';
import { ChainService } from '../chain/chain.service.js';
import { every, type Clock, type Timer } from '../common/clock.js';
import { EventHub, type EventSource } from '../common/event-hub.js';
import { Faults } from '../common/faults.js';
import type { Logger } from '../common/logger.js';
import type { Random } from '../common/random.js';
import { CLOCK, LOGGER, NODE_CONFIG, RANDOM } from '../common/tokens.js';
import type { NodeConfig } from '../config/node-config.js';
import type { VerifiedBlock } from '../../consensus/verify-block.js';
import { LogService } from '../log/log.service.js';
import { MembersService } from '../members/members.service.js';
import { MempoolService } from '../mempool/mempool.service.js';
import { DATABASE } from '../storage/database-token.js';
import { assemblePeers, type PeersParts } from './assemble-peers.js';
import { CHANNEL_WRAPPER, DIALER, type Channel, type ChannelWrapper, type Dialer } from './link/channel.js';
import type { Refuser } from './roster/link-refusals.js';
import type { KeyId } from './link/node-key.js';
import type { PeerView, PeersSummary } from './roster/peer-view.js';
import type { PeersEventMap } from './peers.events.js';
import { PeersMetrics } from './peers.metrics.js';
import type { Ban } from './roster/scoring.js';
import type { SyncStatus } from './sync/sync.js';

/** Whether there is a session with a node, and whether this node refuses to have one. */
export interface LinkState {
  readonly connected: boolean;
  readonly refused: boolean;
}

const LOOK_AGAIN_MS = 1_000;

/**
 * The node's place in the network: runs sessions, gossip, sync and discovery from the start of the application to its end,
 * and is what other modules know of them.
 */
@Injectable()
export class PeersService implements OnApplicationBootstrap, BeforeApplicationShutdown {
  readonly #events: EventHub<PeersEventMap>;
  readonly #log: Logger;
  readonly #parts: PeersParts;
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
    members: MembersService,
    logService: LogService,
    faults: Faults,
    metrics: PeersMetrics,
    @Optional() @Inject(CHANNEL_WRAPPER) wrapChannel?: ChannelWrapper,
  ) {
    const events = (this.#events = new EventHub<PeersEventMap>(faults.report));
    const log = (this.#log = logger.child({ module: 'peers' }));
    const given = {
      config,
      database,
      clock,
      random,
      log,
      dialer,
      chain,
      mempool,
      faults,
      metrics,
      events,
      wrapChannel,
      members,
      logService,
    };
    this.#parts = assemblePeers(given);
  }

  onApplicationBootstrap(): void {
    const { aloneReport, connections, entries, announcer, repair, store, votes, wakeWatch } = this.#parts;
    announcer.start();
    votes?.start();
    entries.start();
    repair.start();
    connections.start();
    wakeWatch.start();
    aloneReport.start();
    // A new peer may show at once that others have gone on without this node.
    this.#events.on('tip', () => this.#noteMajority());
    this.#events.on('connected', () => this.#noteMajority());
    this.#timer = every(this.clock, LOOK_AGAIN_MS, () => {
      store.retry();
      this.#noteMajority();
      this.#checkFuture();
    });
  }

  /** Before the servers close: gRPC's waits for open streams, so the sessions must end first. */
  beforeApplicationShutdown(): void {
    const { aloneReport, connections, entries, announcer, repair, store, sync, votes, wakeWatch } = this.#parts;
    votes?.stop();
    aloneReport.stop();
    wakeWatch.stop();
    sync.stop();
    announcer.stop();
    entries.stop();
    repair.stop();
    connections.stop();
    this.#timer?.cancel();
    store.retry();
  }

  get events(): EventSource<PeersEventMap> {
    return this.#events;
  }

  /** This node's identity for others. */
  get key(): KeyId {
    return this.#parts.key.id;
  }

  /** Sends a block that this node found on its tip to its peers, before it is stored here. */
  announce(block: VerifiedBlock): void {
    this.#parts.announcer.announceFound(block);
  }

  acceptInbound(channel: Channel): void {
    this.#parts.connections.acceptInbound(channel);
  }

  list(): PeerView[] {
    return this.#parts.views.list();
  }

  summary(): PeersSummary {
    return this.#parts.views.summary();
  }

  /** Undefined: this node knows no node with this name (a node id or a key). */
  linkOf(name: string): LinkState | undefined {
    if (!this.#parts.views.has(name)) return undefined;
    const { peers, refusals } = this.#parts.connections;
    return { connected: peers.named(name).length > 0, refused: refusals.has(name, name) };
  }

  /**
   * Ends the session with this node, if there is one, and from now on neither dials nor accepts it, until `allow` or the
   * end of the process. Also for nodes that this one does not know yet.
   * @param name a node id, which stands for all nodes that have it, or a key.
   */
  refuse(name: string, by: Refuser = 'operator'): void {
    this.#parts.connections.refuse(name, by);
  }

  /**
   * Ends a refusal, and dials the node's known addresses at once. A ban stays in force, and so does the refusal of
   * another one: the lab does not lift what the operator wants, nor the operator what the lab does.
   */
  allow(name: string, by: Refuser = 'operator'): void {
    this.#parts.connections.allow(name, by);
  }

  /** Dials all known addresses that are to be dialled at once, whatever their back-off. */
  redial(): void {
    this.#parts.connections.redial();
  }

  /** What is wrong with our clock. */
  get clockProblem(): string | undefined {
    return this.#parts.clockWatch.problem;
  }

  syncStatus(): SyncStatus {
    return this.#parts.sync.status;
  }

  /** Blocks of a better chain are coming in quickly: blocks mined on the present tip meanwhile would be wasted. */
  get isCatchingUp(): boolean {
    return this.#parts.sync.isCatchingUp;
  }

  /** Bans in force. */
  bans(): readonly Ban[] {
    return this.#parts.scoring.bans;
  }

  /** Lifts the bans of a node id, key or host, or of a subject from `bans`. Returns the bans that it lifted. */
  pardon(name: string): readonly Ban[] {
    const lifted = this.#parts.scoring.pardon(name, ...this.#parts.book.keysOf(name));
    for (const { subject, code } of lifted) this.#log.info({ subject, code }, `Ban of ${subject} lifted`);
    return lifted;
  }

  /** Looks at all peers again for a better chain. */
  startSync(): void {
    this.#parts.sync.restart();
  }

  /**
   * Are there blocks in the chain that were made while our clock was ahead? Only if peers refuse them as too new, too: otherwise
   * it is our clock that is wrong now.
   */
  #checkFuture(): void {
    const first = this.chain.fromFuture;
    if (first === undefined) return;
    if (this.#parts.clockWatch.isAhead) this.chain.leaveFuture();
    else this.#parts.announcer.announceAgain(first);
  }

  #noteMajority(): void {
    const { majority, sync } = this.#parts;
    const holds = majority.holds && !sync.isBehind;
    if (holds === this.#isInMajority) return;
    this.#isInMajority = holds;
    this.#events.emit('majority', holds);
  }
}
