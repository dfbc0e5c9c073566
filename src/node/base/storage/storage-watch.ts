import { Inject, Injectable } from '@nestjs/common';
import { every, type Clock, type Timer } from '../common/time/clock.js';
import type { Service } from '../common/lifecycle.js';
import { Faults } from '../common/faults.js';
import type { Logger } from '../common/logging/logger.js';
import { CLOCK, DATABASE, LOGGER } from '../common/injection-keys.js';
import { WalCheckpointer } from './wal-checkpointer.js';
import { checkFiles, walSyncOf, type Database } from './database.js';
import { DATA_DIR_LOST, DataDirLostError } from './storage-errors.js';

const CHECK_FILES_EVERY_MS = 1_000;
/** The WAL is polled often, because it grows by 100 MiB per second while the node downloads full blocks. */
const POLL_WAL_EVERY_MS = 100;

/** Checks every second that the database files are still in place, and schedules WAL checkpoints. */
@Injectable()
export class StorageWatch implements Service {
  readonly #log: Logger;
  readonly #walCheckpointer: WalCheckpointer | undefined;
  readonly #listeners = new Set<(problem: string | undefined) => void>();
  #problem: string | undefined;
  #timers: readonly Timer[] = [];

  constructor(
    @Inject(DATABASE) private readonly database: Database,
    @Inject(CLOCK) private readonly clock: Clock,
    @Inject(LOGGER) log: Logger,
    private readonly faults: Faults,
  ) {
    this.#log = log.child({ module: 'storage' });
    const walSync = walSyncOf(database);
    this.#walCheckpointer = walSync && new WalCheckpointer(database, walSync, clock, faults.report);
  }

  start(): void {
    if (this.#walCheckpointer === undefined) return;
    this.#walCheckpointer.start();
    this.#timers = [
      every(this.clock, CHECK_FILES_EVERY_MS, () => this.check()),
      every(this.clock, POLL_WAL_EVERY_MS, () => {
        if (this.#problem === undefined) this.#walCheckpointer?.poll();
      }),
    ];
  }

  async stop(): Promise<void> {
    for (const timer of this.#timers) timer.cancel();
    await this.#walCheckpointer?.stop();
  }

  /**
   * Calls `listener` with a description of the problem when the open database files are no longer in the data
   * directory. Calls it with undefined when they are back.
   */
  onChange(listener: (problem: string | undefined) => void): void {
    this.#listeners.add(listener);
  }

  check(): void {
    const fault = this.#fault();
    if (fault?.message === this.#problem) return;
    const wasLost = this.#problem !== undefined;
    this.#problem = fault?.message;
    if (fault === undefined) {
      this.faults.ended(DATA_DIR_LOST);
      this.#log.info('The data directory is back in its place');
    } else if (!wasLost) this.faults.report(fault);
    for (const listener of this.#listeners) listener(this.#problem);
  }

  #fault(): DataDirLostError | undefined {
    try {
      checkFiles(this.database);
      return undefined;
    } catch (error) {
      if (error instanceof DataDirLostError) return error;
      throw error;
    }
  }
}
