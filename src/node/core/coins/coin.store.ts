import { isDeepStrictEqual } from 'node:util';
import type { BlockNode } from '../../../consensus/block-tree.js';
import { hashFromBytes, hashToBytes, type Hash } from '../../../consensus/codec.js';
import type { CoinChanges, Unspent } from '../../../consensus/coins/check-coins.js';
import type { Outpoint } from '../../../consensus/coins/payment.js';
import type { Database } from '../../base/storage/database.js';
import { DatabaseDamagedError, translatingCorruption } from '../../base/storage/storage-errors.js';
import { findTableProblem } from '../../base/storage/table-schema.js';
import { COIN_TABLES } from '../../base/storage/tables.js';

/** The block that a row belongs to. It may be on any branch. */
export type Place = Pick<BlockNode, 'id' | 'height'>;

export interface Placed<T> {
  readonly place: Place;
  readonly value: T;
}

export interface Balance {
  readonly owner: Buffer;
  readonly cents: number;
}

/** The rows of one block. */
export interface LedgerRows extends CoinChanges {
  readonly balances: readonly Balance[];
}

/** The last row that a listing of outputs has read. Any values are safe, so a cursor may come from a client. */
export interface OutputCursor extends Outpoint {
  readonly height: number;
  readonly blockId: number;
}

interface Row {
  readonly block_id: number;
  readonly height: number;
}

interface OutputRow extends Row {
  readonly id: Buffer;
  readonly position: number;
  readonly amount_cents: number;
  readonly owner: Buffer;
  readonly is_reward: 0 | 1;
}

interface SpendRow extends Row {
  readonly spender: Buffer;
}

interface BalanceRow extends Row {
  readonly balance_cents: number;
}

type OutputKey = [height: number, id: Buffer, position: number, blockId: number];

// Rows are read a few at a time, because the caller runs other statements in between. The first balance usually counts.
const BALANCE_ROWS = 2;
const OUTPUT_ROWS = 128;

/** The ledger's rows, on all branches. Nothing is cached, so a transaction that is rolled back leaves no trace. */
export class CoinStore {
  readonly #statements: ReturnType<typeof prepareStatements>;

  /** @throws DatabaseDamagedError if a table is missing. An empty one in its place would make valid blocks invalid. */
  constructor(private readonly database: Database) {
    const problem = this.#read(() => findTableProblem(database, COIN_TABLES));
    if (problem !== undefined) throw new DatabaseDamagedError(database.name, problem);
    this.#statements = prepareStatements(database);
  }

  get file(): string {
    return this.database.name;
  }

  save({ id: blockId, height }: Place, { created, spent, balances }: LedgerRows): void {
    const { insertOutput, insertSpend, insertBalance } = this.#statements;
    for (const { id, index, amountCents, owner, isReward } of created) {
      insertOutput.run(hashToBytes(id), index, blockId, height, amountCents, owner, isReward ? 1 : 0);
    }
    for (const { output, by } of spent) {
      insertSpend.run(hashToBytes(output.id), output.index, blockId, height, hashToBytes(by.id));
    }
    for (const { owner, cents } of balances) insertBalance.run(owner, height, blockId, cents);
  }

  /** One result for each block that creates the output. */
  outputs({ id, index }: Outpoint): Placed<Unspent>[] {
    return this.#read(() => this.#statements.outputs.all(hashToBytes(id), index)).map(placedOutput);
  }

  /** The output in any one of the blocks that create it. */
  anyOutput({ id, index }: Outpoint): Unspent | undefined {
    const row = this.#read(() => this.#statements.outputs.get(hashToBytes(id), index));
    return row && placedOutput(row).value;
  }

  /** The ids of the payments that spend the output, one for each block that contains such a payment. */
  spends({ id, index }: Outpoint): Placed<Hash>[] {
    const rows = this.#read(() => this.#statements.spends.all(hashToBytes(id), index));
    return rows.map((row) => placed(row, hashFromBytes(row.spender)));
  }

  /** The owner's balances in cents after the blocks that changed them, from the block `start` down, by height and id. */
  *balances(owner: Buffer, start: Place): Generator<Placed<number>> {
    let before: Row = { height: start.height, block_id: start.id + 1 };
    for (;;) {
      const rows = this.#read(() => this.#statements.balances.all(owner, before.height, before.block_id));
      for (const row of rows) yield placed(row, row.balance_cents);
      const last = rows[BALANCE_ROWS - 1];
      if (last === undefined) return;
      before = last;
    }
  }

