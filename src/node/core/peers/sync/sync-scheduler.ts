import { Inject, Injectable } from '@nestjs/common';
import type { BlockNode } from '../../../../consensus/block-tree.js';
import { RuleError, UnconfirmedRuleError } from '../../../../consensus/rule-error.js';
import type { Clock, Timer } from '../../../base/common/time/clock.js';
import { TransientFault } from '../../../base/common/transient-fault.js';
import { CLOCK } from '../../../base/common/injection-keys.js';
import { LogLimiter } from '../../../base/common/logging/log-limiter.js';
import type { Logger } from '../../../base/common/logging/logger.js';
import { ChainService } from '../../chain/chain.service.js';
import { CatchUp } from '../catch-up.js';
import { Penalties } from '../defence/penalties.js';
import { ExtensionSlot } from '../extension/peer-extension.js';
import { PeerTable } from '../peer-table.js';
import type { Peer } from '../peer.js';
import { PeersEvents, type SyncState } from '../peers.events.js';
import { WireError } from '../protocol/messages.js';
import { PEERS_LOG } from '../reports/peers-log.js';
import { failureOf } from '../sessions/failure.js';
import { MiningPause } from './mining-pause.js';
import { StartupGrace } from './startup-grace.js';
import { HeaderLimits } from './header-limits.js';
import { LagDetector, type LagStatus } from './lag-detector.js';
import { RequestTuner } from './request-tuner.js';
import { MAX_FAILURES, PeerChooser } from './peer-chooser.js';
import { SyncRun, type SyncResult } from './sync-run.js';
import { UnbackedClaims } from './unbacked-claims.js';

/**
 * Maximum number of sync runs that fetch headers concurrently. An additional run starts only once the previous one has
 * been running for EXTRA_RUN_DELAY_MS.
 */
const MAX_HEADER_RUNS = 3;
const EXTRA_RUN_DELAY_MS = 2_000;
/** A peer that advertises a better tip and then leaves a request for headers unanswered for this long is penalised. */
const STALLING_MS = 8_000;

/** Progress of the current sync, or of the last one while idle. */
export interface SyncStatus extends LagStatus {
  /** Stays 'idle' while the node only asks for the headers behind claims that it doubts (see UnbackedClaims). */
  readonly state: SyncState;
  /** Fraction of this sync's blocks that have been connected, from 0 to 1. Always 1 while idle. */
  readonly progress: number;
  readonly height: number;
  /** Height of the last validated header. A height that a peer merely claims does not count. */
  readonly targetHeight: number;
  readonly blocksPerSecond: number;
  readonly etaSeconds: number | null;
  /** Node id of the peer whose headers are followed. */
  readonly peer: string | null;
}

/**
 * Decides when to catch up with which peer (../catch-up.ts). One SyncRun at a time downloads blocks. Peers that
 * advertise more work in the meantime are tried one by one when that run ends, so no better chain is missed and
 * progress never depends on a single peer. A run that makes little progress lets those waiting peers go first: it ends,
 * or continues in the background if large blocks are still arriving. If a peer is slow to send headers, other peers are
 * queried in parallel.
 */
@Injectable()
export class SyncScheduler {
  #state: SyncState = 'idle';
  /** All runs, oldest first. */
  readonly #runs = new Set<SyncRun>();
  #main: SyncRun | undefined;
  /** A slow run that has let another run go first, but is still receiving blocks in the background. */
  #background: SyncRun | undefined;
  #lastRate = 0;
  #startedAtMs = -Infinity;
  #retry: Timer | undefined;
  #extraRunTimer: Timer | undefined;
  readonly #chooser = new PeerChooser();
  readonly #unbacked: UnbackedClaims;
  readonly #grace: StartupGrace;
  readonly #tuner = new RequestTuner();
  #failedRuns = 0;
  #stopped = false;

