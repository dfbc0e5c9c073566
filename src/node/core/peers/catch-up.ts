import type { ChainService } from '../chain/chain.service.js';
import { every, type Clock } from '../../base/common/clock.js';
import type { LogLimiter } from '../../base/common/log-limiter.js';
import type { Logger } from '../../base/common/logger.js';
import { plural } from '../../../common/words.js';
import type { BlockNode } from '../../../consensus/block-tree.js';
import type { RuleError } from '../../../consensus/rule-error.js';
import type { BlockPolicy } from './extension/block-policy.js';
import { BlockDownload, type DownloadResult, type StopReason } from './sync/block-download.js';
import { fetchHeaders, type HeaderBranch } from './header-sync.js';
import { WireError } from './protocol/messages.js';
import type { Peer } from './peer.js';
import type { RequestTuner } from './sync/request-tuner.js';
import type { PeerTip } from './protocol/wire.js';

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

/** `declined` means that the peer's headers were valid, but the block policy wants none of their blocks. */
export type SyncResult = 'advanced' | 'declined' | 'failed';

export interface SyncRunPorts {
  peers(): Iterable<Peer>;
  blame(peer: Peer, error: RuleError | WireError): void;
  policy(): BlockPolicy;
  /** Called if a header from the peer is too far in the future. The header will be requested again. */
  tooNew(peer: Peer, error: RuleError): void;
  /** Asks for permission to download the blocks of `branch`. Returns false if another run is already downloading. */
  enterBlocks(branch: readonly BlockNode[]): boolean;
  /** Called just before the verified blocks from `first` to `last` are connected. */
  connecting(first: BlockNode, last: BlockNode): void;
  /** Reports whether another peer that may have a better chain is waiting for this run to finish fetching headers. */
  othersWaitForHeaders(): boolean;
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
  readonly timeoutMs: number;
  readonly ports: SyncRunPorts;
}

/**
 * One attempt to reach the tip that a peer advertises. Fetches the headers from that peer, then the blocks from all
 * peers that have them.
 */
export class SyncRun {
  readonly peer: Peer;
  readonly #deps: SyncRunDeps;
  readonly #startedAtMs: number;
  #done = 0;
  #total = 0;
  #targetHeight: number;
  #loggedAtMs: number;
  #download: BlockDownload | undefined;
  /** Last block of the branch being downloaded. */
  #end: BlockNode | undefined;
  #stopped = false;

