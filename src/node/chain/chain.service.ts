import { Inject, Injectable, type BeforeApplicationShutdown } from '@nestjs/common';
import { nowSeconds, type Clock } from '../common/clock.js';
import type { EventSource } from '../common/event-hub.js';
import { Faults } from '../common/faults.js';
import type { Logger } from '../common/logger.js';
import { CLOCK, CONSENSUS_PARAMS, LOGGER } from '../common/tokens.js';
import type { Turns } from '../common/turns.js';
import type { Block } from '../../consensus/block.js';
import type { BlockNode } from '../../consensus/block-tree.js';
import type { Hash } from '../../consensus/codec.js';
import type { ForkRule } from '../../consensus/fork-choice.js';
import type { BlockHeader } from '../../consensus/header.js';
import type { ConsensusParams } from '../../consensus/params.js';
import { RuleError, type RuleCode } from '../../consensus/rule-error.js';
import type { Transaction } from '../../consensus/transaction.js';
import { finishNow, type Steps } from '../../consensus/steps.js';
import type { VerifiedBlock } from '../../consensus/verify-block.js';
import { BlockReader, type FoundTransaction, type LookedUp } from './store/block-reader.js';
import { ChainEvents, type AcceptOutcome, type ChainEventMap } from './chain.events.js';
import { ChainMetrics } from './chain.metrics.js';
import type { ChainState } from './chain-state.js';
import { BlockJudge } from './block-judge.js';
import { ChainWriter, type Arrival, type BatchResult } from './chain-writer.js';
import type { BlockDamagedError } from './store/block-damaged-error.js';
import type { ChainStore } from './store/chain.store.js';
import type { StoredChain } from './store/load-chain.js';
import { STORED_CHAIN } from './store/load-in-turns.js';
import { OrphanPool, type Orphan } from './orphan-pool.js';
import { ReorgGuard } from './reorg-guard.js';
import { SignatureMemory } from './signature-memory.js';

