import { accessSync, constants, createReadStream, createWriteStream, existsSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { renameDurably } from '../../../../common/files/sync-file.js';
import { VERSION } from '../../../../common/version.js';
import { RULE_SET, ruleSetOf, type ConsensusParams, differsOnlyInFastBlocks } from '../../../../consensus/params.js';
import { BackupError, checkBackupFile, plainError, type BackupSummary } from './backup-file.js';
import { describeCoinDifference } from '../coin-schema.js';
import { createDatabaseFile, hasContent, hasDatabase, removeDatabaseFile } from '../database-file.js';
import { DATABASE_FILE } from '../data-files.js';
import { lockDirectory, prepareFiles } from '../database.js';
import { keepOwner } from '../keep-owner.js';
import { checkSelfContained } from '../spare-wal.js';
import { ONLY_COPY } from '../storage-errors.js';

interface RestoreOptions {
  readonly file: string;
  readonly dataDir: string;
  /** The network that the node is configured for. */
  readonly params: ConsensusParams;
  /** Called with the number of bytes copied and the total. */
  readonly onProgress?: (done: number, total: number) => void;
  /** Called with the size of the copy before its integrity check, which blocks the event loop. It is awaited. */
  readonly onCheck?: (bytes: number) => unknown;
  /** Builds the database at the given path. Pass this if `file` is not a database and so cannot simply be copied. */
  readonly build?: ((spare: string) => Promise<void>) | undefined;
}

const CHUNK_BYTES = 4 * 1024 * 1024;

/**
 * Restores a backup into a data directory that has no database. The backup is first copied into that directory and
 * checked for corruption. A single rename then makes it the node's database, so a crash leaves either the whole
 * database or none.
 * @throws BackupError, DataDirInUseError, DataDirUnusableError or DatabaseUnusableError, in which case no database was
 * created.
 */
export async function restore(options: RestoreOptions): Promise<BackupSummary> {
  const { file, dataDir, params, onProgress, onCheck, build } = options;
  if (build === undefined) checkSource(file);
  const handOver = keepOwner(dataDir);
  prepareFiles(dataDir);
  const lock = lockDirectory(dataDir);
  // Use an absolute path, because better-sqlite3 trims spaces from file names.
  const database = join(resolve(dataDir), DATABASE_FILE);
  const spare = `${database}.restore`;
  try {
    checkEmpty(database);
    removeDatabaseFile(spare);
    try {
      createDatabaseFile(spare);
      await (build?.(spare) ?? copy(file, spare, onProgress));
    } catch (error) {
      throw plainError(error, spare);
    }
    checkSelfContained(spare);
    await onCheck?.(statSync(spare).size);
    const summary = checkBackupFile(spare, file);
    if (summary.genesis !== params.genesis.hash) throw otherNetwork(file, summary, params);
    renameDurably(spare, database);
    return summary;
  } finally {
    removeDatabaseFile(spare);
    lock.close();
    handOver();
  }
}

async function copy(file: string, spare: string, onProgress: RestoreOptions['onProgress']): Promise<void> {
  const total = statSync(file).size;
  let done = 0;
  const source = createReadStream(file, { highWaterMark: CHUNK_BYTES });
  const target = createWriteStream(spare, { flags: 'r+' });
  await pipeline(
    source,
    async function* (chunks: AsyncIterable<Buffer>) {
      for await (const chunk of chunks) {
        yield chunk;
        onProgress?.((done += chunk.length), total);
      }
    },
    target,
  );
}

/** @throws BackupError if the file cannot be a backup. */
export function checkSource(file: string): void {
  try {
    const source = statSync(file);
    if (source.isDirectory()) throw new BackupError(`${file} is a directory: give the name of a backup in it`);
    // A pipe can be read only once, but the source is read more than once.
    if (!source.isFile()) throw new BackupError(`${file} is not a regular file: save its content to a file first`);
    accessSync(file, constants.R_OK);
  } catch (error) {
    throw plainError(error, file);
  }
  const log = `${file}-wal`;
  if (existsSync(log) && statSync(log).size > 0) {
    throw new BackupError(
      `${file} is not a backup but a node's database, and ${log} is part of it: create a backup with \`minichain backup\``,
    );
  }
}

/**
 * Throws if the directory already has a database. A WAL or journal on its own counts too, because SQLite would apply it
 * to the restored database. Empty files are ignored, because they contain nothing that could be lost.
 */
function checkEmpty(database: string): void {
  const log = ['-wal', '-journal'].map((part) => database + part).find(hasContent);
  const present = hasDatabase(database) ? database : log;
  if (present === undefined) return;
  throw new BackupError(
    `${present} already exists: restore into an empty data directory, or move the node.db files away first, and keep them. ${ONLY_COPY}`,
  );
}

function otherNetwork(file: string, { genesis, coins }: BackupSummary, params: ConsensusParams): BackupError {
  const coinDifference = describeCoinDifference(coins, params.coins);
  if (coinDifference !== undefined)
    return new BackupError(`${file} belongs to another network, which ${coinDifference}`);
  if (differsOnlyInFastBlocks(genesis, params)) {
    return new BackupError(
      `${file} belongs to another network: it was made with blockchain.fast_blocks = ${!params.fastBlocks}, and this ` +
        `configuration has ${params.fastBlocks}. Use the configuration of the node that it came from`,
    );
  }
  const ruleSet = ruleSetOf(genesis, params);
  return new BackupError(
    ruleSet === undefined
      ? `${file} belongs to another network: its genesis is ${genesis}, network "${params.network}" with this configuration has ` +
          `${params.genesis.hash}. Use the configuration of the node that it came from`
      : `${file} was made under rule set ${ruleSet}, this is minichain ${VERSION} with rule set ${RULE_SET}: restore it with ` +
          'the minichain that made it',
  );
}
