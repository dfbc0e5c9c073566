import { write } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { exitImmediately } from '../../../common/process/exit.js';
import { taskQueue } from '../../../common/task-queue.js';
import type { ExitCode } from '../exit.js';
import type { Output } from './terminal.js';

const STDERR = 2;
/** Delay before retrying a write to a full pipe or terminal. */
const EAGAIN_RETRY_MS = 50;
/**
 * How long to wait for the last message to be written before exiting. A slower write means that nobody is reading it.
 */
const REPORT_LIMIT_MS = 1_000;

const writeSome = promisify(write);

/**
 * Non-blocking standard error. `process.stderr` writes to a pipe synchronously and can block forever. This class writes
 * texts in order on the thread pool, and delays the process's exit only briefly.
 */
export class StandardError implements Output {
  readonly #writes = taskQueue();
  #isEnding = false;

  constructor(private readonly terminal: Pick<Output, 'isTTY' | 'columns'>) {}

  readonly fd = STDERR;

  get isTTY(): boolean {
    return this.terminal.isTTY === true;
  }

  get columns(): number {
    return this.terminal.columns ?? 0;
  }

  /** Resolves when the text has been written or the write has failed. */
  write(text: string): Promise<void> {
    // Ignore failures: there is nowhere to report them, and the command may be a node that must keep running.
    return this.#writes.run(() => writeAll(Buffer.from(text))).catch(() => {});
  }

  /** Writes a last text, and ends the process with `code` once it is written or a second has passed. */
  async end(text: string, code: ExitCode): Promise<void> {
    if (this.#isEnding) return;
    this.#isEnding = true;
    await Promise.race([this.write(text), sleep(REPORT_LIMIT_MS)]);
    // Run the exit listeners explicitly, so that they flush any remaining output.
    process.emit('exit', code);
    exitImmediately(code);
  }
}

async function writeAll(bytes: Buffer): Promise<void> {
  for (let at = 0; at < bytes.length;) {
    try {
      at += (await writeSome(STDERR, bytes, at, bytes.length - at, null)).bytesWritten;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EAGAIN') throw error;
      await sleep(EAGAIN_RETRY_MS);
    }
  }
}
