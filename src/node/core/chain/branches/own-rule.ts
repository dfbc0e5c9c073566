// A node can be stricter than its network, as the upgraded nodes in a soft fork are. A block that breaks only this
// node's own rule is still valid: it is stored, and its sender is not penalised. But the node follows neither that
// block nor any block on top of it, however much work they have. Since only the active chain is mined on, announced and
// served as headers, a refused branch goes no further. No result is written to disk, so the rule can change at any
// time: BranchSwitcher.useOwnRules then chooses the tip again among the stored blocks.
import { plural } from '../../../../common/text/words.js';
import { openBlock, type Block } from '../../../../consensus/block.js';
import type { BlockNode } from '../../../../consensus/block-tree.js';
import type { Hash } from '../../../../consensus/codec.js';
import type { Transaction } from '../../../../consensus/transaction.js';
import { BoundedMap } from '../../../base/common/limits/bounded-map.js';
import { runToEnd } from '../../../base/common/time/run-to-end.js';
import type { BlockReader } from '../reads/block-reader.js';
import type { ChainReporter } from '../reports/chain-reporter.js';
import { BlockDamagedError } from '../store/block-damaged-error.js';
import type { ChainState } from '../tree/chain-state.js';

/** A block whose result has left the cache is read and judged again. */
export const MAX_JUDGED_BLOCKS = 2_000;
export const MAX_BREACHES = 16;

/** What this node demands of the blocks from `fromHeight` to `toHeight`, in addition to the network's rules. */
export interface OwnRule {
  readonly fromHeight: number;
  readonly toHeight?: number;
  /** The coinbase does not count towards either bound. */
  readonly maxTransactions?: number;
  readonly minTransactions?: number;
  /** Is asked about each transaction, including the coinbase. It must not throw, nor change its answer. */
  readonly reasonToRefuse?: (transaction: Transaction) => string | undefined;
}

export interface Objection {
  readonly rule: OwnRule;
  /** The block's transactions, without the coinbase. */
  readonly count: number;
  /** Completes the sentence "This node refuses the block: ...". */
  readonly reason: string;
}

/** The first block of a branch that breaks a rule. */
export interface Breach extends Objection {
  readonly hash: Hash;
  readonly height: number;
}

export class OwnRuleJudge {
  #rules: readonly OwnRule[] = [];
  /** Null means that this node may follow the block. */
  #judged = new BoundedMap<Hash, Breach | null>(MAX_JUDGED_BLOCKS);
  #breaches: readonly Breach[] = [];
  /** What the rules found in the active chain when they were set. A block that joins it later has passed them. */
  #activeBreach: Breach | undefined;

  constructor(
    private readonly state: ChainState,
    private readonly blocks: BlockReader,
    private readonly reports: ChainReporter,
  ) {}

  get rules(): readonly OwnRule[] {
    return this.#rules;
  }

  /** The newest breaches, oldest first. */
  get breaches(): readonly Breach[] {
    return this.#breaches;
  }

