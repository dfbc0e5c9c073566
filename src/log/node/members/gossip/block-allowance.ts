import type { BlockNode } from '../../../../consensus/block-tree.js';
import type { Hash } from '../../../../consensus/codec.js';
import { BoundedMap } from '../../../../node/base/common/limits/bounded-map.js';
import type { Clock } from '../../../../node/base/common/time/clock.js';
import type { Allowances } from '../../../../node/core/peers/defence/allowances.js';
import type { Peer } from '../../../../node/core/peers/peer.js';

const KIB = 1024;
/** Each block costs its size plus this, because every stored branch also slows fork choice. */
const BLOCK_COST = 128 * KIB;
/** Enough for 32 empty blocks or 4 full ones. */
const MAX_DEBT = 4096 * KIB;
/** One empty block in 8 s, or one full block in 72 s. */
const REFILL_PER_MS = (16 * KIB) / 1000;
/** Number of recent blocks whose cost can be refunded. */
const REFUNDABLE_BLOCKS = 1_000;

interface Account {
  debt: number;
  atMs: number;
}

/**
 * Limits the blocks that a peer can make this node store without the members' agreement. The allowance refills with
 * time. A block that becomes final is refunded, so only blocks that lose cost anything in the long run.
 */
export class BlockAllowance {
  /** Keyed by the peer's rate limits, which outlast its session, so that reconnecting gains nothing. */
  readonly #accounts = new WeakMap<Allowances, Account>();
  readonly #charges = new BoundedMap<Hash, { readonly account: Account; readonly cost: number }>(REFUNDABLE_BLOCKS);
  #refundedHeight = 0;

  constructor(private readonly clock: Clock) {}

  isLeft(peer: Peer): boolean {
    return this.#debtOf(peer) < MAX_DEBT;
  }

  charge(peer: Peer, hash: Hash, bytes: number): void {
    const cost = BLOCK_COST + bytes;
    const account = this.#accounts.get(peer.allowances) ?? { debt: 0, atMs: 0 };
    account.debt = this.#debtOf(peer) + cost;
    account.atMs = this.clock.monotonicMs();
    this.#accounts.set(peer.allowances, account);
    this.#charges.set(hash, { account, cost });
  }

  refundUpTo(final: BlockNode): void {
    const lowest = Math.max(this.#refundedHeight, final.height - REFUNDABLE_BLOCKS);
    this.#refundedHeight = final.height;
    let block: BlockNode | undefined = final;
    for (; block !== undefined && block.height > lowest && this.#charges.size > 0; block = block.parent) {
      const charge = this.#charges.get(block.hash);
      if (charge === undefined) continue;
      charge.account.debt = Math.max(0, charge.account.debt - charge.cost);
      this.#charges.delete(block.hash);
    }
  }

  #debtOf({ allowances }: Peer): number {
    const account = this.#accounts.get(allowances);
    if (account === undefined) return 0;
    return Math.max(0, account.debt - (this.clock.monotonicMs() - account.atMs) * REFILL_PER_MS);
  }
}
