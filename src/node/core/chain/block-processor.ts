import type { Timer } from '../../base/common/clock.js';
import { SteppedJob } from '../../base/common/stepped-job.js';
import type { Hash } from '../../../consensus/codec.js';
import { RuleError } from '../../../consensus/rule-error.js';
import type { Block } from '../../../consensus/block.js';
import type { VerifiedBlock } from '../../../consensus/verify-block.js';
import type { Durability } from '../../base/storage/transact.js';
import { linkHeader, type BlockNode } from '../../../consensus/block-tree.js';
import { WORK_DECIDES, planReorg, type ForkRule } from '../../../consensus/fork-choice.js';
import type { BlockValidator, BlockValidatorOptions } from './block-validator.js';
import type { AcceptOutcome, ChainEventMap, ChainEvents, StoredBlock, TipChange } from './chain.events.js';
import type { ChainMetrics } from './reports/chain.metrics.js';
import { Draft, type StoredOutcome } from './draft.js';
import type { Orphan } from './orphan-pool.js';
import { MAX_INDEX_ROWS } from './store/entry-index.store.js';

const RETRY_MS = 1_000;

/**
 * Maximum time that entry index rows stay buffered in memory. A crash loses the buffered rows, which are then rebuilt
 * from their blocks. If one of those blocks is corrupt, the node must assume that the block may contain any entry. A
 * short delay keeps the number of such blocks small.
 */
const INDEX_AFTER_MS = 60_000;

/** The result of a batch: one outcome for each block before the first invalid block, and that block's error. */
export interface BatchResult {
  readonly outcomes: AcceptOutcome[];
  readonly error?: RuleError;
}

export interface Arrival {
  /** Arrival time of each block, in milliseconds since the epoch. Defaults to now. */
  readonly receivedMs?: readonly number[];
  /**
   * Defaults to 'now'. Use 'soon' if another node also has the blocks, so that they can be fetched again if the write
   * is lost.
   */
  readonly durability?: Durability;
}

type Arrived = Pick<Orphan, 'block' | 'receivedMs'>;

export interface ChainWriterOptions extends Omit<BlockValidatorOptions, 'params' | 'signatures'> {
  readonly validator: BlockValidator;
  readonly genesis: Block;
  readonly metrics: ChainMetrics;
  readonly events: ChainEvents;
}

/**
 * Performs every change to the chain. Each change is written to disk, then applied in memory, and finally announced
 * through events.
 */
export class ChainWriter {
  #forkRule: ForkRule = WORK_DECIDES;
  /** The ids of the tips that have enough work to be compared, but lack the final block. */
  #deadTips = new Set<number>();
  readonly #options: ChainWriterOptions;
  /** Background job that writes buffered entry index rows and the unsaved parts of the tree. */
  readonly #catchingUp: SteppedJob;
  #failure: Error | undefined;
  #indexTimer: Timer | undefined;

