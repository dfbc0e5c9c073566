import { Inject, Injectable } from '@nestjs/common';
import { nowSeconds, type Clock } from '../../base/common/clock.js';
import type { Service } from '../../base/common/lifecycle.js';
import type { EventSource } from '../../base/common/event-hub.js';
import { Faults } from '../../base/common/faults.js';
import type { Logger } from '../../base/common/logger.js';
import { CLOCK, CONSENSUS_PARAMS, LOGGER } from '../../base/common/injection-keys.js';
import type { Turns } from '../../base/common/turns.js';
import type { Block } from '../../../consensus/block.js';
import type { BlockNode } from '../../../consensus/block-tree.js';
import type { Hash } from '../../../consensus/codec.js';
import type { ForkRule } from '../../../consensus/fork-choice.js';
import type { BlockHeader } from '../../../consensus/header.js';
import type { ConsensusParams } from '../../../consensus/params.js';
import { RuleError, type RuleCode } from '../../../consensus/rule-error.js';
import type { Transaction } from '../../../consensus/transaction.js';
import { finishNow, type Steps } from '../../../consensus/steps.js';
import type { VerifiedBlock } from '../../../consensus/verify-block.js';
import { BlockReader, type FoundTransaction, type LookedUp } from './reads/block-reader.js';
import { ChainEvents, type AcceptOutcome, type ChainEventMap } from './chain.events.js';
import { ChainMetrics } from './reports/chain.metrics.js';
import type { ChainState } from './tree/chain-state.js';
import { BlockValidator } from './block-validator.js';
import { ChainWriter, type Arrival, type BatchResult } from './block-processor.js';
import type { BlockDamagedError } from './store/block-damaged-error.js';
import type { ChainStore } from './store/chain.store.js';
import type { StoredChain } from './loading/load-chain.js';
import { STORED_CHAIN } from './loading/load-incrementally.js';
import type { RecentBlock } from './store/recent-blocks.js';
import { firstFromFuture } from './branches/from-future.js';
import { OrphanPool, type Orphan } from './orphan-pool.js';
import { ReorgGuard } from './branches/reorg-guard.js';
import { SignatureMemory } from './store/signature-memory.js';

/** The node's chain. Other modules read and change the chain only through this service. */
@Injectable()
export class ChainService implements Service {
  readonly #events: ChainEvents;
  readonly #store: ChainStore;
  readonly #state: ChainState;
  readonly #reader: BlockReader;
  readonly #orphans = new OrphanPool();
  readonly #guard: ReorgGuard;
  readonly #validator: BlockValidator;
  readonly #writer: ChainWriter;
  /** Remembers the entries whose signatures have been verified, so that they are not verified again. */
  readonly signatures = new SignatureMemory();