  /**
   * Judges the stored blocks again, and yields after each one. No block may be stored until this has ended. Only
   * BranchSwitcher calls it, because the tip may have to move.
   */
  *use(rules: readonly OwnRule[]): Generator<void, void> {
    const { state } = this;
    this.#activeBreach = yield* this.#searchActiveChain(rules);
    this.#rules = rules;
    this.#judged = new BoundedMap(MAX_JUDGED_BLOCKS);
    this.#breaches = [];
    if (this.#activeBreach !== undefined) this.#record(this.#activeBreach);
    const below = state.nodeAt(firstHeightOf(rules) - 1) ?? state.tip;
    for (const id of state.pages.tipsFrom(below.chainWork)) yield* this.#searchBranch(state.nodeById(id)!);
  }

  /** Returns the first active block that breaks one of `rules`. A corrupt block passes until it is repaired. */
  findInActiveChain(rules: readonly OwnRule[]): Breach | undefined {
    return runToEnd(this.#searchActiveChain(rules));
  }

  rulesAt(height: number): OwnRule[] {
    return applyingAt(this.#rules, height);
  }

  /** Judges a block by itself, whatever its ancestors are. The first transaction is the coinbase. */
  objectionTo(transactions: readonly Transaction[], height: number): Objection | undefined {
    return findObjection(this.rulesAt(height), transactions);
  }

  /** Judges a block that is being stored, and reports whether this node may follow it. */
  admit(node: BlockNode, transactions: readonly Transaction[]): boolean {
    if (this.#rules.length === 0) return true;
    const breach = this.breachOf(node.parent!) ?? breachAt(node, this.objectionTo(transactions, node.height));
    if (breach?.hash === node.hash) this.#record(breach);
    this.#judged.set(node.hash, breach ?? null);
    return breach === undefined;
  }

  /** Reports whether this node could follow these consecutive blocks, which are yet to be stored. */
  allowsAll(parentHash: Hash, blocks: readonly Block[]): boolean {
    const parent = this.#rules.length === 0 ? undefined : this.state.node(parentHash);
    if (parent === undefined) return true;
    return (
      this.breachOf(parent) === undefined &&
      blocks.every(({ transactions }, index) => this.objectionTo(transactions, parent.height + 1 + index) === undefined)
    );
  }

  /** Returns what keeps this node from following a stored block: that block's own breach, or an ancestor's. */
  breachOf(node: BlockNode): Breach | undefined {
    return this.#rules.length === 0 ? undefined : runToEnd(this.#searchBranch(node));
  }

  /** The last block on the way to `node` that this node may follow. */
  lastAllowed(node: BlockNode): BlockNode {
    const breach = this.breachOf(node);
    return breach === undefined ? node : this.state.node(breach.hash)!.parent!;
  }

  /** Returns the breach of a refused branch that has at least the tip's work, or else ends at one of `peerTips`. */
  refusedBranch(peerTips: readonly Hash[]): Breach | undefined {
    if (this.#rules.length === 0) return undefined;
    const { state } = this;
    const ends = [...state.tree.tipsFrom(state.tip.chainWork), ...peerTips.flatMap((hash) => state.node(hash) ?? [])];
    return ends.map((end) => this.breachOf(end)).find((breach) => breach !== undefined);
  }

  *#searchActiveChain(rules: readonly OwnRule[]): Generator<void, Breach | undefined> {
    for (let height = firstHeightOf(rules); height <= this.state.tip.height; height++) {
      const breach = this.#judgeStored(this.state.nodeAt(height)!, rules);
      if (breach !== undefined && breach !== 'corrupt') return breach;
      yield;
    }
    return undefined;
  }

  *#searchBranch(end: BlockNode): Generator<void, Breach | undefined> {
    const firstHeight = firstHeightOf(this.#rules);
    const unjudged: BlockNode[] = [];
    let breach: Breach | null | undefined;
    for (let at = end; at.height >= firstHeight; at = at.parent!) {
      breach = this.#knownBreach(at);
      if (breach !== undefined) break;
      unjudged.push(at);
    }
    for (const at of unjudged.reverse()) {
      breach ??= this.#judgeSideBlock(at);
      this.#judged.set(at.hash, breach ?? null);
      yield;
    }
    return breach ?? undefined;
  }

  #knownBreach(node: BlockNode): Breach | null | undefined {
    if (!this.state.isActive(node)) return this.#judged.get(node.hash);
    const breach = this.#activeBreach;
    if (breach === undefined || node.height < breach.height) return null;
    return this.state.nodeAt(breach.height)?.hash === breach.hash ? breach : null;
  }

  #judgeSideBlock(node: BlockNode): Breach | undefined {
    const breach = this.#judgeStored(node, this.#rules);
    if (breach === 'corrupt') {
      const reason = "it is corrupt on this node's disk, and cannot be judged until it is repaired";
      return breachAt(node, { rule: this.rulesAt(node.height)[0]!, count: 0, reason });
    }
    if (breach !== undefined) this.#record(breach);
    return breach;
  }

  #judgeStored(node: BlockNode, rules: readonly OwnRule[]): Breach | 'corrupt' | undefined {
    const applying = applyingAt(rules, node.height);
    if (applying.length === 0) return undefined;
    try {
      return breachAt(node, findObjection(applying, [...openBlock(this.blocks.bytesOf(node.hash)!).transactions]));
    } catch (error) {
      if (error instanceof BlockDamagedError) return 'corrupt';
      throw error;
    }
  }

  #record(breach: Breach): void {
    if (this.#breaches.some(({ hash }) => hash === breach.hash)) return;
    this.#breaches = [...this.#breaches, breach].slice(-MAX_BREACHES);
    this.reports.refusedByOwnRule(breach);
  }
}

/** Infinity if there is no rule. The genesis block is never judged. */
function firstHeightOf(rules: readonly OwnRule[]): number {
  return Math.max(1, Math.min(...rules.map(({ fromHeight }) => fromHeight)));
}

function applyingAt(rules: readonly OwnRule[], height: number): OwnRule[] {
  return rules.filter(({ fromHeight, toHeight = Infinity }) => fromHeight <= height && height <= toHeight);
}

function breachAt({ hash, height }: BlockNode, objection: Objection | undefined): Breach | undefined {
  return objection && { ...objection, hash, height };
}

function findObjection(rules: readonly OwnRule[], transactions: readonly Transaction[]): Objection | undefined {
  for (const rule of rules) {
    const reason = reasonAgainst(rule, transactions);
    if (reason !== undefined) return { rule, count: transactions.length - 1, reason };
  }
  return undefined;
}

function reasonAgainst(rule: OwnRule, transactions: readonly Transaction[]): string | undefined {
  const { maxTransactions: max = Infinity, minTransactions: min = 0 } = rule;
  const count = transactions.length - 1;
  if (count > max) return `it has ${contentsOf(transactions)}, and this node allows ${max}`;
  if (count < min) return `it has ${contentsOf(transactions)}, and this node demands more than ${min - 1}`;
  for (const transaction of transactions) {
    const reason = rule.reasonToRefuse?.(transaction);
    if (reason !== undefined) return reason;
  }
  return undefined;
}

function contentsOf(transactions: readonly Transaction[]): string {
  const payments = transactions.filter(({ kind }) => kind === 'payment').length;
  const entries = transactions.length - 1 - payments;
  const [ofEntries, ofPayments] = [plural(entries, 'entry', 'entries'), plural(payments, 'payment')];
  if (payments === 0) return ofEntries;
  return entries === 0 ? ofPayments : `${ofEntries} plus ${ofPayments}`;
}
