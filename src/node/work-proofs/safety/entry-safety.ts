import type { ChainService } from '../../core/chain/chain.service.js';
import { howOften, undoChance } from './undo-chance.js';
import { count, forbiddenByOwnRule, plural } from '../../../common/text/words.js';
import type { BlockNode } from '../../../consensus/block-tree.js';
import type { Hash } from '../../../consensus/codec.js';
import type { MempoolService } from '../../core/mempool/mempool.service.js';
import type { EntrySafety } from '../../core/miner/rest/miner-schemas.js';
import { nounOf, type Noun } from '../noun-of.js';

/**
 * The chance that an attacker undoes an entry is reported for each of these attacker strengths, given in percent of the
 * total hash rate.
 */
const POWERS = [10, 30, 50] as const;

const FINAL =
  "This entry is final: enough members of the network have voted for its block. No node that knows the members will undo it, however much work an attacker does. Keep its .tlog-proof, which has the members' signatures.";
const NOT_FINAL = ' It is not final yet: it becomes final when enough members have voted for its block.';
const REFUSED_BRANCH = " That block's branch breaks this node's own rule.";

interface SafetyDeps {
  readonly chain: Pick<ChainService, 'tip' | 'isActive' | 'finalBlock' | 'isFinal' | 'entries' | 'branches'>;
  readonly mempool: Pick<MempoolService, 'find' | 'allowedByOwnRule' | 'size'>;
  /** Reports whether this node mines continuously. */
  readonly minesAlways: () => boolean;
  /** Returns the hash rate of this machine with all cores in use. */
  readonly hashesPerSecond: () => number;
}

/** Reports how safe an entry is: the work that protects it, and what it would take to undo it. */
export class SafetyQueries {
  readonly #deps: SafetyDeps;

  constructor(deps: SafetyDeps) {
    this.#deps = deps;
  }

  /** Returns undefined if the entry is neither in a stored block nor in the mempool. */
  safety(id: Hash): EntrySafety | undefined {
    const { chain, mempool } = this.#deps;
    const found = chain.entries.find(id);
    if (found !== undefined) return this.#confirmed(id, found.node, nounOf(found.transaction));
    const side = chain.entries.find(id, (other) => !chain.isActive(other));
    const pending = mempool.find(id);
    const refusal = side && chain.branches.own.breachOf(side.node) ? REFUSED_BRANCH : '';
    if (pending === undefined) {
      return side && this.#unprotected(id, 'undone', describeUndone(side.node, nounOf(side.transaction)) + refusal);
    }
    const noun = nounOf(pending);
    return this.#unprotected(
      id,
      'pending',
      `${describePending(side?.node, noun)}${refusal} ${this.#outlook(id, noun)}`,
    );
  }

  /** Says when a pending transaction will be mined, and promises nothing that this node's own rule forbids. */
  #outlook(id: Hash, noun: Noun): string {
    const { chain, mempool } = this.#deps;
    const waiting = `The ${noun} is waiting in the mempool`;
    if (mempool.allowedByOwnRule.forbids(id)) return `${waiting}, but ${forbiddenByOwnRule(noun)}.`;
    const rules = chain.branches.own.rulesAt(chain.tip.height + 1);
    const limit = Math.min(...rules.map(({ maxTransactions = Infinity }) => maxTransactions));
    if (mempool.size > limit) {
      return `${waiting}. This node's limit is ${count(limit)} per block, and ${count(mempool.size)} are pending.`;
    }
    // Blocks take payments by fee, and may pass this one over.
    return noun === 'payment' ? `${waiting}.` : `${waiting} for the next block.`;
  }

  #confirmed(id: Hash, node: BlockNode, noun: Noun): EntrySafety {
    const { tip } = this.#deps.chain;
    const confirmations = tip.height - node.height + 1;
    const hashes = Number(tip.chainWork - node.parent!.chainWork);
    const minesAlways = this.#deps.minesAlways();
    const hashesPerSecond = this.#deps.hashesPerSecond();
    const secondsToRedo = hashes / hashesPerSecond;
    const chances = POWERS.map((powerPercent) => ({
      powerPercent,
      chance: undoChance(powerPercent / 100, confirmations),
    }));
    const final = this.#deps.chain.isFinal(node);
    const protects = `${plural(confirmations, 'block')} ${confirmations === 1 ? 'protects' : 'protect'} this ${noun}`;
    const doubt = minesAlways ? describeChances(chances) : describeWork(hashes, secondsToRedo, noun);
    const sentence = final === true ? FINAL : protects + doubt + (final === false ? NOT_FINAL : '');
    const block = { index: node.height, hash: node.hash };
    const facts = { confirmations, final, hashes, hashesPerSecond, secondsToRedo, minesAlways, chances };
    return { id, status: 'confirmed', block, ...facts, sentence };
  }

  #unprotected(id: Hash, status: EntrySafety['status'], state: string): EntrySafety {
    const final = this.#deps.chain.finalBlock === null ? null : false;
    const sentence = final === false && status === 'pending' ? state + NOT_FINAL : state;
    const minesAlways = this.#deps.minesAlways();
    const hashesPerSecond = this.#deps.hashesPerSecond();
    const chances = POWERS.map((powerPercent) => ({ powerPercent, chance: 1 }));
    const facts = { confirmations: 0, final, hashes: 0, hashesPerSecond, secondsToRedo: 0, minesAlways, chances };
    return { id, status, block: null, ...facts, sentence };
  }
}

