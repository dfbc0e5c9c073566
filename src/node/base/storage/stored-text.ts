import type { Database } from './database.js';
import type { MetaKey } from './tables.js';
import { createTransact, type Durability } from './transact.js';

/** The value of one key in the `meta` table. */
export interface StoredText {
  load(): string | undefined;
  save(text: string, durability: Durability): void;
}

export function openStoredText(database: Database, key: MetaKey): StoredText {
  const select = database.prepare<[string], string>('SELECT value FROM meta WHERE key = ?').pluck();
  const replace = database.prepare<[string, string]>('REPLACE INTO meta (key, value) VALUES (?, ?)');
  const transact = createTransact(database);
  return {
    load: () => select.get(key),
    save: (text, durability) => transact(() => replace.run(key, text), durability),
  };
}
