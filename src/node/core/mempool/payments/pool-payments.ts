/*
 * Connects core/coins to the mempool. Payments wait in the same pool as entries, and share its storage and relay. What
 * they spend depends on the chain, so this class checks them on the way in, and again after the chain has changed.
 * In a network without coins, it does nothing.
 */
import { Inject, Injectable } from '@nestjs/common';
import { count } from '../../../../common/text/words.js';
import type { Hash } from '../../../../consensus/codec.js';
import type { Payment } from '../../../../consensus/coins/payment.js';
import type { Transaction } from '../../../../consensus/transaction.js';
import type { Clock } from '../../../base/common/time/clock.js';
import { Faults } from '../../../base/common/faults.js';
import { CLOCK } from '../../../base/common/injection-keys.js';
import { SteppedJob } from '../../../base/common/time/stepped-job.js';
import { ChainService } from '../../chain/chain.service.js';
import type { LedgerAudit } from '../../chain/reads/ledger-audit.js';
import { BlockDamagedError } from '../../chain/store/block-damaged-error.js';
import { BackgroundCheck } from '../../chain/upkeep/background-check.js';
import { MAX_PENDING_WEIGHT, PendingPayments, type Refusal } from '../../coins/pending-payments.js';
import { MempoolSpace, PEER_SHARE, RETRY_AFTER_SECONDS } from '../intake/capacity.js';
import { MempoolEvents, MempoolFullError, type Outcome, type PeerTransactionResult } from '../mempool.events.js';
import { Pool } from '../pool.js';
import { Reconciler } from '../reorg/reconciler.js';
import { MempoolMetrics } from '../reports/mempool.metrics.js';
import { MempoolStore } from '../store/mempool.store.js';
import { PoolStorage } from '../store/pool-storage.js';
import { Drops } from './drops.js';
import { LostBlocks } from './lost-blocks.js';

const SWEEP_RETRY_MS = 5_000;
const RETURNING_RETRY_SECONDS = 1;

/** Provides undefined in a network without coins. */
export const pendingPaymentsProvider = {
  provide: PendingPayments,
  useFactory: (chain: ChainService, pool: Pool): PendingPayments | undefined => {
    const list = (): Payment[] => pool.list(0, Infinity).filter((item) => item.kind === 'payment');
    return chain.ledger && new PendingPayments({ ledger: chain.ledger, chain, list });
  },
  inject: [ChainService, Pool],
};

@Injectable()
export class PoolPayments {
  readonly #sweeping: SteppedJob;
  readonly #longAudit: BackgroundCheck;
  /** The payments that the last long audit has allowed to be dropped. */
  #audited: ReadonlySet<Hash> = new Set();
  #isSweepDue = false;
  #hasSweepFailed = false;
  /** Whether peers may have a payment that this node has refused or dropped since it last asked them. */
  #hasTurnedAway = false;
  /**
   * Once a peer's payment has found no room, peers add none until the next tip. Otherwise small payments would starve a
   * large one, and its children would seem to lack an input.
   */
  #isClosedToPeers = false;

