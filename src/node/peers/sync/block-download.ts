import type { ChainService } from '../../chain/chain.service.js';
import { every, type Clock } from '../../common/clock.js';
import type { BlockNode } from '../../../consensus/block-tree.js';
import { hash256 } from '../../../consensus/hash.js';
import { HEADER_BYTES } from '../../../consensus/header.js';
import { RuleError } from '../../../consensus/rule-error.js';
import { BlockConnector, type BlockConnectorPorts } from './block-connector.js';
import { BlockWindow, type BlockRequest } from './block-window.js';
import type { LineWatch } from '../link/line-watch.js';
import { WireError, type BodyOf } from '../link/messages.js';
import type { Peer } from '../link/peer.js';
import type { RequestPace } from './request-pace.js';
import { RequestFailedError } from '../link/open-requests.js';
import { LIMITS, checkBlockCount, encodeHashes } from '../link/wire.js';

const REQUESTS_PER_PEER = 2;
/**
 * Blocks that a peer has not sent after this time are also requested from another peer, and the first response wins.
 * While data is still arriving, that happens only if the other peer may be SPEEDUP_FACTOR times as fast. If our own
 * link is the bottleneck, fetching blocks twice would take twice as long.
 */
const LATE_MS = 2_000;
const QUICKER = 4;
/**
 * A peer is penalised if it leaves a request unanswered for this long and has sent no block at all. Honest links can
 * pause for several seconds.
 */
const STALLING_MS = 8_000;

/** Why a download is stopped early. 'gave-way' means that it was slow while other branches were waiting. */
export type StopReason = 'stopped' | 'gave-way';
/** 'no-source' means that no remaining peer has the missing blocks. 'invalid' means that a block breaks a rule. */
export type DownloadResult = 'complete' | 'no-source' | 'invalid' | StopReason;

/** Callbacks from a download into the rest of the module. */
export interface DownloadPorts extends Pick<BlockConnectorPorts, 'connecting' | 'progress'> {
  /**
   * Returns the peers that may have the blocks, most likely first. Called again after every request, so that new peers
   * are used too.
   */
  sources(): Iterable<Peer>;
  blame(peer: Peer, error: RuleError | WireError): void;
}

export interface BlockDownloadInit {
  /** Validated headers in ascending order. The parent of the first one is in the chain. */
  readonly branch: readonly BlockNode[];
  readonly chain: ChainService;
  readonly clock: Clock;
  readonly pace: RequestPace;
  readonly ports: DownloadPorts;
}

/**
 * Fetches the bodies of a validated branch of headers from all peers that have them, in parallel within a sliding
 * window, and hands them to a BlockConnector. Blocks that a peer does not send in time are also requested from another
 * peer. A peer is excluded from the rest of the download if it times out, omits blocks without cause, or sends wrong
 * bodies.
 */
export class BlockDownload {
  readonly #given: BlockDownloadInit;
  readonly #window: BlockWindow;
  readonly #connector: BlockConnector;
  /** Requests in flight, each with a monitor of the incoming data rate. */
  readonly #requests = new Map<BlockRequest, LineWatch>();
  /** Peers that get no more requests in this download. */
  readonly #excluded = new Set<Peer>();
  /** Peers that have sent at least one block of this branch. */
  readonly #delivered = new Set<Peer>();
  readonly #ended = Promise.withResolvers<DownloadResult>();
  #isEnded = false;

