import type { BlockNode } from '../../../../consensus/block-tree.js';
import { every, type Clock } from '../../../base/common/time/clock.js';
import type { ChainService } from '../../chain/chain.service.js';
import { requestBlocks, type FetchedBlock } from '../block-transfer/request-blocks.js';
import type { Penalties } from '../defence/penalties.js';
import type { Peer } from '../peer.js';
import { WireError } from '../protocol/messages.js';
import { LIMITS } from '../protocol/wire.js';
import { failureOf } from '../sessions/failure.js';
import type { LinkWatch } from '../sessions/link-watch.js';
import { BlockConnector } from './block-connector.js';
import { BlockWindow, type BlockRequest } from './block-window.js';
import type { MiningPause } from './mining-pause.js';
import type { RequestTuner } from './request-tuner.js';

const REQUESTS_PER_PEER = 2;
/**
 * Blocks that a peer has not sent after this time are also requested from another peer, and the first response wins. If
 * data is still arriving from the first peer, our own link may be the bottleneck, and fetching the blocks twice would
 * then take twice as long. In that case another peer is asked only if it may be SPEEDUP_FACTOR times as fast.
 */
const LATE_MS = 2_000;
const SPEEDUP_FACTOR = 4;
/**
 * A peer is penalised if it leaves a request unanswered for this long and has sent no block at all. Honest links can
 * pause for several seconds.
 */
const STALLING_MS = 8_000;

/** Why a download is stopped early. 'gave-way' means that it was slow while other branches were waiting. */
export type StopReason = 'stopped' | 'gave-way';
/** 'no-source' means that no remaining peer has the missing blocks. 'invalid' means that a block breaks a rule. */
export type DownloadResult = 'complete' | 'no-source' | 'invalid' | StopReason;

export interface BlockDownloadDeps {
  /** Validated headers in ascending order. The parent of the first one is in the chain. */
  readonly branch: readonly BlockNode[];
  readonly chain: ChainService;
  readonly clock: Clock;
  readonly tuner: RequestTuner;
  readonly pause: MiningPause;
  readonly penalties: Penalties;
  /** Reports whether the peer's response is worth waiting for, however slow the link is. */
  readonly isArriving?: (peer: Peer) => boolean;
  /**
   * Returns the peers that may have the blocks, most likely first. Called again after every request, so that new peers
   * are used too.
   */
  readonly sources: () => Iterable<Peer>;
  /** Called with the number of blocks that have just been connected, and their size. */
  readonly progress: (count: number, bytes: number) => void;
}

/**
 * Fetches the bodies of a validated branch of headers from all peers that have them, in parallel within a sliding
 * window, and hands them to a BlockConnector. Blocks that a peer does not send in time are also requested from another
 * peer. A peer is excluded from the rest of the download if it times out, omits blocks without cause, or sends wrong
 * bodies.
 */
export class BlockDownload {
  readonly #deps: BlockDownloadDeps;
  readonly #window: BlockWindow;
  readonly #connector: BlockConnector;
  /** Requests in flight, each with a monitor of the incoming data rate. */
  readonly #requests = new Map<BlockRequest, LinkWatch>();
  /** Peers that get no more requests in this download. */
  readonly #excluded = new WeakSet<Peer>();
  /** Peers that have sent at least one block of this branch. */
  readonly #delivered = new WeakSet<Peer>();
  readonly #ended = Promise.withResolvers<DownloadResult>();
  #isEnded = false;

