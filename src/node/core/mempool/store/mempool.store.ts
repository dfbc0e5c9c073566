import { Inject, Injectable } from '@nestjs/common';
import { unlessRuleBroken } from '../../../../consensus/rule-error.js';
import { hashFromBytes, hashToBytes } from '../../../../consensus/codec.js';
import { decodeTransaction, isPoolable, type Poolable } from '../../../../consensus/transaction.js';
import { DATABASE } from '../../../base/common/injection-keys.js';
import { checkFiles, type Database } from '../../../base/storage/database.js';
import { DatabaseDamagedError, translatingCorruption } from '../../../base/storage/storage-errors.js';
import { createTransact, type Durability, type Transact } from '../../../base/storage/transact.js';
import type { PoolEntry } from '../pool.js';

interface Row {
  readonly sequence: number;
  readonly id: Buffer;
  readonly acknowledged: 0 | 1;
  readonly bytes: Buffer;
}

/**
 * Stores the mempool in SQLite. Writes must run inside transact() or inside the chain's SQLite transaction. Lookups by
 * id use the in-memory Pool, because maintaining a database index on the random ids would cost more than all other
 * writes together.
 */
@Injectable()
export class MempoolStore {
  readonly #database: Database;
  readonly #statements: ReturnType<typeof prepareStatements>;
  readonly #transact: Transact;
  /**
   * The lowest and highest sequence numbers assigned. A number is never reused, even if its commit failed or its entry
   * was removed.
   */
  #first: number;
  #last: number;

  constructor(@Inject(DATABASE) database: Database) {
    this.#database = database;
    this.#statements = prepareStatements(database);
    this.#transact = createTransact(database);
    const { first, last } = translatingCorruption(database.name, () => this.#statements.ends.get()!);
    this.#first = first;
    this.#last = last;
  }

  /** See Transact. */
  transact(work: () => void, durability?: Durability): void {
    this.#transact(work, durability);
  }

  /**
   * @throws DataDirLostError if the open database files are no longer at the paths where the next start will look for
   * them.
   */
  checkFiles(): void {
    checkFiles(this.#database);
  }

  /** Returns all pending entries in mining order. */
  load(): PoolEntry[] {
    return translatingCorruption(this.#database.name, () => this.#statements.all.all()).map((row) => ({
      transaction: this.#decode(row),
      isAcknowledged: row.acknowledged === 1,
      sequence: row.sequence,
    }));
  }

  /** Gives an entry a place after all others, without writing it. */
  place(transaction: Poolable, isAcknowledged: boolean): PoolEntry {
    return { transaction, isAcknowledged, sequence: ++this.#last };
  }

  /** Writes the entry's row. An existing row can only become acknowledged. */
  save({ sequence, transaction, isAcknowledged }: PoolEntry): void {
    this.#statements.save.run(sequence, hashToBytes(transaction.id), isAcknowledged ? 1 : 0, transaction.bytes);
  }

  /**
   * Writes acknowledged entries before all others, keeping their relative order.
   * @returns the PoolEntry values to add after the commit.
   */
  prepend(transactions: readonly Poolable[]): PoolEntry[] {
    this.#first -= transactions.length;
    const entries = transactions.map((transaction, index) => ({
      transaction,
      isAcknowledged: true,
      sequence: this.#first + index,
    }));
    for (const entry of entries) this.save(entry);
    return entries;
  }

  /**
   * Returns the ids of blocks that joined or left the active chain, and whose entries have not yet been reconciled with
   * the mempool. The ids are stored in the table `unsettled_blocks`.
   */
  loadUnreconciled(): number[] {
    return this.#statements.unreconciled.all();
  }

  saveUnreconciled(blockId: number): void {
    this.#statements.insertUnreconciled.run(blockId);
  }

  deleteUnreconciled(blockId: number): void {
    this.#statements.deleteUnreconciled.run(blockId);
  }

  delete(sequences: readonly number[]): void {
    if (sequences.length > 0) this.#statements.delete.run(JSON.stringify(sequences));
  }

  #decode({ id, bytes }: Row): Poolable {
    const transaction = unlessRuleBroken(() => decodeTransaction(bytes));
    if (transaction && isPoolable(transaction) && transaction.id === hashFromBytes(id)) return transaction;
    throw new DatabaseDamagedError(this.#database.name, 'an entry of the mempool is not the one that was stored');
  }
}

function prepareStatements(database: Database) {
  return {
    all: database.prepare<[], Row>('SELECT sequence, id, acknowledged, bytes FROM mempool ORDER BY sequence'),
    ends: database.prepare<[], { first: number; last: number }>(
      `SELECT coalesce((SELECT min(sequence) FROM mempool), 1) AS first,
        coalesce((SELECT max(sequence) FROM mempool), 0) AS last`,
    ),
    // Update only rows that really change. If a commit only rewrote the same values, SQLite would not sync it.
    // createTransact() would still count those rows as changes and skip its own sync too.
    save: database.prepare<[number, Buffer, 0 | 1, Buffer]>(
      `INSERT INTO mempool (sequence, id, acknowledged, bytes) VALUES (?, ?, ?, ?)
        ON CONFLICT (sequence) DO UPDATE SET acknowledged = 1 WHERE acknowledged < excluded.acknowledged`,
    ),
    delete: database.prepare<[string]>('DELETE FROM mempool WHERE sequence IN (SELECT value FROM json_each(?))'),
    unreconciled: database.prepare<[], number>('SELECT block_id FROM unsettled_blocks').pluck(),
    insertUnreconciled: database.prepare<[number]>('INSERT OR IGNORE INTO unsettled_blocks (block_id) VALUES (?)'),
    deleteUnreconciled: database.prepare<[number]>('DELETE FROM unsettled_blocks WHERE block_id = ?'),
  };
}
