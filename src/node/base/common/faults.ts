import { Inject, Injectable } from '@nestjs/common';
import { Counter, type Registry } from 'prom-client';
import { systemClock } from './time/clock.js';
import { EventHub } from './event-hub.js';
import type { Logger } from './logging/logger.js';
import { LOGGER, REGISTRY } from './injection-keys.js';
import { TransientFault } from './transient-fault.js';

/** A transient fault counts as a new fault if it recurs after not being reported for this long. */
const TRANSIENT_FAULT_GAP_MS = 60_000;
/** Background work retries every second or so, and would fill the log with one fault, such as a full disk. */
const REPEAT_LOG_MS = 60_000;
const MAX_REMEMBERED_MESSAGES = 100;

/**
 * Collects faults of the node itself, such as a full disk, an I/O error or a listener that threw. Each fault is
 * counted, and the same message is logged once a minute. A transient fault is logged and counted only once, however
 * often it is reported while it lasts. Subscribers (the health service) decide on the consequences. Neither a peer's
 * rule violation nor a rejected POST request is a fault.
 */
@Injectable()
export class Faults {
  readonly #log: Logger;
  readonly #count: Counter;
  /** When each transient fault last occurred, by code. */
  readonly #lastMs = new Map<string, number>();
  /** When each other fault was last logged, by message. */
  readonly #loggedMs = new Map<string, number>();
  readonly #hub = new EventHub<{ readonly fault: Error }>((error) => this.#record(error));

  constructor(@Inject(LOGGER) log: Logger, @Inject(REGISTRY) registry: Registry) {
    this.#log = log.child({ module: 'faults' });
    this.#count = new Counter({
      name: 'minichain_faults_total',
      help: 'Faults of this node (disk full, I/O errors, broken invariants).',
      registers: [registry],
    });
  }

  readonly report = (error: Error): void => {
    if (error instanceof TransientFault) this.#recordTransient(error);
    else this.#record(error);
    this.#hub.emit('fault', error);
  };

  /** Marks the transient fault with this code as over, so that a recurrence counts as a new fault. */
  ended(code: string): void {
    this.#lastMs.delete(code);
  }

  /** @returns a function that ends the subscription. */
  on(listener: (error: Error) => void): () => void {
    return this.#hub.on('fault', listener);
  }

  /**
   * Records a transient fault only when it begins. Every failed write reports the fault again for as long as it lasts.
   */
  #recordTransient(error: TransientFault): void {
    const nowMs = systemClock.monotonicMs();
    const lastMs = this.#lastMs.get(error.code) ?? -Infinity;
    this.#lastMs.set(error.code, nowMs);
    if (nowMs - lastMs >= TRANSIENT_FAULT_GAP_MS) this.#record(error);
  }

  #record(error: Error): void {
    this.#count.inc();
    if (!(error instanceof TransientFault) && !this.#isDueInLog(error.message)) return;
    // The message of a transient fault names its origin, so a stack trace would add nothing.
    const facts = error instanceof TransientFault ? { code: error.code } : { err: error };
    this.#log.error(facts, `Fault of this node: ${error.message}`);
  }

  #isDueInLog(message: string): boolean {
    const nowMs = systemClock.monotonicMs();
    if (nowMs - (this.#loggedMs.get(message) ?? -Infinity) < REPEAT_LOG_MS) return false;
    if (this.#loggedMs.size >= MAX_REMEMBERED_MESSAGES) this.#loggedMs.clear();
    this.#loggedMs.set(message, nowMs);
    return true;
  }
}
