import { Inject, Injectable } from '@nestjs/common';
import { every, type Clock } from '../../../base/common/time/clock.js';
import { CLOCK, NODE_CONFIG } from '../../../base/common/injection-keys.js';
import type { NodeConfig } from '../../../base/config/node-config.js';
import { ChainService } from '../../chain/chain.service.js';
import { Penalties } from '../defence/penalties.js';
import { PeerTable } from '../peer-table.js';
import type { Peer } from '../peer.js';
import { WireError, type Body, type BodyOf } from '../protocol/messages.js';
import { decodeTip, encodeTip } from '../protocol/wire.js';
import { ClockWatch } from '../reports/clock-watch.js';
import { SyncScheduler } from '../sync/sync-scheduler.js';

/** Minimum timeout of a probe. A peer with high measured latency gets longer, up to MAX_PROBE_MS. */
const MIN_PROBE_MS = 2_000;
const MAX_PROBE_MS = 30_000;
/**
 * Minimum interval between probes, so that a process that keeps dialling with a peer's key cannot make us flood that
 * peer with pings.
 */
const PROBE_INTERVAL_MS = 1_000;
const MISSED_HEARTBEATS = 3;
/** The longest round trip that a link without queues may have. */
const MAX_IDLE_ROUND_TRIP_MS = 15_000;

/** Pings peers to check that they are alive, and to learn their latency and tip. */
@Injectable()
export class Heartbeat {
  readonly #periodMs: number;

  constructor(
    @Inject(NODE_CONFIG) config: NodeConfig,
    private readonly chain: ChainService,
    private readonly sync: SyncScheduler,
    private readonly penalties: Penalties,
    private readonly clockWatch: ClockWatch,
    peers: PeerTable,
    @Inject(CLOCK) private readonly clock: Clock,
  ) {
    this.#periodMs = config.network.heartbeatSeconds * 1000;
    chain.events.on('tip', ({ previousTip }) => {
      for (const peer of peers.all) {
        this.#compareTips(peer);
        this.reportRetreat(peer, previousTip.chainWork);
      }
    });
  }

  /**
   * Pings the peer for as long as its session lasts, and closes the session after three missed pings in a row.
   *
   * A ping is missed once the peer has been silent for one period. Other bytes are no substitute for a pong, because a
   * gRPC library sends some even if its program hangs. Beyond the longest round trip, only data that is queued ahead of
   * the ping or the pong can explain a delay, so the wait goes on only while the session is busy, up to MAX_ANSWER_MS.
   */
  monitor(peer: Peer): void {
    let missed = 0;
    const timer = every(this.clock, this.#periodMs, () => {
      if (peer.session.isClosed) return timer.cancel();
      const dueMs = this.clock.monotonicMs() + MAX_IDLE_ROUND_TRIP_MS;
      const mayTakeLonger = (): boolean => this.clock.monotonicMs() < dueMs || peer.session.isBusy;
      this.#ping(peer, this.#periodMs, mayTakeLonger).then(
        () => (missed = 0),
        (error: unknown) => {
          if (error instanceof WireError) return this.penalties.blame(peer, error);
          missed += 1;
          if (missed < MISSED_HEARTBEATS) return;
          peer.session.close(
            `${missed} heartbeats missed`,
            'each Ping needs a Pong whose in_reply_to is the id of the Ping',
          );
        },
      );
    });
  }

  /**
   * Pings a peer whose session may be dead, and closes the session if there is no response. Does nothing if the peer
   * was just probed.
   * @param reason the reason given when closing the session.
   * @param onResponse called if the peer responds.
   */
  probe(peer: Peer, reason: string, onResponse: () => void = () => {}): void {
    const nowMs = this.clock.monotonicMs();
    if (nowMs - (peer.probedAtMs ?? -Infinity) < PROBE_INTERVAL_MS) return;
    peer.probedAtMs = nowMs;
    const timeoutMs = Math.min(MAX_PROBE_MS, Math.max(MIN_PROBE_MS, 3 * (peer.latencyMs ?? 0)));
    this.#ping(peer, timeoutMs).then(onResponse, () => peer.session.close(reason));
  }

  /** Sends our tip to the peer. A missing response is left for the regular heartbeat to detect. */
  sendTip(peer: Peer): void {
    this.#ping(peer, this.#periodMs).catch((error: unknown) => {
      if (error instanceof WireError) this.penalties.blame(peer, error);
    });
  }

  /**
   * Sends our tip at once if it has less work than we have claimed. The peer would otherwise penalise us for headers that
   * do not prove the claim, and send us no blocks because we seem to be ahead. Neither happens with members.
   */
  reportRetreat(peer: Peer, claimedWork: bigint): void {
    if (this.chain.tip.chainWork < claimedWork && this.chain.finalBlock === null) this.sendTip(peer);
  }

  respond(peer: Peer, { tip }: BodyOf<'ping'>): Body {
    this.#recordTip(peer, tip);
    return { $case: 'pong', value: { tip: encodeTip(this.chain.tip) } };
  }

  async #ping(peer: Peer, timeoutMs: number, mayTakeLonger?: () => boolean): Promise<void> {
    const sentAtMs = this.clock.monotonicMs();
    const ping = { tip: encodeTip(this.chain.tip) };
    const pong = await peer.session.request({ $case: 'ping', value: ping }, 'pong', timeoutMs, mayTakeLonger);
    peer.latencyMs = this.clock.monotonicMs() - sentAtMs;
    this.#recordTip(peer, pong.tip);
  }

  #recordTip(peer: Peer, tip: BodyOf<'pong'>['tip']): void {
    peer.lastSeenMs = this.clock.nowMs();
    peer.sawTip(decodeTip(tip));
    this.#compareTips(peer);
    this.sync.consider(peer);
  }

  /** Two nodes that both get their blocks from a third one exchange only tips. Either may be the last to get a block. */
  #compareTips(peer: Peer): void {
    if (peer.tip.hash === this.chain.tip.hash) this.clockWatch.agreed(peer, this.chain.tip.time);
  }
}
