import { nowSeconds, type Clock } from '../../../base/common/time/clock.js';
import { runToEnd } from '../../../base/common/time/run-to-end.js';
import { ancestorAt, type BlockNode } from '../../../../consensus/block-tree.js';
import { WORK_DECIDES, type ForkRule } from '../../../../consensus/fork-choice.js';
import type { ConsensusParams } from '../../../../consensus/params.js';
import type { ChainWriter } from '../chain-writer.js';
import type { ChainEvents } from '../chain.events.js';
import { Draft } from '../draft.js';
import type { ChainReporter } from '../reports/chain-reporter.js';
import type { ChainState } from '../tree/chain-state.js';
import { firstFromFuture } from './from-future.js';
import type { OwnRule, OwnRuleJudge } from './own-rule.js';
import { ReorgGuard } from './reorg-guard.js';

/**
 * Holds the fork rule, and moves the tip when no new block has arrived: because the rule's preferences have changed, or
 * because active blocks must be left.
 */
export class BranchSwitcher {
  #rule: ForkRule = WORK_DECIDES;
  /** The ids of the tips that have enough work to be compared, but lack the final block. */
  #deadTips = new Set<number>();
  readonly #guard: ReorgGuard;
  #choice: { readonly rules: readonly OwnRule[]; readonly steps: Generator<void, void> } | undefined;

  constructor(
    private readonly params: ConsensusParams,
    private readonly clock: Clock,
    private readonly state: ChainState,
    private readonly writer: ChainWriter,
    private readonly events: ChainEvents,
    private readonly reports: ChainReporter,
    readonly own: OwnRuleJudge,
  ) {
    this.#guard = new ReorgGuard(params.maxReorgDepth, reports);
    // A block cannot be judged while it is corrupt.
    events.on('repaired', () => {
      if (own.rules.length > 0) this.useOwnRules(own.rules);
    });
  }

  get rule(): ForkRule {
    return this.#rule;
  }

  /** Replaces the fork rule. The default rule compares only chain work. */
  useRule(rule: ForkRule): void {
    this.#rule = rule;
    this.#deadTips.clear();
  }

