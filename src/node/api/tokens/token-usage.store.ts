import type { Database } from '../../base/storage/database.js';
import { openStoredText } from '../../base/storage/stored-text.js';

export interface DailyUsage {
  /** Days since the epoch, in UTC. */
  readonly day: number;
  /** Bytes used, by token name. */
  readonly bytes: Map<string, number>;
}

export interface TokenUsageStore {
  load(): DailyUsage | undefined;
  save(usage: DailyUsage): void;
}

export function openTokenUsage(database: Database): TokenUsageStore {
  const stored = openStoredText(database, 'token_usage');
  return {
    load() {
      const json = stored.load();
      if (json === undefined) return undefined;
      const { day, bytes } = JSON.parse(json) as { day: number; bytes: [name: string, bytes: number][] };
      return { day, bytes: new Map(bytes) };
    },
    save: ({ day, bytes }) => stored.save(JSON.stringify({ day, bytes: [...bytes] }), 'soon'),
  };
}
