import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { realpathSync, rmSync } from 'node:fs';
import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { CliError, EXIT } from '../../cli/kit/exit.js';
import { makeTemporaryDirectory } from '../../cli/kit/files/out-file.js';
import { printable } from '../../cli/kit/output/format.js';
import type { Terminal } from '../../cli/kit/output/terminal.js';
import { ignoringErrors } from '../../common/ignoring-errors.js';
import { ErrorOutput, lastErrorOf } from './error-output.js';
import { MAX_BYTES, TOO_LARGE, copyFolder, isTooLarge } from './folder-copy.js';
import { CpuMeter, IS_WINDOWS, killAll, processesOf, type Usage } from './processes.js';
import { withOwnNodeJs } from './own-nodejs.js';
import type { Sandbox } from './sandbox.js';
import { startFailure } from './start-failure.js';
import { CHECK_EVERY_MS, TimeLimits } from './time-limits.js';

const KEPT_CHARS = 4_096;
/** Timeout for reading the rest of standard error, in case a process that could not be killed keeps the pipe open. */
const DRAIN_MS = 5_000;
/** A program that sleeps this long after printing something may be waiting for its user to type. */
const PROMPT_IDLE_MS = 3_000;
const NO_TYPING = 'if it waits for input, remove that question, because nobody types during marking';
const END_LINE = 'end each answer with a line break, and flush standard output before reading the next event';

export interface Attempt {
  readonly command: string;
  /** The option with which the user gives the command (default: --mark). */
  readonly commandOption?: string;
  readonly folder: string;
  /** The part of `folder` in which the command starts (default: the top). */
  readonly subfolder?: string;
  /** Set if the points are a student's grade. Then 0 points need evidence that the program ran. */
  readonly isGraded?: boolean;
  /** CPU time limit for all of the program's processes and threads together. */
  readonly seconds: number;
  readonly terminal: Terminal;
  readonly signal: AbortSignal;
  /** Path of the run's log file. Missing directories are created. */
  readonly logPath?: string;
  /** Whether the program's standard error is copied to the terminal's standard error. */
  readonly showsStderr: boolean;
  /** Without a sandbox, the program has the user's permissions and variables. */
  readonly sandbox?: Sandbox | undefined;
}

/** What an assignment gives to the program. */
export interface Provided {
  readonly variables: Readonly<Record<string, string>>;
  /** A port of 127.0.0.1 that the program must be able to reach. */
  readonly port?: number;
  /** Set for a program that answers every line at once. It is stopped as soon as one answer is overdue. */
  readonly dialogue?: {
    /** CPU time for one answer. */
    readonly answerSeconds: number;
    readonly maxLineChars: number;
    readonly onErrorLine: (line: string) => void;
  };
}

/**
 * Why a program cannot continue. `busy` and `idle` say whether a program that gave no answer was using the CPU. With
 * `machine`, the program may not be at fault.
 */
export interface Failure {
  readonly cause: 'ended' | 'talkative' | 'busy' | 'idle' | 'machine' | 'other';
  readonly what: string;
  readonly lastError?: string | undefined;
  /** Set if the program ended in the way of a command that cannot be run. */
  readonly startAdvice?: string | undefined;
}

/** Thrown if a run gives no evidence about the solution's quality. The message gives the reason and says what to do. */
export class NotMarkedError extends CliError {
  constructor(reason: string) {
    super(reason, EXIT.failed);
  }
}

export interface Mark {
  readonly points: number;
  readonly isEarned: boolean;
  readonly reason: string;
  /** Measurements for the JSON output. */
  readonly figures?: Readonly<Record<string, number>>;
}

/** Describes an attempt, which may run the program several times. The times and the output are those of the last run. */
export interface RunRecord {
  /** Whether any run gave an answer of the required form, right or wrong. */
  hasValidAnswer: boolean;
  cpuSeconds?: number | undefined;
  wallSeconds?: number;
  exit?: string;
  errorLines: readonly string[];
}

type State =
  | { readonly name: 'started' }
  | { readonly name: 'asked'; readonly wake: () => void }
  | { readonly name: 'answered' }
  /** Without a failure, the marker simply needed the program no longer. */
  | { readonly name: 'stopped'; readonly failure: Failure | undefined };

