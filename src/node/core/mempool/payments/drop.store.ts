import { Inject, Injectable } from '@nestjs/common';
import { hashFromBytes, hashToBytes, type Hash } from '../../../../consensus/codec.js';
import type { Payment } from '../../../../consensus/coins/payment.js';
import { unlessRuleBroken } from '../../../../consensus/rule-error.js';
import { decodeTransaction } from '../../../../consensus/transaction.js';
import { DATABASE } from '../../../base/common/injection-keys.js';
import type { Database } from '../../../base/storage/database.js';
import { translatingCorruption } from '../../../base/storage/storage-errors.js';

/** Applies to the drops of this node's clients and to all others separately. It exceeds what a mempool can hold. */
export const MAX_STORED_DROPS = 10_000;
const MAX_POSTED_IDS = 100_000;

export interface StoredDrop {
  readonly id: Hash;
  /** Grows with each drop. */
  readonly sequence: number;
  readonly droppedAtMs: number;
}

/**
 * Stores the payments that the mempool has dropped. A row stays when its payment returns, so the caller must check that
 * a payment is neither pending nor mined. Writes must run inside a transaction of the mempool.
 */
@Injectable()
export class DropStore {
  #prepared: Statements | undefined;

  constructor(@Inject(DATABASE) private readonly database: Database) {}

  /** Prepared on first use, because a network without coins lacks the tables. */
  get #statements(): Statements {
    return (this.#prepared ??= prepareStatements(this.database));
  }

  /** The mempool forgets a payment's source when it is mined, but a reorganisation can still drop it afterwards. */
  savePosted(id: Hash): void {
    this.#statements.insertPosted.run(hashToBytes(id));
    this.#statements.trimPosted.run(MAX_POSTED_IDS);
  }

  /** Stores the payments as the newest drops, and deletes the oldest beyond the limit. */
  save(payments: readonly Payment[], droppedAtMs: number): void {
    const statements = this.#statements;
    for (const payment of payments) {
      const id = hashToBytes(payment.id);
      const isOwn = statements.isOwn.get(id, id)!;
      statements.delete.run(id);
      const sequence = statements.insert.get(id, isOwn, droppedAtMs, payment.bytes)!;
      for (const wallet of [payment.payer, ...payment.outputs.map(({ owner }) => owner)]) {
        statements.insertWallet.run(wallet, sequence);
      }
    }
    for (const isOwn of [0, 1]) statements.trim.run(isOwn, MAX_STORED_DROPS);
  }

  /** A corrupt row counts as missing, because nothing could repair it. */
  find(id: Hash): Payment | undefined {
    const row = translatingCorruption(this.database.name, () => this.#statements.find.get(hashToBytes(id)));
    if (row === undefined) return undefined;
    const payment = unlessRuleBroken(() => decodeTransaction(row.bytes));
    return payment?.kind === 'payment' && payment.id === id ? payment : undefined;
  }

  /** The newest drop that this wallet pays or receives, among those stored before the drop with this sequence. */
  lastOf(wallet: Buffer, before: number): StoredDrop | undefined {
    const row = translatingCorruption(this.database.name, () => this.#statements.lastOf.get(wallet, before));
    return row && { id: hashFromBytes(row.id), sequence: row.sequence, droppedAtMs: row.dropped_ms };
  }
}

type Statements = ReturnType<typeof prepareStatements>;

function prepareStatements(database: Database) {
  return {
    insertPosted: database.prepare<[Buffer]>('INSERT OR IGNORE INTO posted_payments (id) VALUES (?)'),
    trimPosted: database.prepare<[number]>(
      'DELETE FROM posted_payments WHERE sequence <= (SELECT max(sequence) FROM posted_payments) - ?',
    ),
    isOwn: database
      .prepare<[Buffer, Buffer], number>(
        `SELECT EXISTS (SELECT 1 FROM posted_payments WHERE id = ?)
        OR EXISTS (SELECT 1 FROM dropped_payments WHERE id = ? AND is_own)`,
      )
      .pluck(),
    delete: database.prepare<[Buffer]>('DELETE FROM dropped_payments WHERE id = ?'),
    insert: database
      .prepare<[Buffer, number, number, Buffer], number>(
        'INSERT INTO dropped_payments (id, is_own, dropped_ms, bytes) VALUES (?, ?, ?, ?) RETURNING sequence',
      )
      .pluck(),
    insertWallet: database.prepare<[Buffer, number]>(
      'INSERT OR IGNORE INTO dropped_wallets (wallet, sequence) VALUES (?, ?)',
    ),
    trim: database.prepare<[number, number]>(
      `DELETE FROM dropped_payments WHERE sequence IN
        (SELECT sequence FROM dropped_payments WHERE is_own = ? ORDER BY sequence DESC LIMIT -1 OFFSET ?)`,
    ),
    find: database.prepare<[Buffer], { bytes: Buffer }>('SELECT bytes FROM dropped_payments WHERE id = ?'),
    lastOf: database.prepare<[Buffer, number], { id: Buffer; sequence: number; dropped_ms: number }>(
      `SELECT id, sequence, dropped_ms FROM dropped_wallets JOIN dropped_payments USING (sequence)
        WHERE wallet = ? AND dropped_wallets.sequence < ? ORDER BY dropped_wallets.sequence DESC LIMIT 1`,
    ),
  };
}
