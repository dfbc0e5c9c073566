/*
 * A wallet's activity is not stored. The ledger has a balance row for every block that pays or charges the wallet, so
 * this file reads those blocks, highest first, and picks out the wallet's transactions.
 *
 * The rows cover all branches, and their order does not depend on the tip, so a cursor keeps its place through new
 * blocks and reorganisations.
 *
 * Pending payments come first. A stored drop is listed between the blocks that arrived before and after it. A payment
 * that this node has seen only in a side block is not a stored drop, and is listed at that block.
 */
import { Injectable } from '@nestjs/common';
import { openBlock } from '../../../consensus/block.js';
import type { BlockNode } from '../../../consensus/block-tree.js';
import type { Hash } from '../../../consensus/codec.js';
import { branchOf } from '../../../consensus/proofs/work/merkle-branch.js';
import { MerkleTree } from '../../../consensus/proofs/work/merkle-tree.js';
import { ChainService } from '../../core/chain/chain.service.js';
import { viewTransaction } from '../../core/chain/rest/block-view.js';
import { MempoolService } from '../../core/mempool/mempool.service.js';
import { TransactionQueries } from '../../core/mempool/rest/transaction-queries.js';
import { concerns, droppedItem, flowOf, pendingItem } from './activity-item.js';
import { DEFAULT_PAGE_LIMIT, type ActivityQuery } from './coin-input.js';
import type { ActivityItem, ActivityPage } from './coin-schemas.js';
import { activityCursorText, type ActivityCursor, type PastCursor } from './wallet-cursor.js';
import { WalletState, type Coins } from './wallet-state.js';

/** A page ends with the block or the payment that reaches one of these limits, however few items it has by then. */
export const MAX_PAGE_WORK = { blocks: 200, bytes: 1024 * 1024, rows: 2_000 } as const;
/** The reason for a drop takes each input's output and its spenders, and the fee takes its amount. */
const ROWS_PER_DROPPED_INPUT = 4;
const NEWEST: PastCursor = {
  among: 'past',
  block: { height: Number.MAX_SAFE_INTEGER, id: 0 },
  position: 0,
  dropSequence: Number.MAX_SAFE_INTEGER,
};

/** What one request reads from, and how much it has read. */
interface Reading extends Coins {
  readonly owner: Buffer;
  readonly hasProofs: boolean;
  readonly work: { blocks: number; bytes: number; rows: number };
  past: PastCursor;
}

/** A point at which a page may end. */
interface Step {
  readonly cursor: ActivityCursor;
  readonly item?: ActivityItem | undefined;
}

@Injectable()
export class ActivityQueries {
  constructor(
    private readonly state: WalletState,
    private readonly chain: ChainService,
    private readonly mempool: MempoolService,
    private readonly transactions: TransactionQueries,
  ) {}

  /** @throws as WalletState.read */
  page(key: string, query: ActivityQuery, caller: AbortSignal): Promise<ActivityPage> {
    return this.state.read(caller, (coins) => this.#page(key, query, coins));
  }

  #page(key: string, { limit = DEFAULT_PAGE_LIMIT, cursor, proofs }: ActivityQuery, coins: Coins): ActivityPage {
    const { tip, isCatchingUp } = coins;
    const work = { blocks: 0, bytes: 0, rows: 0 };
    const items: ActivityItem[] = [];
    const page = { key, height: tip.height, tip: tip.hash, isCatchingUp, items };
    const { blocks, bytes, rows } = MAX_PAGE_WORK;
    const past = cursor?.among === 'past' ? cursor : NEWEST;
    const reading = { ...coins, owner: Buffer.from(key, 'hex'), hasProofs: proofs !== undefined, work, past };
    for (const step of this.#steps(reading, cursor)) {
      if (step.item !== undefined) items.push(step.item);
      if (items.length >= limit || work.blocks >= blocks || work.bytes >= bytes || work.rows >= rows) {
        return { ...page, next: activityCursorText(step.cursor) };
      }
    }
    return { ...page, next: null };
  }

