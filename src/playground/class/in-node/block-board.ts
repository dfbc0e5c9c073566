import type { ChainService } from '../../../node/core/chain/chain.service.js';
import type { TipChange } from '../../../node/core/chain/chain.events.js';
import { guestNumber } from '../../../common/chain-words/guest-label.js';
import type { BlockNode } from '../../../consensus/block-tree.js';

const SHOWN = 8;
/** How many recent blocks are scanned to find the guest numbers (the 7 in "guest 7") that are already in use. */
const MAX_READ = 1_000;

export interface BoardBlock {
  readonly height: number;
  /** The miner's name from the coinbase. */
  readonly miner: string;
}

export class BlockBoard {
  /** The most recent blocks, oldest first. */
  latest: readonly BoardBlock[] = [];

  constructor(private readonly chain: ChainService) {}

  /**
   * Loads the recent blocks of the existing chain.
   * @returns the highest guest number among their miners, so that the caller can avoid assigning a number twice.
   */
  read(): number {
    const { tip } = this.chain;
    const blocks: BoardBlock[] = [];
    for (let height = Math.max(1, tip.height - MAX_READ); height <= tip.height; height++) {
      blocks.push(this.#blockOf(this.chain.nodeAt(height)!));
    }
    this.latest = blocks.slice(-SHOWN);
    return Math.max(0, ...blocks.map(({ miner }) => guestNumber(miner) ?? 0));
  }

  /**
   * Applies a tip change.
   * @returns the blocks that joined the active chain and the blocks that left it.
   */
  follow({ connected, disconnected, forkPoint, arrived }: TipChange): { added: BoardBlock[]; removed: BoardBlock[] } {
    const added = connected.map((node) => {
      const first = arrived.get(node)?.transactions[0];
      return first?.kind === 'coinbase' ? { height: node.height, miner: first.miner } : this.#blockOf(node);
    });
    const stay = this.latest.filter(({ height }) => height <= forkPoint.height);
    this.latest = [...stay, ...added].slice(-SHOWN);
    return { added, removed: disconnected.map((node) => this.#blockOf(node)) };
  }

  #blockOf(node: BlockNode): BoardBlock {
    const first = this.chain.blocks.transactionsOf(node).next();
    const miner = first.done !== true && first.value.kind === 'coinbase' ? first.value.miner : '';
    return { height: node.height, miner };
  }
}
