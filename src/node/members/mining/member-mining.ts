import { MAX_BLOCK_TRANSACTIONS } from '../../../consensus/block.js';
import { workOf } from '../../../consensus/target.js';
import type { TipChange } from '../../core/chain/chain.events.js';
import type { ChainService } from '../../core/chain/chain.service.js';
import type { Clock, Timer } from '../../base/common/clock.js';
import type { Logger } from '../../base/common/logger.js';
import type { Membership } from '../membership.js';
import type { MempoolService } from '../../core/mempool/mempool.service.js';
import { forcedBlockTimeMs, spacingMs } from './block-time-pace.js';
import { LeadWatch, type LeadFailure } from './lead-watch.js';
import type { MinerService } from '../../core/miner/miner.service.js';
import type { MiningPermission, MiningRole } from '../../core/miner/mining-permission.js';
import type { EventSource } from '../../base/common/event-hub.js';
import type { MembersEventMap } from '../members.events.js';

/** The longest pause to collect entries, so that mining continues even if finality stalls. */
const MAX_COLLECTING_MS = 200;
/**
 * When a block becomes final, the clients that submitted its entries (its writers) are expected to submit their next
 * entries, all at about the same time. The miner waits this long per writer for those entries.
 */
const RETURN_MS_PER_WRITER = 1;
/** The hash rate of a modest machine, assumed because the mining member's rate is unknown. */
const ASSUMED_HASHES_PER_SECOND = 2_000_000;
/** The measured rate is used only for searches of at least this many hashes. Shorter ones measure mostly overhead. */
const MIN_MEASURED_HASHES = 200_000;

export interface MemberMiningOptions {
  readonly membership: Membership;
  readonly chain: ChainService;
  readonly mempool: MempoolService;
  readonly clock: Clock;
  readonly log: Logger;
  readonly events: EventSource<MembersEventMap>;
  readonly miner: Pick<MinerService, 'status' | 'wake'>;
}

/** The pacing state for the next block: undecided, pausing until `untilMs` (monotonic), or free to mine. */
type Pace =
  | { readonly name: 'undecided' | 'free' }
  | { readonly name: 'pausing'; readonly untilMs: number; readonly timer: Timer };

/** Decides which member of a network mines automatically, and how soon after the previous block (proto/README.md). */
export class MemberMining implements MiningPermission {
  readonly #options: MemberMiningOptions;
  readonly #watch: LeadWatch;
  #pace: Pace = { name: 'undecided' };
  /** When the tip arrived (monotonic), and how many entries it has. */
  #tip = { atMs: -Infinity, entries: 0 };
  /**
   * Set when the tip becomes final. `entries` is the expected mempool size once every client with an entry in the tip
   * has submitted its next entry.
   */
  #expected: { readonly entries: number; readonly afterTipMs: number } | undefined;
  /** Cached result of forcedBlockTimeMs for the current tip. */
  #forcedTimeMs: number | undefined;