  constructor(
    @Inject(STORED_CHAIN) { store, state }: StoredChain,
    @Inject(CONSENSUS_PARAMS) readonly params: ConsensusParams,
    @Inject(CLOCK) private readonly clock: Clock,
    @Inject(LOGGER) logger: Logger,
    faults: Faults,
    metrics: ChainMetrics,
  ) {
    this.#events = new ChainEvents(faults.report);
    const log = logger.child({ module: 'chain' });
    this.#store = store;
    this.#state = state;
    this.#reader = new BlockReader(this.#store, this.#state, {
      damaged: (error) => {
        faults.report(error);
        this.#events.emit('damaged', error.node);
      },
      repaired: (node) => {
        log.info({ hash: node.hash, height: node.height }, `Block ${node.height} repaired`);
        this.#events.emit('repaired', node);
      },
    });
    this.#guard = new ReorgGuard(params.maxReorgDepth, metrics, log);
    const deps = {
      ...{ clock, faults, log, metrics, store, state },
      reader: this.#reader,
      orphans: this.#orphans,
      guard: this.#guard,
    };
    this.#validator = new BlockValidator({ ...deps, params, signatures: this.signatures });
    this.#writer = new ChainWriter({
      ...deps,
      validator: this.#validator,
      events: this.#events,
      genesis: params.genesis,
    });
    metrics.watch(this);
  }

  get events(): EventSource<ChainEventMap> {
    return this.#events;
  }

  get tip(): BlockNode {
    return this.#state.tip;
  }

  get genesis(): BlockNode {
    return this.#state.genesis;
  }

  get orphanCount(): number {
    return this.#orphans.count;
  }

  get orphanBytes(): number {
    return this.#orphans.bytes;
  }

  /**
   * Why the node last refused to switch to a branch, if that refusal may have left it on a different chain from its
   * peers.
   */
  get refusedBranch(): string | undefined {
    return this.#guard.problem;
  }

  /** Describes the latest conflict with a pinned block since the tip last switched branches, if any. */
  get pinnedBlockConflict(): string | undefined {
    return this.#guard.pinnedBlockConflict;
  }

  /**
   * The earliest of the recent active blocks whose timestamp this node would now reject as too far in the future, if
   * any. Such a block was mined while the clock was ahead.
   */
  get fromFuture(): BlockNode | undefined {
    return firstFromFuture(this.#state, this.#latest, this.params.medianTimeSpan);
  }

  /**
   * Disconnects the block that `fromFuture` returns and its descendants, unless that block is final. Their entries
   * return to the mempool.
   */
  leaveFuture(): void {
    const first = this.fromFuture;
    if (first !== undefined && this.isFinal(first) !== true) this.leaveBranch(first, 'are from the future');
  }

  /**
   * Disconnects a block and its descendants, if the block is active.
   * @param reason the explanation to log.
   */
  leaveBranch(first: BlockNode, reason: string): void {
    if (this.isActive(first)) this.#writer.leave(first, this.#latest, reason);
  }

  get #latest(): number {
    return nowSeconds(this.clock) + this.params.maxFutureSeconds;
  }

  /** Stored blocks that were found to be corrupt and are not repaired yet. */
  get damagedBlocks(): ReadonlyMap<BlockNode, BlockDamagedError> {
    return this.#reader.damagedBlocks;
  }

  /** A stored block, of the active chain or a side branch. */
  node(hash: Hash): BlockNode | undefined {
    return this.#state.node(hash);
  }

  /** The highest id that a block has been given. */
  get lastBlockId(): number {
    return this.#store.lastId;
  }

  /** See ChainStore.syncedId. */
  get syncedBlockId(): number {
    return this.#store.syncedId;
  }

  /** The stored block with this id (see BlockNode.id). */
  nodeById(id: number): BlockNode | undefined {
    return this.#state.nodeById(id);
  }

  /** The active chain's block at `height`. */
  nodeAt(height: number): BlockNode | undefined {
    return this.#state.nodeAt(height);
  }

  /** The header time of the active chain's block at `height`, which must not be above the tip. */
  timeAt(height: number): number {
    return this.#state.timeAt(height);
  }

  /** The highest header time of the active chain up to `height`, which must not be above the tip. */
  monotonicTimeAt(height: number): number {
    return this.#state.monotonicTimeAt(height);
  }

  isActive(node: BlockNode): boolean {
    return this.#state.isActive(node);
  }

  /** Returns the rule code if the block is recorded as invalid. Descendants of an invalid block have `bad-prevblk`. */
  invalidCode(hash: Hash): RuleCode | undefined {
    return this.#store.verdicts.codeOf(hash);
  }

  /**
   * Iterates over the transactions of a stored block, decoding them lazily.
   * @throws BlockDamagedError, like getBlockBytes().
   */
  transactionsOf(node: BlockNode): Iterator<Transaction> {
    return this.#reader.transactions(node);
  }

  /** Runs `read` in one read transaction, for callers that read many blocks. See ReadTogether. */
  readTogether<T>(read: () => T): T {
    return this.#store.readTogether(read);
  }

  /**
   * @throws BlockDamagedError if the stored block is corrupt. The block is then reported and fetched again from a peer.
   */
  getBlockBytes(hash: Hash): Buffer | undefined {
    return this.#reader.blockBytes(hash);
  }

  /**
   * Like getBlockBytes(), but a new block comes from memory, so the caller must not change the bytes. Use this to
   * follow the chain. Use getBlockBytes() to serve a block, so that a corrupt copy on disk is found and repaired.
   */
  getCachedBlockBytes(hash: Hash): Buffer | undefined {
    return this.#reader.cachedBlockBytes(hash);
  }

  /** Returns what is kept in memory about a new block, or undefined for an older one. */
  recentBlock(hash: Hash): RecentBlock | undefined {
    return this.#store.recent.get(hash);
  }

  /**
   * Up to `length` bytes of a block's body. This skips the checks of the whole block, so the caller must verify the bytes.
   * @throws BlockDamagedError if the block is unreadable or known to be corrupt.
   */
  getUncheckedBytes(node: BlockNode, offset: number, length: number): Buffer {
    return this.#reader.uncheckedBytes(node, offset, length);
  }

  /**
   * Headers of the active chain, 80 bytes each, from `fromHeight` up.
   * @throws BlockDamagedError, as getBlockBytes.
   */
  getHeaderBytes(fromHeight: number, limit: number): Buffer[] {
    // Only a full garbage collection frees nodes, so a caller that pages through the chain should not create them.
    const intact = this.#store.loadIntactHeaders(this.#state.placesFrom(fromHeight, limit));
    return intact ?? this.#reader.headers(this.#nodesFrom(fromHeight, limit));
  }

  /**
   * Headers of these stored blocks, 80 bytes each.
   * @throws BlockDamagedError, as getBlockBytes.
   */
  getHeadersOf(nodes: readonly BlockNode[]): Buffer[] {
    return this.#reader.headers(nodes);
  }

  /** Height of the highest stored block. When difficulty varies, a side branch can be longer than the active chain. */
  get topHeight(): number {
    return this.#state.tree.topHeight;
  }

  /** All stored blocks at this height, on any branch, in order of arrival. */
  nodesAt(height: number): readonly BlockNode[] {
    return this.#state.tree.at(height);
  }

  /** Returns the fraction of stored blocks that are side blocks, counting only the newest `heights` heights. */
  staleShare(heights: number): number {
    const active = Math.min(heights, this.tip.height);
    let stale = 0;
    this.readTogether(() => {
      for (let back = 0; back < active; back++) stale += this.#state.pages.idsAt(this.tip.height - back).length - 1;
    });
    return stale / Math.max(1, active + stale);
  }

  /** Blocks whose parent is unknown, oldest first. */
  get orphans(): Iterable<Orphan> {
    return this.#orphans.all;
  }

  /** When a stored block arrived here, in milliseconds since the epoch. */
  receivedMs(node: BlockNode): number | undefined {
    return this.#store.loadReceivedMs(node);
  }

  /**
   * Finds an entry and its block on the active chain. Coinbases are not indexed and can be found only through their
   * blocks.
   */
  findTransaction(id: Hash): FoundTransaction | undefined {
    return this.#reader.findEntry(id, (node) => this.#state.isActive(node));
  }

  /** Like findTransaction(), but returns only the block. An entry of a new block is neither read nor hashed. */
  blockOf(id: Hash): BlockNode | undefined {
    return this.#store.recent.findEntry(id, (node) => this.#state.isActive(node)) ?? this.findTransaction(id)?.node;
  }

  /** Finds an entry among the stored blocks, active or not, for which `isWanted` returns true. */
  findStoredTransaction(id: Hash, isWanted: (node: BlockNode) => boolean): FoundTransaction | undefined {
    return this.#reader.findEntry(id, isWanted);
  }

  /** Reports whether the entry is on the active chain. */
  hasTransaction(id: Hash): boolean {
    return this.#reader.hasEntry(id, (node) => this.#state.isActive(node));
  }

  /** Returns the subset of `ids` whose entries are on the active chain. */
  hasTransactions(ids: readonly Hash[]): Set<Hash> {
    return this.#reader.lookUp(ids, (node) => this.#state.isActive(node), Number.POSITIVE_INFINITY).found;
  }

  /**
   * Like hasTransactions(), but looks up only as many ids as fit into one event-loop iteration. Each id may require
   * reading a different 1 MiB block.
   */
  lookUp(ids: readonly Hash[]): LookedUp {
    return this.#reader.lookUp(ids, (node) => this.#state.isActive(node));
  }

  /**
   * Like hasTransactions(), but spreads the work over several event-loop iterations. The first part runs immediately.
   */
  lookUpIncrementally(ids: readonly Hash[], turns: Turns, caller?: AbortSignal): Promise<Set<Hash>> {
    return this.#reader.lookUpIncrementally(ids, (node) => this.#state.isActive(node), turns, caller);
  }

  locator(): Hash[] {
    return this.#state.locator();
  }

  /** Returns the highest active block listed in the locator, or the genesis block if there is none. */
  findLocatorFork(locator: readonly Hash[]): BlockNode {
    return this.#state.findLocatorFork(locator);
  }

  /** Tips of other stored branches that are as good as the active tip. */
  competingTips(): BlockNode[] {
    return this.#state.competingTips().filter((other) => !this.#writer.forkRule.isBetter(this.tip, other));
  }

  /**
   * Counts and logs a conflict between a peer's headers and a pinned block. Each conflicting branch is reported once.
   */
  reportPinnedBlockConflict(error: RuleError): void {
    this.#guard.reportPinnedBlockConflict(error);
  }

  /**
   * Runs every check that needs only the 80-byte header, before the body is decoded or hashed.
   * @returns the outcome if the block is already known, or undefined if its body must be validated.
   * @throws RuleError if the header violates a rule or was found invalid before.
   */
  validateHeader(hash: Hash, header: BlockHeader): AcceptOutcome | undefined {
    return this.#validator.header(hash, header);
  }

  /**
   * Checks all context-free rules, which is most of the cost of validating a block. For a big block, also looks up its
   * entries in the entry index ahead of time. Writes nothing, except to record a block as permanently invalid.
   * @throws RuleError
   */
  verifyInSteps(block: Block): Steps<VerifiedBlock> {
    return this.#validator.body(block);
  }

  /** Runs verifyInSteps() to completion synchronously. */
  verify(block: Block): VerifiedBlock {
    return finishNow(this.verifyInSteps(block));
  }

  /**
   * Checks the contextual rules for a child of the current tip without storing it. This lets the node send a block that
   * it mined before storing it.
   * @throws RuleError
   */
  validateOnTip(block: VerifiedBlock): void {
    this.#validator.onTip(block);
  }

  /**
   * Accepts one block. See acceptBatch().
   * @throws RuleError if the block violates a rule. Any other error is an internal fault, in which case nothing has
   * changed.
   */
  accept(block: VerifiedBlock, arrival?: Arrival): AcceptOutcome {
    const { outcomes, error } = this.acceptBatch([block], arrival);
    if (error !== undefined) throw error;
    return outcomes[0]!;
  }

  /**
   * Accepts blocks in order and stops at the first invalid one. The blocks before it are kept.
   * @throws an internal fault, in which case nothing has changed.
   */
  acceptBatch(blocks: readonly VerifiedBlock[], arrival?: Arrival): BatchResult {
    return this.#writer.acceptBatch(blocks, arrival);
  }

  /** Replaces the fork rule. The default rule compares only chain work. */
  useForkRule(rule: ForkRule): void {
    this.#writer.forkRule = rule;
  }

  /** The highest block that can never be undone; null if the fork rule makes no block final. */
  get finalBlock(): BlockNode | null {
    return this.#writer.forkRule.final() ?? null;
  }

  /** Returns null if the fork rule makes no block final. */
  isFinal(node: BlockNode): boolean | null {
    return this.finalBlock && this.contains(this.finalBlock, node);
  }

  /** Selects the tip again. Call this when the fork rule's preferences have changed. */
  follow(): void {
    this.#writer.follow(this.#latest);
  }

  /** Reports whether `ancestor` is `block` itself or one of its ancestors. */
  contains(block: BlockNode, ancestor: BlockNode): boolean {
    return this.#state.contains(block, ancestor);
  }

  /**
   * Replaces a corrupt stored block with a fetched copy. Does nothing if the stored block is not known to be corrupt.
   */
  repair(block: VerifiedBlock): void {
    this.#writer.repair(block);
  }

  /** Repairs the genesis block, which every node can derive without fetching it. */
  repairGenesis(): void {
    this.#writer.repairGenesis();
  }

  /** Flushes the entry index, so that the next start does not have to read the latest blocks again. */
  stop(): void {
    try {
      this.finishIndex();
    } catch {
      // Nothing is lost: the next start rebuilds the missing rows.
    }
  }

  /** Writes all buffered entry index rows. */
  finishIndex(): void {
    this.#writer.finishIndex();
  }

  #nodesFrom(fromHeight: number, limit: number): BlockNode[] {
    const nodes: BlockNode[] = [];
    const end = Math.min(this.tip.height + 1, fromHeight + limit);
    for (let height = fromHeight; height < end; height++) nodes.push(this.#state.nodeAt(height)!);
    return nodes;
  }
}
