// How an entry (a transaction) reaches the miners. A node sends each entry that joins its mempool to the peers that
// lack it. They add it to their own mempools, and so pass it on in turn. Unlike in Bitcoin, entries keep their order
// on the way, which entry-order/README.md explains.
import { Inject, Injectable } from '@nestjs/common';
import { RuleError } from '../../../consensus/rule-error.js';
import type { Poolable, Transaction } from '../../../consensus/transaction.js';
import type { Clock } from '../../base/common/time/clock.js';
import { CLOCK } from '../../base/common/injection-keys.js';
import { Turns } from '../../base/common/time/turns.js';
import { ChainService } from '../chain/chain.service.js';
import { MempoolService } from '../mempool/mempool.service.js';
import { costOf } from './defence/budget.js';
import { Penalties } from './defence/penalties.js';
import { CoveredBlocks } from './entry-order/covered-blocks.js';
import type { EntryExchange, EntryExchangeDeps } from './entry-order/entry-exchange.js';
import { EntryIntake } from './entry-order/entry-intake.js';
import { EntrySender } from './entry-order/entry-sender.js';
import { ListedExchange } from './entry-order/listed-exchange.js';
import { noteRefused, relayPaymentsAgain } from './entry-order/payment-relay.js';
import { serveList } from './entry-order/serve-list.js';
import { ExtensionSlot } from './extension/peer-extension.js';
import type { Peer } from './peer.js';
import type { Body, BodyOf } from './protocol/messages.js';
import { LIMITS, decodeHashes, encodeTip, inBatches } from './protocol/wire.js';
import { ConfirmedExchange } from './receipts/confirmed-exchange.js';

@Injectable()
export class EntryRelay {
  readonly intake: EntryIntake;
  readonly #exchanges = new WeakMap<Peer, EntryExchange>();
  readonly #deps: EntryExchangeDeps;
  #subscriptions: (() => void)[] = [];

  constructor(
    private readonly chain: ChainService,
    private readonly mempool: MempoolService,
    private readonly sender: EntrySender,
    // Knows the blocks whose entries we all have, so that a peer's pending entries do not overtake those in its chain.
    covered: CoveredBlocks,
    penalties: Penalties,
    private readonly extension: ExtensionSlot,
    turns: Turns,
    @Inject(CLOCK) private readonly clock: Clock,
  ) {
    const intake = new EntryIntake({
      chain,
      mempool,
      clock,
      turns,
      offer: (peer, entries) => this.#accept(peer, entries),
    });
    const onReady = (): void => sender.sendSoon();
    this.intake = intake;
    this.#deps = { chain, mempool, covered, intake, penalties, extension, turns, clock, onReady };
  }

  /**
   * Passes on entries that have joined the mempool, whether a client posted them or a peer sent them. Each peer's outbox
   * skips the entries that the peer has, and sends the others in a NewTransactions message.
   * @param isReturned whether they come from a block that a reorganisation has disconnected.
   */
  passOn(entries: readonly Poolable[], isReturned: boolean): void {
    for (const outbox of this.sender.outboxes) outbox.add(entries, isReturned);
    this.sender.sendSoon(isReturned);
  }

  /**
   * Receives a NewTransactions message. Its entries wait for the peer's earlier ones, and those that are new to this
   * node then go to `#accept`.
   * @throws the errors of EntryExchange.receive.
   */
  async receive(peer: Peer, message: BodyOf<'newTransactions'>): Promise<Body | void> {
    return this.#exchanges.get(peer)?.receive(message);
  }

  /**
   * Offers a peer's entries to the mempool. It checks them and emits 'queued', which leads to `passOn`.
   * @returns the entries from the first one that did not fit.
   * @throws RuleError, for which the peer is penalised.
   */
  async #accept(peer: Peer, transactions: readonly Transaction[]): Promise<Transaction[]> {
    if (transactions.length === 0) return [];
    const results = await this.mempool.acceptFromPeer(transactions, peer.nodeId);
    for (const [index, { id, result }] of results.entries()) {
      const transaction = transactions[index]!;
      if (result === 'accepted') {
        peer.usefulAtMs = this.clock.monotonicMs();
        // A peer's messages use up its budget, which limits spam. A new entry is useful, so its cost is given back.
        peer.budget.refund(costOf(transaction.bytes.length, 1));
      } else if (result === 'refused') {
        noteRefused(peer, transaction);
      } else if (result === 'no-room') {
        // It is fetched again at the next tip (payment-relay.ts), so the entries behind it need not wait.
        peer.known.delete(id);
      } else if (result !== 'full' && result !== 'duplicate') {
        throw new RuleError(result, `transaction ${id} breaks a rule`);
      }
    }
    const firstRefused = results.findIndex(({ result }) => result === 'full');
    return firstRefused < 0 ? [] : transactions.slice(firstRefused);
  }

  /** Begins the exchange with a new peer: each side asks for the ids in the other's mempool, then for what it lacks. */
  connected(peer: Peer): void {
    // Between members, entries are only pushed, and each message gets a receipt.
    const Exchange = this.extension.isShared('receipts', peer) ? ConfirmedExchange : ListedExchange;
    const exchange = new Exchange(peer, this.#deps);
    this.#exchanges.set(peer, exchange);
    this.sender.add(exchange.outbox);
    exchange.start();
  }

  /** Responds to GetMempool with the ids of the pending entries. */
  serveIds(peer: Peer): Promise<Body | undefined> {
    return serveList(peer, this.#exchanges.get(peer), this.#deps);
  }

  /** Responds to GetTransactions with as many of the requested entries as fit into one message. */
  serveEntries(peer: Peer, message: BodyOf<'getTransactions'>): BodyOf<'transactions'> {
    const { chain, mempool } = this;
    const wanted = decodeHashes(message.ids, LIMITS.transactions);
    const [first = []] = inBatches(wanted.flatMap((id) => mempool.get(id) ?? []));
    for (const { id } of first) peer.known.add(id);
    const transactions = first.map(({ bytes }) => ({ raw: bytes }));
    return { transactions, tip: encodeTip(chain.tip), isReturning: mempool.isReturning };
  }

  start(): void {
    const { events } = this.mempool;
    this.#subscriptions = [
      events.on('queued', ({ entries, isReturned }) => this.passOn(entries, isReturned)),
      events.on('removed', (ids) => this.sender.forget(ids)),
      ...relayPaymentsAgain(this.mempool, this.sender, (peer) => this.#exchanges.get(peer)?.relist()),
    ];
  }

  stop(): void {
    for (const unsubscribe of this.#subscriptions) unsubscribe();
    this.sender.stop();
  }
}
