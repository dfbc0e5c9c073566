import type { Clock } from '../time/clock.js';
import type { Logger } from './logger.js';
import { plural } from '../../../../common/text/words.js';

const PERIOD_MS = 60_000;
/** Ten lines are enough to show what is happening. Further lines would only repeat them. */
const LINES_PER_HOST = 10;
/** Limit for all hosts together, so that many hosts cannot flood the log either. */
const LINES_PER_KIND = 100;
/** Maximum number of hosts that are counted individually. All further hosts share one counter. */
const MAX_HOSTS = 1_000;
/** Maximum number of hosts that get their own summary line at the end of a period. */
const MAX_SUMMARIES = 10;

export interface LimitedLine {
  readonly level: 'info' | 'warn' | 'error';
  /**
   * The subject of the lines, in the plural, as in "Suppressed 7 more lines about ...". Must never come from untrusted
   * input.
   */
  readonly kind: string;
  /** The host that caused the line, or undefined for the local machine. */
  readonly host: string | undefined;
  /**
   * Maximum number of lines written per host and minute (default 10). The limit for all hosts together is 100 or this
   * value, whichever is greater. Must be the same for all lines of one kind.
   */
  readonly perHost?: number;
}

interface Period {
  readonly level: LimitedLine['level'];
  readonly perHost: number;
  readonly endsAtMs: number;
  /** Whether a summary is scheduled for the end of the period, because lines were suppressed. */
  isSummaryScheduled: boolean;
  written: number;
  readonly hosts: Map<string, { written: number; leftOut: number }>;
  /** Number of suppressed lines from hosts that are not in `hosts`, because it already had MAX_HOSTS entries. */
  leftOutOfOthers: number;
}

/**
 * Rate-limits log lines that a remote client can trigger at will. Each minute it writes a few lines of each kind per
 * host, and at most a hundred of each kind in total. At the end of the minute it logs how many lines were suppressed.
 */
export class LogLimiter {
  readonly #periods = new Map<string, Period>();

  constructor(
    private readonly log: Logger,
    private readonly clock: Clock,
  ) {}

  /** @param facts the structured fields of the line, as passed to the logger. */
  write(line: LimitedLine, facts: object, message: string): void {
    const { level, kind, host = 'this machine' } = line;
    const period = this.#current(kind) ?? this.#begin(line);
    const { perHost } = period;
    let counts = period.hosts.get(host);
    if (counts === undefined && period.hosts.size < MAX_HOSTS) {
      counts = { written: 0, leftOut: 0 };
      period.hosts.set(host, counts);
    }
    if (counts !== undefined && counts.written < perHost && period.written < Math.max(perHost, LINES_PER_KIND)) {
      counts.written += 1;
      period.written += 1;
      return this.log[level](facts, message);
    }
    if (counts === undefined) period.leftOutOfOthers += 1;
    else counts.leftOut += 1;
    if (!period.isSummaryScheduled) this.#scheduleSummary(kind, period);
  }

  /** Returns the current period for this kind, or undefined if it has ended. */
  #current(kind: string): Period | undefined {
    const period = this.#periods.get(kind);
    return period !== undefined && (period.isSummaryScheduled || this.clock.monotonicMs() < period.endsAtMs)
      ? period
      : undefined;
  }

  #begin({ kind, level, perHost = LINES_PER_HOST }: LimitedLine): Period {
    const endsAtMs = this.clock.monotonicMs() + PERIOD_MS;
    const period: Period = {
      level,
      perHost,
      endsAtMs,
      isSummaryScheduled: false,
      written: 0,
      hosts: new Map(),
      leftOutOfOthers: 0,
    };
    this.#periods.set(kind, period);
    return period;
  }

  #scheduleSummary(kind: string, period: Period): void {
    period.isSummaryScheduled = true;
    this.clock.after(period.endsAtMs - this.clock.monotonicMs(), () => {
      this.#periods.delete(kind);
      this.#summarise(kind, period);
    });
  }

  #summarise(kind: string, { level, hosts, leftOutOfOthers }: Period): void {
    const silenced = [...hosts]
      .map(([host, { leftOut }]) => ({ host, leftOut }))
      .filter(({ leftOut }) => leftOut > 0)
      .sort((one, other) => other.leftOut - one.leftOut);
    const rest = silenced.slice(MAX_SUMMARIES).reduce((sum, { leftOut }) => sum + leftOut, leftOutOfOthers);
    const written = silenced.slice(0, MAX_SUMMARIES);
    if (rest > 0) written.push({ host: 'other hosts', leftOut: rest });
    for (const { host, leftOut } of written) {
      const lines = plural(leftOut, 'more line');
      this.log[level]({ kind, host, leftOut }, `Suppressed ${lines} about ${kind} from ${host} in the last minute`);
    }
  }
}
