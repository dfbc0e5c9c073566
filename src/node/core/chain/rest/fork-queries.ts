import { Injectable } from '@nestjs/common';
import { openBlock, type Block } from '../../../../consensus/block.js';
import type { BlockNode } from '../../../../consensus/block-tree.js';
import type { Transaction } from '../../../../consensus/transaction.js';
import { BoundedMap } from '../../../base/common/limits/bounded-map.js';
import { viewWork } from './block-view.js';
import { unlessDamaged } from '../store/block-damaged-error.js';
import { ChainService } from '../chain.service.js';
import type { Forks, TreeBlock } from './fork-schemas.js';
import type { Orphan } from '../orphan-pool.js';

export const MAX_HEIGHTS = 10_000;
export const DEFAULT_HEIGHTS = 100;

/** Consecutive heights without forks are summarised as one range (a run) if there are at least this many. */
const MIN_RUN = 6;
/** Number of the newest active blocks that are never summarised, because readers look at them most. */
const SHOWN_BELOW_TIP = 20;
/**
 * Maximum number of blocks whose miner and entry count are cached. Without the cache, getting these two values requires
 * reading the whole block.
 */
const MAX_HEADS = 5_000;

const NO_HASH = '0'.repeat(64);

type Run = Forks['runs'][number];
type Head = Pick<TreeBlock, 'miner' | 'entries' | 'payments' | 'receivedMs'>;

/**
 * The range of heights to show. `to` defaults to the highest block. If `from` is omitted, the newest heights are shown.
 */
export interface ForksRequest {
  readonly from?: number | undefined;
  readonly to?: number | undefined;
}

export interface LazyForks extends Omit<Forks, 'blocks'> {
  readonly blocks: Iterable<TreeBlock>;
}

/** Builds the API view of the block tree, including side blocks and orphans. */
@Injectable()
export class ForkQueries {
  /** Cached block summaries by BlockNode.id. */
  readonly #heads = new BoundedMap<number, Head>(MAX_HEADS);

  constructor(private readonly chain: ChainService) {}

  /** Fills in the defaults of a request. Both ends of the range are inclusive. */
  range({ from, to }: ForksRequest): { readonly from: number; readonly to: number } {
    const top = this.chain.state.tree.topHeight;
    if (from === undefined) return { from: Math.max(0, (to ?? top) - DEFAULT_HEIGHTS + 1), to: to ?? top };
    return { from, to: to ?? Math.max(from, Math.min(top, from + MAX_HEIGHTS - 1)) };
  }

