/*
 * Makes a simulated node's work take virtual time. Code runs in an instant, so a machine only adds up what the work
 * would have cost. Its clock then runs ahead of the network's by that amount: what the node sends leaves that much later,
 * and its timers and incoming messages wait until the network's clock has caught up. That is how a blocked event loop
 * looks from outside. Each node has a machine of its own, so nodes work in parallel.
 *
 * The model has two limits. Only a slow link pushes back on a sender; a busy receiver does not. A sync that a test causes
 * directly, as by restarting a node, is charged to the machine that ran last.
 */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import Sqlite from 'better-sqlite3';
import type { Clock, Timer } from '../../src/node/base/common/time/clock.js';
import { Connection } from '../../src/node/base/storage/database-file.js';
import type { Database } from '../../src/node/base/storage/database.js';
import type { Node } from '../../src/node/node.js';

const SYNCHRONOUS_FULL = 2;

export interface MachineCosts {
  /** For each sync of a file, and each durable commit. */
  readonly syncMs?: number;
  /** For each entry that enters or leaves the mempool, or is stored in a block. */
  readonly entryMs?: number;
}

export class SimMachine implements Clock {
  /** The machine that ran the last task. Promise callbacks run before the next task, so they belong to it too. */
  static #running: SimMachine | undefined;
  costs: MachineCosts = {};
  readonly #queue: (() => void)[] = [];
  #busyUntilMs = 0;

  constructor(private readonly clock: Clock) {}

  /**
   * Charges syncs to the running machine, until the returned function is called. Call this before the nodes open their
   * databases. It intercepts the same functions as SimDisk, so the two cannot be combined.
   */
  static chargeSyncs(): () => void {
    const charge = (): void => SimMachine.#running?.work(SimMachine.#running.costs.syncMs ?? 0);
    const { fdatasyncSync, fsyncSync } = fs;
    Object.assign(fs, { fdatasyncSync: charge, fsyncSync: charge });
    syncBuiltinESMExports();
    Connection.prototype.transaction = function (this: Database, work: (...args: unknown[]) => unknown) {
      const changes = this.prepare<[], number>('SELECT total_changes()').pluck();
      return Sqlite.prototype.transaction.call(this, (...args: unknown[]) => {
        const before = changes.get();
        const result = work(...args);
        if (changes.get() !== before && this.pragma('synchronous', { simple: true }) === SYNCHRONOUS_FULL) charge();
        return result;
      });
    } as Database['transaction'];
    return () => {
      SimMachine.#running = undefined;
      Object.assign(fs, { fdatasyncSync, fsyncSync });
      syncBuiltinESMExports();
      Reflect.deleteProperty(Connection.prototype, 'transaction');
    };
  }

  chargeEntriesOf({ chain, mempool }: Node): void {
    const charge = (entries: number): void => this.work(entries * (this.costs.entryMs ?? 0));
    mempool.events.on('added', ({ transactions }) => charge(transactions.length));
    mempool.events.on('removed', (ids) => charge(ids.length));
    chain.events.on('block', ({ block }) => charge(block.transactions.length - 1));
  }

  /** The time until the work so far is done. */
  get busyMs(): number {
    return Math.max(0, Math.floor(this.#busyUntilMs) - this.clock.monotonicMs());
  }

  nowMs(): number {
    return this.clock.nowMs() + this.busyMs;
  }

  monotonicMs(): number {
    return this.clock.monotonicMs() + this.busyMs;
  }

  after(delayMs: number, task: () => void): Timer {
    let isCancelled = false;
    const timer = this.clock.after(this.busyMs + delayMs, () => this.run(() => isCancelled || task()));
    return {
      cancel: () => {
        isCancelled = true;
        timer.cancel();
      },
    };
  }

  work(durationMs: number): void {
    this.#busyUntilMs = Math.max(this.#busyUntilMs, this.clock.monotonicMs()) + durationMs;
  }

  /** Runs the task at once if the machine is idle, and otherwise after all earlier work. */
  run(task: () => void): void {
    if (this.#queue.push(task) === 1) this.#runFirst();
  }

  #runFirst(): void {
    const isIdle = this.busyMs === 0;
    try {
      if (!isIdle) return;
      SimMachine.#running = this;
      this.#queue[0]!();
    } finally {
      if (isIdle) this.#queue.shift();
      if (this.#queue.length > 0) this.clock.after(this.busyMs, () => this.#runFirst());
    }
  }
}
