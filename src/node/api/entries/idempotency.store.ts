import { Inject, Injectable } from '@nestjs/common';
import { hashFromBytes, hashToBytes, type Hash } from '../../../consensus/codec.js';
import type { Clock } from '../../base/common/time/clock.js';
import { CLOCK, DATABASE } from '../../base/common/injection-keys.js';
import type { Database } from '../../base/storage/database.js';
import { translatingCorruption } from '../../base/storage/storage-errors.js';

export const ID_BYTES = 32;
const KEPT_MS = 24 * 3_600_000;
/** More than one, so that the table shrinks after a busy day. */
const PRUNED_PER_SAVE = 8;

interface StoredRequest {
  readonly digest: Buffer;
  readonly ids: readonly Hash[];
}

/** Remembers the requests that had an Idempotency-Key. */
@Injectable()
export class IdempotencyStore {
  readonly #statements: ReturnType<typeof prepareStatements>;
  readonly #offsetMs: number;

  constructor(
    @Inject(DATABASE) private readonly database: Database,
    @Inject(CLOCK) private readonly clock: Clock,
  ) {
    this.#statements = prepareStatements(database);
    const latestMs = translatingCorruption(database.name, () => this.#statements.latest.get()) ?? 0;
    this.#offsetMs = Math.max(clock.nowMs(), latestMs) - clock.monotonicMs();
  }

  find(key: Buffer): StoredRequest | undefined {
    const row = translatingCorruption(this.database.name, () => this.#statements.find.get(key, this.#nowMs - KEPT_MS));
    if (row === undefined) return undefined;
    const ids: Hash[] = [];
    for (let at = 0; at < row.ids.length; at += ID_BYTES) ids.push(hashFromBytes(row.ids.subarray(at, at + ID_BYTES)));
    return { digest: row.digest, ids };
  }

  /** Call this inside the transaction that stores the entries. */
  save(key: Buffer, { digest, ids }: StoredRequest): void {
    this.#statements.prune.run(this.#nowMs - KEPT_MS);
    this.#statements.save.run(key, this.#nowMs, digest, Buffer.concat(ids.map((id) => hashToBytes(id))));
  }

  /** Ignores steps of the system clock while the node runs, and never goes back, so the first rows are the oldest. */
  get #nowMs(): number {
    return Math.floor(this.#offsetMs + this.clock.monotonicMs());
  }
}

function prepareStatements(database: Database) {
  return {
    latest: database.prepare<[], number>('SELECT saved_ms FROM idempotency_keys ORDER BY id DESC LIMIT 1').pluck(),
    find: database.prepare<[key: Buffer, sinceMs: number], { digest: Buffer; ids: Buffer }>(
      'SELECT digest, ids FROM idempotency_keys WHERE key = ? AND saved_ms >= ?',
    ),
    save: database.prepare<[key: Buffer, savedMs: number, digest: Buffer, ids: Buffer]>(
      'REPLACE INTO idempotency_keys (key, saved_ms, digest, ids) VALUES (?, ?, ?, ?)',
    ),
    prune: database.prepare<[beforeMs: number]>(
      `DELETE FROM idempotency_keys
        WHERE id IN (SELECT id FROM idempotency_keys ORDER BY id LIMIT ${PRUNED_PER_SAVE}) AND saved_ms < ?`,
    ),
  };
}