/**
 * Runs the program until `use` is done.
 * @throws NotMarkedError
 */
export async function withSolution<T>(
  attempt: Attempt,
  record: RunRecord,
  provided: Provided,
  use: (solution: Solution) => Promise<T>,
): Promise<T> {
  const solution = new Solution(attempt, record, provided);
  try {
    const result = await use(solution);
    solution.checkMarkable();
    return result;
  } finally {
    await solution.finish();
  }
}

/** One run of a program, in a copy of its folder. The first failure stops it. */
export class Solution {
  /**
   * Reports whether the program may be waiting for the marking code or its nodes. Such waiting does not count as idle
   * time.
   */
  isHeldUp = (): boolean => this.#state.name === 'answered';
  /** What to tell the author of a program that was stopped for doing nothing. */
  idleAdvice = `no answer arrived; ${END_LINE}`;

  #state: State = { name: 'started' };
  /** Standard output that has not been read as an answer. */
  #output = '';
  #isIsolated = false;
  #isPromptShown = false;
  #lastWrite: unknown;
  readonly #copy: string;
  readonly #cwd: string;
  readonly #child: ChildProcessWithoutNullStreams;
  readonly #closed: Promise<void>;
  readonly #errors: ErrorOutput;
  readonly #limits: TimeLimits;
  readonly #watch: NodeJS.Timeout;
  readonly #meter = new CpuMeter();
  readonly #startMs: number;

