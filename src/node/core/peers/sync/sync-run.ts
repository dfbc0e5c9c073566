import { plural } from '../../../../common/text/words.js';
import type { BlockNode } from '../../../../consensus/block-tree.js';
import type { Hash } from '../../../../consensus/codec.js';
import { every, type Clock } from '../../../base/common/time/clock.js';
import type { LogLimiter } from '../../../base/common/logging/log-limiter.js';
import type { Logger } from '../../../base/common/logging/logger.js';
import type { ChainService } from '../../chain/chain.service.js';
import type { Penalties } from '../defence/penalties.js';
import type { ExtensionSlot } from '../extension/peer-extension.js';
import type { HeaderBranch } from '../header-sync.js';
import type { Peer } from '../peer.js';
import { BlockDownload, type DownloadResult, type StopReason } from './block-download.js';
import type { MiningPause } from './mining-pause.js';
import type { HeaderLimits } from './header-limits.js';
import type { LagDetector } from './lag-detector.js';
import type { RequestTuner } from './request-tuner.js';

const LOG_EVERY_MS = 5_000;
/** Maximum number of log lines about syncs per host and minute. Each sync writes two. */
const MAX_SYNC_LOG_LINES = 60;
/**
 * A sync of fewer blocks than this is routine and is not logged, unless it is the first of a session: that one fetches
 * what the node missed while it was down or cut off.
 */
const NOTEWORTHY_BLOCKS = 10;
/**
 * A sync run that connects fewer than GIVE_WAY_BLOCKS blocks in this time counts as slow. It then lets waiting peers
 * with other branches go first.
 */
const GIVE_WAY_MS = 10_000;
const GIVE_WAY_BLOCKS = 320;

/**
 * `advanced` means that at least the first block of the branch is now stored, or that another run was already
 * downloading. `declined` means that the peer's headers were valid, but the block policy wants none of their blocks.
 */
export type SyncResult = 'advanced' | 'declined' | 'failed';

/** How a run takes turns with the other runs of SyncScheduler. */
export interface RunTurns {
  /** Reports that the peer's headers have shown more work than our chain has. */
  claimBacked(): void;
  /** Asks for permission to download the blocks of `branch`. Returns false if another run is already downloading. */
  enterBlocks(branch: readonly BlockNode[]): boolean;
  /**
   * Reports whether another peer that may have a better chain is waiting for this run to finish downloading blocks.
   * Peers for which `isSource` is true already supply blocks to this run and do not count.
   */
  othersWait(isSource: (peer: Peer) => boolean): boolean;
  /**
   * Moves this run to the background so that another branch can be synced. Used if the run is slow but still receiving
   * blocks.
   */
  moveToBackground(): void;
}

export interface SyncRunDeps {
  readonly peer: Peer;
  readonly chain: ChainService;
  readonly clock: Clock;
  readonly log: Logger;
  readonly lines: LogLimiter;
  readonly tuner: RequestTuner;
  readonly pause: MiningPause;
  readonly lag: LagDetector;
  readonly penalties: Penalties;
  readonly extension: ExtensionSlot;
  readonly headerLimits: HeaderLimits;
  readonly isArriving: (peer: Peer) => boolean;
  readonly turns: RunTurns;
}

/** The state of one `CatchUp.catchUpWith`: its progress, its log lines, and its turn among the other attempts. */
export class SyncRun {
  readonly peer: Peer;
  readonly headerLimits: HeaderLimits;
  /** The tip that the peer claimed when the run began. */
  readonly target: Hash;
  readonly #deps: SyncRunDeps;
  readonly #startedAtMs: number;
  #done = 0;
  #total = 0;
  #targetHeight: number;
  #loggedAtMs: number;
  #download: BlockDownload | undefined;
  /** Last block of the branch being downloaded. */
  #end: BlockNode | undefined;
  #isBacked = false;
  #stopped = false;

  constructor(deps: SyncRunDeps) {
    this.#deps = deps;
    this.peer = deps.peer;
    this.headerLimits = deps.headerLimits;
    this.target = deps.peer.tip.hash;
    this.#startedAtMs = this.#loggedAtMs = deps.clock.monotonicMs();
    this.#targetHeight = deps.chain.tip.height;
  }

  /** Height of the last validated header. */
  get targetHeight(): number {
    return this.#targetHeight;
  }

  /** Fraction of the blocks that have been connected, from 0 to 1. */
  get progress(): number {
    return this.#total === 0 ? 0 : this.#done / this.#total;
  }

