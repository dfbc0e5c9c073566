import type { Clock, Timer } from '../common/clock.js';
import { between, type Random } from '../common/random.js';
import type { BlockchainSection } from '../config/node-config.js';

/** With nothing to mine, nobody would ever end a tie (docs/architecture.md, "Mining and ties"). */
const TIE_DELAY_MS: DelayMs = [2000, 6000];
/**
 * The node that received an entry mines it at once. The others wait, in case that node does not: otherwise all of them
 * would find a block for it within milliseconds of each other, and tie (docs/architecture.md, "Mining and ties").
 */
const OTHERS_ENTRIES_DELAY_MS: DelayMs = [300, 900];

/**
 * Why a node mines now: somebody asked for a block; entries that were posted here, or that a reorganisation gave back,
 * wait; only entries of other nodes wait (for a while, unless this is the mining member); it mines all the time; a tie has lasted for a while; the newest
 * entry lacks confirmations, and no block has come for a while.
 */
export type MiningReason = 'request' | 'own-entries' | 'others-entries' | 'always' | 'tie' | 'settling';

/** When to mine without being asked. */
export type MiningSettings = Pick<BlockchainSection, 'autoMine' | 'mineEmptyBlocks'>;

/**
 * `lead`: this node mines everybody's entries. `standby`: another member does. `alone`: no member does, or the network
 * has none.
 */
export type MiningRole = 'lead' | 'standby' | 'alone';

/** What a network with members adds to the policy. */
export interface MemberRules {
  readonly role: MiningRole;
  /** Is it too soon after the previous block for automatic mining? */
  readonly isPausing: boolean;
  /** @param mayMine whether automatic mining is allowed. @param hasReason whether it would run, but for a pause. */
  update(mayMine: boolean, hasReason: boolean): void;
}

interface MiningPolicyOptions {
  readonly members?: MemberRules | undefined;
  readonly settings: MiningSettings;
  readonly clock: Clock;
  readonly random: Random;
  readonly requests: { readonly isEmpty: boolean };
  /**
   * `acknowledgedCount`: how many of its entries this node has promised to keep, those posted here. `isSettling`: some of its
   * entries may be in the chain already, after a reorganisation.
   */
  readonly mempool: { readonly size: number; readonly acknowledgedCount: number; readonly isSettling: boolean };
  readonly chain: { competingTips(): readonly unknown[] };
  readonly unsettled: { readonly exist: boolean };
  readonly targetSpacingMs: number;
  /** Called when time alone makes a reason to mine. */
  readonly onDue: () => void;
}

/** Decides whether to mine, and why. It looks at requests, mempool and chain as they are at the moment of the question. */
export class MiningPolicy {
  readonly #options: MiningPolicyOptions;
  readonly #pausedFor = new Set<string>();
  readonly #othersEntries: DelayedReason;
  readonly #tie: DelayedReason;
  readonly #settling: DelayedReason;
  /** May be replaced at any time, as isInMajority; then call update(). */
  settings: MiningSettings;
  /** Is this node connected to most others? The rest of a cut network does not settle entries, or both sides would. */
  isInMajority = false;

  constructor(options: MiningPolicyOptions) {
    this.#options = options;
    this.settings = options.settings;
    const { clock, random, onDue, targetSpacingMs } = options;
    const delayed = (delayMs: DelayMs, holds: () => boolean): DelayedReason =>
      new DelayedReason({ clock, random, delayMs, holds, onDue });
    this.#othersEntries = delayed(OTHERS_ENTRIES_DELAY_MS, () => this.#hasOnlyOthersEntries());
    this.#tie = delayed(TIE_DELAY_MS, () => this.#isTied());
    this.#settling = delayed([targetSpacingMs, 2 * targetSpacingMs], () => this.#isSettling());
  }

  /** The reason to mine at this moment; undefined = do not mine. */
  get reason(): MiningReason | undefined {
    const { members, requests } = this.#options;
    if (this.#pausedFor.size > 0) return undefined;
    if (!requests.isEmpty) return 'request';
    return members?.isPausing === true ? undefined : this.#automaticReason;
  }

  get #role(): MiningRole {
    return this.#options.members?.role ?? 'alone';
  }

