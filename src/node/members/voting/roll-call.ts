import { list } from '../../../common/words.js';
import type { ListStatus } from '../../../consensus/vote.js';
import type { Clock } from '../../base/common/clock.js';
import type { MemberView, Obstacle } from '../members-schemas.js';
import { Voters } from './voters.js';

interface Reported extends ListStatus {
  /** The fingerprint of the member's members.txt. */
  readonly fileFingerprint?: string | undefined;
}

interface Response extends Reported {
  /** When the response arrived, in milliseconds since the epoch. */
  readonly atMs: number;
  /** The number of requests that this node had sent when the response arrived. */
  readonly requests: number;
}

/** Tracks which members respond to this node's requests for votes, and which list each of them has. */
export class RollCall {
  readonly #responses = new Map<string, Response>();
  readonly #startMs: number;
  /** Number of requests sent. Absence is measured in requests instead of time, because the clock may be adjusted. */
  #requests = 0;

  constructor(
    private readonly voters: Voters,
    private readonly self: string | undefined,
    private readonly clock: Clock,
    private readonly ownState: () => Omit<ListStatus, 'digest'>,
  ) {
    this.#startMs = clock.nowMs();
  }

  /** The status that this node reports in its own responses. */
  get ownStatus(): ListStatus {
    return { digest: this.voters.digest, ...this.ownState() };
  }

  noteRequest(): void {
    this.#requests++;
  }

  noteResponse(member: string, status: Reported): void {
    this.#responses.set(member, { ...status, atMs: this.clock.nowMs(), requests: this.#requests });
  }

  members(): Omit<MemberView, 'evidence'>[] {
    if (this.self !== undefined) this.noteResponse(this.self, this.ownStatus);
    return this.voters.version.members.map((member) => {
      const { name } = member;
      const response = this.#responses.get(name);
      const seen = new Date(response?.atMs ?? this.#startMs).toISOString();
      // Allow one unanswered request, because its response may still be in transit.
      const isMissing = this.#requests - (response?.requests ?? 0) > 1;
      const hasSameList = response === undefined ? null : response.digest === this.voters.digest;
      return {
        name,
        verifierKey: Voters.verifierKeyOf(member),
        isOwn: name === this.self,
        lastSeen: response === undefined ? null : seen,
        missingSince: isMissing ? seen : null,
        hasSameList,
        hasFinalBlock: response === undefined ? null : hasSameList && response.hasFinalBlock,
      };
    });
  }

  withOtherFile(fingerprint: string): string[] {
    return this.voters.names.filter(
      (name) => (this.#responses.get(name)?.fileFingerprint ?? fingerprint) !== fingerprint,
    );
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

  #timeOf(iso: string): string {
    const today = new Date(this.clock.nowMs()).toISOString().slice(0, 11);
    return `${iso.slice(0, 16).replace(today, '').replace('T', ' ')} UTC`;
  }
}
