import type { Database } from '../storage/database.js';
import { createTransact, type Durability } from '../storage/transact.js';

/** One text in the database. */
export interface StoredText {
  load(): string | undefined;
  save(text: string, durability: Durability): void;
}

export function openStoredText(database: Database, key: `member_${string}`): StoredText {
  const select = database.prepare<[string], string>('SELECT value FROM meta WHERE key = ?').pluck();
  const replace = database.prepare<[string, string]>('REPLACE INTO meta (key, value) VALUES (?, ?)');
  const transact = createTransact(database);
  return {
    load: () => select.get(key),
    save: (text, durability) => transact(() => replace.run(key, text), durability),
  };
}