function describePending(side: BlockNode | undefined, noun: Noun): string {
  if (side === undefined) return `No block contains this ${noun} yet, so no work protects it.`;
  // The node does not record whether a side block was ever active.
  return `Block ${count(side.height)} contains this ${noun}, but that block is not on the active chain, so no work protects the ${noun}.`;
}

function describeUndone({ height }: BlockNode, noun: Noun): string {
  const advice =
    noun === 'entry'
      ? 'post it again if you need it'
      : 'it counts again only if that branch wins, or if its inputs can be spent on this one';
  return `This ${noun} is only in a side block at height ${count(height)}, so it does not count. It is not in the mempool either: ${advice}.`;
}

function describeChances(chances: EntrySafety['chances']): string {
  const [few, some] = chances.map(({ chance }) => howOften(chance));
  return (
    '. To undo it, an attacker has to secretly overtake all other miners while they keep mining. ' +
    `With ${POWERS[0]} % of the computing power that takes luck: it works ${few}, with ${POWERS[1]} % ${some}. ` +
    'With half or more, it always succeeds eventually.'
  );
}

/**
 * Describes the work that an attacker would have to redo. This is used if the node does not mine continuously. An
 * attacker's chance of winning a race is meaningless when no one mines against them.
 */
function describeWork(hashes: number, seconds: number, noun: Noun): string {
  return (
    `, with the work of about ${formatLargeCount(hashes)} tries. While the network is idle, no more work is added, so anyone who repeats ` +
    `this work can undo the ${noun}. A computer like this one needs ${formatDuration(seconds)} to do that.`
  );
}

const LARGE = [
  [1e12, 'trillion'],
  [1e9, 'billion'],
  [1e6, 'million'],
] as const;

/** Formats a count such as "393,216" or "17 million". */
function formatLargeCount(value: number): string {
  const [size, name] = LARGE.find(([min]) => value >= min) ?? [1, ''];
  return `${count(Math.round(value / size))} ${name}`.trimEnd();
}

const SPANS = [
  [365 * 86_400, 'year'],
  [86_400, 'day'],
  [3_600, 'hour'],
  [60, 'minute'],
] as const;

/** Formats a duration such as "less than a second" or "about 3 minutes". */
function formatDuration(seconds: number): string {
  if (seconds < 1) return 'less than a second';
  const [size, name] = SPANS.find(([span]) => seconds >= 1.5 * span) ?? [1, 'second'];
  return `about ${plural(Math.round(seconds / size), name)}`;
}
