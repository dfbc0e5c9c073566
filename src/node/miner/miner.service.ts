import { setImmediate as nextTurn } from 'node:timers/promises';
import { Inject, Injectable, type BeforeApplicationShutdown, type OnApplicationBootstrap } from '@nestjs/common';
import type { TipChange } from '../chain/chain.events.js';
import { ChainService } from '../chain/chain.service.js';
import type { Clock } from '../common/clock.js';
import { EventHub, type EventSource } from '../common/event-hub.js';
import { Faults } from '../common/faults.js';
import type { Logger } from '../common/logger.js';
import type { Random } from '../common/random.js';
import { CLOCK, LOGGER, NODE_CONFIG, RANDOM } from '../common/tokens.js';
import type { MineEmptyBlocks, NodeConfig } from '../config/node-config.js';
import type { BlockNode } from '../../consensus/block-tree.js';
import { MembersService } from '../members/members.service.js';
import { MempoolService } from '../mempool/mempool.service.js';
import { BlockSearch } from './block-search.js';
import { sealTemplate } from './block-template.js';
import { FoundBlocks } from './found-blocks.js';
import { HASHER, type Hasher } from './hasher.js';
import { MemberMining } from './member-mining.js';
import { MineQueue } from './mine-queue.js';
import type { MinerEventMap, SearchEnd, SearchStarted } from './miner.events.js';
import { MinerMetrics } from './miner.metrics.js';
import { noteFailure } from './note-failure.js';
import { MiningPolicy, type MiningReason, type MiningSettings } from './mining-policy.js';
import { RetryBackoff } from './retry-backoff.js';
import { TemplateSource } from './block-template.js';
import { UnsettledEntries } from './unsettled-entries.js';

interface MinerStatus {
  /** Does it mine what comes into the mempool without being asked? */
  readonly auto: boolean;
  /** Is a search for a nonce running? */
  readonly active: boolean;
  /** Hashes per second over the last 10 s of searching, waits under a limit included. */
  readonly hashRate: number;
  /** Most hashes per second; 0 = no limit. */
  readonly maxHashRate: number;
  readonly emptyBlocks: MineEmptyBlocks;
  /** Does it mine empty blocks until the newest entry has 6 confirmations? */
  readonly settles: boolean;
}

/** Mining was asked of a node that is shutting down. */
export class MinerStoppedError extends Error {
  override readonly name = 'MinerStoppedError';

  constructor() {
    super('the node is shutting down and does not mine any more');
  }
}

/**
 * Mines: as long as the policy has a reason to, it searches for a block on the tip, one search at a time. A new tip ends
 * the search.
 */
@Injectable()
export class MinerService implements OnApplicationBootstrap, BeforeApplicationShutdown {
  readonly #events: EventHub<MinerEventMap>;
  #maxHashRate: number;
  readonly #log: Logger;
  readonly #policy: MiningPolicy;
  /** Undefined in a network without members. */
  readonly #memberMining: MemberMining | undefined;
  readonly #templates: TemplateSource;
  readonly #search: BlockSearch;
  readonly #backoff: RetryBackoff;
  readonly #requests = new MineQueue();
  readonly #found: FoundBlocks;
  #isStopped = false;
  #isLooping = false;
  /** A block was found, and is being checked and stored. */
  #isTaking = false;
  readonly #subscriptions: (() => void)[] = [];

