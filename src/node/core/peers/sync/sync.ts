import type { ChainService } from '../../chain/chain.service.js';
import type { Clock, Timer } from '../../../base/common/clock.js';
import { TransientFault } from '../../../base/common/faults.js';
import { LogLimiter } from '../../../base/common/log-limiter.js';
import type { Logger } from '../../../base/common/logger.js';
import type { BlockNode } from '../../../../consensus/block-tree.js';
import { RuleError } from '../../../../consensus/rule-error.js';
import { CatchingUp } from './catching-up.js';
import { WireError } from '../protocol/messages.js';
import type { Peer } from '../peer.js';
import { RequestTuner } from './request-tuner.js';
import { failureOf } from '../sessions/failure.js';
import { SyncRun, type SyncResult, type SyncRunPorts } from '../catch-up.js';
import { SyncQueue } from './sync-queue.js';

/**
 * Maximum number of sync runs that fetch headers concurrently. An additional run starts only once the previous one has
 * been running for EXTRA_RUN_DELAY_MS.
 */
const MAX_HEADER_RUNS = 3;
const EXTRA_RUN_DELAY_MS = 2_000;
/** A peer that advertises a better tip and then leaves a request for headers unanswered for this long is penalised. */
const STALLING_MS = 8_000;

export type SyncState = 'idle' | 'headers' | 'blocks';

/** Progress of the current sync, or of the last one while idle. */
export interface SyncStatus {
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

export interface SyncPorts extends Pick<SyncRunPorts, 'peers' | 'blame' | 'tooNew' | 'policy'> {
  stateChanged(state: SyncState): void;
  catchingUpChanged(isCatchingUp: boolean): void;
}

/**
 * Brings our chain up to the best one that any peer advertises. One SyncRun at a time downloads blocks. Peers that
 * advertise more work in the meantime are tried one by one when that run ends, so no better chain is missed and
 * progress never depends on a single peer. A run that makes little progress lets those waiting peers go first: it ends,
 * or continues in the background if large blocks are still arriving. If a peer is slow to send headers, other peers are
 * queried in parallel.
 */
export class Sync {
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
  readonly #queue = new SyncQueue();
  readonly #tuner = new RequestTuner();
  readonly #catchingUp: CatchingUp;
  readonly #logLimiter: LogLimiter;
  #failedRuns = 0;
  #stopped = false;

  constructor(
    private readonly chain: ChainService,
    private readonly clock: Clock,
    private readonly log: Logger,
    private readonly ports: SyncPorts,
  ) {
    this.#logLimiter = new LogLimiter(log, clock);
    this.#catchingUp = new CatchingUp(clock, (isCatchingUp) => ports.catchingUpChanged(isCatchingUp));
  }

  /** Whether blocks of a better chain are arriving quickly, so that nothing should be mined on the current tip. */
  get isCatchingUp(): boolean {
    return this.#catchingUp.isCatchingUp;
  }

