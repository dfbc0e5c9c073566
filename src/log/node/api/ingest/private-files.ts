/*
 * Appends the lines of private records to the files in `node.private_dir`.
 *
 * `minichain erase` overwrites lines and deletes past days' files while the node runs, without a lock. That is safe
 * because the node only appends, never to a file of a past day, and never again to a file in which a write has failed.
 * It also keeps no file open between writes, and starts a new one if its last is not as it left it.
 */
import { closeSync, constants, fstatSync, openSync, readSync, readdirSync, truncateSync, type Stats } from 'node:fs';
import { open, rm, stat, type FileHandle } from 'node:fs/promises';
import { join } from 'node:path';
import { Inject, Injectable } from '@nestjs/common';
import { taskQueue } from '../../../../common/task-queue.js';
import { PRIVATE_FILE_NAME } from '../../../common/records/private-record.js';
import { reportSyncFailure, syncEntry } from '../../../../common/files/sync-file.js';
import type { Clock } from '../../../../node/base/common/time/clock.js';
import { tryAgainLater, type HttpProblem } from '../../../../node/base/common/http/http-problem.js';
import { CLOCK, LOGGER, NODE_CONFIG, RANDOM } from '../../../../node/base/common/injection-keys.js';
import type { Service } from '../../../../node/base/common/lifecycle.js';
import type { Logger } from '../../../../node/base/common/logging/logger.js';
import type { Random } from '../../../../node/base/common/random.js';
import type { NodeConfig } from '../../../../node/base/config/node-config.js';
import { missingFolderWarnings } from '../../../../node/base/log/private-dir.js';
import { ChainService } from '../../../../node/core/chain/chain.service.js';
import { PrivateFolder } from './private-folder.js';

const RETRY_SECONDS = 5;
const NAME_BYTES = 8;
const TAIL_BYTES = 64 * 1024;

interface CurrentFile {
  readonly day: string;
  readonly path: string;
  /** The file's state after the last write. Undefined before the first. */
  readonly left?: Stats;
}

/** The lines that share the next sync. IngestService limits the bytes of the requests in progress. */
interface Group {
  readonly chunks: Buffer[];
  readonly stored: Promise<void>;
}

@Injectable()
export class PrivateFiles implements Service {
  #file: CurrentFile | undefined;
  #waiting: Group | undefined;
  readonly #writes = taskQueue();

  constructor(
    @Inject(NODE_CONFIG) private readonly config: NodeConfig,
    @Inject(CLOCK) private readonly clock: Clock,
    @Inject(RANDOM) private readonly random: Random,
    @Inject(LOGGER) private readonly log: Logger,
    private readonly chain: ChainService,
    private readonly folder: PrivateFolder,
  ) {}

  start(): void {
    for (const warning of missingFolderWarnings(this.config)) this.log.warn(warning);
    const { privateDir } = this.config.node;
    // A folder that fails the check may be another node's, with a write in progress.
    if (privateDir === undefined || this.folder.warning !== undefined) return;
    for (const name of readdirSync(privateDir)) if (PRIVATE_FILE_NAME.test(name)) this.#repair(join(privateDir, name));
  }

  async stop(): Promise<void> {
    await this.#writes.drained();
  }

  /**
   * Returns the folder.
   * @throws HttpProblem 503, so that senders keep their records until the node is set up.
   */
  checkFolder(): string {
    const { privateDir } = this.config.node;
    if (privateDir !== undefined) return privateDir;
    throw tryAgainLater(
      503,
      'no-private-dir',
      'this node stores no private records until node.private_dir is set',
      RETRY_SECONDS,
    );
  }

  /**
   * Resolves once the lines are on disk. Calls resolve in order.
   * @throws HttpProblem 503
   */
  append(lines: readonly string[]): Promise<void> {
    if (this.#waiting === undefined) {
      const chunks: Buffer[] = [];
      this.#waiting = { chunks, stored: this.#writes.run(() => this.#store(chunks)) };
    }
    this.#waiting.chunks.push(Buffer.from([...lines, ''].join('\n')));
    return this.#waiting.stored;
  }

