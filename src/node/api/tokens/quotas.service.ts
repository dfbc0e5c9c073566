import { Inject, Injectable } from '@nestjs/common';
import { Counter, type Registry } from 'prom-client';
import { mirrorGauges } from '../../base/common/mirror-metrics.js';
import { every, type Clock, type Timer } from '../../base/common/time/clock.js';
import type { Service } from '../../base/common/lifecycle.js';
import { Faults } from '../../base/common/faults.js';
import { HttpProblem } from '../../base/common/http/http-problem.js';
import type { Logger } from '../../base/common/logging/logger.js';
import { CLOCK, DATABASE, LOGGER, NODE_CONFIG, REGISTRY } from '../../base/common/injection-keys.js';
import type { NodeConfig } from '../../base/config/node-config.js';
import { needsToken } from '../../base/config/token-file.js';
import type { Database } from '../../base/storage/database.js';
import { openTokenUsage, type DailyUsage, type TokenUsageStore } from './token-usage.store.js';
import { Tokens, type Holder } from './tokens.js';

const DAY_MS = 86_400_000;
/**
 * Poll interval for changes to the token file. The tokens' usage counts are saved at the same interval, so a crash
 * loses at most one interval's usage.
 */
const POLL_MS = 1_000;

/** Counts the bytes that each write token stores per day, enforces its quota, and reloads the token file. */
@Injectable()
export class QuotasService implements Service {
  readonly #store: TokenUsageStore;
  readonly #log: Logger;
  readonly #refused: Counter<'token'>;
  #usage: DailyUsage;
  #isSaved = true;
  #loggedWarning: string | undefined;
  #timer: Timer | undefined;

  constructor(
    @Inject(NODE_CONFIG) private readonly config: NodeConfig,
    @Inject(CLOCK) private readonly clock: Clock,
    @Inject(LOGGER) logger: Logger,
    @Inject(DATABASE) database: Database,
    @Inject(REGISTRY) registry: Registry,
    private readonly faults: Faults,
    private readonly tokens: Tokens,
  ) {
    this.#log = logger.child({ module: 'http' });
    this.#store = openTokenUsage(database);
    this.#usage = this.#store.load() ?? { day: 0, bytes: new Map() };
    const gauge = (name: string, help: string, read: (holder: Holder) => number | undefined): void =>
      mirrorGauges(registry, name, help, ['token'], () =>
        tokens.holders.map((holder) => [{ token: holder.name }, read(holder)]),
      );
    const used = 'Bytes that a write token has stored through this node today (UTC).';
    gauge('minichain_token_used_bytes', used, ({ name }) => this.#today.bytes.get(name) ?? 0);
    gauge('minichain_token_quota_bytes', 'The daily quota of a write token.', ({ dailyBytes }) => dailyBytes);
    this.#refused = new Counter({
      name: 'minichain_token_refused_total',
      help: 'Requests that were refused because of the quota of their write token.',
      labelNames: ['token'],
      registers: [registry],
      collect() {
        // Initialise each token's series to 0. If a series first appeared with a refusal, rate() would miss that
        // refusal.
        for (const { name } of tokens.holders) this.inc({ token: name }, 0);
      },
    });
  }

  /**
   * Charges bytes to a token's daily quota.
   * @returns a function that refunds the charge if the write fails.
   * @throws HttpProblem 429 `quota-exceeded`
   */
  charge(holder: Holder, bytes: number): () => void {
    this.check(holder, bytes);
    const { name } = holder;
    const usage = this.#today;
    const add = (amount: number): void => {
      usage.bytes.set(name, (usage.bytes.get(name) ?? 0) + amount);
      this.#isSaved = false;
    };
    add(bytes);
    return () => add(-bytes);
  }

  /**
   * Charges for a write, unless it fails.
   * @param holder undefined if the node needs no token.
   * @throws HttpProblem 429 `quota-exceeded`, or the error of `write`.
   */
  async chargeFor<T>(holder: Holder | undefined, bytes: number, write: () => Promise<T>): Promise<T> {
    const refund = holder && this.charge(holder, bytes);
    try {
      return await write();
    } catch (error) {
      refund?.();
      throw error;
    }
  }

  /** @throws HttpProblem 429 `quota-exceeded` if the token has fewer bytes left. */
  check({ name, dailyBytes = Infinity }: Holder, bytes: number): void {
    const usedBytes = this.#today.bytes.get(name) ?? 0;
    if (bytes > 0 && usedBytes + bytes > dailyBytes) {
      this.#refused.inc({ token: name });
      const retryAfterSeconds = Math.ceil((DAY_MS - (this.clock.nowMs() % DAY_MS)) / 1_000);
      const advice =
        bytes > dailyBytes
          ? "that is more than a whole day's, so only a higher quota helps: set it"
          : 'try again after 00:00 UTC, or raise the quota';
      const detail =
        `the write token "${name}" has used ${usedBytes} of its ${dailyBytes} bytes for today, and this request needs ` +
        `${bytes}; ${advice} in the node's http.write_tokens_file`;
      const data = { token: name, usedBytes, dailyBytes, retryAfterSeconds };
      throw new HttpProblem(429, 'quota-exceeded', detail, { 'Retry-After': String(retryAfterSeconds) }, data);
    }
  }

  start(): void {
    if (!needsToken(this.config.http)) return;
    this.#timer = every(this.clock, POLL_MS, () => {
      this.#reload();
      this.#save();
    });
  }

  stop(): void {
    this.#timer?.cancel();
    this.#save();
  }

  get #today(): DailyUsage {
    const day = Math.floor(this.clock.nowMs() / DAY_MS);
    if (day !== this.#usage.day) this.#usage = { day, bytes: new Map() };
    return this.#usage;
  }

  get fileWarning(): string | undefined {
    const { problem, keyProblems, typos } = this.tokens;
    const warnings = keyProblems.map((text) => `${text}; the token's records are refused until this is corrected`);
    if (problem !== undefined) {
      const refused = problem.isUnreadable ? 'its tokens' : 'new tokens and those in lines with errors';
      warnings.unshift(`${problem.text}; ${refused} are refused until the file is corrected`);
    }
    return [...warnings, ...typos].join('; ') || undefined;
  }

  #reload(): void {
    const isReloaded = this.tokens.poll();
    const warning = this.fileWarning;
    if (!isReloaded && warning === this.#loggedWarning) return;
    this.#loggedWarning = warning;
    const names = this.tokens.holders.map(({ name }) => name);
    if (warning === undefined) this.#log.info(`Tokens: ${names.join(', ') || 'none'}`);
    else this.#log.warn(warning);
  }

  #save(): void {
    if (this.#isSaved) return;
    // Mark the usage as saved even if saving fails. Saving is then retried only when the usage next changes, so a full
    // disk does not log an error every second.
    this.#isSaved = true;
    try {
      this.#store.save(this.#usage);
    } catch (error) {
      this.faults.report(error as Error);
    }
  }
}
