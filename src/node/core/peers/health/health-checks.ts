import { Inject, Injectable } from '@nestjs/common';
import { every, type Clock, type Timer } from '../../../base/common/time/clock.js';
import { CLOCK } from '../../../base/common/injection-keys.js';
import type { Logger } from '../../../base/common/logging/logger.js';
import { ChainService } from '../../chain/chain.service.js';
import { PeerStore } from '../address-book/peer.store.js';
import { BlockAnnouncer } from '../block-announcer.js';
import { Dialling } from '../connections/dialling.js';
import { Heartbeat } from '../connections/heartbeat.js';
import { PeerTable } from '../peer-table.js';
import { PeersEvents } from '../peers.events.js';
import { ClockWatch } from '../reports/clock-watch.js';
import { PEERS_LOG } from '../reports/peers-log.js';
import { SyncScheduler } from '../sync/sync-scheduler.js';
import { AloneReport } from './alone-report.js';
import { Majority } from './majority.js';
import { WakeWatch } from './wake-watch.js';

const POLL_INTERVAL_MS = 1_000;

/** Watches this node's own place in the network: whether it is alone, has slept, has a wrong clock, or has a majority. */
@Injectable()
export class HealthChecks {
  readonly #wakeWatch: WakeWatch;
  #timer: Timer | undefined;
  #isInMajority = false;

  constructor(
    private readonly chain: ChainService,
    private readonly peers: PeerTable,
    private readonly sync: SyncScheduler,
    private readonly announcer: BlockAnnouncer,
    private readonly heartbeat: Heartbeat,
    private readonly dialling: Dialling,
    private readonly clockWatch: ClockWatch,
    private readonly majority: Majority,
    private readonly aloneReport: AloneReport,
    private readonly store: PeerStore,
    private readonly events: PeersEvents,
    @Inject(CLOCK) private readonly clock: Clock,
    @Inject(PEERS_LOG) log: Logger,
  ) {
    this.#wakeWatch = new WakeWatch({ clock, log, woke: () => this.#recheckPeers() });
  }

  start(): void {
    this.#wakeWatch.start();
    this.aloneReport.start();
    this.events.on('connected', () => this.aloneReport.stop());
    // A new peer or tip may reveal that this node has fallen behind, so check immediately.
    this.events.on('tip', () => this.#updateMajority());
    this.events.on('connected', () => this.#updateMajority());
    this.#timer = every(this.clock, POLL_INTERVAL_MS, () => {
      this.store.retry();
      this.#updateMajority();
      this.#checkFuture();
    });
  }

  stop(): void {
    this.aloneReport.stop();
    this.#wakeWatch.stop();
    this.#timer?.cancel();
    this.store.retry();
  }

  #recheckPeers(): void {
    for (const peer of this.peers.all) this.heartbeat.probe(peer, 'no response after this node slept');
    this.dialling.redial();
    this.sync.restart();
  }

  /**
   * Handles blocks in our chain whose timestamps are in the future. Either our clock was ahead when they were mined, or
   * it is behind now. To find out which, this announces the first such block again. The chain drops the blocks only if
   * the peers also reject them as too new.
   */
  #checkFuture(): void {
    const first = this.chain.branches.fromFuture;
    if (first === undefined) return;
    if (this.clockWatch.isAhead) this.chain.branches.leaveFuture();
    else this.announcer.announce(first);
  }

  #updateMajority(): void {
    const { majority, sync } = this;
    const isInMajority = majority.isReached && !sync.hasBetterPeer;
    if (isInMajority === this.#isInMajority) return;
    this.#isInMajority = isInMajority;
    this.events.emit('majority', isInMajority);
  }
}
