import { Inject, Injectable } from '@nestjs/common';
import type { Statement } from 'better-sqlite3';
import type { Database } from '../../base/storage/database.js';
import type { MetaKey } from '../../base/storage/tables.js';
import { DATABASE } from '../../base/common/injection-keys.js';
import { createTransact, type Transact } from '../../base/storage/transact.js';

const PROBE_KEY: MetaKey = 'health_probe_ms';

@Injectable()
export class HealthStore {
  readonly #probe: Statement<[number]>;
  readonly #transact: Transact;

  constructor(@Inject(DATABASE) database: Database) {
    this.#transact = createTransact(database);
    this.#probe = database.prepare(`
      INSERT INTO meta (key, value) VALUES ('${PROBE_KEY}', ?)
      ON CONFLICT (key) DO UPDATE SET value = excluded.value
    `);
  }

  /**
   * Commits a small write to check that the database is writable. `nowMs` is wall time.
   * @throws the same errors as Transact.
   */
  saveProbe(nowMs: number): void {
    this.#transact(() => this.#probe.run(nowMs));
  }
}
