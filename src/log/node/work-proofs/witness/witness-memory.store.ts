import type { Database } from '../../../../node/base/storage/database.js';
import type { MetaKey } from '../../../../node/base/storage/tables.js';
import { createTransact } from '../../../../node/base/storage/transact.js';
import type { BlockPlace } from '../../../../consensus/proofs/work/header-tree.js';
import type { WitnessMemory } from '../../../consensus/proofs/witness/witness.js';

/**
 * Stores the last block that this node's witness has signed.
 * @param author the fingerprint of the witness key.
 */
export function witnessMemory(database: Database, author: string): WitnessMemory {
  const transact = createTransact(database);
  const select = database.prepare<[string], string>('SELECT value FROM meta WHERE key = ?').pluck();
  const replace = database.prepare<[string, string]>(
    'INSERT INTO meta (key, value) VALUES (?, ?) ON CONFLICT (key) DO UPDATE SET value = excluded.value',
  );
  const key: MetaKey = `witness:${author}`;
  return {
    load: () => {
      const text = select.get(key);
      return text === undefined ? undefined : (JSON.parse(text) as BlockPlace);
    },
    save: (block) => transact(() => replace.run(key, JSON.stringify(block))),
  };
}
