/*
 * How an entry gets into the mempool: check the rules, drop duplicates, check the space, write to disk, add to memory,
 * and tell the peers and the miner. A write is slow, so the entries that arrive together share one.
 *
 * A user's entries come in at acceptChecked, and a peer's at accept. Both wait in a queue, which calls #admit with each
 * group. #admit is the outline. `origin` is the id of the peer that sent an entry, or undefined for a user's.
 */
import { Inject, Injectable } from '@nestjs/common';
import type { Hash } from '../../../consensus/codec.js';
import type { Poolable, Transaction } from '../../../consensus/transaction.js';
import type { Clock } from '../../base/common/time/clock.js';
import { Faults } from '../../base/common/faults.js';
import { CLOCK } from '../../base/common/injection-keys.js';
import { ChainService } from '../chain/chain.service.js';
import { MempoolSpace, sourceOf, usageOf, type Capacity } from './intake/capacity.js';
import { EntryChecks } from './intake/entry-checks.js';
import { MempoolEvents, type Outcome, type PeerTransactionResult } from './mempool.events.js';
import { MiningOrder } from './order/mining-order.js';
import { peerResultOf, PoolPayments } from './payments/pool-payments.js';
import { Pool } from './pool.js';
import { MempoolMetrics } from './reports/mempool.metrics.js';
import { CommitQueue } from './store/commit-queue.js';
import type { Admitted, GroupedCommit, Submission } from './store/grouped-commit.js';
import { PoolStorage } from './store/pool-storage.js';

@Injectable()
export class Admission {
  readonly #queue: CommitQueue;

  constructor(
    private readonly chain: ChainService,
    private readonly pool: Pool,
    private readonly order: MiningOrder,
    private readonly checks: EntryChecks,
    private readonly space: MempoolSpace,
    private readonly payments: PoolPayments,
    private readonly storage: PoolStorage,
    private readonly events: MempoolEvents,
    private readonly metrics: MempoolMetrics,
    @Inject(CLOCK) clock: Clock,
    faults: Faults,
  ) {
    this.#queue = new CommitQueue(storage, clock, faults, (group) => payments.releaseOnFault(() => this.#admit(group)));
  }

  /** Disk comes first: if the write throws, the mempool is unchanged and nobody has heard of the entries. */
  #admit(group: GroupedCommit): void {
    const mined = this.chain.entries.confirmedAmong(group.ids);
    const capacity = this.space.measure();
    for (const submission of group.submissions) {
      const fresh = this.#dropDuplicates(submission, mined, group);
      group.add(submission, fresh, this.#takeWhatFits([...fresh.values()], submission, capacity));
    }
    this.storage.write(group);
    this.#addToMemory(group);
    this.#tellPeersAndMiner(group);
  }

  #dropDuplicates({ transactions }: Submission, mined: ReadonlySet<Hash>, group: GroupedCommit): Map<Hash, Poolable> {
    const isKnown = (id: Hash): boolean => mined.has(id) || this.pool.has(id) || group.added.has(id);
    return new Map(transactions.filter(({ id }) => !isKnown(id)).map((entry) => [entry.id, entry]));
  }

  /**
   * Stops at the first entry that does not fit, so that no later one overtakes it. Nothing is ever evicted.
   * `isAtomic` (a user's post) takes all entries or none. `isUrgent` (MempoolService.submitUrgent) ignores the limits.
   */
  #takeWhatFits(entries: Poolable[], { origin, isAtomic, isUrgent }: Submission, capacity: Capacity): Admitted {
    const source = sourceOf(origin);
    const admitted = new Map<Hash, Outcome>();
    if (isAtomic && !capacity.fits(source, usageOf(entries))) return admitted;
    for (const entry of entries) {
      const usage = usageOf([entry]);
      const fits = isUrgent === true || capacity.fits(source, usage);
      // With coins, a payment must also be the first to spend its inputs, and fit into the room for payments.
      const outcome = entry.kind === 'payment' ? this.payments.admit(entry, origin, fits) : fits ? 'accepted' : 'full';
      if (outcome === 'full') break;
      if (outcome === 'accepted') capacity.take(source, usage);
      admitted.set(entry.id, outcome);
    }
    return admitted;
  }

  #addToMemory(group: GroupedCommit): void {
    for (const entry of group.added.values()) this.pool.append(entry);
    // A user posted an entry that we already had, perhaps from a peer. This node is now responsible for it (pool.ts).
    for (const id of group.postedAgain) this.pool.acknowledge(id);
  }

  /** The peers module listens to `queued`, which share() emits. The miner listens to `added`. */
  #tellPeersAndMiner(group: GroupedCommit): void {
    // Shares every new entry. Only members hold some back, and never those in `sharedAtOnce`.
    this.order.share(group.sharedAtOnce);
    group.answerSubmitters(this.metrics);
    for (const [origin, transactions] of group.addedByOrigin) {
      this.events.emit('added', { transactions, origin, isReturned: false });
    }
  }

  /** Checks the rules for a peer's entries. The valid ones then join the next group. */
  async accept(transactions: readonly Transaction[], origin: string): Promise<PeerTransactionResult[]> {
    const withoutRoom = this.payments.withoutRoom(transactions);
    const { valid, broken } = this.checks.checkRules(transactions.filter(({ id }) => !withoutRoom.has(id)));
    const outcomes = valid.length > 0 ? await this.acceptChecked({ transactions: valid, origin }) : [];
    // Reversed, so that the first outcome counts for an entry that was sent twice.
    const outcomeOf = new Map(valid.map(({ id }, index) => [id, outcomes[index]] as const).reverse());
    for (const id of withoutRoom) outcomeOf.set(id, 'no-room');
    const results = transactions.map(({ id }) => ({
      id,
      result: broken.get(id) ?? peerResultOf(outcomeOf.get(id) ?? 'full'),
    }));
    return this.payments.confirmBlame(transactions, results);
  }

  /** A user's entries start here, because EntryMaker has checked the same rules while making them. */
  acceptChecked(submission: Submission): Promise<readonly Outcome[]> {
    return this.#queue.submit(submission);
  }

  stop(): void {
    this.#queue.close();
    this.storage.warnOfOnlyCopies();
  }
}