  /** @throws NotMarkedError if the folder cannot be copied. */
  constructor(
    private readonly attempt: Attempt,
    private readonly record: RunRecord,
    private readonly provided: Provided,
  ) {
    this.#copy = realpathSync(makeTemporaryDirectory());
    this.#cwd = resolve(this.#copy, attempt.subfolder ?? '.');
    const copyProblem = copyFolder(attempt.folder, this.#copy);
    if (copyProblem !== undefined) {
      this.#removeCopy();
      throw new NotMarkedError(printable(copyProblem));
    }
    this.#limits = new TimeLimits(attempt.seconds, provided.dialogue?.answerSeconds);
    this.#errors = new ErrorOutput((line) => this.#show(`| ${line}`), provided.dialogue?.onErrorLine);
    this.#startMs = performance.now();
    this.#child = this.#spawn();
    this.#closed = new Promise((done) => this.#child.on('close', () => done()));
    this.#listen();
    this.#watch = setInterval(() => this.#checkLimits(), CHECK_EVERY_MS);
    process.once('exit', this.#cleanUp);
  }

  get failure(): Failure | undefined {
    return this.#state.name === 'stopped' ? this.#state.failure : undefined;
  }

  /** The failure in words, or undefined if there is none. */
  get fault(): string | undefined {
    return this.failure && [this.failure.what, this.failure.lastError].filter(Boolean).join(': ');
  }

  /** Writes a line to the program and waits for one line in response. Returns undefined after a failure. */
  async ask(line: string): Promise<string | undefined> {
    if (this.#output !== '')
      this.#fail(
        'talkative',
        `it printed more than one line for an event: ${JSON.stringify(this.#output.slice(0, 60))}`,
      );
    if (this.#isStopped()) return undefined;
    this.#child.stdin.write(`${line}\n`);
    await new Promise<void>((wake) => (this.#state = { name: 'asked', wake }));
    if (this.#isStopped()) return undefined;
    const answer = this.#output.slice(0, this.#output.indexOf('\n') + 1);
    this.#output = this.#output.slice(answer.length);
    this.#state = { name: 'answered' };
    this.#limits.noteAnswer();
    return answer.trim();
  }

  /** Stops the program because of an answer that the assignment does not allow. */
  reject(what: string): void {
    this.#stop({ cause: 'other', what });
  }

  /** Kills every process that the program started, and deletes the copy of its folder. */
  async finish(): Promise<void> {
    this.#stop(undefined);
    await Promise.race([this.#closed, sleep(DRAIN_MS, undefined, { ref: false })]);
    this.#cleanUp();
    this.#errors.end();
    this.record.errorLines = this.#errors.lines;
    // Wait until the program's error output has been written, or the marks could appear in the middle of a stack trace.
    await this.#lastWrite;
  }

  /** @throws NotMarkedError if the run gives no evidence about the solution's quality. */
  checkMarkable(): void {
    const refuse = (reason: string): never => {
      throw new NotMarkedError(printable(reason));
    };
    const { failure } = this;
    if (failure?.cause === 'machine') refuse(failure.what);
    if (this.attempt.sandbox !== undefined && !this.#isIsolated)
      refuse(`it could not be isolated (${this.#lastError() ?? this.fault}); check the machine, and mark it again`);
    if (failure?.startAdvice !== undefined && !this.record.hasValidAnswer)
      refuse(`it did not start: ${failure.lastError ?? failure.what}; ${failure.startAdvice}`);
  }

  #spawn(): ChildProcessWithoutNullStreams {
    const { command, sandbox, terminal } = this.attempt;
    const [folder, cwd] = [this.#copy, this.#cwd];
    const variables = { ...this.provided.variables, TMPDIR: folder, PYTHONUNBUFFERED: '1' };
    // The folder's size is checked separately. `ulimit -f` also limits files that are written outside the folder. Its
    // unit is 512 bytes.
    const limited = IS_WINDOWS ? command : `ulimit -c 0; ulimit -f ${MAX_BYTES / 512}; ${command}`;
    const onReady = (): void => void (this.#isIsolated = true);
    return (
      sandbox?.spawn({ command: limited, folder, cwd, variables, port: this.provided.port, onReady }) ??
      spawn(limited, { cwd, env: { ...withOwnNodeJs(terminal.env), ...variables }, shell: true, detached: !IS_WINDOWS })
    );
  }

  #listen(): void {
    const child = this.#child;
    child.stdout.setEncoding('utf8').on('data', (text: string) => this.#receive(text));
    child.stderr
      .setEncoding('utf8')
      .on('data', (text: string) => this.#errors.add(text.replaceAll(this.#copy, () => resolve(this.attempt.folder))));
    // Ignore a broken pipe, because the program's exit status is more informative.
    child.stdin.on('error', () => {});
    child.on('error', ({ message }) =>
      this.#fail('machine', `it did not start (${message}); check the machine, and mark it again`),
    );
    child.on('exit', (code, by) => {
      const isByMarker = this.#isStopped() && (by !== null || IS_WINDOWS);
      this.record.exit = isByMarker ? 'stopped by the marker' : (by ?? `code ${code}`);
      killAll(child, this.#copy);
    });
    child.on('close', (code, by) => this.#noteEnd(code, by));
  }

  #receive(text: string): void {
    const { dialogue } = this.provided;
    if (dialogue === undefined) this.#output = (this.#output + text).slice(-KEPT_CHARS);
    else if (this.#output.length < dialogue.maxLineChars) this.#output += text;
    else this.#fail('busy', 'it printed without end');
    // Searching all of the output each time would be slow for a long line, whose line break may also be cut off.
    if (this.#state.name === 'asked' && text.includes('\n') && this.#output.includes('\n')) this.#state.wake();
  }

  #noteEnd(code: number | null, by: NodeJS.Signals | null): void {
    if (by === 'SIGKILL' || code === 137)
      return this.#fail(
        'machine',
        'it was killed, probably because memory ran out; mark it again with more free memory',
      );
    const { command, commandOption = '--mark', sandbox } = this.attempt;
    const advice = startFailure(command, this.#cwd, code, this.#errors.lines.join('\n'), commandOption);
    const where =
      sandbox === undefined ? '' : ' (an isolated program sees only python3, node, java and the tools in /usr)';
    const what = [`it ended with ${by ?? `exit code ${code}`}`, this.#describeUnfinished()].filter(Boolean).join('; ');
    this.#stop({ cause: 'ended', what, lastError: this.#lastError(), startAdvice: advice && advice + where });
  }

  #checkLimits(): void {
    if (this.isHeldUp()) this.#limits.noteAnswer();
    const { wallSeconds, usage } = this.#measure();
    const overrun = this.#limits.check(wallSeconds, usage);
    if (this.attempt.signal.aborted) return this.#fail('other', 'it was stopped');
    const isIdle = this.#limits.idleMs >= PROMPT_IDLE_MS;
    if (isIdle) this.#showPrompt();
    if (overrun !== undefined) {
      // A program that has answered before and is still busy is merely slow.
      const isSilent = this.#state.name === 'asked' && !this.record.hasValidAnswer;
      const mayWait = isIdle || isSilent || (usage === undefined && this.#output.trim() !== '');
      // An assignment with a dialogue gives its own advice.
      const advice =
        this.provided.dialogue === undefined ? mayWait && this.#describeSilence() : this.#describeUnfinished();
      const cause = overrun.cause === 'late' ? 'machine' : overrun.cause;
      this.#fail(cause, [overrun.reason, advice].filter(Boolean).join('; '));
    }
    if (isTooLarge(this.#copy)) this.#fail('other', TOO_LARGE);
  }

  #measure(): { wallSeconds: number; usage: Usage | undefined } {
    const { pid } = this.#child;
    const processes = pid === undefined ? undefined : processesOf(pid, this.#copy);
    const usage = processes && this.#meter.add(processes);
    this.record.cpuSeconds = usage?.cpuSeconds ?? this.record.cpuSeconds;
    this.record.wallSeconds = (performance.now() - this.#startMs) / 1000;
    return { wallSeconds: this.record.wallSeconds, usage };
  }

  #isStopped(): boolean {
    return this.#state.name === 'stopped';
  }

  #fail(cause: Failure['cause'], what: string): void {
    this.#stop({ cause, what, lastError: this.#lastError() });
  }

  #stop(failure: Failure | undefined): void {
    const before = this.#state;
    if (before.name === 'stopped') return;
    this.#state = { name: 'stopped', failure };
    clearInterval(this.#watch);
    this.#measure();
    killAll(this.#child, this.#copy);
    if (before.name === 'asked') before.wake();
  }

  readonly #cleanUp = (): void => {
    this.#stop(undefined);
    // A process may have been starting while the others were killed.
    killAll(this.#child, this.#copy);
    for (const stream of this.#child.stdio) stream?.destroy();
    this.#removeCopy();
    process.off('exit', this.#cleanUp);
  };

  #removeCopy(): void {
    ignoringErrors(() => rmSync(this.#copy, { recursive: true, force: true, maxRetries: 5 }));
  }

  #show(line: string): void {
    if (this.attempt.showsStderr) this.#lastWrite = this.attempt.terminal.stderr.write(`${line}\n`);
  }

  #showPrompt(): void {
    const advice = this.#state.name === 'asked' && this.idleAdvice;
    const prompt = this.#describeUnfinished() ?? [this.#describePrompt(), advice].filter(Boolean).join('; ');
    if (this.#isPromptShown || prompt === '') return;
    this.#isPromptShown = true;
    this.#show(`The program is idle: ${prompt}`);
  }

  #lastError(): string | undefined {
    return lastErrorOf(this.#errors.lines);
  }

  /** Quotes the last unread line of standard output, or else of standard error, either of which may be a prompt. */
  #describePrompt(): string | undefined {
    const line = this.#output.trimEnd().split('\n').at(-1)?.slice(-200) || this.#lastError();
    return line && `it last printed "${printable(line.trim())}"; ${NO_TYPING}`;
  }

  /** Quotes an answer that lacks its line break. Output without a brace is more likely a prompt. */
  #describeUnfinished(): string | undefined {
    if (this.#state.name === 'started' || !this.#output.includes('{') || this.#output.includes('\n')) return undefined;
    return `it printed \`${printable(this.#output.trim().slice(0, 60))}\` without a line break; ${END_LINE}`;
  }

  /** Leaves out the last line of standard error, because `fault` adds it. */
  #describeSilence(): string {
    const prompt = this.#output.trim() && this.#describePrompt();
    return this.#describeUnfinished() ?? [prompt, this.idleAdvice].filter(Boolean).join('; ');
  }
}
