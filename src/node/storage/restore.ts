import { accessSync, chmodSync, constants, createReadStream, createWriteStream, existsSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { renameForGood } from '../../common/sync-file.js';
import { VERSION } from '../../common/version.js';
import { RULE_SET, ruleSetOf, type ConsensusParams, differsOnlyInFastBlocks } from '../../consensus/params.js';
import { BackupError, checkBackupFile, plainError, type BackupSummary } from './backup-file.js';
import { hasContent, hasDatabase, removeDatabaseFile } from './database-file.js';
import { DATABASE_FILE } from './data-files.js';
import { lockDirectory, prepareFiles } from './database.js';
import { keepOwner } from './keep-owner.js';

interface RestoreOptions {
  readonly file: string;
  readonly dataDir: string;
  /** The network that the node is configured for. */
  readonly params: ConsensusParams;
  /** Told of bytes copied. */
  readonly onProgress?: (done: number, total: number) => void;
  /** Makes the database at this path, if `file` is none that can be copied. */
  readonly build?: ((spare: string) => Promise<void>) | undefined;
}

const CHUNK_BYTES = 4 * 1024 * 1024;

/**
 * Puts a backup into a data directory that has no database. A copy is searched for damage beside its later place first;
 * then one rename makes it the node's database, so that a crash leaves all of it there or none.
 * @throws BackupError, DataDirInUseError, DataDirUnusableError, DatabaseTooNewError: then there is no database.
 */
export async function restore({ file, dataDir, params, onProgress, build }: RestoreOptions): Promise<BackupSummary> {
  if (build === undefined) checkSource(file);
  const handOver = keepOwner(dataDir);
  prepareFiles(dataDir);
  const lock = lockDirectory(dataDir);
  // Absolute, since better-sqlite3 trims the names of files.
  const database = join(resolve(dataDir), DATABASE_FILE);
  const spare = `${database}.restore`;
  try {
    checkEmpty(database);
    removeDatabaseFile(spare);
    try {
      await (build?.(spare) ?? copy(file, spare, onProgress));
    } catch (error) {
      throw plainError(error, spare);
    }
    const summary = checkBackupFile(spare, file);
    if (summary.genesis !== params.genesis.hash) throw otherNetwork(file, summary, params);
    renameForGood(spare, database);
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
  // Nobody else may read it before it has the rights of the original.
  const target = createWriteStream(spare, { flags: 'wx', mode: 0o600 });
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
  // The original may be there to be read only.
  chmodSync(spare, statSync(file).mode | 0o600);
}

function checkSource(file: string): void {
  try {
    const source = statSync(file);
    if (source.isDirectory()) throw new BackupError(`${file} is a directory: give the name of a backup in it`);
    // Of a pipe nothing would be left to be read after a first look at it.
    if (!source.isFile()) throw new BackupError(`${file} is no file: put what comes from there into one first`);
    accessSync(file, constants.R_OK);
  } catch (error) {
    throw plainError(error, file);
  }
  const log = `${file}-wal`;
  if (existsSync(log) && statSync(log).size > 0) {
    throw new BackupError(
      `${file} is no backup but the database of a node, of which ${log} is a part: make one with \`minichain backup\``,
    );
  }
}

/**
 * A log or journal without its database counts too: it would be read as a part of the one that is put beside it. Empty files hold
 * nothing that could be lost.
 */
function checkEmpty(database: string): void {
  const log = ['-wal', '-journal'].map((part) => database + part).find(hasContent);
  const present = hasDatabase(database) ? database : log;
  if (present === undefined) return;
  throw new BackupError(
    `${present} is there already: restore into an empty data directory, or move the node.db files away first`,
  );
}

function otherNetwork(file: string, { genesis }: BackupSummary, params: ConsensusParams): BackupError {
  if (differsOnlyInFastBlocks(genesis, params)) {
    return new BackupError(
      `${file} is of another network: it was made with blockchain.fast_blocks = ${!params.fastBlocks}, and this ` +
        `configuration has ${params.fastBlocks}. Give the configuration of the node that it was made of`,
    );
  }
  const ruleSet = ruleSetOf(genesis, params);
  return new BackupError(
    ruleSet === undefined
      ? `${file} is of another network: its genesis is ${genesis}, network "${params.network}" with this configuration has ` +
          `${params.genesis.hash}. Give the configuration of the node that it was made of`
      : `${file} was made under rule set ${ruleSet}, this is minichain ${VERSION} with rule set ${RULE_SET}: restore it with ` +
          'the minichain that made it',
  );
}
