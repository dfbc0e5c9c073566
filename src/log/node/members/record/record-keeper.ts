import { SyncFailedError, rewriteInPlace } from '../../../../common/files/sync-file.js';
import type { ChainService } from '../../../../node/core/chain/chain.service.js';
import type { Logger } from '../../../../node/base/common/logging/logger.js';
import { ConfigError } from '../../../../node/base/config/node-config.js';
import type { SaveCounter } from './save-counter.store.js';
import type { KeptVotes, VoteFile } from './vote-file.js';

export interface RecordKeeperDeps {
  readonly chain: Pick<ChainService, 'blocks'>;
  readonly counter: SaveCounter;
  /** Undefined on a follower without a data directory. */
  readonly file: VoteFile | undefined;
  readonly log: Logger;
}

/** Makes the vote record durable, together with the blocks that it refers to. */
export class RecordKeeper {
  readonly #deps: RecordKeeperDeps;
  #record: KeptVotes | undefined;
  #saves: number;
  /** Blocks up to this id are known to be on disk. Block ids increase in order of arrival. */
  #syncedBlockId = -1;
  #failure: string | undefined;
  #isLastSaveComplete: boolean;

  constructor(deps: RecordKeeperDeps, loaded: KeptVotes | undefined) {
    this.#deps = deps;
    this.#record = loaded;
    const recordSaves = loaded?.saves ?? 0;
    const databaseSaves = deps.counter.load();
    // Continue from the higher count, because either the record or the database may have been restored from a backup.
    this.#saves = Math.max(recordSaves, databaseSaves);
    if (loaded !== undefined && deps.file !== undefined) makeDurable(deps.file, recordSaves > databaseSaves);
    this.#isLastSaveComplete = loaded === undefined || (loaded.saves !== undefined && recordSaves <= databaseSaves);
  }

  /** The last record that is known to be on disk. */
  get record(): KeptVotes | undefined {
    return this.#record;
  }

  /** Why the last save failed; undefined if it succeeded. */
  get failure(): string | undefined {
    return this.#failure;
  }

  get isLastSaveComplete(): boolean {
    return this.#isLastSaveComplete;
  }

  /** Saves the record, and reports whether the record and its blocks are on disk. */
  save(record: Omit<KeptVotes, 'saves'>): boolean {
    const { counter, file } = this.#deps;
    const saves = ++this.#saves;
    // The database's save counter is written last. If a crash left it higher than the count in the record, the record
    // would look like an old copy.
    const isSaved =
      this.syncBlocks() &&
      this.#attempt(file?.path, () => file?.save({ ...record, saves })) &&
      this.#attempt('the database', () => counter.save(saves));
    this.#isLastSaveComplete = isSaved;
    if (isSaved) this.#record = { ...record, saves };
    if (isSaved && this.#failure !== undefined) {
      this.#failure = undefined;
      this.#deps.log.info('The vote record can be written again');
    }
    return isSaved;
  }

  /** Syncs the database if a block was stored after the last sync, and reports whether all blocks are on disk. */
  syncBlocks(): boolean {
    const { chain, counter } = this.#deps;
    if (chain.blocks.lastId <= Math.max(this.#syncedBlockId, chain.blocks.syncedId)) return true;
    const isSynced = this.#attempt('the database', () => counter.syncDatabase());
    if (isSynced) this.#syncedBlockId = chain.blocks.lastId;
    // Only a save ends a failure, so one must become due.
    else this.#isLastSaveComplete = false;
    return isSynced;
  }

  #attempt(target: string | undefined, write: () => void): boolean {
    try {
      write();
      return true;
    } catch (error) {
      const failure = `${target} cannot be written (${(error as Error).message})`;
      if (this.#failure === undefined) this.#deps.log.error({ err: error }, `Votes are not saved: ${failure}`);
      this.#failure = failure;
      return false;
    }
  }
}

/**
 * Writes a loaded record again, because its votes are about to be relayed. The last process may have ended before its
 * sync or after a failed one, and another sync would not write the pages that a failed one has dropped.
 * @param mayBeUnsynced whether the database has not counted the record's last save.
 */
function makeDurable(file: VoteFile, mayBeUnsynced: boolean): void {
  try {
    file.rewrite();
  } catch (error) {
    if (error instanceof SyncFailedError) throw error;
    // A full disk must not prevent the start. The first save writes a new file in any case.
    if (mayBeUnsynced) overwrite(file.path);
  }
}

/**
 * Starting without this write would be unsafe even for a node that does not vote. A file system often turns read-only
 * because a write failed, and a member that relays a vote and then loses it may contradict itself.
 * @throws ConfigError, SyncFailedError
 */
function overwrite(path: string): void {
  try {
    rewriteInPlace(path);
  } catch (error) {
    if (error instanceof SyncFailedError) throw error;
    throw new ConfigError([
      `${path} cannot be written (${(error as Error).message}), and its last votes may not be on disk yet: ` +
        "make the file and its folder writable for the node's user, then start again",
    ]);
  }
}
