import { closeSync, fstatSync, ftruncateSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import type { Line } from '../../../common/files/line-splitter.js';
import { CliError, EXIT } from '../../../cli/kit/exit.js';
import { printable } from '../../../cli/kit/output/format.js';
import type { Output } from '../../../cli/kit/output/terminal.js';

/** Half of omprog's default confirmTimeout. Each dot restarts that timeout. */
const KEEP_ALIVE_MS = 5_000;
/** Starts a saved line, so that a file named by mistake is neither posted nor emptied. */
const MARK = Buffer.from('minichain unsent line: ');
/** Keeps a later run without --private from publishing the line. */
const PRIVATE_MARK = Buffer.from('minichain unsent private line: ');

/**
 * Replies as rsyslog's omprog module expects with confirmMessages="on". When rsyslog stops, it drops the message that
 * awaits its reply, so that line is kept in a file until it is posted.
 */
export class Confirmations {
  readonly #file: number;

  constructor(
    private readonly path: string,
    private readonly stdout: Output,
    private readonly isPrivate: boolean = false,
  ) {
    this.#file = this.#access(() => openSync(path, 'a+', 0o600));
  }

  /** Returns the line that an earlier run left, which is empty if there is none. */
  readUnsent(): Buffer {
    return this.#access(() => {
      if (!fstatSync(this.#file).isFile()) throw new Error('it is not a regular file');
      const saved = readFileSync(this.#file);
      if (saved.subarray(0, PRIVATE_MARK.length).equals(PRIVATE_MARK)) {
        if (!this.isPrivate) throw new Error('it holds a private line; add --private, or name a new file');
        return saved.subarray(PRIVATE_MARK.length);
      }
      if (saved.length > 0 && !saved.subarray(0, MARK.length).equals(MARK)) {
        throw new Error('it has other content; name a new file');
      }
      return saved.subarray(MARK.length);
    });
  }

  save(line: Line): void {
    if (line.kind !== 'text' && line.kind !== 'invalid-utf8') return;
    const bytes = line.kind === 'text' ? Buffer.from(line.text) : line.bytes;
    const mark = this.isPrivate ? PRIVATE_MARK : MARK;
    this.#access(() => writeFileSync(this.#file, Buffer.concat([mark, bytes, Buffer.from('\n')])));
  }

  /** Writes dots while the work runs. If it succeeds, empties the file and writes `OK`. */
  async confirmAfter<T>(work: () => Promise<T>): Promise<T> {
    const timer = setInterval(() => this.stdout.write('.'), KEEP_ALIVE_MS);
    try {
      const result = await work();
      this.#access(() => ftruncateSync(this.#file));
      this.stdout.write('OK\n');
      return result;
    } finally {
      clearInterval(timer);
    }
  }

  close(): void {
    closeSync(this.#file);
  }

  #access<T>(action: () => T): T {
    try {
      return action();
    } catch (error) {
      throw new CliError(printable(`--confirm cannot use ${this.path}: ${(error as Error).message}`), EXIT.failed);
    }
  }
}
