import type { Database } from '../../base/storage/database.js';
import { SET_META, type MetaKey } from '../../base/storage/tables.js';
import { createTransact } from '../../base/storage/transact.js';

/** The database's copy of the vote record's save counter. A record with a lower count is an old copy. */
export interface SaveCounter {
  load(): number;
  /**
   * Saves the count so that it survives a process crash. The count reaches the disk with the next sync, at the latest
   * before a vote for a new block.
   */
  save(count: number): void;
  /** Returns once everything written to the database so far is on disk. */
  syncDatabase(): void;
}

export function openSaveCounter(database: Database): SaveCounter {
  const select = database.prepare<[], number>("SELECT value FROM meta WHERE key = 'member_saves'").pluck();
  const set = database.prepare<[MetaKey, number]>(SET_META);
  const transact = createTransact(database);
  return {
    load: () => select.get() ?? 0,
    save: (count) => transact(() => set.run('member_saves', count), 'soon'),
    syncDatabase: () => transact(() => {}, 'now'),
  };
}