  constructor(
    @Inject(NODE_CONFIG) { blockchain, node }: NodeConfig,
    @Inject(CLOCK) clock: Clock,
    @Inject(RANDOM) random: Random,
    @Inject(LOGGER) log: Logger,
    @Inject(HASHER) private readonly hasher: Hasher,
    private readonly chain: ChainService,
    private readonly mempool: MempoolService,
    faults: Faults,
    metrics: MinerMetrics,
    private readonly members: MembersService,
  ) {
    this.#events = new EventHub(faults.report);
    this.#maxHashRate = blockchain.maxHashRate;
    this.#log = log.child({ module: 'miner' });
    const { membership } = members;
    this.#memberMining =
      membership &&
      new MemberMining({
        membership,
        chain,
        mempool,
        clock,
        log: this.#log,
        hashRates: () => ({ measured: this.#search.hashesPerSecond, limit: this.#maxHashRate }),
        onDue: this.#wake,
      });
    this.#policy = new MiningPolicy({
      members: this.#memberMining,
      settings: blockchain,
      requests: this.#requests,
      mempool,
      chain,
      unsettled: new UnsettledEntries(chain),
      targetSpacingMs: blockchain.targetSpacingSeconds * 1000,
      clock,
      random,
      onDue: this.#wake,
    });
    this.#templates = new TemplateSource({ chain, mempool, clock, random, miner: node.nodeId });
    this.#search = new BlockSearch(hasher, clock, metrics);
    this.#backoff = new RetryBackoff(clock, this.#wake);
    this.#found = new FoundBlocks({
      chain,
      clock,
      metrics,
      sealed: (block) => this.#events.emit('sealed', block),
      stored: this.#onStored,
      dropped: (search, end) => this.#events.emit('cancelled', { ...search, end }),
    });
    metrics.watch(() => ({ ...this.status, hashesDone: hasher.hashesDone }));
  }

  get events(): EventSource<MinerEventMap> {
    return this.#events;
  }

  onApplicationBootstrap(): void {
    this.#subscriptions.push(
      this.chain.events.on('tip', this.#onTip),
      this.chain.events.on('block', this.#wake),
      this.mempool.events.on('added', ({ transactions }) => {
        this.#search.onAdded(transactions);
        this.#wake();
      }),
      this.mempool.events.on('settled', this.#wake),
      this.members.events.on('final', () => {
        this.#memberMining?.onFinal();
        this.#wake();
      }),
      this.members.events.on('version', this.#wake),
      this.members.events.on('miner', (member) => {
        this.#memberMining?.onNewLead(member);
        this.#wake();
      }),
    );
    this.#wake();
  }

  async beforeApplicationShutdown(): Promise<void> {
    this.#isStopped = true;
    this.#found.stop();
    for (const unsubscribe of this.#subscriptions) unsubscribe();
    this.#backoff.skip();
    this.setPaused('shutdown', true);
    this.#requests.rejectAll(new MinerStoppedError());
    await this.hasher.stop();
  }

  get status(): MinerStatus {
    return {
      auto: this.#policy.settings.autoMine,
      active: this.#search.isRunning,
      hashRate: Math.round(this.#search.hashesPerSecond),
      maxHashRate: this.#maxHashRate,
      emptyBlocks: this.#policy.settings.mineEmptyBlocks,
      settles: this.#policy.settles,
    };
  }

  /** From now on tries at most so many hashes per second (0 = no limit, 0.5 = one in 2 s), until the end of the process. @throws RangeError */
  limitHashRate(hashesPerSecond: number): void {
    if (!Number.isFinite(hashesPerSecond) || hashesPerSecond < 0) {
      throw new RangeError(`hashesPerSecond must be a number from 0, got ${hashesPerSecond}`);
    }
    this.#maxHashRate = hashesPerSecond;
    this.hasher.limit(hashesPerSecond);
    this.#log.info({ hashesPerSecond }, `Hash rate ${hashesPerSecond === 0 ? 'not limited' : 'limited'}`);
  }

  /**
   * Mines exactly `blocks` blocks, empty ones too, whether auto mining is on or not. Calls take turns, block by block.
   * While mining is paused they wait.
   * @param signal aborted when the caller wants no more: nothing more is mined for it, and it gets what was found so far.
   * @param found what an earlier call with the same array has mined: it counts, and new blocks are put there.
   * @throws (by rejecting) MineQueueFullError, MinerStoppedError, or the error that kept a block that was found out of the
   * chain.
   */
  mine(blocks: number, signal?: AbortSignal, found: BlockNode[] = []): Promise<BlockNode[]> {
    if (!Number.isInteger(blocks) || blocks < 1) {
      return Promise.reject(new RangeError(`blocks must be a whole number from 1, got ${blocks}`));
    }
    if (this.#isStopped) return Promise.reject(new MinerStoppedError());
    const mined = this.#requests.push(blocks, signal, this.#onLeaving, found);
    // Somebody asks now, so the wait after an earlier failure ends.
    this.#backoff.skip();
    this.#wake();
    return mined;
  }

  /** When it mines without being asked. */
  get settings(): MiningSettings {
    return this.#policy.settings;
  }

  /** From now on mines without being asked as these say, until the end of the process. `mine` works whatever they are. */
  setSettings({ autoMine, mineEmptyBlocks }: MiningSettings): void {
    this.#policy.settings = { autoMine, mineEmptyBlocks };
    this.#wake();
  }

  /** Nothing is mined while at least one cause to pause holds (the initial sync, for example). */
  setPaused(cause: string, isPaused: boolean): void {
    this.#policy.setPaused(cause, isPaused);
    this.#wake();
  }

  /** Whether this node is connected to most others: only then does it mine empty blocks until entries are settled. */
  setInMajority(isInMajority: boolean): void {
    this.#policy.isInMajority = isInMajority;
    this.#wake();
  }

  /** Call it after any change: it starts mining when there is a reason to, and stops it when there is none. */
  readonly #wake = (): void => {
    this.#policy.update();
    if (this.#reason === undefined) this.#search.cancel('halted');
    if (this.#hasWork && !this.#isLooping) void this.#loop();
  };

  readonly #onLeaving = (): void => {
    this.#wake();
    this.#dismiss();
  };

  /** A search that was cancelled may have found a block all the same. */
  #dismiss(): void {
    const isEnding = this.#isTaking || (this.#search.isRunning && this.#reason === undefined);
    if (!isEnding) this.#requests.dismiss();
  }

  readonly #onTip = (change: TipChange): void => {
    this.#memberMining?.onTip(change);
    this.#policy.onTip();
    this.#search.cancel('stale');
    this.#wake();
  };

  get #reason(): MiningReason | undefined {
    return this.#backoff.isWaiting || this.#found.isKeeping ? undefined : this.#policy.reason;
  }

  /** Also while mining is paused, a block that was found is stored. */
  get #hasWork(): boolean {
    return this.#reason !== undefined || (this.#found.isKeeping && !this.#backoff.isWaiting);
  }

  async #loop(): Promise<void> {
    this.#isLooping = true;
    while (this.#hasWork) {
      try {
        this.#found.offerAgain();
        await this.hasher.start();
        const reason = this.#reason;
        if (reason !== undefined) await this.#mineBlock();
        // Easy blocks may be found without ever giving way to other work, such as that of noticing that a caller has gone.
        if (reason === 'request' || this.#policy.settings.mineEmptyBlocks === 'always') await nextTurn();
      } catch (error) {
        this.#onFailure(error);
      }
    }
    this.#isLooping = false;
  }

  /** One search, and what becomes of it. Throws when no search is possible or the block found is not accepted. */
  async #mineBlock(): Promise<void> {
    const template = await this.#templates.next();
    const reason = this.#reason;
    if (reason === undefined) return;
    if (reason === 'own-entries' || reason === 'others-entries') this.#memberMining?.onMiningEntries();
    const started = { parent: template.parent, entries: template.transactions.length - 1, reason };
    const searching = this.#search.run(template);
    this.#events.emit('started', started);
    let end: SearchEnd = 'failed';
    try {
      const outcome = await searching;
      this.#isTaking = outcome.kind === 'found';
      end =
        outcome.kind === 'found'
          ? await this.#found.take(sealTemplate(template, outcome.nonce), started)
          : outcome.kind;
    } finally {
      this.#isTaking = false;
      this.#dismiss();
      if (end !== 'found' && !this.#found.isKeeping) this.#events.emit('cancelled', { ...started, end });
    }
  }

  readonly #onStored = (node: BlockNode, { entries }: SearchStarted): void => {
    this.#backoff.succeed();
    this.#log.info({ height: node.height, hash: node.hash, entries }, `Mined block ${node.height}`);
    this.#requests.onMined(node);
    this.#events.emit('found', { node, entries });
  };

  /** Waits before the next attempt, longer each time. The caller that asked for the block hears of the failure at once. */
  #onFailure(error: unknown): void {
    noteFailure(error, this.#backoff, this.#log);
    this.#requests.rejectNext(error);
  }
}
