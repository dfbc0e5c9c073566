import type { Hash } from '../../../../consensus/codec.js';
import { costOf } from '../defence/budget.js';
import type { BodyOf } from '../protocol/messages.js';
import type { Peer } from '../peer.js';
import { LIMITS, decodeTip, decodeTransactions } from '../protocol/wire.js';
import { fetchBranch } from './branch-fetch.js';
import type { EntryExchange, EntryExchangeDeps } from './entry-exchange.js';
import { EntryInbox } from './entry-inbox.js';
import { EntryOutbox } from './entry-outbox.js';
import { missingPages, requestEntries } from './list-fetch.js';

/**
 * The exchange with a peer that lacks the feature `receipts`, as in every network without members. New entries are
 * pushed. The receiver fetches all others by their ids: when the session opens, and after a gap.
 */
export class ListedExchange implements EntryExchange {
  readonly outbox: EntryOutbox;
  readonly #inbox: EntryInbox;

  constructor(
    private readonly peer: Peer,
    private readonly deps: EntryExchangeDeps,
  ) {
    this.outbox = new EntryOutbox(peer, deps, {
      messageBytes: LIMITS.transactionsBytes,
      hasCredit: () => true,
      send: (value) => peer.session.notify({ $case: 'newTransactions', value }),
    });
    this.#inbox = new EntryInbox(peer, deps, {
      first: 'new',
      afterRequest: 'accepting',
      closeGap: (list, hasDropped) =>
        list.tip === undefined ? this.#fetchUnordered(list) : this.#fetchInOrder(list, hasDropped),
    });
  }

  start(): void {
    this.#inbox.start();
  }

  receive(message: BodyOf<'newTransactions'>): Promise<void> {
    return message.tip === undefined ? this.#acceptUnordered(message) : this.#inbox.receive(message);
  }

  relist(): void {
    this.#inbox.relist();
  }

  serveMempool(): Hash[] {
    return this.deps.mempool.ids().slice(0, LIMITS.mempoolIds);
  }

  /** Fetches the listed entries, after those in the peer's chain. */
  async #fetchInOrder(list: BodyOf<'mempool'>, hasDropped: boolean): Promise<boolean> {
    const { deps, peer } = this;
    if (list.isReturning === true) return false;
    // The peer may have mined the dropped entries, and does not send them again if they return from that block.
    if (hasDropped && !(await fetchBranch(peer, list, deps))) return false;
    for await (const ids of missingPages(peer, list, deps)) {
      if (!(await fetchBranch(peer, list, deps))) return false;
      for await (const { response, entries, isPartial } of requestEntries(peer, ids, deps)) {
        if (response.isReturning === true) return false;
        // The response omits entries that the peer has mined since it listed them.
        if (isPartial && !(await deps.covered.reach(peer, decodeTip(response.tip)))) return false;
        await deps.intake.accept(peer, entries, 'wait');
      }
    }
    // A list of the maximum length may be incomplete.
    return list.ids.length < LIMITS.mempoolIds;
  }

  // The rest is for simple nodes, whose messages name no tip (see proto/README.md). They keep no order, so their entries
  // wait for nothing, and those that do not fit into the mempool are dropped.

  async #acceptUnordered(message: BodyOf<'newTransactions'>): Promise<void> {
    this.peer.budget.charge(costOf(0, message.transactions.length));
    await this.deps.intake.accept(this.peer, decodeTransactions(message, this.deps.intake.network), 'drop');
  }

  async #fetchUnordered(list: BodyOf<'mempool'>): Promise<true> {
    const { deps, peer } = this;
    for await (const ids of missingPages(peer, list, deps)) {
      for await (const { entries } of requestEntries(peer, ids, deps)) await deps.intake.accept(peer, entries, 'drop');
    }
    return true;
  }
}