  constructor(deps: BlockDownloadDeps) {
    this.#deps = deps;
    this.#window = new BlockWindow(deps.branch);
    const { pause, chain, clock, penalties, progress } = deps;
    this.#connector = new BlockConnector({
      ...{ window: this.#window, pause, chain, clock },
      ports: {
        progress,
        rejected: (sender, error) => {
          this.#excluded.add(sender);
          penalties.blame(sender, error);
        },
        moved: () => this.#requestMore(),
        ended: (result) => this.#end(result),
        failed: (error) => this.#fail(error),
      },
    });
  }

  /**
   * Runs the download.
   * @throws an internal error, such as a full disk.
   */
  run(): Promise<DownloadResult> {
    this.#requestMore();
    return this.#ended.promise;
  }

  /** Whether a large message is currently arriving from a peer with a request in flight. */
  get isReceiving(): boolean {
    return [...this.#requests.values()].some((watch) => watch.isMoving);
  }

  stop(reason: StopReason): void {
    if (this.#isEnded) return;
    if (reason === 'gave-way') {
      const longest = new Map([...this.#requests.keys()].reverse().map((request) => [request.peer, request]));
      for (const request of longest.values()) {
        if (this.#requests.get(request)?.isMoving === false) this.#penaliseIfStalling(request);
      }
    }
    this.#end(reason);
  }

  #end(result: DownloadResult): void {
    this.#isEnded = true;
    this.#connector.stop();
    this.#ended.resolve(result);
  }

  #fail(error: unknown): void {
    this.#isEnded = true;
    this.#connector.stop();
    this.#ended.reject(error);
  }

  #requestMore(): void {
    if (this.#isEnded) return;
    const { clock, tuner, sources } = this.#deps;
    const usable = [...sources()].filter((peer) => !this.#excluded.has(peer) && !peer.session.isClosed);
    const responsive = usable.filter((peer) => !tuner.isSlow(peer));
    for (const peer of responsive.length > 0 ? responsive : usable) {
      for (let load = this.#loadOf(peer); load < REQUESTS_PER_PEER; load++) {
        const request = this.#window.claim(peer, tuner.batchBlocks(peer), clock.monotonicMs());
        if (request === undefined) break;
        const watch = peer.session.watchLink();
        this.#requests.set(request, watch);
        this.#fetch(request, watch).catch((error: unknown) => this.#fail(error));
      }
    }
    if (this.#requests.size === 0 && !this.#connector.isBusy) this.#end('no-source');
  }

  #loadOf(peer: Peer): number {
    let load = 0;
    for (const request of this.#requests.keys()) if (request.peer === peer) load += 1;
    return load;
  }

  async #fetch(request: BlockRequest, watch: LinkWatch): Promise<void> {
    const { clock, tuner, penalties, isArriving } = this.#deps;
    const { peer, wanted, requestedAtMs } = request;
    const hashes = wanted.map((block) => block.node.hash);
    const timeoutMs = tuner.timeoutMs(peer);
    const late = every(clock, LATE_MS, () => {
      if (watch.lap() && !this.#isAnyFaster(peer, watch.bytesPerSecond)) return;
      late.cancel();
      this.#late(request);
    });
    try {
      const blocks = await requestBlocks(peer.session, { hashes }, timeoutMs, () => isArriving?.(peer) === true);
      if (this.#isEnded) return;
      const sizes = blocks.map(({ raw }) => raw.length);
      if (sizes.length > 0) tuner.responded(peer, clock.monotonicMs() - requestedAtMs, sizes);
      else tuner.respondedEmpty(peer);
      // The peer may have been excluded for sending wrong bodies since this request was sent.
      if (!this.#excluded.has(peer)) this.#receive(request, blocks);
    } catch (error) {
      if (this.#isEnded) return;
      const isFirst = !this.#excluded.has(peer);
      this.#excluded.add(peer);
      const failure = failureOf(error);
      if (failure.of === 'self') throw error;
      // Several requests can be open at once, and the peer is blamed for only one of them.
      if (isFirst && failure.of === 'peer') penalties.blame(peer, failure.error);
      else if (isFirst && failure.of === 'link' && failure.error.reason === 'timeout') {
        tuner.timedOut(peer);
        this.#penaliseIfStalling(request);
      }
    } finally {
      late.cancel();
      this.#requests.delete(request);
    }
    this.#window.finish(request);
    this.#requestMore();
  }

  #late(request: BlockRequest): void {
    if (this.#isEnded) return;
    this.#window.late(request);
    this.#requestMore();
  }

  /** Reports whether another source is much faster than `peer`, or has not been tried yet. */
  #isAnyFaster(peer: Peer, bytesPerSecond: number): boolean {
    for (const other of this.#deps.sources()) {
      if (other === peer || this.#excluded.has(other) || other.session.isClosed) continue;
      if (this.#speedOf(other) > bytesPerSecond * SPEEDUP_FACTOR) return true;
    }
    return false;
  }

  /** Estimates the peer's speed in bytes per second. Returns Infinity for an untried peer. */
  #speedOf(peer: Peer): number {
    const measured = this.#deps.tuner.bytesPerSecond(peer);
    if (measured !== undefined) return measured;
    for (const [request, watch] of this.#requests) if (request.peer === peer) return watch.bytesPerSecond;
    return Infinity;
  }

  /**
   * Penalises a peer that has sent no block for too long. An honest peer on a slow link eventually delivers something,
   * because each timeout makes us request fewer blocks from it at once.
   */
  #penaliseIfStalling({ peer, requestedAtMs }: BlockRequest): void {
    const silentMs = Math.round(this.#deps.clock.monotonicMs() - requestedAtMs);
    if (silentMs < STALLING_MS || this.#delivered.has(peer)) return;
    this.#deps.penalties.blame(peer, new WireError('stalling', `no block of its branch in ${silentMs} ms`));
  }

  /**
   * Adds the blocks of a response to the window.
   * @throws WireError `stalling` if the peer omits blocks; RuleError
   */
  #receive({ peer, wanted }: BlockRequest, blocks: readonly FetchedBlock[]): void {
    // An empty response is not misbehaviour, because one of the blocks may be corrupt on the peer's disk.
    if (blocks.length === 0) return void this.#excluded.add(peer);
    const missing = new Map(wanted.map((block) => [block.node.hash, block]));
    let bytes = 0;
    for (const { hash, raw } of blocks) {
      const block = missing.get(hash)!;
      missing.delete(hash);
      bytes += raw.length;
      // Store the node's hash string rather than the equal `hash`, to avoid keeping a second copy.
      peer.known.add(block.node.hash);
      this.#delivered.add(peer);
      if (this.#window.receive(block, raw, peer)) this.#connector.wake();
    }
    const isInOrder = wanted.slice(0, blocks.length).every(({ node }) => !missing.has(node.hash));
    if (missing.size === 0 || (isInOrder && bytes >= LIMITS.fullAnswerBytes)) return;
    // Do not penalise a peer that never advertised this branch's last block. It may be on another branch with as much
    // work, and have only the blocks that the two branches share.
    if (!this.#hasAdvertisedEnd(peer)) return void this.#excluded.add(peer);
    throw new WireError('stalling', `${missing.size} of ${wanted.length} blocks were left out`);
  }

  #hasAdvertisedEnd(peer: Peer): boolean {
    return peer.has(this.#deps.branch.at(-1)!.hash);
  }
}
