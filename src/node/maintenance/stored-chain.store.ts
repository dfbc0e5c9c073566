import { join } from 'node:path';
import { ZERO_HASH, type Hash } from '../../consensus/codec.js';
import type { CoinRules } from '../../consensus/coins/money.js';
import { hash256 } from '../../consensus/hash.js';
import { decodeHeader } from '../../consensus/header.js';
import { difficultyOf } from '../../consensus/target.js';
import { openToRead } from '../base/storage/backup/backup.js';
import { loadCoinRules } from '../base/storage/coin-schema.js';
import { DATABASE_FILE } from '../base/storage/data-files.js';
import { hasDatabase } from '../base/storage/database-file.js';

export interface StoredChain {
  readonly genesis: Hash;
  readonly difficulty: number;
  readonly coins: CoinRules | undefined;
  /** Whether there are blocks besides the genesis. */
  readonly hasBlocks: boolean;
}

/**
 * Reads a data directory without locking it. Returns undefined if it has no readable chain, because a node that opens a
 * damaged one explains the damage better.
 */
export function readStoredChain(dataDir: string): StoredChain | undefined {
  const file = join(dataDir, DATABASE_FILE);
  try {
    if (!hasDatabase(file)) return undefined;
    using database = openToRead(file);
    const firstHeaders = database.prepare<[], Buffer>('SELECT header FROM blocks ORDER BY id LIMIT 2').pluck();
    const [first, second] = firstHeaders.all();
    if (first === undefined) return undefined;
    const { bits, previousHash } = decodeHeader(first);
    if (previousHash !== ZERO_HASH) return undefined;
    const coins = loadCoinRules(database);
    return { genesis: hash256(first), difficulty: difficultyOf(bits), coins, hasBlocks: second !== undefined };
  } catch {
    return undefined;
  }
}