  constructor(
    @Inject(PendingPayments) readonly pending: PendingPayments | undefined,
    private readonly pool: Pool,
    private readonly space: MempoolSpace,
    private readonly store: MempoolStore,
    private readonly storage: PoolStorage,
    private readonly reconciler: Reconciler,
    private readonly drops: Drops,
    private readonly events: MempoolEvents,
    private readonly metrics: MempoolMetrics,
    private readonly chain: ChainService,
    private readonly lostBlocks: LostBlocks,
    @Inject(CLOCK) clock: Clock,
    private readonly faults: Faults,
  ) {
    this.#sweeping = new SteppedJob({
      clock,
      // The reconciler returns children before their parents, so payments are judged only after its last step.
      isDue: () => this.#isSweepDue && !reconciler.isDue,
      step: () => this.#sweep(),
      fault: (error) => {
        this.#hasSweepFailed = true;
        faults.report(error);
      },
      retryMs: SWEEP_RETRY_MS,
    });
    this.#longAudit = new BackgroundCheck(clock, faults.report);
    lostBlocks.onGivenUp = (): void => this.dropInvalidSoon();
    // The process may have ended between a block and its sweep.
    this.dropInvalidSoon();
  }

  /**
   * An accepted payment reserves its inputs, unless the commit fails.
   * @param fits whether it is within the limits that it shares with entries.
   */
  admit(payment: Payment, origin: string | undefined, fits: boolean): Outcome {
    const { pending } = this;
    // A payment whose parent has yet to return would seem to lack an input, so its sender must wait.
    if (pending === undefined || this.reconciler.isReturning) return 'full';
    if (origin === undefined) return fits ? pending.admit(payment, MAX_PENDING_WEIGHT) : 'full';
    const outcome =
      fits && !this.#isClosedToPeers ? pending.admit(payment, MAX_PENDING_WEIGHT * PEER_SHARE) : 'no-room';
    this.#isClosedToPeers ||= outcome === 'no-room';
    this.#hasTurnedAway ||= outcome !== 'accepted';
    return outcome;
  }

  /** Picks the payments of a peer that are turned away unchecked, because checking them would be wasted work. */
  withoutRoom(transactions: readonly Transaction[]): Set<Hash> {
    if (!this.#isClosedToPeers) return new Set();
    const payments = transactions.filter(({ id, kind }) => kind === 'payment' && !this.pool.has(id));
    this.metrics.refused.inc({ reason: 'full-for-gossip' }, payments.length);
    return new Set(payments.map(({ id }) => id));
  }

  /** Withdraws the blame for a peer's payments unless the ledger's rows behind it match their blocks. */
  confirmBlame(transactions: readonly Transaction[], results: PeerTransactionResult[]): PeerTransactionResult[] {
    // One payment is enough for a ban, so the others need not be confirmed.
    const blamed = results.find(({ result }) => isPayersFault(result));
    const payment = blamed && transactions.find(({ id }) => id === blamed.id);
    if (payment?.kind !== 'payment') return results;
    if (this.#passesAudit((audit) => audit.checkRowsOf(payment.inputs))) return results;
    return results.map(({ id, result }) => ({ id, result: isPayersFault(result) ? 'refused' : result }));
  }

  #passesAudit(check: (audit: LedgerAudit) => void): boolean {
    try {
      if (this.chain.ledgerAudit !== undefined) check(this.chain.ledgerAudit);
      return true;
    } catch (fault) {
      // The chain has reported a corrupt block already.
      if (!(fault instanceof BlockDamagedError)) this.faults.report(fault as Error);
      return false;
    }
  }

  /** Runs a commit. If it fails, the inputs that its payments have reserved are free again. */
  releaseOnFault(commit: () => void): void {
    try {
      commit();
    } catch (fault) {
      this.pending?.discardView();
      this.#isClosedToPeers = false;
      throw fault;
    }
  }

  fullError(outcome: 'full' | 'no-room'): MempoolFullError {
    if (outcome === 'no-room') {
      const used = `${count(this.pending?.weight ?? 0)} of ${count(MAX_PENDING_WEIGHT)} inputs and outputs`;
      return new MempoolFullError(`the mempool's room for payments is full (${used})`, RETRY_AFTER_SECONDS);
    }
    if (!this.reconciler.isReturning) return this.space.fullError(1);
    return new MempoolFullError('the mempool is taking back the payments of undone blocks', RETURNING_RETRY_SECONDS);
  }

  /** Call this whenever the chain changes the pool. */
  dropInvalidSoon(): void {
    if (this.pending === undefined) return;
    this.pending.discardView();
    this.#isSweepDue = true;
    this.#sweeping.soon();
  }

  /** If true, some pending payments may be invalid. A miner that mined because of them would never get rid of them. */
  get isSweepDue(): boolean {
    return this.#isSweepDue;
  }

  /** A sweep that cannot write, as on a full disk, is not worth waiting for: the view already ignores what it drops. */
  get isSweepImminent(): boolean {
    return this.#isSweepDue && !this.#hasSweepFailed;
  }

  #sweep(): void {
    const dropped =
      this.pending?.sweep(
        (payments) => this.#remove(payments),
        (invalid) => this.#chooseDrops(invalid),
      ) ?? [];
    const isReopened = this.#hasTurnedAway;
    this.#hasTurnedAway = dropped.length > 0;
    this.#isSweepDue = false;
    this.#hasSweepFailed = false;
    this.#isClosedToPeers = false;
    this.metrics.refused.inc({ reason: 'dropped' }, dropped.length);
    this.drops.report(dropped);
    const ids = dropped.map(({ id }) => id);
    if (ids.length > 0) this.events.emit('dropped', ids);
    if (isReopened) this.events.emit('reopened', undefined);
    this.events.emit('reconciled', undefined);
  }

  /** Leaves out the payments that may look invalid only because this node has lost blocks or has a corrupt ledger. */
  #chooseDrops(invalid: ReadonlyMap<Payment, Refusal>): Payment[] {
    const isChainIncomplete = this.lostBlocks.update() === 'awaited';
    const payments = [...invalid].flatMap(([payment, { conflictsWith }]) =>
      isChainIncomplete && conflictsWith === undefined ? [] : payment,
    );
    if (this.#longAudit.isRunning) return [];
    const isSound = this.#passesAudit((audit) => this.#auditDrops(audit, payments));
    return isSound && !this.#longAudit.isRunning ? payments : [];
  }

  /** An audit that needs more than one step goes on in the background, and is followed by another sweep. */
  #auditDrops(audit: LedgerAudit, payments: readonly Payment[]): void {
    const unaudited = payments.filter(({ id }) => !this.#audited.has(id));
    const check = audit.checkDrop(unaudited, this.chain.tip, (id) => this.pool.has(id));
    if (check.next().done) return void (this.#audited = new Set());
    this.#longAudit.start(check, () => {
      this.#audited = new Set(payments.map(({ id }) => id));
      this.dropInvalidSoon();
    });
  }

  /** The write need not be synced, because the sweep after a restart would drop the same payments. */
  #remove(payments: readonly Payment[]): void {
    const ids = payments.map(({ id }) => id);
    this.store.transact(() => {
      this.storage.delete(ids);
      this.drops.save(payments);
    }, 'soon');
    this.storage.forget(ids);
    for (const id of ids) this.pool.delete(id);
  }

  stop(): void {
    this.#sweeping.cancel();
    this.#longAudit.stop();
    this.lostBlocks.stop();
  }
}

/**
 * An output's id fixes its owner and its amount, so a payment that breaks a rule about those is invalid on every branch,
 * and its sender is to blame. Any other refusal depends on this node's tip or mempool, which a peer cannot know.
 */
export function peerResultOf(outcome: Outcome): PeerTransactionResult['result'] {
  if (typeof outcome === 'string') return outcome;
  const { code } = outcome;
  return isPayersFault(code) ? code : 'refused';
}

function isPayersFault(code: string): code is 'bad-txns-inputs-owner' | 'bad-txns-in-belowout' {
  return code === 'bad-txns-inputs-owner' || code === 'bad-txns-in-belowout';
}
