// Worker thread that runs a WAL checkpoint on request. A checkpoint that copies 60 MiB into the database can take a
// second, which is too long to block the main thread. Node.js loads this file directly, as .ts from src and as .js from
// dist.
import { setTimeout as wait } from 'node:timers/promises';
import { parentPort, workerData } from 'node:worker_threads';
import Sqlite from 'better-sqlite3';
import type { WalWorkerData } from './wal-checkpointer.js';

/** Delay after an incomplete WAL checkpoint. Only part of the WAL can be copied while a reader still needs the rest. */
const RETRY_MS = 500;

const { file, settings } = workerData as WalWorkerData;
const database = new Sqlite(file, { fileMustExist: true, timeout: 0 });
database.exec(settings);

async function copy(): Promise<void> {
  // A PASSIVE WAL checkpoint never blocks writers.
  if (!isComplete(database.pragma('wal_checkpoint(PASSIVE)'))) await wait(RETRY_MS);
  // oxlint-disable-next-line unicorn/require-post-message-target-origin -- a thread, not a window
  parentPort!.postMessage('done');
}

function isComplete(result: unknown): boolean {
  const [{ busy, log, checkpointed }] = result as [{ busy: number; log: number; checkpointed: number }];
  return busy === 0 && log === checkpointed;
}

parentPort!.on('message', () => void copy());
