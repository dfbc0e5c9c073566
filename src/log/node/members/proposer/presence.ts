import { list } from '../../../../common/text/words.js';
import type { MemberKey } from '../../../consensus/membership/version.js';
import type { ListStatus } from '../../../consensus/membership/vote.js';
import type { Clock } from '../../../../node/base/common/time/clock.js';
import type { MemberView, Obstacle } from '../members-schemas.js';
import type { SigningGate } from '../record/signing-gate.js';
import { Voters } from '../list/voters.js';

export const PRESENCE_INTERVAL_MS = 2_000;
/** A member counts as present for this long after its last presence message. */
export const PRESENCE_LIFE_MS = 5_000;
/** A member is behind if it needs longer than this to reach a final height of this node. */
const CATCH_UP_MS = 10_000;

export interface ReportedList extends ListStatus {
  /** The fingerprint of the member's members.txt. */
  readonly fileFingerprint: string | undefined;
}

/** What a member says about itself in a presence message. MemberState in members.proto describes the fields. */
export interface MemberState extends ReportedList {
  readonly clockMs: number;
  readonly release: string;
  readonly finalHeight: number;
  readonly lastVoteRound: number;
  readonly canVote: boolean;
  readonly mines: boolean;
  readonly isRuleOn: boolean;
  /** Whether the tip is more than one block above the certified block. It is `has_backlog` in members.proto. */
  readonly hasUncertifiedBranch: boolean;
  readonly hasOverdueEntries: boolean;
  readonly complainsFor: string | undefined;
}

/** A member whose last presence message is recent, and is for the list in force. */
export interface LiveMember extends MemberState {
  readonly name: string;
  /** How far the member's clock is ahead of this node's. It includes the delay of the presence message. */
  readonly clockAheadMs: number;
}

interface Heard<Report> {
  readonly report: Report;
  /** Monotonic. */
  readonly atMs: number;
  /** The digest of this node's list when the report arrived. */
  readonly ownDigest: string;
}

interface HeardState extends Heard<MemberState> {
  readonly isDirect: boolean;
  /** A final height that this node had at a monotonic time. It is renewed when the member reaches it. */
  readonly goal: { readonly height: number; readonly atMs: number };
}

/** This node in the list version in force. */
export interface OwnMembership {
  readonly gate: Pick<SigningGate, 'key'>;
  readonly ownState: MemberState;
  readonly voters: Voters;
}

/**
 * Tracks which members are there. A response to a request for votes counts as well as a presence message, but not for
 * the proposer rule. The maps hold only keys of the list in force.
 */
export class Presence {
  /** The node id of a peer without a vote that reports overdue entries. This node's member then complains for it. */
  overdueFollower: string | undefined;
  readonly #states = new Map<MemberKey, HeardState>();
  /** Each member's latest complaint. If its link is slow, a relayed one overtakes its direct messages. */
  readonly #complaints = new Map<MemberKey, Heard<MemberState>>();
  readonly #reports = new Map<MemberKey, Heard<ReportedList> & { readonly wallMs: number }>();
  #since: { readonly atMs: number; readonly wallMs: number };

  constructor(
    private readonly clock: Clock,
    private readonly membership: OwnMembership,
  ) {
    this.#since = this.#now;
  }

