import { spawnSync } from 'node:child_process';
import { write, writeSync } from 'node:fs';
import { isatty } from 'node:tty';

/** Capacity of the buffer for lines that are not written yet. Further lines are dropped. */
const MAX_WAITING_CHARS = 1024 * 1024;
/** Maximum size of one write, large enough that a burst needs few writes. */
const WRITE_BYTES = 64 * 1024;
/** Delay after a failed write, for example on a full disk or a closed pipe. */
const RETRY_MS = 1_000;
/** Delay after a write that found a pipe or terminal full (EAGAIN). */
const FULL_RETRY_MS = 50;
/** A write that takes longer than this is considered hung. */
const HANGING_MS = 250;
const NOTHING = Buffer.alloc(0);

export interface DroppedLines {
  readonly count: number;
  readonly reason: string;
}

/**
 * Writes lines to a file descriptor without ever blocking the caller. Pino's sonic-boom is not used, because it hangs
 * at process exit if the destination is full. Writes run on libuv's threads, one at a time, while further lines are
 * buffered in memory. Lines beyond 1 MiB, and lines whose write fails (full disk, closed pipe), are dropped and
 * counted. Later lines are still attempted, so logging resumes once the destination accepts data.
 */
export class LineSink {
  /** Whole lines that are waiting to be written. */
  #waiting = '';
  /** The unwritten remainder of the lines that are being written. */
  #inFlight = NOTHING;
  #writeStartedMs: number | undefined;
  #retry: NodeJS.Timeout | undefined;
  #dropped = 0;
  #reported = 0;
  #reason = '';
  /** Whether the output so far ends in the middle of a line. */
  #isTorn = false;
  #isHolding = false;

  /** @param onRecovered called when writing works again after lines were dropped. */
  constructor(
    private readonly fd: number,
    private readonly onRecovered: (dropped: DroppedLines) => void = () => {},
  ) {
    // A Windows console decodes bytes with the regional code page unless it is switched to UTF-8.
    if (process.platform === 'win32' && isatty(fd)) spawnSync('chcp.com', ['65001'], { stdio: 'ignore' });
  }

  get linesDropped(): number {
    return this.#dropped;
  }

  /** Queues one or more whole lines. Never throws or blocks. */
  write(text: string): void {
    if (this.#waiting.length + text.length > MAX_WAITING_CHARS) {
      // If a retry is pending, the buffer is full because a write failed. Report that write's error as the reason.
      this.#drop(text, this.#retry === undefined ? 'nobody reads it' : this.#reason);
      return;
    }
    this.#waiting += text;
    this.#writeNext();
  }

  /** Keeps further lines for writeRest(), because an immediate exit could overtake an asynchronous write. */
  hold(): void {
    this.#isHolding = true;
  }

  /**
   * Writes the buffered lines synchronously. Call it only at process exit, when no asynchronous write can complete any
   * more. Does nothing if a write is hung, because this write would hang too.
   */
  writeRest(): void {
    const isWriting = this.#writeStartedMs !== undefined;
    if (isWriting && performance.now() - this.#writeStartedMs! > HANGING_MS) return;
    const rest = Buffer.concat([this.#inFlight.subarray(isWriting ? WRITE_BYTES : 0), Buffer.from(this.#waiting)]);
    [this.#inFlight, this.#waiting] = [NOTHING, ''];
    try {
      if (rest.length > 0) writeSync(this.fd, rest);
    } catch {
      // The process is exiting, so there is nowhere to report the error.
    }
  }

  #writeNext(): void {
    if (this.#isHolding || this.#writeStartedMs !== undefined || this.#retry !== undefined) return;
    if (this.#inFlight.length === 0) {
      if (this.#waiting === '') return;
      // Terminate a partly written line, so that it does not run into the next one.
      this.#inFlight = Buffer.from((this.#isTorn ? '\n' : '') + this.#waiting);
      this.#waiting = '';
    }
    this.#writeStartedMs = performance.now();
    write(this.fd, this.#inFlight, 0, Math.min(this.#inFlight.length, WRITE_BYTES), null, (error, count) => {
      this.#writeStartedMs = undefined;
      if (error === null) this.#wrote(count);
      else this.#failed(error);
    });
  }

  #wrote(count: number): void {
    this.#isTorn = this.#inFlight[count - 1] !== 0x0a;
    this.#inFlight = this.#inFlight.subarray(count);
    const unreported = this.#dropped - this.#reported;
    if (unreported > 0 && this.#waiting.length <= MAX_WAITING_CHARS / 2) {
      this.#reported = this.#dropped;
      this.onRecovered({ count: unreported, reason: this.#reason });
    }
    this.#writeNext();
  }

  #failed(error: NodeJS.ErrnoException): void {
    const isFull = error.code === 'EAGAIN';
    if (!isFull) {
      this.#drop(this.#inFlight.toString(), error.code ?? error.message);
      this.#inFlight = NOTHING;
    }
    const retry = (): void => {
      this.#retry = undefined;
      this.#writeNext();
    };
    this.#retry = setTimeout(retry, isFull ? FULL_RETRY_MS : RETRY_MS).unref();
  }

  #drop(text: string, reason: string): void {
    this.#dropped += text.split('\n').length - 1;
    this.#reason = reason;
  }
}
