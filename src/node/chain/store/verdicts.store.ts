import { hashToBytes, type Hash } from '../../../consensus/codec.js';
import type { RuleCode } from '../../../consensus/rule-error.js';
import type { Database } from '../../storage/database.js';
import type { MetaKey } from '../../storage/tables.js';

/** Row of `meta`: the program whose verdicts are stored. */
const JUDGE_KEY: MetaKey = 'verdicts_of';

/** Hashes of blocks that break a rule for good, in SQLite, so that none is judged twice. Writes belong into a transaction. */
export class VerdictStore {
  readonly #statements: ReturnType<typeof prepareStatements>;
  /** Mostly there are none, and every header of a sync asks. */
  #areThereAny = true;

  constructor(database: Database) {
    this.#statements = prepareStatements(database);
  }

  /** Why the block was found invalid, if it was. */
  codeOf(hash: Hash): RuleCode | undefined {
    return this.#areThereAny ? this.#statements.code.get(hashToBytes(hash)) : undefined;
  }

  save(hash: Hash, code: RuleCode): void {
    this.#areThereAny = true;
    this.#statements.insert.run(hashToBytes(hash), code);
  }

  /**
   * Drops the verdicts with these codes, and all of them where another program (`judge`) gave them: it may have judged by
   * other rules, or wrongly.
   */
  drop(codes: readonly RuleCode[], judge: string): void {
    if (this.#statements.judge.get(JUDGE_KEY) !== judge) {
      this.#statements.deleteAll.run();
      this.#statements.saveJudge.run(JUDGE_KEY, judge);
    }
    for (const code of codes) this.#statements.deleteOf.run(code);
    this.#areThereAny = this.#statements.any.get() !== undefined;
  }
}

function prepareStatements(database: Database) {
  return {
    code: database.prepare<[Buffer], RuleCode>('SELECT code FROM invalid_blocks WHERE hash = ?').pluck(),
    insert: database.prepare<[Buffer, RuleCode]>('INSERT OR IGNORE INTO invalid_blocks (hash, code) VALUES (?, ?)'),
    any: database.prepare<[], Buffer>('SELECT hash FROM invalid_blocks LIMIT 1'),
    deleteAll: database.prepare<[]>('DELETE FROM invalid_blocks'),
    deleteOf: database.prepare<[RuleCode]>('DELETE FROM invalid_blocks WHERE code = ?'),
    judge: database.prepare<[string], string>('SELECT value FROM meta WHERE key = ?').pluck(),
    saveJudge: database.prepare<[string, string]>('REPLACE INTO meta (key, value) VALUES (?, ?)'),
  };
}