  /** The owner's outputs, spent or not, from `height` down. Those up to `cursor` are skipped. */
  *outputsOf(owner: Buffer, height: number, cursor?: OutputCursor): Generator<Placed<Unspent>> {
    let before: OutputKey =
      cursor === undefined || cursor.height > height
        ? [height + 1, Buffer.alloc(0), 0, 0]
        : [cursor.height, hashToBytes(cursor.id), cursor.index, cursor.blockId];
    for (;;) {
      const rows = this.#read(() => this.#statements.outputsOf.all(owner, ...before));
      for (const row of rows) yield placedOutput(row);
      const last = rows[OUTPUT_ROWS - 1];
      if (last === undefined) return;
      before = [last.height, last.id, last.position, last.block_id];
    }
  }

  /** The owner's rewards between two heights, both inclusive, newest first. */
  rewardsOf(owner: Buffer, fromHeight: number, toHeight: number): Placed<Unspent>[] {
    return this.#read(() => this.#statements.rewardsOf.all(owner, fromHeight, toHeight)).map(placedOutput);
  }

  /** Reports whether each of these rows is stored as save() would write it. */
  hasRows({ id, height }: Place, { created, spent, balances }: LedgerRows): boolean {
    const has = <T>(rows: readonly Placed<T>[], value: T): boolean =>
      rows.some((row) => isDeepStrictEqual(row, { place: { id, height }, value }));
    return (
      created.every((output) => has(this.outputs(output), output)) &&
      spent.every(({ output, by }) => has(this.spends(output), by.id)) &&
      balances.every(({ owner, cents }) => this.#read(() => this.#statements.balance.get(owner, height, id)) === cents)
    );
  }

  /** Counts all rows, except those of the blocks that were stored after `lastBlockId`. It reads the whole tables. */
  countRows(lastBlockId: number): number {
    const counts = COIN_TABLES.filter(({ isRequired }) => isRequired).map(
      ({ name }) =>
        `(SELECT count(*) FROM ${name} WHERE block_id <= @lastBlockId OR block_id NOT IN (SELECT id FROM blocks))`,
    );
    const count = this.database.prepare<{ lastBlockId: number }, number>(`SELECT ${counts.join(' + ')}`).pluck();
    return this.#read(() => count.get({ lastBlockId })) ?? 0;
  }

  /** Compares the index by owner with its table, which SQLite's quick check does not. */
  isIndexIntact(): boolean {
    return this.#read(() => this.database.pragma('integrity_check(coin_outputs)', { simple: true })) === 'ok';
  }

  #read<T>(read: () => T): T {
    return translatingCorruption(this.database.name, read);
  }
}

function placed<T>({ block_id: id, height }: Row, value: T): Placed<T> {
  return { place: { id, height }, value };
}

function placedOutput(row: OutputRow): Placed<Unspent> {
  const { position: index, amount_cents: amountCents, owner, height } = row;
  return placed(row, { id: hashFromBytes(row.id), index, amountCents, owner, height, isReward: row.is_reward === 1 });
}

function prepareStatements(database: Database) {
  return {
    insertOutput: database.prepare<[Buffer, number, number, number, number, Buffer, 0 | 1]>(
      `INSERT INTO coin_outputs (id, position, block_id, height, amount_cents, owner, is_reward)
        VALUES (?, ?, ?, ?, ?, ?, ?)`,
    ),
    insertSpend: database.prepare<[Buffer, number, number, number, Buffer]>(
      'INSERT INTO coin_spends (id, position, block_id, height, spender) VALUES (?, ?, ?, ?, ?)',
    ),
    insertBalance: database.prepare<[Buffer, number, number, number]>(
      'INSERT INTO coin_balances (owner, height, block_id, balance_cents) VALUES (?, ?, ?, ?)',
    ),
    outputs: database.prepare<[Buffer, number], OutputRow>('SELECT * FROM coin_outputs WHERE id = ? AND position = ?'),
    spends: database.prepare<[Buffer, number], SpendRow>(
      'SELECT block_id, height, spender FROM coin_spends WHERE id = ? AND position = ?',
    ),
    balance: database
      .prepare<[Buffer, number, number], number>(
        'SELECT balance_cents FROM coin_balances WHERE owner = ? AND height = ? AND block_id = ?',
      )
      .pluck(),
    balances: database.prepare<[Buffer, number, number], BalanceRow>(
      `SELECT block_id, height, balance_cents FROM coin_balances WHERE owner = ? AND (height, block_id) < (?, ?)
        ORDER BY height DESC, block_id DESC LIMIT ${BALANCE_ROWS}`,
    ),
    outputsOf: database.prepare<[Buffer, ...OutputKey], OutputRow>(
      `SELECT * FROM coin_outputs WHERE owner = ? AND (height, id, position, block_id) < (?, ?, ?, ?)
        ORDER BY height DESC, id DESC, position DESC, block_id DESC LIMIT ${OUTPUT_ROWS}`,
    ),
    rewardsOf: database.prepare<[Buffer, number, number], OutputRow>(
      'SELECT * FROM coin_outputs WHERE owner = ? AND height BETWEEN ? AND ? AND is_reward = 1 ORDER BY height DESC',
    ),
  };
}
