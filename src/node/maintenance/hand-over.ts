// Saves what only a temporary node has, before its data is deleted. This works on the databases of nodes that have ended,
// so it does not matter whether a node was killed, paused or cut off. The transactions join the mempool of one lasting
// node, the heir, which passes them on when it next runs. As in a reorganisation, they may exceed the mempool's limits.
import { setTimeout as sleep } from 'node:timers/promises';
import { pino } from 'pino';
import type { BlockNode } from '../../consensus/block-tree.js';
import { decodeBlock } from '../../consensus/block.js';
import type { Hash } from '../../consensus/codec.js';
import type { ConsensusParams } from '../../consensus/params.js';
import { isPoolable, type Poolable } from '../../consensus/transaction.js';
import type { Database } from '../base/storage/database.js';
import { DataDirInUseError } from '../base/storage/storage-errors.js';
import type { ChainService } from '../core/chain/chain.service.js';
import { PendingPayments } from '../core/coins/pending-payments.js';
import { MempoolStore } from '../core/mempool/store/mempool.store.js';
import { offlineChain } from './offline-chain.js';
import { openExistingDatabase } from './open-existing.js';

/** The nodes of a cluster that was just killed may still be stopping. */
const LOCK_TIMEOUT_MS = 10_000;
const POLL_MS = 50;
const log = pino({ level: 'silent' });

export interface NodeData {
  readonly nodeId: string;
  readonly dataDir: string;
}

export interface Handover {
  readonly heirId: string;
  /** The transactions that no lasting node had. */
  readonly handed: readonly Poolable[];
  /** The number of payments that need blocks which the heir could take only by leaving its own branch. */
  readonly stranded: number;
  /** The number of payments that have lost a conflict, or depend on a branch with less work. */
  readonly lost: number;
}

/**
 * @returns undefined if the lasting nodes already have everything.
 * @throws if the added node's data is unreadable, or no lasting node can take what is missing.
 */
export async function handOver(
  added: NodeData,
  lasting: readonly NodeData[],
  params: ConsensusParams,
): Promise<Handover | undefined> {
  const endMs = performance.now() + LOCK_TIMEOUT_MS;
  const source = await StoppedNode.open(added, params, endMs);
  if (source === undefined) return undefined;
  const heirs: StoppedNode[] = [];
  try {
    let missing: Poolable[] | undefined;
    let problem = 'no lasting node has the data of its chain';
    for (const data of lasting) {
      const node = await StoppedNode.open(data, params, endMs).catch((error: unknown) => {
        problem = (error as Error).message;
      });
      if (node === undefined) continue;
      heirs.push(node);
      missing = node.lacking(missing ?? source.transactionsBeyond(node));
      if (missing.length === 0) return undefined;
    }
    if (missing !== undefined) return bequeath(source, heirs.reduce(furtherOf), missing);
    if (source.transactionsBeyond(undefined).length === 0) return undefined;
    throw new Error(problem);
  } finally {
    for (const node of [source, ...heirs]) node.close();
  }
}

function furtherOf(one: StoppedNode, other: StoppedNode): StoppedNode {
  return other.chain.tip.chainWork > one.chain.tip.chainWork ? other : one;
}

function bequeath(source: StoppedNode, heir: StoppedNode, missing: readonly Poolable[]): Handover {
  // A missing payment may spend one that only another lasting node has, so offer all that the heir lacks.
  const offer = (): Judgement => heir.judge(heir.lacking(source.transactionsBeyond(heir)));
  let { valid, unfunded } = offer();
  if (unfunded > 0 && source.isOnActiveChain(heir.chain.tip)) {
    heir.catchUpWith(source);
    ({ valid, unfunded } = offer());
  }
  heir.addToMempool(valid);
  const refused = new Set(heir.lacking(missing));
  // A payment that depends on a branch with less work has lost, as it would have when the nodes met.
  const stranded = source.chain.tip.chainWork < heir.chain.tip.chainWork ? 0 : unfunded;
  const handed = missing.filter((transaction) => !refused.has(transaction));
  return { heirId: heir.nodeId, handed, stranded, lost: Math.max(0, refused.size - stranded) };
}

interface Judgement {
  readonly valid: Poolable[];
  /** The number of payments that have lost no conflict, but spend a reward that is absent or immature here. */
  readonly unfunded: number;
}

class StoppedNode {
  readonly #store: MempoolStore;
  readonly #pending: Poolable[];

