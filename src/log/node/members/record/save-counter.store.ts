import { checkFiles, walSyncOf, type Database } from '../../../../node/base/storage/database.js';
import { SET_META, type MetaKey } from '../../../../node/base/storage/tables.js';
import { unbatched, type WriteSoon } from './write-batch.js';

/** The database's copy of the vote record's save counter. A record with a lower count is an old copy. */
export interface SaveCounter {
  /** Returns the last count that was committed. */
  load(): number;
  /**
   * A `WriteBatch` may delay the commit, so a process crash can hide an old copy that lacks only the saves of the last
   * interval. A committed count reaches the disk with the next sync, at the latest before a vote for a new block.
   */
  save(count: number): void;
  /** Returns once everything committed to the database so far is on disk. */
  syncDatabase(): void;
}

export function openSaveCounter(database: Database, writeSoon: WriteSoon = unbatched(database)): SaveCounter {
  const select = database.prepare<[], number>("SELECT value FROM meta WHERE key = 'member_saves'").pluck();
  const set = database.prepare<[MetaKey, number]>(SET_META);
  let latest = 0;
  const writeLatest = (): void => void set.run('member_saves', latest);
  return {
    load: () => select.get() ?? 0,
    save(count) {
      latest = count;
      writeSoon(writeLatest);
    },
    syncDatabase() {
      checkFiles(database);
      walSyncOf(database)?.sync();
    },
  };
}
