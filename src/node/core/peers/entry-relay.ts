import { hashToBytes, type Hash } from '../../../consensus/codec.js';
import type { Transaction } from '../../../consensus/transaction.js';
import type { Clock } from '../../base/common/clock.js';
import type { Turns } from '../../base/common/turns.js';
import type { ChainService } from '../chain/chain.service.js';
import type { MempoolService } from '../mempool/mempool.service.js';
import type { EntryPolicy } from './extension/entry-policy.js';
import type { ReportFailure } from './sessions/failure.js';
import type { Feature } from './protocol/features.js';
import type { Body, BodyOf } from './protocol/messages.js';
import type { Peer } from './peer.js';
import { LIMITS, decodeHashes, encodeTip, inBatches } from './protocol/wire.js';
import { ConfirmedExchange } from './receipts/confirmed-exchange.js';
import { CoveredBlocks } from './entry-order/covered-blocks.js';
import type { EntryExchange } from './entry-order/entry-exchange.js';
import { EntryIntake } from './entry-order/entry-intake.js';
import { EntrySender } from './entry-order/entry-sender.js';
import { ListedExchange } from './entry-order/listed-exchange.js';

/** Number of ids encoded per event-loop iteration. */
const SLICE_IDS = 5_000;

export interface EntryGossipDeps {
  readonly chain: ChainService;
  readonly mempool: MempoolService;
  readonly clock: Clock;
  readonly turns: Turns;
  readonly peers: () => readonly Peer[];
  readonly policy: () => EntryPolicy;
  /** The features in this node's Hello. */
  readonly features: () => readonly Feature[];
  readonly failed: ReportFailure;
  readonly isVerifying: (hash: Hash) => boolean;
}

/** Exchanges entries with all peers. README.md in this folder follows an entry from one node to another. */
export class EntryGossip {
  readonly #deps: EntryGossipDeps;
  readonly #sender: EntrySender;
  readonly #intake: EntryIntake;
  readonly #covered: CoveredBlocks;
  readonly #exchanges = new WeakMap<Peer, EntryExchange>();

  constructor(deps: EntryGossipDeps) {
    const { chain, clock, isVerifying, peers, policy } = deps;
    this.#deps = deps;
    this.#sender = new EntrySender({
      ...deps,
      outboxes: () => peers().flatMap((peer) => this.#exchanges.get(peer)?.outbox ?? []),
    });
    this.#intake = new EntryIntake(deps);
    this.#covered = new CoveredBlocks(chain, clock, isVerifying, (waitedMs) => policy().isInTransit(waitedMs));
  }

  start(): void {
    this.#sender.start();
  }

  stop(): void {
    this.#sender.stop();
  }

  /** Chooses the generation of the protocol for a new peer, and exchanges entries until the session ends. */
  connected(peer: Peer): void {
    const onReady = (): void => this.#sender.sendSoon();
    const deps = { ...this.#deps, covered: this.#covered, intake: this.#intake, onReady };
    const hasReceipts = peer.supports('receipts') && this.#deps.features().includes('receipts');
    const exchange = hasReceipts ? new ConfirmedExchange(peer, deps) : new ListedExchange(peer, deps);
    this.#exchanges.set(peer, exchange);
    exchange.start();
  }

  /** @throws the errors of EntryExchange.receive. */
  async receiveTransactions(peer: Peer, message: BodyOf<'newTransactions'>): Promise<Body | void> {
    return this.#exchanges.get(peer)?.receive(message);
  }

  /**
   * Returns the ids of the entries available for rebuilding a block. These include entries that are still being stored,
   * because a block can arrive right after its last entries.
   */
  availableIds(): Hash[] {
    return [...this.#deps.mempool.ids(), ...this.#intake.arriving.keys()];
  }

  /** Returns an available entry, or undefined if it has since left the mempool. */
  availableEntry(id: Hash): Transaction | undefined {
    return this.#intake.arriving.get(id) ?? this.#deps.mempool.get(id);
  }

  /** Number of ids in a response to GetMempool. */
  get listedCount(): number {
    return Math.min(this.#deps.mempool.queueSize, LIMITS.mempoolIds) + this.#ancestorCount;
  }

  async serveMempool(peer: Peer): Promise<BodyOf<'mempool'>> {
    const { chain, mempool, turns } = this.#deps;
    const hashes = this.#exchanges.get(peer)?.serveMempool() ?? [];
    const below = Array.from({ length: this.#ancestorCount }, (_, n) => chain.nodeAt(chain.tip.height - 1 - n)!);
    const ancestors = Buffer.concat(below.map(({ hash }) => hashToBytes(hash)));
    const state = { tip: encodeTip(chain.tip), ancestors, isReturning: mempool.isReturning };
    const ids: Buffer[] = [];
    for (let start = 0; start < hashes.length; start += SLICE_IDS) {
      if (start > 0) await turns.next();
      for (const hash of hashes.slice(start, start + SLICE_IDS)) ids.push(hashToBytes(hash));
    }
    return { ids, ...state };
  }

  serveTransactions(peer: Peer, message: BodyOf<'getTransactions'>): BodyOf<'transactions'> {
    const { chain, mempool } = this.#deps;
    const wanted = decodeHashes(message.ids, LIMITS.transactions);
    const [first = []] = inBatches(wanted.flatMap((id) => mempool.get(id) ?? []));
    for (const { id } of first) peer.known.add(id);
    const transactions = first.map(({ bytes }) => ({ raw: bytes }));
    return { transactions, tip: encodeTip(chain.tip), isReturning: mempool.isReturning };
  }

  /** The ancestors in a Mempool message end at the final block, because every peer will get that block by syncing. */
  get #ancestorCount(): number {
    const { tip, finalBlock } = this.#deps.chain;
    return Math.min(LIMITS.ancestors, tip.height - (finalBlock?.height ?? 0));
  }
}
