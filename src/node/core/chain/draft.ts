// The chain as it will be once the open database transaction commits. Each block of a batch sees the earlier ones
// through the draft. If the commit fails, the draft is discarded, and the chain in memory has not changed.
import type { Block } from '../../../consensus/block.js';
import type { BlockNode } from '../../../consensus/block-tree.js';
import type { Hash } from '../../../consensus/codec.js';
import { planReorg } from '../../../consensus/fork-choice.js';
import type { AcceptOutcome, StoredBlock, TipChange } from './chain.events.js';
import type { ArrivedBlock } from './orphan-pool.js';
import type { ChainState } from './tree/chain-state.js';

export type StoredOutcome = Extract<AcceptOutcome, { node: BlockNode }>;

export class Draft {
  tip: BlockNode;
  /** The blocks that entered the orphan pool. */
  readonly orphaned: ArrivedBlock[] = [];
  /** The orphans that will leave the pool, because their parent has arrived. */
  readonly adopted: Hash[] = [];
  readonly #stored = new Map<Hash, { readonly block: Block; readonly outcome: StoredOutcome }>();
  readonly #byId = new Map<number, BlockNode>();

  constructor(private readonly state: ChainState) {
    this.tip = state.tip;
  }

  /** The newly stored blocks and their outcomes, in order. */
  get stored(): StoredBlock[] {
    return [...this.#stored.values()];
  }

  node(hash: Hash): BlockNode | undefined {
    return this.#stored.get(hash)?.outcome.node ?? this.state.node(hash);
  }

  /** Returns the block if this draft has stored it. */
  block(hash: Hash): Block | undefined {
    return this.#stored.get(hash)?.block;
  }

  nodeById(id: number): BlockNode | undefined {
    return this.#byId.get(id) ?? this.state.nodeById(id);
  }

  /** Records a stored block. Unless it is a side block, it becomes the draft's tip. */
  add(block: Block, outcome: StoredOutcome): void {
    this.#stored.set(block.hash, { block, outcome });
    this.#byId.set(outcome.node.id, outcome.node);
    if (outcome.kind !== 'side') this.tip = outcome.node;
  }

  /**
   * Returns the change that this draft makes to the active chain, or undefined if the tip does not move. If the new tip
   * is on another branch, the change is a reorganisation:
   *
   *     A - B - C - D          the previous tip is D
   *          \
   *           E - F - G        the new tip is G
   *
   * B is the fork point. D and C are disconnected, and E, F and G are connected. No block is deleted: C and D become a
   * side branch, and the mempool takes back those of their entries that the new branch lacks.
   */
  tipChange(): TipChange | undefined {
    const { tip } = this;
    const previousTip = this.state.tip;
    if (tip === previousTip) return undefined;
    const { forkPoint, disconnect, connect } = planReorg(previousTip, tip);
    const arrived = new Map<BlockNode, Block>();
    for (const node of connect) {
      const block = this.#stored.get(node.hash)?.block;
      if (block !== undefined) arrived.set(node, block);
    }
    return { previousTip, tip, forkPoint, disconnected: disconnect, connected: connect, arrived };
  }

  apply(): void {
    for (const { outcome } of this.#stored.values()) this.state.tree.add(outcome.node);
    if (this.tip !== this.state.tip) this.state.moveTip(this.tip);
  }
}
