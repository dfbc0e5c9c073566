import type { Clock } from '../../../../node/base/common/time/clock.js';
import { LogLimiter } from '../../../../node/base/common/logging/log-limiter.js';
import type { Logger } from '../../../../node/base/common/logging/logger.js';
import type { Complaint } from '../members-schemas.js';
import type { LiveMember } from '../proposer/presence.js';

/** Any peer can start and end a member's complaint, and choose the follower's name in it. */
const LINES_PER_MINUTE = 3;

/** For how long a member has complained since this node started. */
export interface ComplaintTimes {
  readonly ownMs: number;
  readonly followerMs: number;
}

/** Tells operators who complains, and for whom. It holds only names from the member lists, and decides nothing. */
export class ComplaintWatch {
  #current = new Map<string, Complaint>();
  readonly #times = new Map<string, ComplaintTimes>();
  #updatedAtMs = 0;
  readonly #log: LogLimiter;

  constructor(
    private readonly clock: Clock,
    log: Logger,
  ) {
    this.#log = new LogLimiter(log, clock);
  }

  of(member: string): Complaint | undefined {
    return this.#current.get(member);
  }

  timesOf(member: string): ComplaintTimes {
    return this.#times.get(member) ?? { ownMs: 0, followerMs: 0 };
  }

  update(live: readonly Pick<LiveMember, 'complainsFor' | 'hasOverdueEntries' | 'name'>[]): void {
    this.#addElapsedTime();
    const complaining = live.filter(({ hasOverdueEntries }) => hasOverdueEntries);
    this.#current = new Map(
      complaining.map(({ complainsFor = null, name }) => {
        const known = this.#current.get(name);
        return [name, known?.follower === complainsFor ? known : this.#begin(name, complainsFor)];
      }),
    );
  }

  #addElapsedTime(): void {
    const nowMs = this.clock.monotonicMs();
    for (const [member, { follower }] of this.#current) {
      const times = this.timesOf(member);
      const field = follower === null ? 'ownMs' : 'followerMs';
      this.#times.set(member, { ...times, [field]: times[field] + nowMs - this.#updatedAtMs });
    }
    this.#updatedAtMs = nowMs;
  }

  #begin(member: string, follower: string | null): Complaint {
    const forWhom = follower === null ? '' : ` for its follower ${follower}`;
    const text = `${member} complains${forWhom} that entries are overdue`;
    const line = { level: 'info', kind: 'complaints', host: member, perHost: LINES_PER_MINUTE } as const;
    this.#log.write(line, { member, follower }, `${text}; the proposer's role rotates if this lasts`);
    return { since: new Date(this.clock.nowMs()).toISOString(), follower, text };
  }
}
