import type { ChainService } from '../chain/chain.service.js';
import { howOften, undoChance } from '../../common/undo-chance.js';
import { count, plural } from '../../common/words.js';
import type { BlockNode } from '../../consensus/block-tree.js';
import type { Hash } from '../../consensus/codec.js';
import type { MempoolService } from '../mempool/mempool.service.js';
import type { EntrySafety } from './miner-schemas.js';

/** Shares of all hashing, in percent, that somebody who wants to undo an entry may have. */
const POWERS = [10, 30, 50] as const;

const FINAL =
  "This entry is final: enough members of the network have voted for its block, and no node that knows them undoes it, whatever work somebody does. Keep its .tlog-proof, which has the members' signatures.";
const NOT_FINAL = ' It is not final yet: it becomes final when enough members have voted for its block.';

interface SafetySources {
  readonly chain: Pick<
    ChainService,
    'tip' | 'isActive' | 'finalBlock' | 'isFinal' | 'findTransaction' | 'findStoredTransaction'
  >;
  readonly mempool: Pick<MempoolService, 'find'>;
  /** Whether this node mines without a pause. */
  readonly minesAlways: () => boolean;
  /** How fast this machine is, if all of it hashes. */
  readonly hashesPerSecond: () => number;
}

/** What an entry is worth: the work on it, and what it would take to undo it. */
export class SafetyQueries {
  readonly #sources: SafetySources;

  constructor(sources: SafetySources) {
    this.#sources = sources;
  }

  /** Undefined if no stored block and not the mempool has the entry. */
  safety(id: Hash): EntrySafety | undefined {
    const { chain, mempool } = this.#sources;
    const node = chain.findTransaction(id)?.node;
    if (node !== undefined) return this.#confirmed(id, node);
    const side = chain.findStoredTransaction(id, (other) => !chain.isActive(other))?.node;
    const isWaiting = mempool.find(id) !== undefined;
    if (side === undefined && !isWaiting) return undefined;
    return this.#unprotected(id, isWaiting ? 'pending' : 'undone', isWaiting ? sayPending(side) : sayUndone(side!));
  }

  #confirmed(id: Hash, node: BlockNode): EntrySafety {
    const { tip } = this.#sources.chain;
    const confirmations = tip.height - node.height + 1;
    const hashes = Number(tip.chainWork - node.parent!.chainWork);
    const minesAlways = this.#sources.minesAlways();
    const hashesPerSecond = this.#sources.hashesPerSecond();
    const secondsToRedo = hashes / hashesPerSecond;
    const chances = POWERS.map((powerPercent) => ({
      powerPercent,
      chance: undoChance(powerPercent / 100, confirmations),
    }));
    const final = this.#sources.chain.isFinal(node);
    const protects = `${plural(confirmations, 'block')} ${confirmations === 1 ? 'protects' : 'protect'} this entry`;
    const doubt = minesAlways ? sayChances(chances) : sayWork(hashes, secondsToRedo);
    const sentence = final === true ? FINAL : protects + doubt + (final === false ? NOT_FINAL : '');
    const block = { index: node.height, hash: node.hash };
    const facts = { confirmations, final, hashes, hashesPerSecond, secondsToRedo, minesAlways, chances };
    return { id, status: 'confirmed', block, ...facts, sentence };
  }

  #unprotected(id: Hash, status: EntrySafety['status'], state: string): EntrySafety {
    const final = this.#sources.chain.finalBlock === null ? null : false;
    const sentence = final === false && status === 'pending' ? state + NOT_FINAL : state;
    const minesAlways = this.#sources.minesAlways();
    const hashesPerSecond = this.#sources.hashesPerSecond();
    const chances = POWERS.map((powerPercent) => ({ powerPercent, chance: 1 }));
    const facts = { confirmations: 0, final, hashes: 0, hashesPerSecond, secondsToRedo: 0, minesAlways, chances };
    return { id, status, block: null, ...facts, sentence };
  }
}

function sayPending(side: BlockNode | undefined): string {
  if (side === undefined) {
    return 'No block holds this entry yet, so no work protects it. It waits in the mempool for the next block.';
  }
  return `Block ${count(side.height)} held this entry, but the chain went on without that block. The entry waits in the mempool for the next one; until then no work protects it.`;
}

function sayUndone({ height }: BlockNode): string {
  return `Only a block ${count(height)} that is not on the chain holds this entry. So it does not count, and it does not wait in the mempool either: post it again if you need it.`;
}

function sayChances(chances: EntrySafety['chances']): string {
  const [few, some] = chances.map(({ chance }) => howOften(chance));
  return (
    '. To undo it, somebody has to overtake all others in secret while they go on mining. ' +
    `With ${POWERS[0]} % of the computing power that takes luck: it works ${few}, with ${POWERS[1]} % ${some}. ` +
    'With half or more it always works in the end.'
  );
}

/** These chances mean nothing where nobody mines against the attacker. */
function sayWork(hashes: number, seconds: number): string {
  return (
    `, with the work of about ${inMillions(hashes)} tries. While the network rests, nobody adds more: whoever does ` +
    `this work again can undo the entry. A computer like this one needs ${aboutSo(seconds)} for it.`
  );
}

const LARGE = [
  [1e12, 'trillion'],
  [1e9, 'billion'],
  [1e6, 'million'],
] as const;

/** "393,216", "17 million" */
function inMillions(value: number): string {
  const [size, name] = LARGE.find(([least]) => value >= least) ?? [1, ''];
  return `${count(Math.round(value / size))} ${name}`.trimEnd();
}

const SPANS = [
  [365 * 86_400, 'year'],
  [86_400, 'day'],
  [3_600, 'hour'],
  [60, 'minute'],
] as const;

/** "less than a second", "about 3 minutes" */
function aboutSo(seconds: number): string {
  if (seconds < 1) return 'less than a second';
  const [size, name] = SPANS.find(([span]) => seconds >= 1.5 * span) ?? [1, 'second'];
  return `about ${plural(Math.round(seconds / size), name)}`;
}