  constructor(given: BlockDownloadInit) {
    this.#given = given;
    this.#window = new BlockWindow(given.branch);
    const { chain, clock, ports } = given;
    this.#connector = new BlockConnector({
      ...{ window: this.#window, chain, clock },
      ports: {
        connecting: (first, last) => ports.connecting(first, last),
        progress: (count) => ports.progress(count),
        refused: (sender, error) => {
          this.#excluded.add(sender);
          ports.blame(sender, error);
        },
        moved: () => this.#ask(),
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
    this.#ask();
    return this.#ended.promise;
  }

  /** Whether a large message is currently arriving from a peer with a request in flight. */
  get isReceiving(): boolean {
    return [...this.#requests.values()].some((line) => line.isMoving);
  }

  stop(reason: StopReason): void {
    if (this.#isEnded) return;
    if (reason === 'gave-way') {
      const longest = new Map([...this.#requests.keys()].reverse().map((request) => [request.peer, request]));
      for (const request of longest.values()) {
        if (this.#requests.get(request)?.isMoving === false) this.#judgeSilence(request);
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

  #ask(): void {
    if (this.#isEnded) return;
    const { clock, pace, ports } = this.#given;
    const usable = [...ports.sources()].filter((peer) => !this.#excluded.has(peer) && !peer.session.isClosed);
    const lively = usable.filter((peer) => !pace.isSlow(peer));
    for (const peer of lively.length > 0 ? lively : usable) {
      for (let load = this.#loadOf(peer); load < REQUESTS_PER_PEER; load++) {
        const request = this.#window.claim(peer, pace.batchBlocks(peer), clock.monotonicMs());
        if (request === undefined) break;
        const line = peer.session.watchLine();
        this.#requests.set(request, line);
        this.#fetch(request, line).catch((error: unknown) => this.#fail(error));
      }
    }
    if (this.#requests.size === 0 && !this.#connector.isBusy) this.#end('no-source');
  }

  #loadOf(peer: Peer): number {
    let load = 0;
    for (const request of this.#requests.keys()) if (request.peer === peer) load += 1;
    return load;
  }

  async #fetch(request: BlockRequest, line: LineWatch): Promise<void> {
    const { clock, pace, ports } = this.#given;
    const { peer, wanted, askedAtMs } = request;
    const value = { hashes: encodeHashes(wanted.map((block) => block.node.hash)), startIndex: 0, limit: 0 };
    const timeoutMs = pace.timeoutMs(peer);
    const late = every(clock, LATE_MS, () => {
      if (line.lap() && !this.#isAnyQuicker(peer, line.bytesPerSecond)) return;
      late.cancel();
      this.#late(request);
    });
    try {
      const answer = await peer.session.request({ $case: 'getBlocks', value }, 'blocks', timeoutMs);
      if (this.#isEnded) return;
      const sizes = answer.blocks.map(({ raw }) => raw.length);
      if (sizes.length > 0) pace.answered(peer, clock.monotonicMs() - askedAtMs, sizes);
      else pace.gaveNothing(peer);
      // The peer may have been excluded for sending wrong bodies since this request was sent.
      if (!this.#excluded.has(peer)) this.#receive(request, answer);
    } catch (error) {
      if (this.#isEnded) return;
      const isFirst = !this.#excluded.has(peer);
      this.#excluded.add(peer);
      if (error instanceof RuleError || error instanceof WireError) ports.blame(peer, error);
      else if (!(error instanceof RequestFailedError)) throw error;
      else if (error.reason === 'timeout' && isFirst) {
        pace.timedOut(peer);
        this.#judgeSilence(request);
      }
    } finally {
      late.cancel();
      this.#requests.delete(request);
    }
    this.#window.over(request);
    this.#ask();
  }

  #late(request: BlockRequest): void {
    if (this.#isEnded) return;
    this.#window.late(request);
    this.#ask();
  }

  /** Reports whether another source is much faster than `peer`, or has not been tried yet. */
  #isAnyQuicker(peer: Peer, bytesPerSecond: number): boolean {
    for (const other of this.#given.ports.sources()) {
      if (other === peer || this.#excluded.has(other) || other.session.isClosed) continue;
      if (this.#speedOf(other) > bytesPerSecond * QUICKER) return true;
    }
    return false;
  }

  /** Estimates the peer's speed in bytes per second. Returns Infinity for an untried peer. */
  #speedOf(peer: Peer): number {
    const shown = this.#given.pace.bytesPerSecond(peer);
    if (shown !== undefined) return shown;
    for (const [request, line] of this.#requests) if (request.peer === peer) return line.bytesPerSecond;
    return Infinity;
  }

  /**
   * Penalises a peer that has sent no block for too long. An honest peer on a slow link eventually sends something,
   * because its batches keep shrinking.
   */
  #judgeSilence({ peer, askedAtMs }: BlockRequest): void {
    const silentMs = Math.round(this.#given.clock.monotonicMs() - askedAtMs);
    if (silentMs < STALLING_MS || this.#delivered.has(peer)) return;
    this.#given.ports.blame(peer, new WireError('stalling', `no block of its branch in ${silentMs} ms`));
  }

  /**
   * Adds the blocks of a response to the window. Only their headers are checked here.
   * @throws WireError `unrequested-data`, `oversized-message`, or `stalling` if the peer omits blocks; RuleError
   */
  #receive({ peer, wanted }: BlockRequest, { blocks }: BodyOf<'blocks'>): void {
    checkBlockCount(blocks.length);
    // An empty response is not misbehaviour, because one of the blocks may be corrupt on the peer's disk.
    if (blocks.length === 0) return void this.#excluded.add(peer);
    const missing = new Map(wanted.map((block) => [block.node.hash, block]));
    let bytes = 0;
    for (const { raw } of blocks) {
      const hash = hash256(raw.subarray(0, HEADER_BYTES));
      const block = missing.get(hash);
      if (block === undefined) {
        throw new WireError('unrequested-data', `block ${hash} was not requested`);
      }
      missing.delete(hash);
      bytes += raw.length;
      // Store the node's hash string rather than the equal `hash`, to avoid keeping a second copy.
      peer.known.add(block.node.hash);
      this.#delivered.add(peer);
      if (this.#window.take(block, raw, peer)) this.#connector.wake();
    }
    const isInOrder = wanted.slice(0, blocks.length).every(({ node }) => !missing.has(node.hash));
    if (missing.size === 0 || (isInOrder && bytes >= LIMITS.fullAnswerBytes)) return;
    // Do not penalise a peer that never advertised this branch's end. It may be on another branch with as much work,
    // and have only the shared blocks.
    if (!this.#hasShownEnd(peer)) return void this.#excluded.add(peer);
    throw new WireError('stalling', `${missing.size} of ${wanted.length} blocks were left out`);
  }

  #hasShownEnd(peer: Peer): boolean {
    return peer.has(this.#given.branch.at(-1)!.hash);
  }
}
