import { quorumOf } from '../../../consensus/membership/finality.js';
import type { Version } from '../../../consensus/membership/version.js';
import type { Clock } from '../../../../node/base/common/time/clock.js';
import { PRESENCE_LIFE_MS, type LiveMember } from './presence.js';

/** The rule is on only if the clocks of some quorum are at most this far apart. */
export const CLOCK_SPREAD_MS = 8 * 60_000;
/** When a quorum appears, chain work gets at most this long to make the blocks final that already exist. */
const MAX_WARM_UP_MS = 15_000;

/** `on`, or the reason why the rule is off. */
export type RuleState = 'on' | 'version-zero' | 'no-quorum' | 'clocks' | 'warming-up';

/**
 * Decides from the presence messages whether the proposer rule is on. While it is off, chain work chooses the block
 * that members vote for. The result does not depend on this node's own clock, so that nodes agree.
 */
export class RuleSwitch {
  #state: RuleState = 'no-quorum';
  #live: readonly LiveMember[] = [];
  #miners: readonly string[] = [];
  #vouchedHeight = 0;
  #quorumSinceMs = Infinity;
  #clocksAgreedAtMs = -Infinity;

  constructor(
    private readonly clock: Clock,
    private readonly onChange: (isOn: boolean) => void,
  ) {}

  get state(): RuleState {
    return this.#state;
  }

  get isOn(): boolean {
    return this.#state === 'on';
  }

  /** The live members at the last update. */
  get live(): readonly LiveMember[] {
    return this.#live;
  }

  /** The members that mine pending entries, in the order of the list. Those that cannot vote count only if none can. */
  get miners(): readonly string[] {
    return this.#miners;
  }

  /** The final height that the members report. Among four or more members, one faulty member cannot raise it. */
  get vouchedHeight(): number {
    return this.#vouchedHeight;
  }

  /** Whether blocks may be sized to the network. That needs a proposer, now or after an outage, and members that agree. */
  get allowsSmallBlocks(): boolean {
    return this.#state !== 'version-zero' && this.#state !== 'clocks' && !(this.isOn && this.#miners.length === 0);
  }

  update(version: Version, live: readonly LiveMember[]): void {
    const wasOn = this.isOn;
    const voting = live.filter(({ canVote }) => canVote);
    this.#live = live;
    this.#miners = (voting.length > 0 ? voting : live).filter(({ mines }) => mines).map(({ name }) => name);
    const heights = live.map(({ finalHeight }) => finalHeight).sort((one, other) => other - one);
    // With at most three members, one other member may be all that this node hears.
    this.#vouchedHeight = heights[version.members.length > 3 ? 1 : 0] ?? 0;
    this.#state = this.#obstacle(version) ?? this.#warmUp();
    if (this.#state !== 'on' && this.#state !== 'warming-up') this.#quorumSinceMs = Infinity;
    if (this.isOn !== wasOn) this.onChange(this.isOn);
  }

  #obstacle({ members, number }: Version): RuleState | undefined {
    // Until version 1, members may have different lists. They may also be making a long existing chain final, which
    // the rule would drop because its blocks are old.
    if (number === 0) return 'version-zero';
    const quorum = quorumOf(members.length);
    const clocks = this.#live.flatMap(({ canVote, clockAheadMs }) => (canVote ? clockAheadMs : []));
    if (clocks.length < quorum) return 'no-quorum';
    const agreesWith = (lowest: number): number =>
      clocks.filter((ms) => ms >= lowest && ms <= lowest + CLOCK_SPREAD_MS).length;
    const nowMs = this.clock.monotonicMs();
    if (clocks.some((lowest) => agreesWith(lowest) >= quorum)) this.#clocksAgreedAtMs = nowMs;
    // When several clocks are corrected together, their presence messages disagree until all have been renewed.
    return nowMs - this.#clocksAgreedAtMs < PRESENCE_LIFE_MS ? undefined : 'clocks';
  }

  #warmUp(): RuleState {
    const nowMs = this.clock.monotonicMs();
    this.#quorumSinceMs = Math.min(this.#quorumSinceMs, nowMs);
    // Members that follow different rules fail their rounds, so a warm-up ends as soon as one member's has ended.
    if (this.isOn || this.#live.some(({ isRuleOn }) => isRuleOn)) return 'on';
    const hasUncertifiedBranch = this.#live.some((member) => member.hasUncertifiedBranch);
    return hasUncertifiedBranch && nowMs - this.#quorumSinceMs < MAX_WARM_UP_MS ? 'warming-up' : 'on';
  }
}