  /**
   * Whether a peer advertises a better chain than ours. A peer does not count if syncing with it has failed repeatedly,
   * or its chain was declined.
   */
  get isBehind(): boolean {
    for (const peer of this.ports.peers()) {
      const isBetter = peer.tip.chainWork > this.chain.tip.chainWork;
      if (isBetter && this.#isWorthwhile(peer) && this.#queue.isPromising(peer)) return true;
    }
    return false;
  }

  /** Number of runs since startup that delivered nothing of the chain that the peer advertised. */
  get failedRuns(): number {
    return this.#failedRuns;
  }

  get status(): SyncStatus {
    const run = this.#main ?? this.#background ?? [...this.#runs][0];
    const height = this.chain.tip.height;
    return {
      state: this.#state,
      progress: run?.progress ?? 1,
      height,
      targetHeight: run?.targetHeight ?? height,
      blocksPerSecond: run?.blocksPerSecond ?? this.#lastRate,
      etaSeconds: run?.etaSeconds ?? null,
      peer: run?.peer.nodeId ?? null,
    };
  }

  /**
   * Starts a sync if the peer may have a better chain than ours. If no run can start now, the peer is considered again
   * later.
   */
  consider(peer: Peer): void {
    if (this.#hasCapacity() && this.#isWaiting(peer)) this.#start(peer);
  }

  /** Considers all peers again, including those whose runs failed. Used by GET /sync. */
  restart(): void {
    this.#queue.forget();
    this.#considerAll();
  }

  /** Ends the downloads. Their peers are considered again. */
  interrupt(): void {
    this.#main?.stop();
    this.#background?.stop();
  }

  stop(): void {
    this.#stopped = true;
    this.#retry?.cancel();
    this.#extraRunTimer?.cancel();
    for (const run of this.#runs) run.stop();
    this.#catchingUp.end();
  }

  #considerAll(): void {
    this.#retry?.cancel();
    this.#retry = undefined;
    const nowMs = this.clock.monotonicMs();
    const candidates = [...this.ports.peers()].filter((peer) => this.#isWorthwhile(peer) && !this.#isRunning(peer));
    const next = this.#queue.next(candidates, nowMs);
    if (next !== undefined) this.consider(next);
    else if (candidates.length > 0) {
      this.#retry = this.clock.after(this.#queue.waitMs(candidates, nowMs), () => this.#considerAll());
    }
  }

  /**
   * Reports whether the peer is worth syncing with. Its tip must be unknown to us. It must also have at least as much
   * work as ours, unless the block policy says otherwise. Equal work is enough because we
   * would otherwise never notice a tie.
   */
  #isWorthwhile(peer: Peer): boolean {
    const { chainWork, hash } = peer.tip;
    if (this.#stopped || peer.session.isClosed) return false;
    const condition = this.ports.policy().syncWith(peer);
    if (condition === 'never' || (condition === 'if not behind' && chainWork < this.chain.tip.chainWork)) return false;
    return this.chain.node(hash) === undefined && this.chain.validator.invalidCode(hash) === undefined;
  }

  #isRunning(peer: Peer): boolean {
    for (const run of this.#runs) if (run.peer === peer) return true;
    return this.#background?.isSource(peer) === true;
  }

  /** Reports whether the peer is worth syncing with, is due, and is not already part of a run. */
  #isWaiting(peer: Peer): boolean {
    return this.#isWorthwhile(peer) && !this.#isRunning(peer) && this.#queue.isDue(peer, this.clock.monotonicMs());
  }

  #hasCapacity(): boolean {
    if (this.#main !== undefined || this.#runs.size >= MAX_HEADER_RUNS) return false;
    const waitedMs = this.clock.monotonicMs() - this.#startedAtMs;
    return this.#runs.size === 0 || waitedMs >= EXTRA_RUN_DELAY_MS;
  }

  #othersWait(isSource: (peer: Peer) => boolean): boolean {
    for (const peer of this.ports.peers()) if (!isSource(peer) && this.#isWaiting(peer)) return true;
    return false;
  }

  #start(peer: Peer): void {
    const { chain, clock, log } = this;
    const target = peer.tip.hash;
    // Only a run that starts alone may get an extended timeout. Additional runs get the base timeout.
    const timeoutMs = this.#queue.timeoutMs(peer, this.#runs.size > 0);
    const run: SyncRun = new SyncRun({
      peer,
      chain,
      clock,
      log,
      lines: this.#logLimiter,
      tuner: this.#tuner,
      timeoutMs,
      ports: {
        ...this.ports,
        enterBlocks: (branch) => this.#enterBlocks(run, branch),
        connecting: (first, last) => this.#connecting(first, last),
        othersWaitForHeaders: () => this.#runs.size >= MAX_HEADER_RUNS && this.#othersWait(() => false),
        othersWait: (isSource) => this.#othersWait(isSource),
        moveToBackground: () => this.#moveToBackground(run),
      },
    });
    this.#runs.add(run);
    this.#startedAtMs = clock.monotonicMs();
    this.#extraRunTimer?.cancel();
    this.#extraRunTimer = clock.after(EXTRA_RUN_DELAY_MS, () => this.#considerAll());
    this.#stateChanged();
    run
      .run()
      .catch((error: unknown): SyncResult => {
        this.#failed(peer, error, timeoutMs);
        return 'failed';
      })
      .then((ofRun) => {
        const result = this.chain.node(target) === undefined ? ofRun : 'advanced';
        if (result === 'failed') this.#failedRuns++;
        this.#queue.record(peer, result, this.clock.monotonicMs());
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

  /**
   * Counts blocks towards catching up only if they overtake our tip. Blocks of a weaker or rejected side branch do not
   * count.
   */
  #connecting(first: BlockNode, last: BlockNode): void {
    const ours = this.chain.tip.chainWork;
    if (first.parent!.chainWork <= ours && ours < last.chainWork) {
      this.#catchingUp.connecting(last.height - first.height + 1);
    }
  }

  #failed(peer: Peer, error: unknown, timeoutMs: number): void {
    const failure = failureOf(error);
    if (error instanceof RuleError && error.code === 'checkpoint-mismatch')
      this.chain.reports.conflictWithPinnedBlock(error);
    else if (failure.of === 'peer') this.ports.blame(peer, failure.error);
    else if (failure.of === 'link') {
      const { message, reason } = failure.error;
      this.log.debug({ peer: peer.nodeId, reason: message }, `Sync stopped: ${message}`);
      if (reason === 'timeout' && timeoutMs >= STALLING_MS) {
        this.ports.blame(peer, new WireError('stalling', `no headers of its branch in ${timeoutMs} ms`));
      }
    } else if (error instanceof TransientFault) {
      const line = { level: 'info', kind: 'syncs without a database', host: peer.session.remoteHost } as const;
      const text = 'Sync stopped because the database is not accepting writes; trying again soon';
      this.#logLimiter.write(line, { reason: error.message }, text);
    } else {
      const line = { level: 'error', kind: 'failed syncs', host: peer.session.remoteHost } as const;
      this.#logLimiter.write(line, { err: error }, 'Sync failed on our side');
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
    if (this.#main === undefined) this.#catchingUp.end();
    this.#considerAll();
  }

  #stateChanged(): void {
    const running: SyncState = this.#runs.size > 0 ? 'headers' : 'idle';
    const state = (this.#main ?? this.#background) === undefined ? running : 'blocks';
    if (state === this.#state) return;
    this.#state = state;
    this.ports.stateChanged(state);
  }
}