  /**
   * Returns the blocks at these heights. The blocks are selected now, but each one's miner and entry count are read as
   * the caller iterates. For a corrupt block, the miner and entry count are null.
   * @param limit maximum number of blocks to list. The lowest heights are left out to meet it, but never the highest
   * one that has blocks to list.
   * @param hasRuns whether long ranges without forks are summarised.
   */
  forks(lowest: number, to: number, limit = Infinity, hasRuns = true): LazyForks {
    const { tip } = this.chain;
    const { tree } = this.chain.state;
    const orphans = this.#orphansBetween(lowest, to >= tree.topHeight ? Infinity : to);
    const orphansAt = Map.groupBy(orphans, ({ height }) => height);
    const runs: Forks['runs'] = [];
    const levels: (readonly BlockNode[])[] = [];
    let count = orphans.filter(({ height }) => height > tree.topHeight).length;
    let from = lowest;
    let lastListed: number | undefined;
    const highestInRun = hasRuns ? tip.height - SHOWN_BELOW_TIP : -1;
    for (const part of this.#partsDownwards(lowest, to, highestInRun, new Set(orphansAt.keys()))) {
      if (typeof part !== 'number') {
        runs.push(part);
        continue;
      }
      const nodes = tree.at(part);
      count += nodes.length + (orphansAt.get(part)?.length ?? 0);
      if (count > limit && lastListed !== undefined) {
        // A shortened response begins with a listed block, whose `previousHash` ties it to the lower heights.
        from = lastListed;
        break;
      }
      levels.push(nodes);
      lastListed = part;
    }
    const shown = levels
      .toReversed()
      .flat()
      .map((node) => ({ node, status: this.chain.isActive(node) ? ('active' as const) : ('side' as const) }));
    return {
      tip: { height: tip.height, hash: tip.hash },
      from,
      to,
      runs: runs.filter((run) => run.from >= from).toReversed(),
      blocks: this.#views(
        shown,
        orphans.filter(({ height }) => height >= from),
      ),
    };
  }

  /**
   * Returns the view of a stored block.
   * @param block the decoded block, if the caller has it.
   */
  view(node: BlockNode, status: TreeBlock['status'], block?: Block): TreeBlock {
    const breach = this.chain.branches.own.breachOf(node);
    return {
      height: node.height,
      hash: node.hash,
      previousHash: node.parent?.hash ?? NO_HASH,
      status,
      ...this.#headOf(node, block),
      chainWork: viewWork(node.chainWork),
      ...(breach && { refusal: { height: breach.height, reason: breach.reason } }),
    };
  }

  *#views(
    nodes: readonly { readonly node: BlockNode; readonly status: TreeBlock['status'] }[],
    orphans: readonly TreeBlock[],
  ): Generator<TreeBlock> {
    let next = 0;
    for (const { node, status } of nodes) {
      while (next < orphans.length && orphans[next]!.height < node.height) yield orphans[next++]!;
      yield this.view(node, status);
    }
    yield* orphans.slice(next);
  }

  /**
   * Yields, from the top down, the heights whose blocks are listed, and the long ranges without forks, which the
   * response summarises as runs. A height qualifies for a run only if it and the heights directly above and below it
   * each have a single block. This keeps the block where a fork begins out of the runs, so that it is listed.
   */
  *#partsDownwards(
    from: number,
    to: number,
    highestInRun: number,
    orphanHeights: ReadonlySet<number>,
  ): Generator<number | Run> {
    const { tree } = this.chain.state;
    const isSingle = (height: number): boolean => tree.at(height).length === 1 && !orphanHeights.has(height);
    const top = Math.min(to, tree.topHeight);
    let quiet = 0;
    let [isAboveSingle, isHereSingle] = [isSingle(top + 1), isSingle(top)];
    for (let height = top; height >= from; height--) {
      const isBelowSingle = isSingle(height - 1);
      if (height <= highestInRun && isBelowSingle && isHereSingle && isAboveSingle) quiet++;
      else {
        yield* quietParts(height + 1, quiet);
        yield height;
        quiet = 0;
      }
      [isAboveSingle, isHereSingle] = [isHereSingle, isBelowSingle];
    }
    yield* quietParts(from, quiet);
  }

  #orphansBetween(from: number, to: number): TreeBlock[] {
    return [...this.chain.orphans.all]
      .map(viewOrphan)
      .filter(({ height }) => height >= from && height <= to)
      .sort((one, other) => one.height - other.height);
  }

  #headOf(node: BlockNode, block: Block | undefined): Head {
    const known = this.#heads.get(node.id);
    if (known !== undefined) return known;
    const receivedMs = this.chain.blocks.receivedMs(node) ?? 0;
    const contents = unlessDamaged(() => (block === undefined ? this.#read(node) : headOf(block.transactions)));
    // DamagedBlocks has already reported the corrupt block, and the block is being fetched again.
    if (contents === undefined) return { miner: null, entries: null, receivedMs };
    const head = { ...contents, receivedMs };
    this.#heads.set(node.id, head);
    return head;
  }

  /** @throws BlockDamagedError */
  #read({ hash }: BlockNode): Omit<Head, 'receivedMs'> {
    const { count, transactions } = openBlock(this.chain.blocks.bytesOf(hash)!);
    if (this.chain.params.coins !== undefined) return headOf([...transactions]);
    // Without coins, all but the coinbase are entries, and need not be decoded.
    const [first] = transactions;
    return { miner: minerOf(first), entries: count - 1 };
  }
}

/** Returns `count` heights without forks as one run or, if they are too few, one by one from the top down. */
function quietParts(from: number, count: number): (number | Run)[] {
  const to = from + count - 1;
  return count >= MIN_RUN ? [{ from, to, count }] : Array.from({ length: count }, (_, below) => to - below);
}

/** Returns the view of a block whose parent is unknown. */
export function viewOrphan({ block, receivedMs }: Pick<Orphan, 'block' | 'receivedMs'>): TreeBlock {
  const [coinbase] = block.transactions;
  return {
    height: coinbase?.kind === 'coinbase' ? coinbase.height : 0,
    hash: block.hash,
    previousHash: block.header.previousHash,
    status: 'orphan',
    ...headOf(block.transactions),
    receivedMs,
    chainWork: null,
  };
}

function headOf(transactions: readonly Transaction[]): Omit<Head, 'receivedMs'> {
  const payments = transactions.filter(({ kind }) => kind === 'payment').length;
  return {
    miner: minerOf(transactions[0]),
    entries: transactions.length - 1 - payments,
    ...(payments > 0 && { payments }),
  };
}

function minerOf(transaction: Transaction | undefined): string {
  return transaction?.kind === 'coinbase' ? transaction.miner : '';
}
