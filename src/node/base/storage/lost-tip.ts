import type Sqlite from 'better-sqlite3';
import type { Hash } from '../../../consensus/codec.js';
import { SET_META, type MetaKey } from './tables.js';

const KEY: MetaKey = 'lost_tip';

/** The tip that a database had before a reindex left out some of its blocks. */
export interface LostTip {
  readonly height: number;
  /** Undefined if the tip's row was unreadable. The height is then an upper bound. */
  readonly hash: Hash | undefined;
}

export function loadLostTip(database: Sqlite.Database): LostTip | undefined {
  const text = database.prepare<[MetaKey], string>('SELECT value FROM meta WHERE key = ?').pluck().get(KEY);
  const [, height, hash] = /^(\d+) ([0-9a-f]{64})?$/.exec(text ?? '') ?? [];
  return height === undefined ? undefined : { height: Number(height), hash };
}

export function saveLostTip(database: Sqlite.Database, { height, hash }: LostTip): void {
  database.prepare(SET_META).run(KEY, `${height} ${hash ?? ''}`);
}

export function deleteLostTip(database: Sqlite.Database): void {
  database.prepare('DELETE FROM meta WHERE key = ?').run(KEY);
}