  constructor(deps: SyncRunDeps) {
    this.#deps = deps;
    this.peer = deps.peer;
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

  /**
   * Performs the sync.
   * @returns `advanced` if at least the first block of the branch is now stored, or another run was already
   * downloading.
   * @throws RuleError or WireError if the peer broke a rule; RequestFailedError; or an internal error.
   */
  async run(): Promise<SyncResult> {
    const { peer, chain, clock, lines, timeoutMs, ports } = this.#deps;
    const line = { level: 'info', kind: 'syncs', host: peer.session.remoteHost, perHost: MAX_SYNC_LOG_LINES } as const;
    const claimed = peer.tip;
    const headers = await fetchHeaders({
      peer,
      chain,
      clock,
      timeoutMs,
      othersWait: () => ports.othersWaitForHeaders(),
      tooNew: (error) => ports.tooNew(peer, error),
    });
    this.#checkClaim(claimed, headers);
    const fork = headers.nodes[0]?.parent;
    if (fork === undefined || this.#stopped) return 'failed';
    peer.hasDiverged = chain.finalBlock !== null && !chain.contains(fork, chain.finalBlock);
    const branch = headers.nodes.slice(0, ports.policy().wantedLength(headers.nodes, headers.end === 'whole'));
    const [first, end] = [branch[0], branch.at(-1)];
    if (first === undefined || end === undefined) return 'declined';
    if (end.chainWork < chain.tip.chainWork && ports.policy().syncWith(peer) !== 'whatever its work') return 'failed';
    if (!ports.enterBlocks(branch)) return 'advanced';
    this.#end = end;
    this.#total = branch.length;
    this.#targetHeight = end.height;
    const isLong = branch.length >= NOTEWORTHY_BLOCKS;
    if (isLong) {
      const facts = { peer: peer.nodeId, blocks: branch.length, target: end.height };
      lines.write(line, facts, `Syncing ${branch.length} blocks to height ${end.height}`);
    }
    const result = await this.#fetchBlocks(branch, end);
    if (result !== 'complete') {
      const facts = { peer: peer.nodeId, result, blocks: this.#done };
      lines.write(line, facts, `Sync stopped after ${this.#done} blocks: ${result}`);
    } else if (isLong || !peer.hasSynced) {
      peer.hasSynced = true;
      const seconds = Math.round(clock.monotonicMs() - this.#startedAtMs) / 1000;
      const facts = { peer: peer.nodeId, blocks: this.#done, seconds, blocksPerSecond: this.blocksPerSecond };
      // A very long chain takes several runs.
      const outcome = chain.node(claimed.hash) === undefined ? 'Synced' : 'Caught up';
      const fetched = plural(branch.length, 'block');
      lines.write(line, facts, `${outcome} with ${peer.nodeId}: ${fetched}, now at height ${chain.tip.height}`);
    }
    return chain.node(first.hash) === undefined ? 'failed' : 'advanced';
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
  async #fetchBlocks(branch: readonly BlockNode[], end: BlockNode): Promise<DownloadResult> {
    const { chain, clock, tuner, ports } = this.#deps;
    const download = new BlockDownload({
      branch,
      chain,
      clock,
      tuner,
      ports: {
        sources: () => this.#sources(end),
        blame: (sender, error) => ports.blame(sender, error),
        connecting: (first, last) => ports.connecting(first, last),
        progress: (count) => this.#advanced(count),
      },
    });
    this.#download = download;
    let doneBefore = 0;
    const check = every(clock, GIVE_WAY_MS, () => {
      const isSlow = this.#done - doneBefore < GIVE_WAY_BLOCKS;
      doneBefore = this.#done;
      if (!isSlow || !ports.othersWait((other) => this.isSource(other))) return;
      // If data is still arriving, let the download continue in the background. On a slow link one response may take
      // longer than GIVE_WAY_MS, and stopping now would mean fetching it again.
      if (download.isReceiving) ports.moveToBackground();
      else download.stop('gave-way');
    });
    try {
      return await download.run();
    } finally {
      check.cancel();
    }
  }

  /**
   * Penalises a peer in two cases, and the headers are discarded in both:
   * - Its headers show less work than the tip that it claimed earlier. An honest chain's work never decreases.
   * - It sent the maximum number of headers without reaching our own chain's work. They may be cheaply mined headers
   * from an old fork.
   */
  #checkClaim(claimed: PeerTip, { nodes, end }: HeaderBranch): void {
    const { peer, chain, ports } = this.#deps;
    const ours = chain.tip.chainWork;
    // The claim cannot be checked if the peer may have switched to a chain with less work since.
    if (!peer.followsMostWork) return;
    // Do not check the claim if the headers were cut short by a timestamp in the future, or if we have meanwhile got
    // the claimed tip, or as much work, by another route.
    if (end === 'too-new' || ours >= claimed.chainWork || chain.node(claimed.hash) !== undefined) return;
    const shown = nodes.at(-1)?.chainWork ?? 0n;
    if (end === 'whole' && shown < claimed.chainWork) {
      const detail = `its headers show work ${shown}, it claims ${claimed.chainWork}`;
      ports.blame(peer, new WireError('unproven-work', detail));
    } else if (end === 'cut' && shown < ours) {
      const detail = `${nodes.length} headers show work ${shown}, less than our chain has`;
      ports.blame(peer, new WireError('low-work-headers', detail));
    }
  }

  /**
   * Yields the peer that sent the headers, then peers known to have the last block, then peers that claim at least as
   * much work.
   */
  *#sources(end: BlockNode): Iterable<Peer> {
    yield this.peer;
    const others = [...this.#deps.ports.peers()].filter((peer) => peer !== this.peer);
    for (const peer of others) if (peer.has(end.hash)) yield peer;
    for (const peer of others) if (!peer.has(end.hash) && peer.tip.chainWork >= end.chainWork) yield peer;
  }

  #advanced(blocks: number): void {
    const { chain, clock, log } = this.#deps;
    this.#done += blocks;
    const nowMs = clock.monotonicMs();
    if (nowMs - this.#loggedAtMs < LOG_EVERY_MS) return;
    this.#loggedAtMs = nowMs;
    const { targetHeight: target, blocksPerSecond, etaSeconds } = this;
    const facts = { height: chain.tip.height, target, blocksPerSecond, etaSeconds };
    log.info(facts, `Syncing: ${Math.floor(this.progress * 100)} %`);
  }
}
