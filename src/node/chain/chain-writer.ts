import type { Timer } from '../common/clock.js';
import { SteppedJob } from '../common/stepped-job.js';
import type { Hash } from '../../consensus/codec.js';
import { RuleError } from '../../consensus/rule-error.js';
import type { Block } from '../../consensus/block.js';
import type { VerifiedBlock } from '../../consensus/verify-block.js';
import type { Durability } from '../storage/transact.js';
import { findForkPoint, linkHeader, type BlockNode } from '../../consensus/block-tree.js';
import { WORK_DECIDES, planReorg, type ForkRule } from '../../consensus/fork-choice.js';
import type { BlockJudge, BlockJudgeOptions } from './block-judge.js';
import type { AcceptOutcome, ChainEventMap, ChainEvents, StoredBlock, TipChange } from './chain.events.js';
import type { ChainMetrics } from './chain.metrics.js';
import { Draft, type StoredOutcome } from './draft.js';
import type { Orphan } from './orphan-pool.js';

/** After a write that failed. */
const RETRY_MS = 1_000;

/** Rows of the index of entries that may wait in memory. */
const MOST_INDEX_ROWS = 131_072;
/** How long they may wait. After a crash their blocks are read again, and one that is damaged then makes every entry doubtful. */
const INDEX_AFTER_MS = 60_000;

/** What became of a batch, one outcome for each block that was taken before the first that broke a rule. */
export interface BatchResult {
  readonly outcomes: AcceptOutcome[];
  readonly error?: RuleError;
}

/** What else is known of blocks that are handed in. */
export interface Arrival {
  /** When each of them came, since the epoch; by default now. */
  readonly receivedMs?: readonly number[];
  /** By default 'at once'; 'soon' where somebody else has them too. */
  readonly durability?: Durability;
}

type Arrived = Pick<Orphan, 'block' | 'receivedMs'>;

export interface ChainWriterOptions extends Omit<BlockJudgeOptions, 'params' | 'signatures'> {
  readonly judge: BlockJudge;
  readonly genesis: Block;
  readonly metrics: ChainMetrics;
  readonly events: ChainEvents;
}

/** Makes every change of the chain: on disk first, then in memory, then it tells the followers. */
export class ChainWriter {
  forkRule: ForkRule = WORK_DECIDES;
  readonly #options: ChainWriterOptions;
  /** Writes what is missing in the index of entries, and pages of the tree. */
  readonly #catchingUp: SteppedJob;
  #indexTimer: Timer | undefined;

