// Worker thread that runs a WAL checkpoint on request. A checkpoint that copies 60 MiB into the database can take a
// second, which is too long to block the main thread. Node.js loads this file directly, as .ts from src and as .js from
// dist.
import { setTimeout as wait } from 'node:timers/promises';
import { parentPort, workerData } from 'node:worker_threads';
import Sqlite from 'better-sqlite3';
import type { WalWorkerData } from './wal-checkpointer.js';

/** Delay after an incomplete WAL checkpoint. Only part of the WAL can be copied while a reader still needs the rest. */
const RETRY_MS = 500;

const { file, settings, syncFailed } = workerData as WalWorkerData;
const database = new Sqlite(file, { fileMustExist: true, timeout: 0 });
database.exec(settings);

async function copy(): Promise<void> {
  if (!isComplete(checkpoint())) await wait(RETRY_MS);
  // oxlint-disable-next-line unicorn/require-post-message-target-origin -- a thread, not a window
  parentPort!.postMessage('done');
}

function checkpoint(): unknown {
  try {
    // A PASSIVE WAL checkpoint never blocks writers.
    return database.pragma('wal_checkpoint(PASSIVE)');
  } catch (error) {
    // The main thread may commit before it receives the error event, so tell it through shared memory.
    if (error instanceof Sqlite.SqliteError && error.code.endsWith('_FSYNC')) Atomics.store(syncFailed, 0, 1);
    throw error;
  }
}

function isComplete(result: unknown): boolean {
  const [{ busy, log, checkpointed }] = result as [{ busy: number; log: number; checkpointed: number }];
  return busy === 0 && log === checkpointed;
}

parentPort!.on('message', () => void copy());
