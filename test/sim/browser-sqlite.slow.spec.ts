import { beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { Connection } from '../../src/node/base/storage/database-file.js';
import Replacement from '../../src/playground/tab/replacements/better-sqlite3.js';
import { chooseSeed } from '../support/seed.js';
import { loadSqliteWasm } from '../support/sqlite-wasm.js';
import { coinStory } from './coins/stories.js';
import { playScenario } from './scenario.js';

vi.mock('better-sqlite3', () => import('../../src/playground/tab/replacements/better-sqlite3.js'));

/** Stories that need no data directory. Each compares the ledgers with a model that does not use SQLite. */
const STORIES = [
  'a block that breaks a rule is refused with its code',
  'a payment is relayed and mined before an older entry, and its fee goes to the miner',
  'a conflict is refused, even with a higher fee and in the same commit',
  'the spends of an undone reward are dropped, and the miner rests',
  'a late joiner syncs chains of payments that cross the blocks of a batch',
  'a returned payment reaches a peer that has dropped it',
];

beforeAll(loadSqliteWasm);

describe("with the browser's replacement of better-sqlite3", () => {
  it('the nodes open their databases through the replacement', () => {
    const connection = new Connection(':memory:');
    onTestFinished(() => void connection.close());
    expect(connection).toBeInstanceOf(Replacement);
  });

  it.each(STORIES)('%s', async (name) => {
    await expect(playScenario(coinStory(name), { seed: chooseSeed() })).resolves.toBeDefined();
  });
});