  *#steps(reading: Reading, cursor: ActivityCursor | undefined): Generator<Step> {
    if (cursor?.among !== 'past') yield* this.#pending(reading, cursor?.id);
    const start = reading.past;
    for (const { place, value: balanceCents } of reading.ledger.balancesOf(reading.owner, start.block)) {
      const before = place.id === start.block.id ? start.position : Infinity;
      if (before === 0) continue;
      const node = this.chain.state.nodeById(place.id)!;
      yield* this.#dropsSince(reading, this.chain.blocks.receivedMs(node) ?? 0);
      yield* this.#inBlock(reading, node, before, balanceCents);
    }
    yield* this.#dropsSince(reading, 0);
  }

  /** Starts over if the cursor's payment has left the mempool since, which may repeat payments but skips none. */
  *#pending({ owner, payments }: Reading, afterId: Hash | undefined): Generator<Step> {
    const listed = payments.newestFirst().filter(({ payment }) => concerns(payment, owner));
    for (const priced of listed.slice(listed.findIndex(({ payment }) => payment.id === afterId) + 1)) {
      yield { cursor: { among: 'pending', id: priced.payment.id }, item: pendingItem(priced, owner) };
    }
  }

  *#dropsSince(reading: Reading, sinceMs: number): Generator<Step> {
    for (;;) {
      const drop = this.mempool.drops.lastOf(reading.owner, reading.past.dropSequence);
      if (drop === undefined || drop.droppedAtMs < Math.floor(sinceMs)) return;
      yield { cursor: advance(reading, { dropSequence: drop.sequence }), item: this.#dropped(reading, drop.id) };
    }
  }

  *#inBlock(reading: Reading, node: BlockNode, before: number, balanceCents: number): Generator<Step> {
    const { owner, ledger, tip, work } = reading;
    const bytes = this.chain.blocks.cachedBytesOf(node.hash)!;
    const transactions = [...openBlock(bytes, node.hash).transactions];
    const tree = reading.hasProofs ? MerkleTree.of(transactions.map(({ id }) => id)) : undefined;
    const facts = {
      status: 'confirmed',
      block: { index: node.height, hash: node.hash },
      timestamp: new Date(node.time * 1000).toISOString(),
      confirmations: tip.height - node.height + 1,
      balanceCents,
    } as const;
    for (const [position, transaction] of [...transactions.slice(0, before).entries()].reverse()) {
      if (!concerns(transaction, owner)) continue;
      const cursor = advance(reading, { block: node, position });
      if (this.chain.isActive(node)) {
        const view = viewTransaction(transaction, (input) => {
          work.rows += 1;
          return ledger.output(input)?.amountCents;
        });
        const proof = tree && { transaction: transaction.bytes.toString('hex'), ...branchOf(tree, position) };
        yield { cursor, item: { ...flowOf(view, owner), ...facts, ...(proof && { proof }) } };
      } else if (transaction.kind === 'payment') {
        work.rows += 1;
        const isStored = this.mempool.drops.paymentOf(transaction.id) !== undefined;
        yield { cursor, item: isStored ? undefined : this.#dropped(reading, transaction.id, node) };
      }
    }
    // The block counts only now. Otherwise a large one would end each page after its first item.
    work.blocks += 1;
    work.bytes += bytes.length;
    yield { cursor: advance(reading, { block: node, position: 0 }) };
  }

  /** @param side the side block that is being read. Of several that contain a payment, only the first lists it. */
  #dropped({ owner, ledger, work }: Reading, id: Hash, side?: BlockNode): ActivityItem | undefined {
    const blocks = ledger.blocksWith(id);
    work.rows += 1 + blocks.length;
    if (side !== undefined && blocks[0]?.id !== side.id) return undefined;
    // Asking for the status of a confirmed payment would read its block.
    if (blocks.some((block) => this.chain.state.isActive(block)) || this.mempool.has(id)) return undefined;
    const found = this.transactions.status(id);
    work.rows += ROWS_PER_DROPPED_INPUT * (found?.inputs?.length ?? 0);
    return droppedItem(found, owner);
  }
}

function advance(reading: Reading, progress: Partial<PastCursor>): PastCursor {
  reading.past = { ...reading.past, ...progress };
  return reading.past;
}