  constructor(options: MemberMiningOptions) {
    this.#options = options;
    const { clock, events, log, membership, mempool, miner } = options;
    this.#watch = new LeadWatch({
      clock,
      mempool,
      hasBacklog: () => this.#hasBacklog,
      rank: () => membership.lead.rank,
      expectedMiningMs: () => this.#expectedMiningMs,
      onFailure: (failure) => this.#takeOver(failure),
    });
    events.on('final', () => {
      this.#onFinal();
      miner.wake();
    });
    events.on('version', miner.wake);
    events.on('miner', (member) => {
      log.info({ member }, `${member} mines the entries of all nodes`);
      this.#watch.onNewLead();
      miner.wake();
    });
  }

  get role(): MiningRole {
    const { lead } = this.#options.membership;
    if (lead.member === undefined) return 'alone';
    return lead.isOwn ? 'lead' : 'standby';
  }

  get isPausing(): boolean {
    return this.#pace.name === 'pausing';
  }

  update(mayMine: boolean, hasReason: boolean): void {
    this.#watch.update(mayMine && this.role === 'standby' && this.#options.mempool.size > 0);
    if (!hasReason) return this.#setPace({ name: 'undecided' });
    // A search that has started is not interrupted.
    if (this.#pace.name === 'free') return;
    const { clock, miner } = this.#options;
    const untilMs = this.#tip.atMs + Math.max(this.#blockTimeSpacingMs, this.#collectingMs);
    const waitMs = untilMs - clock.monotonicMs();
    if (waitMs <= 0) return this.#setPace({ name: 'free' });
    if (this.#pace.name === 'pausing' && this.#pace.untilMs === untilMs) return;
    const timer = clock.after(Math.ceil(waitMs), () => {
      this.#pace = { name: 'free' };
      miner.wake();
    });
    this.#setPace({ name: 'pausing', untilMs, timer });
  }

  onTip({ tip, arrived }: TipChange): void {
    const entries = (arrived.get(tip)?.transactions.length ?? 1) - 1;
    this.#tip = { atMs: this.#options.clock.monotonicMs(), entries };
    this.#forcedTimeMs = undefined;
    this.#expected = undefined;
    this.#setPace({ name: 'undecided' });
    this.#watch.onTip();
  }

  #onFinal(): void {
    const { clock, membership, mempool } = this.#options;
    if (!membership.parts.voting.isTipFinal) return;
    const { atMs, entries } = this.#tip;
    const afterTipMs = clock.monotonicMs() - atMs + entries * RETURN_MS_PER_WRITER;
    this.#expected = { entries: mempool.size + entries, afterTipMs };
  }

  onMiningEntries(): void {
    this.#options.membership.lead.claimRole();
  }

  #takeOver(failure: LeadFailure): void {
    const { log, membership, miner } = this.#options;
    const { member } = membership.lead;
    log.info({ member }, `The mining member ${member} ${failure}, so this node mines`);
    membership.lead.noteFailure();
    membership.lead.claimRole();
    miner.wake();
  }

  #setPace(pace: Pace): void {
    if (this.#pace.name === 'pausing') this.#pace.timer.cancel();
    this.#pace = pace;
  }

  get #blockTimeSpacingMs(): number {
    const { chain, clock } = this.#options;
    this.#forcedTimeMs ??= forcedBlockTimeMs(chain.tip, chain.params);
    return spacingMs(this.#forcedTimeMs - clock.nowMs());
  }

  /**
   * How long to collect entries after a new tip. Each block and voting round costs CPU time on every node. Under load,
   * the next block therefore waits until the tip is final. It then waits a little longer, because clients that were
   * waiting for the tip's finality are about to submit their next entries.
   */
  get #collectingMs(): number {
    const { membership, mempool } = this.#options;
    const isUnderLoad = mempool.size > 1 || this.#tip.entries > 1;
    // There is no need to pause before a long search, because entries accumulate during the search anyway.
    const isSearchLong = this.#expectedMiningMs >= MAX_COLLECTING_MS;
    if (this.role !== 'lead' || this.#hasBacklog || !isUnderLoad || isSearchLong) return 0;
    if (!membership.parts.voting.isTipFinal) return MAX_COLLECTING_MS;
    const expected = this.#expected;
    return expected === undefined || mempool.size >= expected.entries
      ? 0
      : Math.min(MAX_COLLECTING_MS, expected.afterTipMs);
  }

  get #hasBacklog(): boolean {
    const { chain, mempool } = this.#options;
    return mempool.bytes >= chain.params.maxBlockBytes || mempool.size >= MAX_BLOCK_TRANSACTIONS;
  }

  get #expectedMiningMs(): number {
    const { hashRate: measured, maxHashRate: limit } = this.#options.miner.status;
    const hashes = Number(workOf(this.#options.chain.tip.bits));
    const hashesPerSecond = measured > 0 && hashes >= MIN_MEASURED_HASHES ? measured : ASSUMED_HASHES_PER_SECOND;
    return (hashes / Math.min(hashesPerSecond, limit || Infinity)) * 1000;
  }
}
