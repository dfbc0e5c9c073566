import { AsyncLocalStorage } from 'node:async_hooks';
import crypto from 'node:crypto';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import Sqlite from 'better-sqlite3';
import sodium from 'sodium-native';
import { SimMachine } from '../support/sim-machine.js';

const SYNCHRONOUS_FULL = 2;

export const KINDS_OF_WORK = ['commits', 'statements', 'syncs', 'hashes', 'verifications'] as const;
export type Work = Record<(typeof KINDS_OF_WORK)[number], number>;

const noWork = (): Work => ({ commits: 0, statements: 0, syncs: 0, hashes: 0, verifications: 0 });

/** The machine that the running code belongs to, including its promise callbacks. */
const running = new AsyncLocalStorage<CountingMachine>();

/** A machine that counts its node's work while `countWork` is in effect. */
export class CountingMachine extends SimMachine {
  #work = noWork();

  /** Calls `task`, and attributes to this machine all the work that it starts. */
  own<T>(task: () => T): T {
    return running.run(this, task);
  }

  override run(task: () => void): void {
    super.run(() => this.own(task));
  }

  count(kind: keyof Work): void {
    this.#work[kind] += 1;
  }

  /** Returns the work since the last call. */
  takeWork(): Work {
    const work = this.#work;
    this.#work = noWork();
    return work;
  }
}

/**
 * Intercepts SQLite, file syncs, hashes and libsodium, until the returned function is called. A commit is any
 * statement after which changed rows are no longer in an open transaction, so a write outside a transaction counts too.
 */
export function countWork(): () => void {
  const restorers: (() => void)[] = [];
  const committedChanges = new WeakMap<Sqlite.Database, unknown>();
  const count = (kind: keyof Work): void => running.getStore()?.count(kind);

  function afterEachCall<T extends object>(
    owner: T,
    methods: readonly (keyof T)[],
    note: (self: T, args: unknown[]) => void,
  ): void {
    for (const method of methods) {
      const original = owner[method] as (...args: unknown[]) => unknown;
      const intercepted = function (this: T, ...args: unknown[]): unknown {
        const result = original.apply(this, args);
        if (running.getStore() !== undefined) note(this, args);
        return result;
      };
      Reflect.set(owner, method, intercepted);
      restorers.push(() => Reflect.set(owner, method, original));
    }
  }

  function countStatement(database: Sqlite.Database, mayWrite: boolean): void {
    count('statements');
    if (!mayWrite || database.inTransaction) return;
    // These queries are not the node's work.
    const valueOf = (sql: string): unknown => running.exit(() => database.prepare(sql).pluck().get());
    const changes = valueOf('SELECT total_changes()');
    if (changes === committedChanges.get(database)) return;
    committedChanges.set(database, changes);
    count('commits');
    if (valueOf('PRAGMA synchronous') === SYNCHRONOUS_FULL) count('syncs');
  }

  const statements = statementPrototype();
  afterEachCall(statements, ['run', 'get', 'all'], ({ database, source, readonly, reader }) => {
    // The number of checkpoint polls depends on the speed of a real thread, which no seed controls.
    if (source.includes('wal_checkpoint')) return;
    // SQLite calls COMMIT read-only. Unlike a query, it returns no rows.
    countStatement(database, !readonly || !reader);
  });
  afterEachCall(statements, ['iterate'], () => count('statements'));
  afterEachCall(Sqlite.prototype, ['exec'], (database) => countStatement(database, true));
  afterEachCall(fs, ['fsyncSync', 'fdatasyncSync'], () => count('syncs'));
  afterEachCall(crypto, ['hash', 'createHash'], (_, [algorithm]) => {
    if (algorithm === 'sha256') count('hashes');
  });
  afterEachCall(sodium, ['crypto_sign_verify_detached'], () => count('verifications'));
  syncBuiltinESMExports();
  return () => {
    for (const restore of restorers) restore();
    syncBuiltinESMExports();
  };
}

/** better-sqlite3 does not export the class of its statements. */
function statementPrototype(): Sqlite.Statement {
  const database = new Sqlite(':memory:');
  const prototype = Object.getPrototypeOf(database.prepare('SELECT 1')) as Sqlite.Statement;
  database.close();
  return prototype;
}