  async #store(chunks: readonly Buffer[]): Promise<void> {
    this.#waiting = undefined;
    await this.folder.check(this.checkFolder()).catch((error: NodeJS.ErrnoException) => {
      throw refusalOf(error);
    });
    try {
      const file = await this.#takeFile();
      const handle = await open(file.path, file.left ? constants.O_WRONLY | constants.O_APPEND : 'ax', 0o600);
      let left: Stats;
      try {
        left = await appendDurably(file, handle, chunks);
      } finally {
        await handle.close();
      }
      this.#file = { ...file, left };
      this.folder.reportWrite();
    } catch (thrown) {
      const error = thrown as NodeJS.ErrnoException;
      this.folder.reportWrite(error.code ?? error.message);
      throw refusalOf(error);
    }
  }

  async #takeFile(): Promise<CurrentFile> {
    const file = this.#file;
    this.#file = undefined;
    // Retention goes by this day, so a clock that is behind must not make a record look older than the log does.
    const nowMs = Math.max(this.clock.nowMs(), this.chain.tip.time * 1000);
    const day = new Date(nowMs).toISOString().slice(0, 'YYYY-MM-DD'.length);
    if (file?.left !== undefined && file.day === day) {
      if (await isAt(file.path, file.left)) return file;
      this.log.warn(`${file.path} was moved, replaced or cut, so the node starts a new file`);
    }
    const name = `${day}-${Buffer.from(this.random.bytes(NAME_BYTES)).toString('hex')}.jsonl`;
    return { day, path: join(this.checkFolder(), name) };
  }

  /** A crash can leave half a line, which was never acknowledged. */
  #repair(path: string): void {
    try {
      if (cutUnfinishedLine(path)) this.log.info(`Removed the unfinished last line of ${path}`);
    } catch (error) {
      this.log.warn(`Cannot check a file of private records: ${(error as Error).message}`);
    }
  }
}

function refusalOf({ code, message }: NodeJS.ErrnoException): HttpProblem {
  return tryAgainLater(
    503,
    code === 'ENOSPC' || code === 'EDQUOT' ? 'disk-full' : 'private-dir-unusable',
    `nothing was stored, because the node cannot use its node.private_dir (${code ?? message}): see \`minichain status\``,
    RETRY_SECONDS,
  );
}

/** Returns the file's new state. */
async function appendDurably(
  { path, left }: CurrentFile,
  handle: FileHandle,
  chunks: readonly Buffer[],
): Promise<Stats> {
  try {
    for (const chunk of chunks) await handle.appendFile(chunk);
  } catch (error) {
    if (left === undefined) await rm(path, { force: true });
    else truncateSync(path, left.size);
    throw error;
  }
  try {
    await handle.datasync();
  } catch (error) {
    throw reportSyncFailure(path, error as Error);
  }
  if (left === undefined) syncEntry(path);
  const now = await handle.stat();
  const size = chunks.reduce((sum, { length }) => sum + length, left?.size ?? 0);
  if (now.size !== size || !(await isAt(path, now))) throw new Error('its file was changed during the write');
  return now;
}

async function isAt(path: string, { dev, ino, size }: Stats): Promise<boolean> {
  const found = await stat(path).catch(() => undefined);
  return found?.dev === dev && found.ino === ino && found.size === size;
}

/** Returns whether there was such a line. */
function cutUnfinishedLine(path: string): boolean {
  const handle = openSync(path, 'r');
  try {
    const { size } = fstatSync(handle);
    const tail = Buffer.alloc(TAIL_BYTES);
    // A tool may have removed only the final line feed of an acknowledged record.
    if (size >= 2 && readSync(handle, tail, 0, 2, size - 2) === 2 && tail.toString('latin1', 0, 2) === '"}')
      return false;
    let end = size;
    for (let lineFeed = -1; lineFeed < 0 && end > 0;) {
      const start = Math.max(0, end - TAIL_BYTES);
      lineFeed = tail.subarray(0, readSync(handle, tail, 0, end - start, start)).lastIndexOf('\n');
      end = start + lineFeed + 1;
    }
    if (end < size) truncateSync(path, end);
    return end < size;
  } finally {
    closeSync(handle);
  }
}