  constructor(options: ChainWriterOptions) {
    this.#options = options;
    const { clock, faults, log, state, store } = options;
    this.#catchingUp = new SteppedJob({
      clock,
      isDue: () => store.isOpen && (store.isIndexBehind || state.writtenLater.some(({ isBehind }) => isBehind)),
      step: () => {
        if (store.isIndexBehind) store.indexStep();
        else state.writtenLater.find(({ isBehind }) => isBehind)?.saveStep();
      },
      fault: faults.report,
      retryMs: RETRY_MS,
    });
    state.pages.onRebuilt = (page) => {
      log.warn({ page }, `Page ${page} of the block index is corrupt, and was rebuilt from the blocks`);
      this.#catchingUp.soon();
    };
    this.#catchingUp.soon();
  }

  get forkRule(): ForkRule {
    return this.#forkRule;
  }

  set forkRule(rule: ForkRule) {
    this.#forkRule = rule;
    this.#deadTips.clear();
  }

  /**
   * Accepts blocks in order and stops at the first invalid one. The blocks before it are kept. This is the only way to
   * add blocks to the chain. The effects, in order:
   * 1. Expired orphans are dropped, before the transaction begins.
   * 2. In one SQLite transaction, each block is validated against its own branch before anything is written for it.
   *    Then either the block and its index rows are saved, or it is recorded as invalid. Orphans that waited for the
   *    block are handled the same way. Finally, if the tip moves, it is saved and `committing` is emitted. Some effects
   *    remain even if the transaction fails: blocks with an unknown parent enter the orphan pool, rejected blocks are
   *    counted and logged, and ReorgGuard remembers the branches it refused (or forgets them all if another branch
   *    becomes active).
   * 3. The transaction commits. A fault up to this point rolls it back, leaves the chain unchanged in memory and on
   *    disk, and is reported and thrown.
   * 4. The in-memory tree and active chain are updated, and adopted orphans leave the pool.
   * 5. Events are emitted: `committed` and `tip` if the tip moved, then `block` for each stored block and `orphan` for
   *    each new orphan.
   * 6. The RuleError of the invalid block, if any, is returned.
   */
  acceptBatch(blocks: readonly VerifiedBlock[], { receivedMs = [], durability }: Arrival = {}): BatchResult {
    const { clock, events, metrics, orphans, state, store } = this.#options;
    if (store.isInTransaction) throw new Error('a listener of `committing` must not submit blocks');
    const stopTimer = metrics.acceptSeconds.startTimer({ call: blocks.length === 1 ? 'one' : 'batch' });
    const nowMs = clock.nowMs();
    orphans.expire(clock.monotonicMs());
    const draft = new Draft(state);
    const adopted: Hash[] = [];
    const outcomes: AcceptOutcome[] = [];
    const orphaned: ChainEventMap['orphan'][] = [];
    let error: RuleError | undefined;
    const write = (): void => {
      for (const [index, block] of blocks.entries()) {
        const isKnownOrphan = orphans.has(block.hash);
        const arrivedMs = receivedMs[index] ?? nowMs;
        const result = this.#acceptWithOrphans({ block, receivedMs: arrivedMs }, draft, adopted);
        if (result instanceof RuleError) {
          error = result;
          break;
        }
        outcomes.push(result);
        if (result.kind === 'orphan' && !isKnownOrphan) orphaned.push({ block, receivedMs: arrivedMs });
      }
    };
    const change = this.#commit(draft, write, durability);
    for (const hash of adopted) orphans.remove(hash);
    stopTimer();
    this.#report(outcomes, draft.stored, change);
    events.publish(change, draft.stored);
    for (const orphan of orphaned) events.emit('orphan', orphan);
    // Back-to-back batches would starve the background indexer, so enforce the buffer limits here.
    this.#reporting(() => {
      store.finishIndex(MAX_INDEX_ROWS);
      for (const part of state.writtenLater) while (part.isOverLimit) part.saveStep();
    });
    this.#indexTimer ??= clock.after(INDEX_AFTER_MS, () => {
      this.#indexTimer = undefined;
      store.expediteIndex();
      this.#catchingUp.soon();
    });
    this.#catchingUp.soon();
    return error === undefined ? { outcomes } : { outcomes, error };
  }

  /**
   * Disconnects `first` and its descendants, then activates the best remaining branch.
   * @param latest the latest block time that is not too far in the future.
   */
  leave(first: BlockNode, latest: number, reason: string): void {
    const { log, state } = this.#options;
    const parent = first.parent!;
    const final = this.forkRule.final() ?? parent;
    const ids = state.pages.tipsFrom(final.chainWork < parent.chainWork ? final.chainWork : parent.chainWork);
    const left = new Set(state.idsContaining(ids, first));
    const tip = this.#best(parent, latest, state.tree.byIds(ids.filter((id) => !left.has(id))));
    log.warn({ height: first.height }, `Blocks from ${first.height} on ${reason}: they leave the chain`);
    this.#moveTo(tip);
  }

  /**
   * Selects the tip again among the stored branches, after the fork rule's preferences have changed.
   * @param latest the latest block time that is not too far in the future.
   */
  follow(latest: number): void {
    const { tip } = this.#options.state;
    const { forkRule } = this;
    const best = this.#best(tip, latest, [...this.#liveTips(forkRule.final()), ...forkRule.innerCandidates()]);
    if (best !== tip) this.#moveTo(best);
  }

  /**
   * Returns the tips that could replace the active one. A branch that lacks the final block can never win. Most such
   * branches have less work than that block, and are not even read. The others are walked only once.
   */
  #liveTips(final: BlockNode | undefined): BlockNode[] {
    const { state } = this.#options;
    if (final === undefined) return state.tree.tipsFrom(state.tip.chainWork);
    const ids = state.pages.tipsFrom(final.chainWork);
    const live = state.idsContaining(
      ids.filter((id) => !this.#deadTips.has(id)),
      final,
    );
    this.#deadTips = new Set(ids).difference(new Set(live));
    return state.tree.byIds(live);
  }

  /**
   * Returns the block that the fork rule prefers among `from` and the tips in `ends`. A tip whose timestamp is after
   * `latest` is skipped if chain work is the only reason to prefer it.
   */
  #best(from: BlockNode, latest: number, ends: readonly BlockNode[]): BlockNode {
    return ends.reduce((tip, other) => {
      const isTimely = other.time <= latest || this.forkRule.isDecided(other, tip);
      return isTimely && this.#isPreferred(other, tip) ? other : tip;
    }, from);
  }

  #moveTo(tip: BlockNode): void {
    const { events, guard, state } = this.#options;
    const change = this.#commit(new Draft(state), (draft) => (draft.tip = tip));
    guard.reset();
    this.#report([], [], change);
    events.publish(change, []);
  }

  #isPreferred(node: BlockNode, tip: BlockNode): boolean {
    if (!this.forkRule.isBetter(node, tip)) return false;
    // A fork rule with final blocks already limits reorganisations. Applying max_reorg_depth as well could prevent the
    // nodes from ever agreeing on one branch.
    return this.forkRule.final() !== undefined || this.#options.guard.admit(node, tip);
  }

  /**
   * Runs `write` and saves the new tip in one transaction, then applies the draft in memory.
   * @returns the tip change, if any.
   */
  #commit(draft: Draft, write: (draft: Draft) => void, durability?: Durability): TipChange | undefined {
    const { events, store } = this.#options;
    let change: TipChange | undefined;
    const commit = (): void => {
      write(draft);
      change = draft.tipChange();
      if (change === undefined) return;
      store.saveTip(change.tip);
      events.emitOrThrow('committing', change);
    };
    this.#reporting(() => {
      if (this.#failure !== undefined) throw this.#failure;
      store.transact(commit, durability);
      this.#apply(draft);
    });
    return change;
  }

  /** A failed read of the index leaves the memory behind the disk. Further writes could then store a block twice. */
  #apply(draft: Draft): void {
    try {
      draft.apply();
    } catch (cause) {
      const reason = `the block index could not be updated (${(cause as Error).message}): restart the node`;
      throw (this.#failure = new Error(reason, { cause }));
    }
  }

  /**
   * Replaces a corrupt stored block with a fetched copy. Does nothing if the stored block is not known to be corrupt.
   */
  repair(block: VerifiedBlock): void {
    this.#reporting(() => this.#options.reader.repair(block));
    this.#catchingUp.soon();
  }

  /** Repairs the genesis block, which every node can derive without fetching it. */
  repairGenesis(): void {
    this.#reporting(() => this.#options.reader.repair(this.#options.genesis));
  }

  /** Writes all buffered entry index rows now, so that the next start does not have to read the latest blocks again. */
  finishIndex(): void {
    this.#indexTimer?.cancel();
    this.#indexTimer = undefined;
    this.#options.store.finishIndex();
  }

  /**
   * Stores one block, then every orphan that can be validated as a result. Iterates instead of recursing, because
   * orphan chains can be long.
   */
  #acceptWithOrphans(arrived: Arrived, draft: Draft, adopted: Hash[]): AcceptOutcome | RuleError {
    const result = this.#validateAndStore(arrived, draft);
    const decided = isDecided(result) ? [arrived.block.hash] : [];
    for (const parent of decided) {
      for (const orphan of this.#options.orphans.childrenOf(parent)) {
        adopted.push(orphan.block.hash);
        if (isDecided(this.#validateAndStore(orphan, draft))) decided.push(orphan.block.hash);
      }
    }
    return result;
  }

  /**
   * Validates a block against its branch and stores it. A RuleError is returned instead of thrown, so that the
   * transaction can continue.
   */
  #validateAndStore({ block, receivedMs }: Arrived, draft: Draft): AcceptOutcome | RuleError {
    const { clock, validator, orphans, store } = this.#options;
    const { hash, header } = block;
    try {
      return validator.validating(hash, () => {
        const known = validator.outcomeOfKnown(hash, draft.node(hash));
        if (known !== undefined && known.kind !== 'orphan') return known;
        const parent = draft.node(header.previousHash);
        if (parent === undefined) {
          validator.checkParentVerdict(header);
          orphans.add(block, receivedMs, clock.monotonicMs());
          return { kind: 'orphan', missing: orphans.missingAncestor(block) };
        }
        validator.checkInBranch(block, parent, draft);
        const node = linkHeader(hash, header, parent, store.nextId());
        store.saveBlock(block, node, receivedMs);
        const outcome = this.#choose(node, draft);
        draft.add(block, outcome);
        return outcome;
      });
    } catch (error) {
      if (error instanceof RuleError) return error;
      throw error;
    }
  }

  /** Applies fork choice: decides whether the newly stored block becomes the tip. */
  #choose(node: BlockNode, draft: Draft): StoredOutcome {
    const { guard } = this.#options;
    if (node.parent === draft.tip) return { kind: 'extended', node };
    if (!this.#isPreferred(node, draft.tip)) return { kind: 'side', node };
    guard.reset();
    return { kind: 'reorganised', node, depth: planReorg(draft.tip, node).disconnect.length };
  }

  /**
   * Updates the metrics and the log for a commit.
   * @param outcomes the outcomes of the submitted blocks.
   * @param stored all blocks that the commit stored, including adopted orphans.
   */
  #report(outcomes: readonly AcceptOutcome[], stored: readonly StoredBlock[], change: TipChange | undefined): void {
    const { log, metrics } = this.#options;
    for (const { kind } of outcomes) {
      if (kind === 'orphan' || kind === 'duplicate') metrics.accepted.inc({ outcome: kind });
    }
    for (const { block, outcome } of stored) {
      metrics.accepted.inc({ outcome: outcome.kind });
      if (outcome.kind === 'reorganised') metrics.reorgDepth.observe(outcome.depth);
      if (outcome.kind === 'side') {
        log.debug({ hash: block.hash, height: outcome.node.height }, `Side block ${outcome.node.height} stored`);
      }
    }
    if (change === undefined) return;
    const { tip, forkPoint, connected, disconnected } = change;
    metrics.connected.inc(connected.length);
    const facts = { height: tip.height, hash: tip.hash, connected: connected.length };
    // The code that mined or received a block has already logged it, so extending the chain is logged only at debug
    // level. A reorganisation is logged nowhere else, so it is logged at info level.
    if (disconnected.length === 0) log.debug(facts, `Chain extended to block ${tip.height}`);
    else {
      log.info(
        { ...facts, disconnected: disconnected.length, forkHeight: forkPoint.height },
        `Reorganisation after block ${forkPoint.height}: ${disconnected.length} disconnected, ${connected.length} connected; new tip ${tip.height}`,
      );
    }
  }

  #reporting(write: () => void): void {
    try {
      write();
    } catch (error) {
      this.#options.faults.report(error as Error);
      throw error;
    }
  }
}

/** Reports whether the block is now stored or permanently invalid, so that its children can be validated. */
function isDecided(result: AcceptOutcome | RuleError): boolean {
  return result instanceof RuleError ? result.invalidatesBlock : result.kind !== 'orphan';
}
