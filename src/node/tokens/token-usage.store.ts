import type { Database } from '../storage/database.js';
import type { MetaKey } from '../storage/tables.js';
import { createTransact } from '../storage/transact.js';

const KEY: MetaKey = 'token_usage';

/** What the write tokens have used on one day. */
export interface DailyUsage {
  /** Days since the epoch, in UTC. */
  readonly day: number;
  /** By the token's name. */
  readonly bytes: Map<string, number>;
}

export interface TokenUsageStore {
  load(): DailyUsage | undefined;
  save(usage: DailyUsage): void;
}

export function openTokenUsage(database: Database): TokenUsageStore {
  const select = database.prepare<[MetaKey], string>('SELECT value FROM meta WHERE key = ?').pluck();
  const replace = database.prepare<[MetaKey, string]>('REPLACE INTO meta (key, value) VALUES (?, ?)');
  const transact = createTransact(database);
  return {
    load() {
      const json = select.get(KEY);
      if (json === undefined) return undefined;
      const { day, bytes } = JSON.parse(json) as { day: number; bytes: [name: string, bytes: number][] };
      return { day, bytes: new Map(bytes) };
    },
    save: ({ day, bytes }) => transact(() => replace.run(KEY, JSON.stringify({ day, bytes: [...bytes] })), 'soon'),
  };
}