  get blocksPerSecond(): number {
    const seconds = (this.#deps.clock.monotonicMs() - this.#startedAtMs) / 1000;
    return seconds === 0 ? 0 : Math.round(this.#done / seconds);
  }

  get etaSeconds(): number | null {
    const rate = this.blocksPerSecond;
    return rate === 0 ? null : Math.ceil((this.#total - this.#done) / rate);
  }

  get isStopped(): boolean {
    return this.#stopped;
  }

  /** Whether the peer's headers have shown more work than our chain had. */
  get isBacked(): boolean {
    return this.#isBacked;
  }

  /** A valid header with less work backs nothing, because it may come from an old fork and be sent again and again. */
  sawHeaders(first: BlockNode, last: BlockNode): void {
    const { chain, lag, turns } = this.#deps;
    if (last.chainWork <= chain.tip.chainWork) return;
    this.#isBacked = true;
    lag.shown(this.peer, first.parent!.hash, last);
    turns.claimBacked();
  }

  /** Returns the start of the branch that the block policy wants, and notes whether it conflicts with the final block. */
  wantedOf({ nodes, end }: HeaderBranch): readonly BlockNode[] {
    const { chain, extension } = this.#deps;
    this.peer.hasDiverged = chain.finalBlock !== null && !chain.contains(nodes[0]!.parent!, chain.finalBlock);
    return nodes.slice(0, extension.current.blocks.wantedLength(nodes, end === 'whole'));
  }

  /** Returns false if another run is already downloading blocks. */
  claimDownload(branch: readonly BlockNode[]): boolean {
    return this.#deps.turns.enterBlocks(branch);
  }

  /** @throws an internal error, such as a full disk. */
  async downloadAndConnect(branch: readonly BlockNode[], sources: () => Iterable<Peer>): Promise<void> {
    const { peer, chain, clock, lines } = this.#deps;
    const line = { level: 'info', kind: 'syncs', host: peer.session.remoteHost, perHost: MAX_SYNC_LOG_LINES } as const;
    const end = (this.#end = branch.at(-1)!);
    this.#total = branch.length;
    this.#targetHeight = end.height;
    const isLong = branch.length >= NOTEWORTHY_BLOCKS;
    if (isLong) {
      const facts = { peer: peer.nodeId, blocks: branch.length, target: end.height };
      lines.write(line, facts, `Syncing ${branch.length} blocks to height ${end.height} from ${peer.nodeId}`);
    }
    const result = await this.#fetchBlocks(branch, sources);
    if (result === 'invalid') this.#deps.lag.refuted(peer);
    if (result !== 'complete') {
      const facts = { peer: peer.nodeId, result, blocks: this.#done };
      lines.write(line, facts, `Sync with ${peer.nodeId} stopped after ${plural(this.#done, 'block')}: ${result}`);
    } else if (isLong || !peer.hasSynced) {
      peer.hasSynced = true;
      const seconds = Math.round(clock.monotonicMs() - this.#startedAtMs) / 1000;
      const facts = { peer: peer.nodeId, blocks: this.#done, seconds, blocksPerSecond: this.blocksPerSecond };
      // A very long chain takes several runs.
      const outcome = chain.node(this.target) === undefined ? 'Synced' : 'Caught up';
      const fetched = plural(branch.length, 'block');
      lines.write(line, facts, `${outcome} with ${peer.nodeId}: ${fetched}, now at height ${chain.tip.height}`);
    }
  }

  /** Reports whether the peer is known to have all blocks of this run, and therefore serves as a source for them. */
  isSource(peer: Peer): boolean {
    return peer === this.peer || (this.#end !== undefined && peer.has(this.#end.hash));
  }

  /**
   * Adds the peer as a source if its validated `branch` contains the branch being downloaded. Returns whether it does.
   */
  joins(peer: Peer, branch: readonly BlockNode[]): boolean {
    const shown = branch.find(({ hash }) => hash === this.#end?.hash);
    if (shown !== undefined) peer.known.add(shown.hash);
    return shown !== undefined;
  }

  stop(reason: StopReason = 'stopped'): void {
    this.#stopped = true;
    this.#download?.stop(reason);
  }

  /**
   * Downloads the blocks from all peers that have them. If the download is slow and other peers are waiting, it is
   * stopped or moved to the background. Blocks that are already connected are kept.
   */
  async #fetchBlocks(branch: readonly BlockNode[], sources: () => Iterable<Peer>): Promise<DownloadResult> {
    const { clock, turns } = this.#deps;
    const progress = (blocks: number, bytes: number): void => this.#advanced(branch, blocks, bytes);
    const download = new BlockDownload({ ...this.#deps, branch, sources, progress });
    this.#download = download;
    let doneBefore = 0;
    const check = every(clock, GIVE_WAY_MS, () => {
      const isSlow = this.#done - doneBefore < GIVE_WAY_BLOCKS;
      doneBefore = this.#done;
      if (!isSlow || !turns.othersWait((other) => this.isSource(other))) return;
      // If data is still arriving, let the download continue in the background. On a slow link one response may take
      // longer than GIVE_WAY_MS, and stopping now would mean fetching it again.
      if (download.isReceiving) turns.moveToBackground();
      else download.stop('gave-way');
    });
    try {
      return await download.run();
    } finally {
      check.cancel();
    }
  }

  #advanced(branch: readonly BlockNode[], blocks: number, bytes: number): void {
    if (blocks === 0) return;
    const { chain, clock, lag, log } = this.#deps;
    this.#done += blocks;
    lag.delivered(blocks, bytes);
    lag.shown(this.peer, branch[this.#done - 1]!.hash, branch.at(-1)!);
    const nowMs = clock.monotonicMs();
    if (nowMs - this.#loggedAtMs < LOG_EVERY_MS) return;
    this.#loggedAtMs = nowMs;
    const { targetHeight: target, blocksPerSecond, etaSeconds } = this;
    const facts = { height: chain.tip.height, target, blocksPerSecond, etaSeconds };
    log.info(facts, `Syncing: ${Math.floor(this.progress * 100)} %, at height ${facts.height} of ${target}`);
  }
}