  /** Call this when the list changes. */
  onVersion(): void {
    this.#since = this.#now;
    for (const known of [this.#states, this.#complaints, this.#reports]) {
      for (const key of known.keys()) if (this.membership.voters.voterOf(key) === undefined) known.delete(key);
    }
  }

  /** Reports whether a presence message is worth verifying. */
  isNews(key: MemberKey, state: MemberState, isDirect: boolean): boolean {
    return this.#isNewComplaint(key, state) || this.#replacesState(key, state, isDirect);
  }

  noteState(key: MemberKey, state: MemberState, isDirect: boolean): void {
    if (this.#isNewComplaint(key, state)) this.#complaints.set(key, this.#heard(state));
    if (!this.#replacesState(key, state, isDirect)) return;
    const heard = this.#heard(state);
    const previous = this.#states.get(key)?.goal;
    const isOpen = previous !== undefined && state.finalHeight < previous.height;
    const goal = isOpen ? previous : { height: this.membership.ownState.finalHeight, atMs: heard.atMs };
    this.#states.set(key, { ...heard, isDirect, goal });
    this.noteReport(key, state);
  }

  noteReport(key: MemberKey, report: ReportedList): void {
    this.#reports.set(key, this.#heard(report));
  }

  /** The live members in the order of the list, including this node's own. */
  live(): LiveMember[] {
    const { clock, membership } = this;
    const { gate, voters } = membership;
    return voters.version.members.flatMap(({ key, name }): LiveMember | [] => {
      if (key === gate.key) return { ...membership.ownState, name, clockAheadMs: 0 };
      const heard = this.#states.get(key);
      if (heard === undefined || this.#ageMs(heard) >= PRESENCE_LIFE_MS) return [];
      // A presence message outlasts a handover, so that the rule stays on while the members switch one after another.
      if (heard.report.digest !== voters.digest && heard.report.digest !== heard.ownDigest) return [];
      const { complainsFor, hasOverdueEntries } = this.#newest(key) ?? heard.report;
      return {
        ...heard.report,
        name,
        clockAheadMs: heard.report.clockMs + this.#ageMs(heard) - clock.nowMs(),
        hasOverdueEntries,
        complainsFor,
      };
    });
  }

  members(): Omit<MemberView, 'complaint' | 'evidence' | 'isProposer' | 'lastVoteRound' | 'lostRole' | 'state'>[] {
    const { gate } = this.membership;
    const live = this.live();
    return this.membership.voters.version.members.map((member) => {
      const { key, name } = member;
      const heard = key === gate.key ? this.#heard(this.membership.ownState) : this.#reports.get(key);
      const seen = new Date((heard ?? this.#since).wallMs).toISOString();
      const hasSameList = heard === undefined ? null : this.#hasSameList(heard);
      const state = live.find((other) => other.name === name);
      const silentMs = this.#ageMs(heard ?? this.#since);
      const isMissing = silentMs >= PRESENCE_LIFE_MS;
      return {
        name,
        verifierKey: Voters.verifierKeyOf(member),
        isOwn: key === gate.key,
        lastSeen: heard === undefined ? null : seen,
        missingSince: isMissing ? seen : null,
        missingSeconds: isMissing ? Math.floor(silentMs / 1000) : null,
        hasSameList,
        hasFinalBlock: hasSameList && heard?.report.hasFinalBlock === true,
        canVote: state?.canVote ?? null,
        finalHeight: state?.finalHeight ?? null,
        clockAheadSeconds: state === undefined ? null : Math.round(state.clockAheadMs / 1000) || 0,
        release: state?.release ?? null,
      };
    });
  }

  /** Returns the other members whose presence messages show that they do not keep up with this node's final blocks. */
  behind(): string[] {
    return this.membership.voters.version.members.flatMap(({ key, name }) => {
      const heard = this.#states.get(key);
      const isRecent = heard !== undefined && this.#ageMs(heard) < PRESENCE_LIFE_MS;
      return isRecent && heard.atMs - heard.goal.atMs >= CATCH_UP_MS ? name : [];
    });
  }

  withOtherFile(fingerprint: string): string[] {
    const differs = (key: MemberKey): boolean =>
      (this.#reports.get(key)?.report.fileFingerprint ?? fingerprint) !== fingerprint;
    return this.membership.voters.version.members.flatMap(({ key, name }) => (differs(key) ? name : []));
  }

  /** Returns an obstacle for unreachable members and one for members with a different list. */
  obstacles(): Obstacle[] {
    const members = this.members();
    const missing = members.filter(({ missingSince }) => missingSince !== null);
    const since = missing
      .flatMap(({ missingSince }) => missingSince ?? [])
      .sort()
      .at(-1);
    const others = members.filter(({ hasSameList }) => hasSameList === false).map(({ name }) => name);
    const obstacles: Obstacle[] = [];
    if (since !== undefined) {
      const text = `${list(missing.map(({ name }) => name))} cannot be reached since ${this.#timeOf(since)}`;
      obstacles.push({ reason: 'unreachable', text });
    }
    if (others.length > 0) {
      const text = `${list(others)} ${others.length === 1 ? 'has' : 'have'} a different member list`;
      obstacles.push({ reason: 'other-list', text });
    }
    return obstacles;
  }

  /**
   * Any peer can replay an old message, so those that come from the member's own node take precedence. A relayed one with
   * an earlier time counts only after a silence, which lets a member set its clock back.
   */
  #replacesState(key: MemberKey, { clockMs }: MemberState, isDirect: boolean): boolean {
    const known = this.#states.get(key);
    if (known === undefined) return true;
    if (clockMs === known.report.clockMs) return false;
    const ageMs = this.#ageMs(known);
    if (isDirect || ageMs >= PRESENCE_LIFE_MS) return true;
    return clockMs > known.report.clockMs && (!known.isDirect || ageMs > 1.5 * PRESENCE_INTERVAL_MS);
  }

  #isNewComplaint(key: MemberKey, { clockMs, hasOverdueEntries }: MemberState): boolean {
    return hasOverdueEntries && clockMs > (this.#newest(key)?.clockMs ?? -Infinity);
  }

  /** Returns the member's state, or a later complaint that has not expired. */
  #newest(key: MemberKey): MemberState | undefined {
    const state = this.#states.get(key)?.report;
    const complaint = this.#complaints.get(key);
    const isLive = complaint !== undefined && this.#ageMs(complaint) < PRESENCE_LIFE_MS;
    return isLive && complaint.report.clockMs > (state?.clockMs ?? -Infinity) ? complaint.report : state;
  }

  /** Returns null if the report is older than this node's list, because the member may have switched too. */
  #hasSameList({ report, ownDigest }: Heard<ReportedList>): boolean | null {
    const { digest } = this.membership.voters;
    return report.digest === digest || (ownDigest === digest ? false : null);
  }

  #heard<Report>(report: Report): Heard<Report> & { readonly wallMs: number } {
    return { report, ...this.#now, ownDigest: this.membership.voters.digest };
  }

  get #now(): { readonly atMs: number; readonly wallMs: number } {
    return { atMs: this.clock.monotonicMs(), wallMs: this.clock.nowMs() };
  }

  #ageMs({ atMs }: { readonly atMs: number }): number {
    return this.clock.monotonicMs() - atMs;
  }

  #timeOf(iso: string): string {
    const today = new Date(this.clock.nowMs()).toISOString().slice(0, 11);
    return `${iso.slice(0, 16).replace(today, '').replace('T', ' ')} UTC`;
  }
}