  constructor(options: ChainWriterOptions) {
    this.#options = options;
    const { clock, faults, state, store } = options;
    this.#catchingUp = new SteppedJob({
      clock,
      isDue: () => store.isOpen && (store.isIndexBehind || store.treePages.isBehind(state.tree)),
      step: () => {
        if (store.isIndexBehind) store.indexStep();
        else store.transact(() => store.treePages.saveNext(state.tree), 'soon');
      },
      fault: faults.report,
      retryMs: RETRY_MS,
    });
    this.#catchingUp.soon();
  }

  /**
   * Takes in blocks in order, and stops at the first that breaks a rule; what came before it is kept. The only way by
   * which the chain changes. Effects, in this order:
   * 1. Before the transaction: orphans that waited too long are dropped.
   * 2. In one SQLite transaction, for each block: its header in its context and its connection to its own branch are
   *    checked before anything is written for it; then the block with its index of entries, or the verdict on it. The
   *    same for orphans that waited for it. Last the tip, if it moves, and `committing`. These effects stay even if the
   *    transaction fails: blocks whose parent is unknown go into the orphan pool, refused ones are counted and logged, and the
   *    guard of max_reorg_depth remembers branches that it refused, or forgets all of them when another branch becomes active.
   * 3. Commit. A fault up to here undoes the transaction: the chain in memory and on disk is as before, the fault is
   *    reported and thrown.
   * 4. Memory: tree and active chain; adopted orphans leave the pool.
   * 5. Events: `committed` and `tip`, if it moved; then `block` for each block stored, `orphan` for each put aside.
   * 6. The RuleError of the block that broke a rule is handed back.
   */
  acceptBatch(blocks: readonly VerifiedBlock[], { receivedMs = [], durability }: Arrival = {}): BatchResult {
    const { clock, events, metrics, orphans, state, store } = this.#options;
    if (store.isInTransaction) throw new Error('a listener of `committing` must not hand in blocks');
    const stopTimer = metrics.acceptSeconds.startTimer({ call: blocks.length === 1 ? 'one' : 'batch' });
    const nowMs = clock.nowMs();
    orphans.expire(clock.monotonicMs());
    const draft = new Draft(state);
    const adopted: Hash[] = [];
    const outcomes: AcceptOutcome[] = [];
    const orphaned: ChainEventMap['orphan'][] = [];
    let error: RuleError | undefined;
    const place = (): void => {
      for (const [index, block] of blocks.entries()) {
        const isKnownOrphan = orphans.has(block.hash);
        const arrivedMs = receivedMs[index] ?? nowMs;
        const result = this.#takeIn({ block, receivedMs: arrivedMs }, draft, adopted);
        if (result instanceof RuleError) {
          error = result;
          break;
        }
        outcomes.push(result);
        if (result.kind === 'orphan' && !isKnownOrphan) orphaned.push({ block, receivedMs: arrivedMs });
      }
    };
    const change = this.#commit(draft, place, durability);
    for (const hash of adopted) orphans.remove(hash);
    stopTimer();
    this.#report(outcomes, draft.stored, change);
    events.publish(change, draft.stored);
    for (const orphan of orphaned) events.emit('orphan', orphan);
    // Whoever stores one batch after another leaves no turn for the steps.
    this.#reporting(() => store.finishIndex(MOST_INDEX_ROWS));
    this.#indexTimer ??= clock.after(INDEX_AFTER_MS, () => {
      this.#indexTimer = undefined;
      store.expediteIndex();
      this.#catchingUp.soon();
    });
    this.#catchingUp.soon();
    return error === undefined ? { outcomes } : { outcomes, error };
  }

  /** Ends the active chain before `first`, and takes the best other branch. @param latest the last time that is not too new. */
  leave(first: BlockNode, latest: number, reason: string): void {
    const { log, state } = this.#options;
    const others = state.tree.tips.filter((other) => findForkPoint(other, first) !== first);
    const tip = this.#best(first.parent!, latest, others);
    log.warn({ height: first.height }, `Blocks from ${first.height} on ${reason}: they leave the chain`);
    this.#moveTo(tip);
  }

  /** Chooses the tip anew among all stored branches, since the rule judges them otherwise than before. @param latest see leave. */
  follow(latest: number): void {
    const { tip, tree } = this.#options.state;
    // After a recovery, the only branch through the final block may be a barred one.
    const best = this.#best(tip, latest, [...tree.tips, this.forkRule.final() ?? tip]);
    if (best !== tip) this.#moveTo(best);
  }

  /** The best of `from` and all ends of branches, without those from the future that work alone speaks for. */
  #best(from: BlockNode, latest: number, ends: readonly BlockNode[] = this.#options.state.tree.tips): BlockNode {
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
    // With members, the final block limits reorganisations. A second limit could keep them from ever agreeing.
    return this.forkRule.final() !== undefined || this.#options.guard.admit(node, tip);
  }

  /** Writes what `place` does and the new tip, in one transaction; then memory follows. @returns how the tip moved. */
  #commit(draft: Draft, place: (draft: Draft) => void, durability?: Durability): TipChange | undefined {
    const { events, store } = this.#options;
    let change: TipChange | undefined;
    const commit = (): void => {
      place(draft);
      change = draft.tipChange();
      if (change === undefined) return;
      store.saveTip(change.tip);
      events.emitOrThrow('committing', change);
    };
    this.#reporting(() => store.transact(commit, durability));
    draft.apply();
    return change;
  }

  /** Puts a fetched block in the place of a stored one that is damaged; does nothing for any other. */
  mend(block: VerifiedBlock): void {
    this.#reporting(() => this.#options.reader.mend(block));
    this.#catchingUp.soon();
  }

  /** As mend, for the genesis: every node can derive it. */
  mendGenesis(): void {
    this.#reporting(() => this.#options.reader.mend(this.#options.genesis));
  }

  /** Writes at once what is missing in the index of entries; otherwise the next start reads the last blocks again. */
  finishIndex(): void {
    this.#indexTimer?.cancel();
    this.#indexTimer = undefined;
    this.#options.store.finishIndex();
  }

  /** Places one block, then the orphans whose parent's fate is now known: no recursion, chains can be long. */
  #takeIn(arrived: Arrived, draft: Draft, adopted: Hash[]): AcceptOutcome | RuleError {
    const result = this.#place(arrived, draft);
    const settled = isSettled(result) ? [arrived.block.hash] : [];
    for (const parent of settled) {
      for (const orphan of this.#options.orphans.childrenOf(parent)) {
        adopted.push(orphan.block.hash);
        if (isSettled(this.#place(orphan, draft))) settled.push(orphan.block.hash);
      }
    }
    return result;
  }

  /** Checks a block in its place and stores it there. A broken rule is handed back, so that a batch can go on after it. */
  #place({ block, receivedMs }: Arrived, draft: Draft): AcceptOutcome | RuleError {
    const { clock, judge, orphans, store } = this.#options;
    const { hash, header } = block;
    try {
      return judge.judging(hash, () => {
        const known = judge.outcomeOfKnown(hash, draft.node(hash));
        if (known !== undefined && known.kind !== 'orphan') return known;
        const parent = draft.node(header.previousHash);
        if (parent === undefined) {
          judge.checkParentVerdict(header);
          orphans.add(block, receivedMs, clock.monotonicMs());
          return { kind: 'orphan', missing: orphans.missingAncestor(block) };
        }
        judge.checkPlace(block, parent, draft);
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

  /** Fork choice: does the stored block become the tip? */
  #choose(node: BlockNode, draft: Draft): StoredOutcome {
    const { guard } = this.#options;
    if (node.parent === draft.tip) return { kind: 'extended', node };
    if (!this.#isPreferred(node, draft.tip)) return { kind: 'side', node };
    guard.reset();
    return { kind: 'reorganised', node, depth: planReorg(draft.tip, node).disconnect.length };
  }

  /** Counts and logs a commit. @param outcomes of the blocks handed in. @param stored these, adopted orphans included. */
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
    // Whoever mined or received a block logs it; only here is a change of branch seen as such.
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

/** Is it known now what the block is, so that its children can be judged? */
function isSettled(result: AcceptOutcome | RuleError): boolean {
  return result instanceof RuleError ? result.condemnsBlock : result.kind !== 'orphan';
}
