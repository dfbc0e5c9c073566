/*
 * While entries are overdue, nobody keeps the proposer's role for more than a few timeouts.
 *
 * A proposer can be slow, badly linked to one node, short of mempool, or leave entries out on purpose. Often only the
 * node with the waiting entries notices, and it cannot tell these causes from an overload. So nobody looks for a cause.
 * A member whose entries are overdue (see `WaitingEntries`) says so in its presence message, which is a complaint. When a
 * complaint has lasted for a term, the proposer resigns, and the others refuse its blocks a little later (see `decide`).
 * If the next proposer does no better, the role keeps rotating, which costs one quick round per term.
 *
 * A complaint proves nothing. The member itself may be the slow one, or it may lie to get the role. A member with a
 * lasting complaint is therefore passed over, as long as a quorum of others is content. A complaint for a follower ends
 * terms like any other, but does not count against the member, because any peer can cause one.
 *
 * Members can disagree about a term. One that has just started takes an old complaint for a new one, and gives up before
 * the others. A proposer whose own timeout has grown more than the others' resigns too late, and is reported.
 */
import type { LiveMember } from './presence.js';

/**
 * A complaint is lasting after this many timeouts, because members would disagree about a shorter one. It stays so for as
 * long after its end, so that a liar cannot withdraw it just before its turn.
 */
const LASTING_TIMEOUTS = 2;

type Complainant = Pick<LiveMember, 'complainsFor' | 'hasOverdueEntries' | 'name'>;

export function hasOwnComplaint({ complainsFor, hasOverdueEntries }: Omit<Complainant, 'name'>): boolean {
  return hasOverdueEntries && complainsFor === undefined;
}

/** All times are monotonic. */
export class Complaints {
  readonly #all = new Durations();
  readonly #own = new Durations();

  /** The start of each complaint. */
  get sinceMs(): number[] {
    return [...this.#all.sinceMs.values()];
  }

  /** Whether there is a complaint, or a lasting one has just ended. */
  get isRecent(): boolean {
    return this.#all.sinceMs.size + this.#all.lastingUntilMs.size > 0;
  }

  update(live: readonly Complainant[], nowMs: number, timeoutMs: number): void {
    const lastingMs = LASTING_TIMEOUTS * timeoutMs;
    const complaining = live.filter(({ hasOverdueEntries }) => hasOverdueEntries);
    this.#all.update(complaining, nowMs, lastingMs);
    this.#own.update(complaining.filter(hasOwnComplaint), nowMs, lastingMs);
  }

  isPassedOver(member: string, miners: readonly string[], quorum: number): boolean {
    const content = miners.filter((name) => !this.#all.lastingUntilMs.has(name));
    return this.#own.lastingUntilMs.has(member) && content.length >= quorum;
  }
}

class Durations {
  /** Since when each member has complained without a break. */
  sinceMs = new Map<string, number>();
  /** Until when each member's complaint counts as lasting. */
  readonly lastingUntilMs = new Map<string, number>();

  update(complaining: readonly Complainant[], nowMs: number, lastingMs: number): void {
    for (const [name, untilMs] of this.lastingUntilMs) if (nowMs >= untilMs) this.lastingUntilMs.delete(name);
    for (const [name, sinceMs] of this.sinceMs) {
      if (nowMs - sinceMs >= lastingMs) this.lastingUntilMs.set(name, nowMs + lastingMs);
    }
    this.sinceMs = new Map(complaining.map(({ name }) => [name, this.sinceMs.get(name) ?? nowMs]));
  }
}
