import { join } from 'node:path';
import Sqlite from 'better-sqlite3';
import { describe, expect, it, vi } from 'vitest';
import { easyParams, silentLog } from '../../../../test/support/chain-builders.js';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import { waitFor } from '../../../../test/support/wait.js';
import { loadChain } from '../../core/chain/loading/load-chain.js';
import { systemClock } from '../common/time/clock.js';
import { reindex } from '../../maintenance/reindex.js';
import { backUp } from './backup/backup.js';
import { FULL_SYNC } from './database-file.js';
import { openDatabase } from './database.js';
import { restore } from './backup/restore.js';

/** State shared with the mocks: the pragmas of every connection that was opened, and the worker's message port. */
const seen = vi.hoisted(() => ({
  connections: [] as { readonly name: string; readonly pragmas: () => unknown[] }[],
  onMessage: undefined as (() => void) | undefined,
  replies: 0,
  workerData: undefined as unknown,
}));

vi.mock('better-sqlite3', async (importOriginal) => {
  const { default: Real } = await importOriginal<{ default: typeof Sqlite }>();
  class Watched extends Real {
    #last: unknown[] = [];

    constructor(file: string, options?: Sqlite.Options) {
      super(file, options);
      if (file !== ':memory:')
        seen.connections.push({ name: file, pragmas: () => (this.open ? this.#read() : this.#last) });
    }

    override close(): this {
      if (this.open) this.#last = this.#read();
      return super.close();
    }

    #read(): unknown[] {
      return ['fullfsync', 'checkpoint_fullfsync'].map((name) => this.pragma(name, { simple: true }));
    }
  }
  return { default: Watched };
});

vi.mock('node:worker_threads', async (importOriginal) => ({
  ...(await importOriginal<object>()),
  get workerData() {
    return seen.workerData;
  },
  parentPort: {
    on: (_event: string, listener: () => void) => (seen.onMessage = listener),
    postMessage: () => seen.replies++,
  },
}));

describe('every connection to SQLite', () => {
  it('uses a full fsync on macOS: node, lock, backup, restore, reindex and the WAL checkpoint worker', async () => {
    const [dataDir, other] = [temporaryDirectory(), temporaryDirectory()];
    const database = openDatabase(dataDir, silentLog);
    loadChain(database, easyParams, systemClock.nowMs());
    seen.workerData = { file: database.name, settings: FULL_SYNC };
    await import('./wal-checkpoint-worker.js');
    seen.onMessage!();
    await waitFor('the worker has copied the WAL', () => seen.replies > 0);
    const file = join(other, 'copy.db');
    await backUp({ dataDir, file });
    database.close();
    await restore({ file, dataDir: other, params: easyParams });
    await reindex({ dataDir: other, params: easyParams, log: silentLog });
    const names = seen.connections.map(({ name }) => name.replace(/^.*\//, '').replace(/\d{2,}/, 'N'));
    expect(new Set(names)).toEqual(
      new Set([...['node.lock', 'node.db.new', 'node.db', 'copy.db.partial-N', 'node.db.restore', 'node.db.reindex']]),
    );
    for (const { name, pragmas } of seen.connections) expect([name, pragmas()]).toEqual([name, [1, 1]]);
  });
});
