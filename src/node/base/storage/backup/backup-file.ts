import { statSync } from 'node:fs';
import { processUser } from '../../../../common/process/process-user.js';
import type { Hash } from '../../../../consensus/codec.js';
import type { CoinRules } from '../../../../consensus/coins/money.js';
import { paymentKind } from '../../../../consensus/coins/payment.js';
import { hash256 } from '../../../../consensus/hash.js';
import { loadCoinRules } from '../coin-schema.js';
import { Connection } from '../database-file.js';
import type { Database } from '../database.js';
import { checkSchema } from '../storage-errors.js';
import { findTableProblem, tableNames } from '../table-schema.js';
import { TABLES } from '../tables.js';

/** A backup or restore failed for a reason that the user can fix, and nothing was changed. The message is one line. */
export class BackupError extends Error {
  override readonly name = 'BackupError';
}

export interface BackupSummary {
  readonly genesis: Hash;
  readonly height: number;
  readonly tip: Hash;
  readonly entries: number;
  /** How many of `entries` are payments. Absent in a network without coins. */
  readonly payments?: number;
  /**
   * Number of those entries that the node has promised to keep, because they were posted to it or were mined before a
   * reorganisation.
   */
  readonly acknowledged: number;
  readonly bytes: number;
  /** Absent in a network without coins. */
  readonly coins?: CoinRules;
}

/**
 * Checks a whole backup for corruption. Also takes it out of WAL mode, so that it is a single file that can be read
 * from a read-only disk.
 * @param name the name to use for the file in messages.
 * @throws BackupError if the file is corrupt or not a node's backup; DatabaseUnusableError.
 */
export function checkBackupFile(file: string, name: string): BackupSummary {
  try {
    using database = new Connection(file, { fileMustExist: true });
    database.pragma('journal_mode = DELETE');
    return { ...inspect(database, name), bytes: statSync(file).size };
  } catch (error) {
    throw plainError(error, name);
  }
}

interface BlockRow {
  readonly height: number;
  readonly header: Buffer;
}

function inspect(database: Database, name: string): Omit<BackupSummary, 'bytes'> {
  const version = database.pragma('user_version', { simple: true }) as number;
  checkSchema(name, version);
  const hasOwnTable = tableNames(database).some((found) => TABLES.some((table) => table.name === found));
  if (version === 0 || !hasOwnTable) throw new BackupError(`${name} is not a backup of a minichain node`);
  const damage = database.pragma('integrity_check(1)', { simple: true });
  if (damage !== 'ok') throw new BackupError(`${name} is corrupt: ${String(damage).replaceAll(/\s+/g, ' ')}`);
  const tableProblem = findTableProblem(database);
  if (tableProblem !== undefined) throw new BackupError(`${name} is corrupt: ${tableProblem}`);
  const genesis = database.prepare<[], BlockRow>('SELECT height, header FROM blocks ORDER BY id LIMIT 1').get();
  const tip = database
    .prepare<[], BlockRow>('SELECT height, header FROM chain_tip JOIN blocks ON blocks.id = block_id')
    .get();
  if (genesis?.height !== 0 || tip === undefined) throw new BackupError(`${name} contains no chain`);
  const mempool = database.prepare<[], { entries: number; acknowledged: number }>(
    'SELECT count(*) AS entries, coalesce(sum(acknowledged), 0) AS acknowledged FROM mempool',
  );
  const payments = database.prepare<[Buffer], number>('SELECT count(*) FROM mempool WHERE substr(bytes, 1, 1) = ?');
  const coins = loadCoinRules(database);
  return {
    genesis: hash256(genesis.header),
    height: tip.height,
    tip: hash256(tip.header),
    ...mempool.get()!,
    ...(coins && { coins, payments: payments.pluck().get(Buffer.of(paymentKind.byte))! }),
  };
}

/** Converts a file system or SQLite error about `name` to a BackupError. Returns other errors unchanged. */
export function plainError(error: unknown, name: string): unknown {
  if (!(error instanceof Error) || !('code' in error)) return error;
  const code = String(error.code);
  const reason = (): string | undefined => {
    // SQLITE_ERROR here means that an expected table is missing.
    if (code === 'SQLITE_NOTADB' || code === 'SQLITE_ERROR') return 'is not a backup of a minichain node';
    if (code.startsWith('SQLITE_CORRUPT')) return `is corrupt: ${error.message}`;
    if (code === 'SQLITE_FULL' || code === 'ENOSPC') return 'cannot be written: no space is left there';
    if (code === 'EROFS') return 'cannot be written: that is a read-only file system';
    if (code === 'ENOENT') return 'does not exist';
    if (code === 'EISDIR' || code === 'ENOTDIR') return 'is not the path of a file';
    if (code === 'EACCES' || code === 'EPERM' || /^SQLITE_(CANTOPEN|READONLY|PERM)/.test(code)) {
      return `may not be read or written by ${processUser()}: run this as the node's user, or fix the permissions`;
    }
    return code.startsWith('SQLITE_IOERR') || 'syscall' in error ? `cannot be used: ${error.message}` : undefined;
  };
  const text = reason();
  return text === undefined ? error : new BackupError(`${name} ${text}`, { cause: error });
}