  get #automaticReason(): MiningReason | undefined {
    const { mempool } = this.#options;
    if (!this.#mayMineUnasked()) return undefined;
    const role = this.#role;
    if (role !== 'standby' && mempool.acknowledgedCount > 0) return 'own-entries';
    if (role === 'lead' && mempool.size > 0) return 'others-entries';
    if (role === 'alone' && this.#othersEntries.isDue) return 'others-entries';
    if (this.settings.mineEmptyBlocks === 'always') return 'always';
    if (this.#tie.isDue) return 'tie';
    return this.#settling.isDue ? 'settling' : undefined;
  }

  /** Does it mine empty blocks until the newest entry is settled? */
  get settles(): boolean {
    const { autoMine, mineEmptyBlocks } = this.settings;
    return autoMine && (mineEmptyBlocks === 'always' || (mineEmptyBlocks === 'until_settled' && this.isInMajority));
  }

  /** Nothing is mined, not even on request, while at least one cause to pause holds (the initial sync, for example). */
  setPaused(cause: string, isPaused: boolean): void {
    if (isPaused) this.#pausedFor.add(cause);
    else this.#pausedFor.delete(cause);
  }

  /** Call it after any change of requests, mempool, chain or pauses: it begins and ends the delays. */
  update(): void {
    this.#tie.update();
    this.#settling.update();
    this.#othersEntries.update();
    this.#options.members?.update(this.#mayMineUnasked(), this.#automaticReason !== undefined);
  }

  /** The chain has a new tip: what holds at the next update counts as a new reason, with a delay of its own. */
  onTip(): void {
    this.#tie.reset();
    this.#settling.reset();
    this.#othersEntries.reset();
  }

  /** May the node mine although nobody asked it to? */
  #mayMineUnasked(): boolean {
    const { mempool } = this.#options;
    return this.settings.autoMine && this.#pausedFor.size === 0 && !mempool.isSettling;
  }

  #hasOnlyOthersEntries(): boolean {
    const { mempool } = this.#options;
    return this.#role === 'alone' && this.#mayMineUnasked() && mempool.size > 0 && mempool.acknowledgedCount === 0;
  }

  #isTied(): boolean {
    const { mineEmptyBlocks } = this.settings;
    const endsTies = mineEmptyBlocks === 'on_tie' || mineEmptyBlocks === 'until_settled';
    return endsTies && this.#isIdle() && this.#options.chain.competingTips().length > 0;
  }

  #isSettling(): boolean {
    const isWanted = this.settings.mineEmptyBlocks === 'until_settled' && this.isInMajority;
    return isWanted && this.#isIdle() && this.#options.unsettled.exist;
  }

  #isIdle(): boolean {
    return this.#mayMineUnasked() && this.#options.mempool.size === 0;
  }
}

/** The bounds of a random delay in milliseconds. */
type DelayMs = readonly [shortest: number, longest: number];

/**
 * A reason to mine that counts only after it has held for a random delay. Many nodes may get the same reason at the same
 * moment. The one with the shortest delay acts on it, and mostly the reason is gone before the delay of any other ends.
 */
class DelayedReason {
  readonly #clock: Clock;
  readonly #random: Random;
  readonly #delayMs: DelayMs;
  readonly #holds: () => boolean;
  readonly #onDue: () => void;
  #timer: Timer | undefined;
  #isDue = false;

  /** `holds`: does the reason exist now? `onDue` is called when it has held for the whole delay. */
  constructor(options: {
    readonly clock: Clock;
    readonly random: Random;
    readonly delayMs: DelayMs;
    readonly holds: () => boolean;
    readonly onDue: () => void;
  }) {
    this.#clock = options.clock;
    this.#random = options.random;
    this.#delayMs = options.delayMs;
    this.#holds = options.holds;
    this.#onDue = options.onDue;
  }

  /** True from the end of the delay until the reason is gone. */
  get isDue(): boolean {
    return this.#isDue;
  }

  /** Call it whenever the answer of `holds` may have changed. */
  update(): void {
    if (!this.#holds()) {
      this.reset();
    } else if (!this.#isDue) {
      this.#timer ??= this.#clock.after(between(this.#random, ...this.#delayMs), () => {
        this.#timer = undefined;
        this.#isDue = true;
        this.#onDue();
      });
    }
  }

  /** Forgets the reason. If one holds at the next update, it counts as another one, with a delay of its own. */
  reset(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#isDue = false;
  }
}