  constructor(
    private readonly chain: ChainService,
    private readonly peers: PeerTable,
    private readonly catchUp: CatchUp,
    private readonly pause: MiningPause,
    private readonly lag: LagDetector,
    private readonly penalties: Penalties,
    private readonly extension: ExtensionSlot,
    private readonly events: PeersEvents,
    @Inject(CLOCK) private readonly clock: Clock,
    @Inject(PEERS_LOG) private readonly log: Logger,
    private readonly lines: LogLimiter,
  ) {
    this.#unbacked = new UnbackedClaims(clock);
    this.#grace = new StartupGrace(
      chain,
      clock,
      (peer) => this.#isWorthwhile(peer),
      () => this.#stateChanged(),
    );
    // The tip may have lost work, so that a peer which was behind is now ahead.
    chain.events.on('ownRules', () => this.restart());
  }

  /**
   * Whether a peer advertises a better chain than ours. A peer does not count if syncing with it has failed repeatedly,
   * its host has repeatedly left claims unbacked, or its chain was declined.
   */
  get hasBetterPeer(): boolean {
    for (const peer of this.peers.all) {
      if (peer.tip.chainWork <= this.chain.tip.chainWork) continue;
      const isCredible = this.#chooser.isPromising(peer) && this.#unbacked.countAgainst(peer) < MAX_FAILURES;
      if (isCredible && this.#isWorthwhile(peer)) return true;
    }
    return false;
  }

  /** Number of runs since startup that delivered nothing of the chain that the peer advertised. */
  get failedRuns(): number {
    return this.#failedRuns;
  }

  get status(): SyncStatus {
    const download = this.#main ?? this.#background;
    const run = download ?? this.#believedRun();
    const height = this.chain.tip.height;
    return {
      state: this.#state,
      progress: run?.progress ?? (this.#state === 'idle' ? 1 : 0),
      height,
      targetHeight: download?.targetHeight ?? this.lag.targetHeight,
      blocksPerSecond: run?.blocksPerSecond ?? this.#lastRate,
      etaSeconds: run?.etaSeconds ?? null,
      peer: run?.peer.nodeId ?? null,
      ...this.lag.status,
    };
  }

  /**
   * Starts a sync if the peer may have a better chain than ours. If no run can start now, the peer is considered again
   * later.
   */
  consider(peer: Peer): void {
    this.#grace.consider(peer);
    if (this.#hasCapacity() && this.#isWaiting(peer)) this.#start(peer);
  }

  /** Considers all peers again, including those whose runs failed. Used by GET /sync. */
  restart(): void {
    this.#chooser.forget();
    this.#considerAll();
  }

  /** Ends the downloads. Their peers are considered again. */
  interrupt(): void {
    this.#main?.stop();
    this.#background?.stop();
  }

  stop(): void {
    this.#stopped = true;
    this.#grace.end();
    this.#retry?.cancel();
    this.#extraRunTimer?.cancel();
    for (const run of this.#runs) run.stop();
    this.pause.end();
  }

  /** Returns the oldest run whose peer's claim is believed. */
  #believedRun(): SyncRun | undefined {
    return [...this.#runs].find(({ peer }) => this.#unbacked.countAgainst(peer) === 0);
  }

  #considerAll(): void {
    this.#retry?.cancel();
    this.#retry = undefined;
    const nowMs = this.clock.monotonicMs();
    const candidates = this.peers.all.filter((peer) => this.#isWorthwhile(peer) && !this.#isRunning(peer));
    const next = this.#chooser.next(candidates, nowMs);
    if (next !== undefined) this.consider(next);
    else if (candidates.length > 0) {
      this.#retry = this.clock.after(this.#chooser.waitMs(candidates, nowMs), () => this.#considerAll());
    }
  }

  #isWorthwhile(peer: Peer): boolean {
    return !this.#stopped && !peer.session.isClosed && this.catchUp.isAhead(peer);
  }

  #isRunning(peer: Peer): boolean {
    for (const run of this.#runs) if (run.peer === peer) return true;
    return this.#background?.isSource(peer) === true;
  }

  /** Reports whether the peer is worth syncing with, is due, and is not already part of a run. */
  #isWaiting(peer: Peer): boolean {
    return this.#isWorthwhile(peer) && !this.#isRunning(peer) && this.#chooser.isDue(peer, this.clock.monotonicMs());
  }

  #hasCapacity(): boolean {
    if (this.#main !== undefined || this.#runs.size >= MAX_HEADER_RUNS) return false;
    const waitedMs = this.clock.monotonicMs() - this.#startedAtMs;
    return this.#runs.size === 0 || waitedMs >= EXTRA_RUN_DELAY_MS;
  }

  #othersWait(isSource: (peer: Peer) => boolean): boolean {
    for (const peer of this.peers.all) if (!isSource(peer) && this.#isWaiting(peer)) return true;
    return false;
  }

  #start(peer: Peer): void {
    const { pause, chain, clock, extension, lag, lines, log, penalties } = this;
    // Only a run that starts alone may get an extended timeout. Additional runs get the base timeout.
    const timeoutMs = this.#chooser.timeoutMs(peer, this.#runs.size > 0);
    const othersWait = (): boolean => this.#runs.size >= MAX_HEADER_RUNS && this.#othersWait(() => false);
    const isArriving = (sender: Peer): boolean => this.#grace.senders.includes(sender);
    const run: SyncRun = new SyncRun({
      ...{ peer, pause, chain, clock, extension, isArriving, lag, lines, log, penalties },
      tuner: this.#tuner,
      headerLimits: new HeaderLimits(clock, timeoutMs, othersWait, () => isArriving(peer)),
      turns: {
        claimBacked: () => {
          this.#unbacked.clear(peer);
          this.#stateChanged();
        },
        enterBlocks: (branch) => this.#enterBlocks(run, branch),
        othersWait: (isSource) => this.#othersWait(isSource),
        moveToBackground: () => this.#moveToBackground(run),
      },
    });
    this.#runs.add(run);
    this.#startedAtMs = clock.monotonicMs();
    this.#extraRunTimer?.cancel();
    this.#extraRunTimer = clock.after(EXTRA_RUN_DELAY_MS, () => this.#considerAll());
    this.#stateChanged();
    this.catchUp
      .catchUpWith(peer, run)
      .catch((error: unknown): SyncResult => {
        this.#failed(peer, error, timeoutMs);
        return 'failed';
      })
      .then((ofRun) => {
        const result = this.chain.node(run.target) === undefined ? ofRun : 'advanced';
        if (result === 'failed') this.#failedRuns++;
        if (result !== 'advanced' && !run.isBacked) this.#unbacked.add(peer);
        this.#chooser.record(peer, result, this.clock.monotonicMs());
        this.#finish(run);
      })
      .catch((error: unknown) => this.log.error({ err: error }, 'Failed to finish a sync'));
  }

  #enterBlocks(run: SyncRun, branch: readonly BlockNode[]): boolean {
    if (this.#main !== undefined || this.#background?.joins(run.peer, branch) === true) return false;
    this.#main = run;
    this.#stateChanged();
    return true;
  }

  #moveToBackground(run: SyncRun): void {
    if (this.#main !== run) return;
    // Allow only one background run, because each may hold a full window of blocks in memory.
    this.#background?.stop('gave-way');
    this.#background = run;
    this.#main = undefined;
    this.#considerAll();
  }

  #failed(peer: Peer, error: unknown, timeoutMs: number): void {
    const failure = failureOf(error);
    if (error instanceof RuleError && !(error instanceof UnconfirmedRuleError)) this.lag.refuted(peer);
    if (error instanceof RuleError && error.code === 'checkpoint-mismatch')
      this.chain.reports.conflictWithPinnedBlock(error);
    else if (failure.of === 'peer') this.penalties.blame(peer, failure.error);
    else if (failure.of === 'link') {
      const { message, reason } = failure.error;
      this.log.debug({ peer: peer.nodeId, reason: message }, `Sync stopped: ${message}`);
      if (reason === 'timeout' && timeoutMs >= STALLING_MS) {
        this.penalties.blame(peer, new WireError('stalling', `no headers of its branch in ${timeoutMs} ms`));
      }
    } else if (error instanceof TransientFault) {
      const line = { level: 'info', kind: 'syncs without a database', host: peer.session.remoteHost } as const;
      const text = 'Sync stopped because the database is not accepting writes; trying again soon';
      this.lines.write(line, { reason: error.message }, `${text} (${error.message})`);
    } else {
      const line = { level: 'error', kind: 'failed syncs', host: peer.session.remoteHost } as const;
      this.lines.write(line, { err: error }, 'Sync failed on our side');
    }
  }

  #finish(run: SyncRun): void {
    this.#runs.delete(run);
    if (this.#runs.size === 0) {
      this.#extraRunTimer?.cancel();
      // The timer's callback would keep the run and its peer alive.
      this.#extraRunTimer = undefined;
    }
    if (this.#main === run) {
      this.#lastRate = run.blocksPerSecond;
      this.#main = undefined;
    }
    if (this.#background === run) this.#background = undefined;
    if (this.#stopped) return;
    this.#stateChanged();
    if (this.#main === undefined) this.pause.end();
    this.#considerAll();
  }

  #stateChanged(): void {
    const unproven = [...this.#runs].filter((run) => !run.isBacked && this.#unbacked.countAgainst(run.peer) === 0);
    this.#grace.update();
    const { senders } = this.#grace;
    this.lag.setClaimants(
      unproven.map(({ peer }) => peer),
      senders,
    );
    const running: SyncState = this.#believedRun() === undefined && senders.length === 0 ? 'idle' : 'headers';
    const state = (this.#main ?? this.#background) === undefined ? running : 'blocks';
    if (state === this.#state) return;
    this.#state = state;
    this.events.emit('sync', state);
  }
}
