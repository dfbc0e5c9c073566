import { plural } from '../../../../common/text/words.js';
import type { Clock, Timer } from '../time/clock.js';
import type { Logger } from './logger.js';

const PERIOD_MS = 10_000;
/** A person can follow about two lines a second. */
const MAX_LINES_PER_PERIOD = 20;

interface BlockFacts {
  readonly height: number;
  readonly [name: string]: unknown;
}

interface Summary {
  readonly sinceMs: number;
  readonly timer: Timer;
  blocks: number;
  height: number;
}

/**
 * Logs one line per block while blocks are slow. While they are too fast to read, those lines move to debug level, and
 * one line per period counts them.
 */
export class BlockLog {
  #periodEndsAtMs = -Infinity;
  #lines = 0;
  #summary: Summary | undefined;

  /** @param verb the first word of a summary, as in "Mined 250 blocks in 10 s". */
  constructor(
    private readonly log: Logger,
    private readonly clock: Clock,
    private readonly verb: string,
  ) {}

  write(facts: BlockFacts, message: string): void {
    if (this.#summary === undefined && this.#takeLine()) return this.log.info(facts, message);
    this.log.debug(facts, message);
    this.#summary ??= this.#beginSummary();
    this.#summary.blocks += 1;
    this.#summary.height = facts.height;
  }

  /** Writes the pending summary, if any. */
  flush(): void {
    if (this.#summary === undefined) return;
    const { blocks, height, sinceMs, timer } = this.#summary;
    this.#summary = undefined;
    timer.cancel();
    if (blocks === 0) return;
    const seconds = Math.max(1, Math.round((this.clock.monotonicMs() - sinceMs) / 1000));
    this.log.info({ height }, `${this.verb} ${plural(blocks, 'block')} in ${seconds} s, the last at height ${height}`);
  }

  #takeLine(): boolean {
    const nowMs = this.clock.monotonicMs();
    if (nowMs >= this.#periodEndsAtMs) {
      this.#periodEndsAtMs = nowMs + PERIOD_MS;
      this.#lines = 0;
    }
    this.#lines += 1;
    return this.#lines <= MAX_LINES_PER_PERIOD;
  }

  #beginSummary(): Summary {
    const timer = this.clock.after(PERIOD_MS, () => {
      const isStillFast = (this.#summary?.blocks ?? 0) > MAX_LINES_PER_PERIOD;
      this.flush();
      if (isStillFast) this.#summary = this.#beginSummary();
    });
    return { sinceMs: this.clock.monotonicMs(), timer, blocks: 0, height: 0 };
  }
}
