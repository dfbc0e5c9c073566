import { list } from '../../common/words.js';
import type { Clock } from '../common/clock.js';
import type { MemberView } from './members-schemas.js';
import type { Voters } from './voters.js';

interface Answer {
  /** Wall time, since the epoch. */
  readonly atMs: number;
  /** How many questions the node had asked by then. */
  readonly questions: number;
  readonly shown: string;
}

/** Which members answer this node's questions, and which list each of them has. */
export class RollCall {
  readonly #heard = new Map<string, Answer>();
  readonly #startMs: number;
  /** Questions are counted, not timed: somebody may set the clock between two of them. */
  #questions = 0;

  /** @param isChanging true until a block is final by this node's present list. */
  constructor(
    private readonly voters: Voters,
    private readonly self: string | undefined,
    private readonly clock: Clock,
    private readonly isChanging: () => boolean,
  ) {
    this.#startMs = clock.nowMs();
  }

  /** For this node's answers: the digest of its list; then 01 while that is changing, otherwise 00. */
  get shownList(): string {
    return `${this.voters.digest}${this.isChanging() ? '01' : '00'}`;
  }

  asked(): void {
    this.#questions++;
  }

  /** @param shown the shownList of that member. */
  heard(member: string, shown: string): void {
    this.#heard.set(member, { atMs: this.clock.nowMs(), questions: this.#questions, shown });
  }

  members(): Omit<MemberView, 'evidence'>[] {
    if (this.self !== undefined) this.heard(this.self, this.shownList);
    return this.voters.names.map((name) => {
      const heard = this.#heard.get(name);
      const seen = new Date(heard?.atMs ?? this.#startMs).toISOString();
      // The answer to the last question may still be on its way.
      const isMissing = this.#questions - (heard?.questions ?? 0) > 1;
      const hasSameList = heard === undefined ? null : heard.shown.startsWith(this.voters.digest);
      return {
        name,
        verifierKey: this.voters.verifierKeyOf(name),
        isOwn: name === this.self,
        lastSeen: heard === undefined ? null : seen,
        missingSince: isMissing ? seen : null,
        hasSameList,
        hasFinalBlock: hasSameList && heard!.shown.endsWith('00'),
      };
    });
  }

  /** Who is missing and whose list differs, in words. */
  troubles(): string[] {
    const members = this.members();
    const away = members.filter(({ missingSince }) => missingSince !== null);
    const times = away.map(({ missingSince }) => missingSince!).sort();
    const others = members.filter(({ hasSameList }) => hasSameList === false).map(({ name }) => name);
    return [
      away.length > 0 && `${list(away.map(({ name }) => name))} cannot be reached since ${this.#timeOf(times.at(-1)!)}`,
      others.length > 0 && `${list(others)} ${others.length === 1 ? 'has' : 'have'} another list of members`,
    ].filter((text) => text !== false);
  }

  #timeOf(iso: string): string {
    const today = new Date(this.clock.nowMs()).toISOString().slice(0, 11);
    return `${iso.slice(0, 16).replace(today, '').replace('T', ' ')} UTC`;
  }
}
