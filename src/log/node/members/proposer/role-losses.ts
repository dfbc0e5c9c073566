import type { Clock } from '../../../../node/base/common/time/clock.js';
import type { Logger } from '../../../../node/base/common/logging/logger.js';
import { LogLimiter } from '../../../../node/base/common/logging/log-limiter.js';
import type { LossReason, RoleLoss } from '../members-schemas.js';

const REASONS: Readonly<Record<LossReason, string>> = {
  'no-heartbeat': 'it sent no presence message',
  'cannot-propose': 'it does not mine or cannot vote',
  'no-block': 'it proposed no block in time',
  'wrong-time': 'its block had a wrong time',
  'omitted-entry': 'it did not hand over while entries were overdue',
  'no-quorum': 'no quorum prepared its block',
};

/** Remembers, for each member, when it last lost the proposer's role and what this node saw at the time. */
export class RoleLosses {
  readonly #last = new Map<string, RoleLoss>();
  readonly #log: LogLimiter;

  constructor(
    private readonly clock: Clock,
    log: Logger,
  ) {
    this.#log = new LogLimiter(log, clock);
  }

  of(member: string): RoleLoss | undefined {
    return this.#last.get(member);
  }

  note(member: string, reason: LossReason): void {
    const text = `${member} lost the proposer's role: ${REASONS[reason]}`;
    this.#last.set(member, { at: new Date(this.clock.nowMs()).toISOString(), reason, text });
    this.#log.write({ level: 'info', kind: 'changes of proposer', host: member }, { member, reason }, text);
  }
}