  private constructor(
    readonly nodeId: string,
    readonly chain: ChainService,
    private readonly database: Database,
  ) {
    this.#store = new MempoolStore(database);
    this.#pending = this.#store.load().map(({ transaction }) => transaction);
  }

  /** Returns undefined if the node has no database. */
  static async open(data: NodeData, params: ConsensusParams, endMs: number): Promise<StoppedNode | undefined> {
    for (;;) {
      let database: Database | undefined;
      try {
        database = openExistingDatabase(data.dataDir, log);
        return database && new StoppedNode(data.nodeId, await offlineChain(database, params, log), database);
      } catch (error) {
        database?.close();
        if (!(error instanceof DataDirInUseError) || performance.now() > endMs) throw error;
      }
      await sleep(POLL_MS);
    }
  }

  isOnActiveChain({ hash, height }: BlockNode): boolean {
    return this.chain.nodeAt(height)?.hash === hash;
  }

  /** Returns what is pending here, or confirmed in a block that is not on the other's active chain. Parents come first. */
  transactionsBeyond(other: StoppedNode | undefined): Poolable[] {
    const { chain } = this;
    const blocks: BlockNode[] = [];
    for (let node = chain.tip; node.height > 0 && !other?.isOnActiveChain(node); node = node.parent!) blocks.push(node);
    // A killed node may not have taken back the transactions of undone blocks, or dropped the invalid payments.
    const undone = this.#store.loadUnreconciled().map((id) => chain.state.nodeById(id)!);
    const waiting = this.#unconfirmed([...this.#transactionsOf(undone), ...this.#pending]);
    const unique = [...new Map(waiting.map((transaction) => [transaction.id, transaction])).values()];
    const dropped = new Set<Poolable>(
      this.#paymentsOf(unique)?.sweep(
        () => undefined,
        (invalid) => [...invalid.keys()],
      ),
    );
    return [...this.#transactionsOf(blocks), ...unique.filter((transaction) => !dropped.has(transaction))];
  }

  /** Returns the transactions that are neither pending nor confirmed here. */
  lacking(transactions: readonly Poolable[]): Poolable[] {
    const pending = new Set(this.#pending.map(({ id }) => id));
    return this.#unconfirmed(transactions.filter(({ id }) => !pending.has(id)));
  }

  /** Decides which of these transactions can follow the pending ones. */
  judge(transactions: readonly Poolable[]): Judgement {
    const payments = this.#paymentsOf(this.#unconfirmed(this.#pending));
    const valid: Poolable[] = [];
    const lost = new Set<Hash>();
    let unfunded = 0;
    for (const item of transactions) {
      if (item.kind !== 'payment') valid.push(item);
      else {
        const outcome = payments!.admit(item, Infinity);
        if (typeof outcome === 'string') valid.push(item);
        else if (outcome.conflictsWith !== undefined || item.inputs.some(({ id }) => lost.has(id))) lost.add(item.id);
        else unfunded += 1;
      }
    }
    return { valid, unfunded };
  }

  /** Copies the blocks of a node whose active chain continues this one's. */
  catchUpWith({ chain: ahead }: StoppedNode): void {
    for (let height = this.chain.tip.height + 1; height <= ahead.tip.height; height++) {
      const block = decodeBlock(ahead.blocks.bytesOf(ahead.nodeAt(height)!.hash)!);
      this.chain.accept(this.chain.validator.verify(block));
    }
  }

  addToMempool(transactions: readonly Poolable[]): void {
    const store = this.#store;
    store.transact(() => {
      for (const transaction of transactions) store.save(store.place(transaction, true));
    });
    for (const transaction of transactions) this.#pending.push(transaction);
  }

  close(): void {
    this.chain.stop();
    this.database.close();
  }

  #unconfirmed(transactions: readonly Poolable[]): Poolable[] {
    const confirmed = this.chain.entries.confirmedAmong(transactions.map(({ id }) => id));
    return transactions.filter(({ id }) => !confirmed.has(id));
  }

  #transactionsOf(blocks: readonly BlockNode[]): Poolable[] {
    return blocks
      .toSorted((a, b) => a.height - b.height)
      .flatMap(({ hash }) => decodeBlock(this.chain.blocks.bytesOf(hash)!).transactions.filter(isPoolable));
  }

  /** Returns undefined in a network without coins. */
  #paymentsOf(pending: readonly Poolable[]): PendingPayments | undefined {
    const { chain } = this;
    const payments = pending.filter((transaction) => transaction.kind === 'payment');
    return chain.ledger && new PendingPayments({ ledger: chain.ledger, chain, list: () => payments });
  }
}