/** The chain of this node: all that others read of it, and the only way to change it. */
@Injectable()
export class ChainService implements BeforeApplicationShutdown {
  readonly #events: ChainEvents;
  readonly #store: ChainStore;
  readonly #state: ChainState;
  readonly #reader: BlockReader;
  readonly #orphans = new OrphanPool();
  readonly #guard: ReorgGuard;
  readonly #judge: BlockJudge;
  readonly #writer: ChainWriter;
  /** Entries whose signatures need no second check. */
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
      mended: (node) => {
        log.info({ hash: node.hash, height: node.height }, `Block ${node.height} mended`);
        this.#events.emit('mended', node);
      },
    });
    this.#guard = new ReorgGuard(params.maxReorgDepth, metrics, log);
    const parts = {
      ...{ clock, faults, log, metrics, store, state },
      reader: this.#reader,
      orphans: this.#orphans,
      guard: this.#guard,
    };
    this.#judge = new BlockJudge({ ...parts, params, signatures: this.signatures });
    this.#writer = new ChainWriter({ ...parts, judge: this.#judge, events: this.#events, genesis: params.genesis });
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

  /** Why the last branch was refused, if this node may be alone with its chain for that. */
  get refusedBranch(): string | undefined {
    return this.#guard.problem;
  }

  /** What a checkpoint refused since the tip moved to another branch, in words. */
  get brokenCheckpoint(): string | undefined {
    return this.#guard.brokenCheckpoint;
  }

  /** The first of the last blocks that this node would refuse as too new: it was made while the clock was ahead. */
  get fromFuture(): BlockNode | undefined {
    let first: BlockNode | undefined;
    let left = this.params.medianTimeSpan;
    for (let node = this.tip; left > 0 && node.parent !== undefined; node = node.parent, left--) {
      if (node.time <= this.#latest) continue;
      first = node;
      left = this.params.medianTimeSpan;
    }
    return first;
  }

  /** Takes `fromFuture` and what follows it off the active chain. Their entries wait again. */
  leaveFuture(): void {
    const first = this.fromFuture;
    if (first !== undefined && this.isFinal(first) !== true) this.leaveBranch(first, 'are from the future');
  }

  /** Takes a block and its descendants off the active chain, if they are on it. @param reason for the log. */
  leaveBranch(first: BlockNode, reason: string): void {
    if (this.isActive(first)) this.#writer.leave(first, this.#latest, reason);
  }

  get #latest(): number {
    return nowSeconds(this.clock) + this.params.maxFutureSeconds;
  }

  /** Stored blocks whose bytes changed on disk, and that are not whole again yet. */
  get damagedBlocks(): ReadonlyMap<BlockNode, BlockDamagedError> {
    return this.#reader.damagedBlocks;
  }

  /** A stored block, of the active chain or a side branch. */
  node(hash: Hash): BlockNode | undefined {
    return this.#state.node(hash);
  }

  /** The stored block with this id (see BlockNode.id). */
  nodeById(id: number): BlockNode | undefined {
    return this.#state.nodeById(id);
  }

  /** The active chain's block at `height`. */
  nodeAt(height: number): BlockNode | undefined {
    return this.#state.nodeAt(height);
  }

  /** The highest header time of the active chain up to `height`, which must not be above the tip. */
  monotonicTimeAt(height: number): number {
    return this.#state.monotonicTimeAt(height);
  }

  isActive(node: BlockNode): boolean {
    return this.#state.isActive(node);
  }

  /** Why the block was found invalid, if it is remembered so; `bad-prevblk` for descendants of such a block. */
  invalidCode(hash: Hash): RuleCode | undefined {
    return this.#store.verdicts.codeOf(hash);
  }

  /** The transactions of a stored block, decoded as the caller takes them. @throws BlockDamagedError, as getBlockBytes. */
  transactionsOf(node: BlockNode): Iterator<Transaction> {
    return this.#reader.transactions(node);
  }

  /** For callers that read many blocks at once; see ReadTogether. */
  readTogether<T>(read: () => T): T {
    return this.#store.readTogether(read);
  }

  /** @throws BlockDamagedError when its bytes changed on disk; it is reported, and fetched again from a peer. */
  getBlockBytes(hash: Hash): Buffer | undefined {
    return this.#reader.blockBytes(hash);
  }

  /**
   * Up to `length` bytes of a block's body. This skips the checks of the whole block, so the caller must verify the bytes.
   * @throws BlockDamagedError if the block is unreadable or known to be corrupt.
   */
  getUncheckedBytes(node: BlockNode, offset: number, length: number): Buffer {
    return this.#reader.uncheckedBytes(node, offset, length);
  }

  /** Headers of the active chain, 80 bytes each, from `fromHeight` up. @throws BlockDamagedError, as getBlockBytes. */
  getHeaderBytes(fromHeight: number, limit: number): Buffer[] {
    return this.#reader.headers(this.#nodesFrom(fromHeight, limit));
  }

  /** Headers of these stored blocks, 80 bytes each. @throws BlockDamagedError, as getBlockBytes. */
  getHeadersOf(nodes: readonly BlockNode[]): Buffer[] {
    return this.#reader.headers(nodes);
  }

  /** Height of the highest stored block, of the active chain or a side branch. */
  get topHeight(): number {
    return this.#state.topHeight;
  }

  /** All stored blocks at this height: those of the active chain and of side branches, in order of arrival. */
  nodesAt(height: number): readonly BlockNode[] {
    return this.#state.nodesAt(height);
  }

  /** Of the stored blocks at so many of the newest heights, the share that is not in the active chain. */
  staleShare(heights: number): number {
    const active = Math.min(heights, this.tip.height);
    let stale = 0;
    for (let back = 0; back < active; back++) stale += this.nodesAt(this.tip.height - back).length - 1;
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

  /** An entry of the active chain, and the block that it is in. Coinbases are found by their blocks alone. */
  findTransaction(id: Hash): FoundTransaction | undefined {
    return this.#reader.findEntry(id, (node) => this.#state.isActive(node));
  }

  /** An entry of any stored block for which `isWanted` holds, also of one that is not active. */
  findStoredTransaction(id: Hash, isWanted: (node: BlockNode) => boolean): FoundTransaction | undefined {
    return this.#reader.findEntry(id, isWanted);
  }

  /** Does an entry stand in the active chain? */
  hasTransaction(id: Hash): boolean {
    return this.#reader.hasEntry(id, (node) => this.#state.isActive(node));
  }

  /** Those of the entries with these ids that stand in the active chain. */
  hasTransactions(ids: readonly Hash[]): Set<Hash> {
    return this.#reader.lookUp(ids, (node) => this.#state.isActive(node), Number.POSITIVE_INFINITY).found;
  }

  /**
   * As hasTransactions, for as many of the ids as one turn of the event loop should look up: each may stand in a block of
   * 1 MiB of its own.
   */
  lookUp(ids: readonly Hash[]): LookedUp {
    return this.#reader.lookUp(ids, (node) => this.#state.isActive(node));
  }

  /** As hasTransactions, in as many turns of the event loop as it should take; the first begins at once. */
  lookUpInTurns(ids: readonly Hash[], turns: Turns, caller?: AbortSignal): Promise<Set<Hash>> {
    return this.#reader.lookUpInTurns(ids, (node) => this.#state.isActive(node), turns, caller);
  }

  locator(): Hash[] {
    return this.#state.locator();
  }

  /** The highest block of the active chain that the locator names; the genesis if it names none. */
  findLocatorFork(locator: readonly Hash[]): BlockNode {
    return this.#state.findLocatorFork(locator);
  }

  /** Ends of other stored branches that are as good as the active tip. */
  competingTips(): BlockNode[] {
    return this.#state.competingTips().filter((other) => !this.#writer.forkRule.isBetter(this.tip, other));
  }

  /** Counts and logs headers of a peer that break a checkpoint of ours, once for each such branch. */
  refusedByCheckpoint(error: RuleError): void {
    this.#guard.brokeCheckpoint(error);
  }

  /**
   * All that the 80 bytes of a header tell of its block, before its body is decoded or hashed.
   * @returns the outcome, where the block is known already; undefined where its body has to be looked at.
   * @throws RuleError when the header breaks a rule or was found invalid before.
   */
  judgeHeader(hash: Hash, header: BlockHeader): AcceptOutcome | undefined {
    return this.#judge.header(hash, header);
  }

  /**
   * Checks all context-free rules, which is most of what a block costs, and looks up where the entries of a big one stand.
   * Nothing is written except the verdict on a block that breaks a rule for good.
   * @throws RuleError
   */
  verifyInSteps(block: Block): Steps<VerifiedBlock> {
    return this.#judge.body(block);
  }

  /** As verifyInSteps, at once. */
  verify(block: Block): VerifiedBlock {
    return finishNow(this.verifyInSteps(block));
  }

  /**
   * Checks the rules that a block on the present tip may still break, without storing it: for a block of this node's own
   * that is to leave before it is stored.
   * @throws RuleError
   */
  judgeOnTip(block: VerifiedBlock): void {
    this.#judge.onTip(block);
  }

  /**
   * Takes in one block; see acceptBatch.
   * @throws RuleError when it breaks a rule; another Error is a fault of our own, and then nothing has changed.
   */
  accept(block: VerifiedBlock, arrival?: Arrival): AcceptOutcome {
    const { outcomes, error } = this.acceptBatch([block], arrival);
    if (error !== undefined) throw error;
    return outcomes[0]!;
  }

  /**
   * Takes in blocks in order, and stops at the first that breaks a rule; what came before it is kept.
   * @throws faults of our own; then nothing has changed.
   */
  acceptBatch(blocks: readonly VerifiedBlock[], arrival?: Arrival): BatchResult {
    return this.#writer.acceptBatch(blocks, arrival);
  }

  /** By default work alone decides. */
  set forkRule(rule: ForkRule) {
    this.#writer.forkRule = rule;
  }

  /** The highest block that the members made final; null in a network without members. */
  get finalBlock(): BlockNode | null {
    return this.#writer.forkRule.final() ?? null;
  }

  /** Is this block final? null in a network without members. */
  isFinal(node: BlockNode): boolean | null {
    return this.finalBlock && this.contains(this.finalBlock, node);
  }

  /** Chooses the tip anew: call it when the fork rule judges otherwise than before. */
  follow(): void {
    this.#writer.follow(this.#latest);
  }

  /** Is `ancestor` the block itself, or one before it? */
  contains(block: BlockNode, ancestor: BlockNode): boolean {
    let at: BlockNode | undefined = block;
    while (at !== undefined && at.height > ancestor.height && !this.isActive(at)) at = at.parent;
    if (at === undefined || at.height < ancestor.height) return false;
    return at.height === ancestor.height ? at.hash === ancestor.hash : this.isActive(ancestor);
  }

  /** Puts a fetched block in the place of a stored one that is damaged; does nothing for any other. */
  mend(block: VerifiedBlock): void {
    this.#writer.mend(block);
  }

  /** As mend, for the genesis: every node can derive it. */
  mendGenesis(): void {
    this.#writer.mendGenesis();
  }

  /** Spares the next start some blocks that it would read again. */
  beforeApplicationShutdown(): void {
    try {
      this.finishIndex();
    } catch {
      // Nothing is lost.
    }
  }

  /** Writes what is missing in the index of entries. */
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
