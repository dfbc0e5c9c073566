import { hashToBytes, type Hash } from '../../../../consensus/codec.js';
import type { RuleCode } from '../../../../consensus/rule-error.js';
import type { Database } from '../../../base/storage/database.js';
import type { MetaKey } from '../../../base/storage/tables.js';

const VERSION_KEY: MetaKey = 'verdicts_of';

/**
 * Stores the hashes of permanently invalid blocks in SQLite, so that none is validated twice. Writes must run inside a
 * transaction.
 */
export class VerdictStore {
  readonly #statements: ReturnType<typeof prepareStatements>;
  /** False if the table is known to be empty, as it usually is. This saves one query per header during a sync. */
  #mayHaveRows = true;

  constructor(database: Database) {
    this.#statements = prepareStatements(database);
  }

  /** Returns the code of the rule that the block violates, if it is recorded as invalid. */
  codeOf(hash: Hash): RuleCode | undefined {
    return this.#mayHaveRows ? this.#statements.code.get(hashToBytes(hash)) : undefined;
  }

  save(hash: Hash, code: RuleCode): void {
    this.#mayHaveRows = true;
    this.#statements.insert.run(hashToBytes(hash), code);
  }

  /**
   * Deletes the records with these codes. If a different program `version` wrote the records, deletes all of them
   * instead, because that version may have had other rules or a bug.
   */
  drop(codes: readonly RuleCode[], version: string): void {
    if (this.#statements.version.get(VERSION_KEY) !== version) {
      this.#statements.deleteAll.run();
      this.#statements.saveVersion.run(VERSION_KEY, version);
    }
    for (const code of codes) this.#statements.deleteOf.run(code);
    this.#mayHaveRows = this.#statements.any.get() !== undefined;
  }
}

function prepareStatements(database: Database) {
  return {
    code: database.prepare<[Buffer], RuleCode>('SELECT code FROM invalid_blocks WHERE hash = ?').pluck(),
    insert: database.prepare<[Buffer, RuleCode]>('INSERT OR IGNORE INTO invalid_blocks (hash, code) VALUES (?, ?)'),
    any: database.prepare<[], Buffer>('SELECT hash FROM invalid_blocks LIMIT 1'),
    deleteAll: database.prepare<[]>('DELETE FROM invalid_blocks'),
    deleteOf: database.prepare<[RuleCode]>('DELETE FROM invalid_blocks WHERE code = ?'),
    version: database.prepare<[string], string>('SELECT value FROM meta WHERE key = ?').pluck(),
    saveVersion: database.prepare<[string, string]>('REPLACE INTO meta (key, value) VALUES (?, ?)'),
  };
}
