import type { BlockNode } from '../../../../consensus/block-tree.js';
import type { TipChange } from '../../../../node/core/chain/chain.events.js';
import type { ChainService } from '../../../../node/core/chain/chain.service.js';
import type { Clock, Timer } from '../../../../node/base/common/time/clock.js';
import { Deadline } from '../../../../node/base/common/time/deadline.js';
import type { MempoolService } from '../../../../node/core/mempool/mempool.service.js';
import { forcedBlockTimeMs, spacingMs } from './block-spacing.js';
import { UncertifiedBytes } from './uncertified-bytes.js';
import { expectedMiningMs } from '../proposer/mining-time.js';
import type { MinerService } from '../../../../node/core/miner/miner.service.js';
import type { MiningPermission, MiningRole } from '../../../../node/core/miner/scheduling/mining-permission.js';
import type { EventSource } from '../../../../node/base/common/event-hub.js';
import type { MembersEventMap } from '../members.events.js';
import type { Plan } from '../voting/plan.js';

/** The longest pause to collect entries, so that mining continues even if finality stalls. */
const MAX_COLLECTING_MS = 200;
/**
 * When a block becomes final, the clients that submitted its entries (its writers) are expected to submit their next
 * entries, all at about the same time. The miner waits this long per writer for those entries.
 */
const RETURN_MS_PER_WRITER = 1;
/**
 * The wait for writers is short even after a large block. Such a block may have ended inside a posted list, whose writers
 * cannot return until the next block is final.
 */
const MAX_RETURN_MS = 64;
/** This many entries cost more CPU time than a round does, so collecting more would only leave the members idle. */
const ENOUGH_ENTRIES = 500;

export interface MemberMiningOptions {
  readonly plan: () => Plan;
  readonly chain: ChainService;
  readonly mempool: Pick<MempoolService, 'bytes' | 'pendingSinceMs' | 'size'>;
  readonly clock: Clock;
  readonly events: EventSource<MembersEventMap>;
  readonly miner: Pick<MinerService, 'status' | 'wake'>;
}

/** The pause before the next block: undecided, pausing until `untilMs` (monotonic), or free to mine. */
type Pause =
  | { readonly name: 'undecided' | 'free' }
  | { readonly name: 'pausing'; readonly untilMs: number; readonly timer: Timer };

/** Applies the plan to the miner, and decides how soon after the previous block it mines (proto/voting.md). */
export class MemberMining implements MiningPermission {
  readonly #options: MemberMiningOptions;
  readonly #takeover: Deadline;
  readonly #uncertified: UncertifiedBytes;
  /** The permission that the miner has seen last. */
  #seen: { readonly role: MiningRole; readonly mustWait: boolean } | undefined;
  #pause: Pause = { name: 'undecided' };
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
    const { chain, clock, events, miner } = options;
    this.#uncertified = new UncertifiedBytes(chain);
    this.#takeover = new Deadline(clock, miner.wake);
    events.on('final', (block) => {
      this.#onFinal(block);
      miner.wake();
    });
    events.on('stepped', () => {
      if (this.role !== this.#seen?.role || this.#mustWait !== this.#seen.mustWait) miner.wake();
    });
  }

  get role(): MiningRole {
    const { clock, plan } = this.#options;
    const turn = plan().miningTurn;
    if (turn.name !== 'takeover') return turn.name;
    if (!turn.hasLiveMiner) return 'alone';
    return clock.monotonicMs() >= this.#takeoverMs ? 'lead' : 'standby';
  }

  get isPausing(): boolean {
    return this.#pause.name === 'pausing' || this.#mustWait;
  }

  get maxEntryBytes(): number {
    return this.#options.plan().blockBytes;
  }

  update(mayMine: boolean, hasReason: boolean): void {
    const { role } = this;
    this.#seen = { role, mustWait: this.#mustWait };
    this.#takeover.set(mayMine && role === 'standby' ? this.#takeoverMs : Infinity);
    if (!hasReason) return this.#setPause({ name: 'undecided' });
    // A search that has started is not interrupted.
    if (this.#pause.name === 'free') return;
    const { clock, miner } = this.#options;
    const untilMs = this.#tip.atMs + Math.max(this.#blockTimeSpacingMs, this.#collectingMs);
    const waitMs = untilMs - clock.monotonicMs();
    if (waitMs <= 0) return this.#setPause({ name: 'free' });
    if (this.#pause.name === 'pausing' && this.#pause.untilMs === untilMs) return;
    const timer = clock.after(Math.ceil(waitMs), () => {
      this.#pause = { name: 'free' };
      miner.wake();
    });
    this.#setPause({ name: 'pausing', untilMs, timer });
  }

  onTip({ tip, arrived }: TipChange): void {
    const entries = (arrived.get(tip)?.transactions.length ?? 1) - 1;
    this.#tip = { atMs: this.#options.clock.monotonicMs(), entries };
    this.#forcedTimeMs = undefined;
    this.#expected = undefined;
    this.#setPause({ name: 'undecided' });
  }

  #onFinal(block: BlockNode): void {
    const { chain, clock, mempool } = this.#options;
    if (block.hash !== chain.tip.hash) return;
    const { atMs, entries } = this.#tip;
    const afterTipMs = clock.monotonicMs() - atMs + Math.min(MAX_RETURN_MS, entries * RETURN_MS_PER_WRITER);
    this.#expected = { entries: mempool.size + entries, afterTipMs };
  }

  get #mustWait(): boolean {
    const { chain, mempool, plan } = this.#options;
    const { certifiedHash, finalBlock, minesOn, miningTurn } = plan();
    if (minesOn === 'no block') return true;
    // The proposer's entries come before this node's empty blocks.
    if (miningTurn.name === 'standby' && mempool.size > 0) return true;
    if (minesOn === 'the certified block') return chain.tip.hash !== certifiedHash;
    return minesOn === 'a short branch' && this.#uncertified.isOverLimit(chain.node(certifiedHash) ?? finalBlock);
  }

  /** The monotonic time at which this node takes over the mining. */
  get #takeoverMs(): number {
    const { mempool, plan } = this.#options;
    const turn = plan().miningTurn;
    return turn.name === 'takeover' ? mempool.pendingSinceMs + turn.afterMs : Infinity;
  }

  #setPause(pause: Pause): void {
    if (this.#pause.name === 'pausing') this.#pause.timer.cancel();
    this.#pause = pause;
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
    const { chain, mempool, miner, plan } = this.#options;
    const isUnderLoad = mempool.size > 1 || this.#tip.entries > 1;
    // There is no need to pause before a long search, because entries accumulate during the search anyway.
    const isSearchLong = expectedMiningMs(chain, miner) >= MAX_COLLECTING_MS;
    if (this.role !== 'lead' || this.#hasEnoughEntries || !isUnderLoad || isSearchLong) return 0;
    if (chain.tip.hash !== plan().finalBlock.hash) return MAX_COLLECTING_MS;
    const expected = this.#expected;
    return expected === undefined || mempool.size >= expected.entries
      ? 0
      : Math.min(MAX_COLLECTING_MS, expected.afterTipMs);
  }

  get #hasEnoughEntries(): boolean {
    const { mempool } = this.#options;
    return mempool.bytes >= this.maxEntryBytes || mempool.size >= ENOUGH_ENTRIES;
  }
}