  /** Replaces this node's own rules, and moves to the best block that they allow. Not for a network with members. */
  useOwnRules(rules: readonly OwnRule[]): void {
    runToEnd(this.#choose(rules));
  }

  /** Like useOwnRules(), but leaves the work to continueChoice(). */
  beginChoice(rules: readonly OwnRule[]): void {
    this.#choice = { rules, steps: this.#choose(rules) };
  }

  /** While this is true, the tip may be a block that the rules forbid. */
  get isChoosing(): boolean {
    return this.#choice !== undefined;
  }

  /** Works on the choice that has begun, if any, for about `durationMs`. After a fault, the next call starts over. */
  continueChoice(durationMs: number): void {
    if (this.#choice === undefined) return;
    const { rules, steps } = this.#choice;
    const endMs = this.clock.monotonicMs() + durationMs;
    try {
      while (steps.next().done !== true) if (this.clock.monotonicMs() >= endMs) return;
    } catch (fault) {
      this.beginChoice(rules);
      throw fault;
    }
  }

  *#choose(rules: readonly OwnRule[]): Generator<void, void> {
    const { own, state } = this;
    yield* own.use(rules);
    const from = own.lastAllowed(state.tip);
    if (from !== state.tip) this.#guard.reset();
    const allowed = state.tree.tipsFrom(from.chainWork).map((end) => own.lastAllowed(end));
    const ends = allowed.filter((end) => !state.isActive(end) && this.#hasPinnedBlocks(end) && this.#isTimely(end));
    // The most work comes first, so that no depth is measured from a branch that then loses. A tie goes to the older.
    ends.sort((one, other) => Number(other.chainWork - one.chainWork) || one.id - other.id);
    const best = this.#best(from, ends);
    if (best !== state.tip) this.#moveTo(best);
    this.#choice = undefined;
    this.events.emit('ownRules', undefined);
  }

  isPreferred(node: BlockNode, tip: BlockNode): boolean {
    if (!this.#rule.isBetter(node, tip) || this.own.breachOf(node) !== undefined) return false;
    // A fork rule with final blocks already limits reorganisations. Applying max_reorg_depth as well could prevent the
    // nodes from ever agreeing on one branch.
    return this.#rule.final() !== undefined || this.#guard.admit(node, tip);
  }

  /** See ReorgGuard.reset. */
  resetDepthGuard(): void {
    this.#guard.reset();
  }

  /** Selects the tip again among the stored branches. Call this when the fork rule's preferences have changed. */
  follow(): void {
    const { tip } = this.state;
    const best = this.#best(tip, [...this.#liveTips(this.#rule.final()), ...this.#rule.innerCandidates()]);
    if (best !== tip) this.#moveTo(best);
  }

  /**
   * Disconnects `first` and its descendants if it is active, then activates the best remaining branch.
   * @param reason the explanation to log.
   */
  leave(first: BlockNode, reason: string): void {
    const { reports, state } = this;
    if (!state.isActive(first)) return;
    const parent = first.parent!;
    const final = this.#rule.final() ?? parent;
    const ids = state.pages.tipsFrom(final.chainWork < parent.chainWork ? final.chainWork : parent.chainWork);
    const left = new Set(state.idsContaining(ids, first));
    const tip = this.#best(parent, state.tree.byIds(ids.filter((id) => !left.has(id))));
    reports.log.warn({ height: first.height }, `Blocks from ${first.height} on ${reason}: they leave the chain`);
    this.#moveTo(tip);
  }

  /**
   * The earliest of the recent active blocks whose timestamp this node would now reject as too far in the future, if
   * any. Such a block was mined while the clock was ahead.
   */
  get fromFuture(): BlockNode | undefined {
    return firstFromFuture(this.state, this.#latest, this.params.medianTimeSpan);
  }

  /**
   * Disconnects the block that `fromFuture` returns and its descendants, unless that block is final. Their entries
   * return to the mempool.
   */
  leaveFuture(): void {
    const first = this.fromFuture;
    if (first === undefined) return;
    const final = this.#rule.final();
    if (final === undefined || !this.state.contains(final, first)) this.leave(first, 'are from the future');
  }

  /** A side branch may have been stored before one of its rivals was pinned. */
  #hasPinnedBlocks(end: BlockNode): boolean {
    return [...this.params.checkpoints].every(([height, hash]) => (ancestorAt(end, height)?.hash ?? hash) === hash);
  }

  /** A side branch may have been left for a block from the future, which need not be its tip. */
  #isTimely(end: BlockNode): boolean {
    const lowest = end.height - this.params.medianTimeSpan;
    for (let node = end; node.height > lowest && !this.state.isActive(node); node = node.parent!) {
      if (node.time > this.#latest) return false;
    }
    return true;
  }

  /** The latest block time that is not too far in the future. */
  get #latest(): number {
    return nowSeconds(this.clock) + this.params.maxFutureSeconds;
  }

  /**
   * Returns the tips that could replace the active one. A branch that lacks the final block can never win. Most such
   * branches have less work than that block, and are not even read. The others are walked only once.
   */
  #liveTips(final: BlockNode | undefined): BlockNode[] {
    const { state } = this;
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
   * Returns the block that the fork rule prefers among `from` and the tips in `ends`. A tip whose timestamp is too
   * far in the future is skipped if chain work is the only reason to prefer it.
   */
  #best(from: BlockNode, ends: readonly BlockNode[]): BlockNode {
    const latest = this.#latest;
    return ends.reduce((tip, other) => {
      const isTimely = other.time <= latest || this.#rule.isDecided(other, tip);
      return isTimely && this.isPreferred(other, tip) ? other : tip;
    }, from);
  }

  #moveTo(tip: BlockNode): void {
    const draft = new Draft(this.state);
    const change = this.writer.saveToDisk(draft, () => (draft.tip = tip));
    this.writer.applyInMemory(draft);
    this.#guard.reset();
    this.reports.committed([], [], change);
    this.events.publish(change, []);
  }
}
