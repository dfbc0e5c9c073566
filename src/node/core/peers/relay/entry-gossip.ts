import type { ChainService } from '../../chain/chain.service.js';
import type { Turns } from '../../../base/common/turns.js';
import { hashToBytes, type Hash } from '../../../../consensus/codec.js';
import type { Transaction } from '../../../../consensus/transaction.js';
import { costOf } from '../link/budget.js';
import type { Body, BodyOf } from '../link/messages.js';
import type { Peer } from '../link/peer.js';
import { LIMITS, decodeHashes, decodeTip, decodeTransactions, encodeTip, inBatches } from '../link/wire.js';
import { CoveredBlocks } from './covered-blocks.js';
import { EntryInbox } from './entry-inbox.js';
import { EntryIntake } from './entry-intake.js';
import { EntrySender, type EntrySenderDeps } from './entry-sender.js';

/** Number of ids encoded per event-loop iteration. */
const SLICE_IDS = 5_000;

export interface EntryGossipDeps extends EntrySenderDeps {
  readonly chain: ChainService;
  readonly turns: Turns;
  readonly isVerifying: (hash: Hash) => boolean;
  readonly isInTransit: (waitedMs: number) => boolean;
}

/**
 * Exchanges entries with peers. A node accepts an entry only after all entries that precede it in the sender's chain and
 * mempool, so the entries that were posted to one node keep their order everywhere.
 */
export class EntryGossip {
  readonly #deps: EntryGossipDeps;
  readonly #sender: EntrySender;
  readonly #intake: EntryIntake;
  readonly #covered: CoveredBlocks;
  readonly #inboxes = new WeakMap<Peer, EntryInbox>();

  constructor(deps: EntryGossipDeps) {
    this.#deps = deps;
    this.#sender = new EntrySender(deps);
    this.#intake = new EntryIntake(deps);
    this.#covered = new CoveredBlocks(deps.chain, deps.clock, deps.isVerifying, deps.isInTransit);
  }

  start(): void {
    this.#sender.start();
  }

  stop(): void {
    this.#sender.stop();
  }

  /**
   * Exchanges the pending entries with a new peer, and the later ones until the session ends.
   * @param failed receives each WireError, RuleError, RequestFailedError and internal error.
   */
  follow(peer: Peer, failed: (error: unknown) => void): void {
    const inbox = new EntryInbox(peer, { ...this.#deps, covered: this.#covered, intake: this.#intake, failed });
    this.#inboxes.set(peer, inbox);
    inbox.start();
    if (this.#deps.hasReceipts(peer)) this.#sender.startOver(peer);
  }

  /**
   * @throws WireError; RuleError if a transaction breaks a rule. The valid transactions before it are still accepted.
   */
  async receiveTransactions(peer: Peer, message: BodyOf<'newTransactions'>): Promise<Body | void> {
    if (message.tip !== undefined) {
      await this.#inboxes.get(peer)?.receive(message, decodeTip(message.tip));
      return this.#deps.hasReceipts(peer) ? { $case: 'receipt', value: {} } : undefined;
    }
    // Releases up to 0.3.0 name no tip and keep no order, so their entries need not wait for anything.
    peer.budget.charge(costOf(0, message.transactions.length));
    return this.#intake.accept(peer, decodeTransactions(message), 'drop');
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
    const { chain, hasReceipts, mempool, turns } = this.#deps;
    if (hasReceipts(peer)) this.#sender.startOver(peer);
    const hashes = hasReceipts(peer) ? [] : mempool.ids().slice(0, LIMITS.mempoolIds);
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
