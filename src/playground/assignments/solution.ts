import { spawn } from 'node:child_process';
import { realpathSync, rmSync } from 'node:fs';
import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { CliError, EXIT } from '../../cli/exit.js';
import { makeTemporaryDirectory } from '../../cli/files/out-file.js';
import { printable } from '../../cli/output/format.js';
import type { Terminal } from '../../cli/output/terminal.js';
import { ErrorOutput } from './error-output.js';
import { MAX_BYTES, TOO_LARGE, copyFolder, isTooLarge } from './folder-copy.js';
import { CpuMeter, IS_WINDOWS, killAll, processesOf, ignoringErrors, type Usage } from './processes.js';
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

/** Why a program cannot continue. `busy` and `idle` say whether a program that gave no answer was using the CPU. */
export interface Failure {
  readonly cause: 'ended' | 'talkative' | 'busy' | 'idle' | 'other';
  readonly what: string;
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
}

export interface RunRecord {
  cpuSeconds?: number | undefined;
  wallSeconds?: number;
  exit?: string;
  errorLines: readonly string[];
}

export interface Solution {
  /** The reason why the program cannot continue, or undefined if it can. */
  fault: string | undefined;
  /**
   * Whether the program has shown any sign of running. Once it has, its exit code is never interpreted as a failure to
   * start.
   */
  hasStarted: boolean;
  /**
   * Reports whether the program may be waiting for the marking code or its nodes. Such waiting does not count as idle
   * time.
   */
  isHeldUp: () => boolean;
  /** What to tell the author of a program that was stopped for doing nothing. */
  idleAdvice: string;
  /** Writes a line to the program and waits for one line in response. Returns undefined after a fault. */
  ask(line: string): Promise<string | undefined>;
}

export interface RunningSolution {
  readonly solution: Solution;
  /** Returns the first reason for which the program was stopped or has ended. */
  failure(): Failure | undefined;
  /** Kills every process that the program started, and deletes the copy of its folder. */
  finish(): Promise<void>;
  /** @throws NotMarkedError if the run gives no evidence about the solution's quality. */
  checkMarkable(): void;
}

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
  const running = startSolution(attempt, record, provided);
  try {
    const result = await use(running.solution);
    running.checkMarkable();
    return result;
  } finally {
    await running.finish();
  }
}

/**
 * Starts the program in a copy of its folder.
 * @throws NotMarkedError
 */
export function startSolution(
  { command, commandOption = '--mark', folder, seconds, terminal, signal, showsStderr, sandbox }: Attempt,
  record: RunRecord,
  { variables, port, dialogue }: Provided,
): RunningSolution {
  const cwd = realpathSync(makeTemporaryDirectory());
  const removeCopy = (): void => ignoringErrors(() => rmSync(cwd, { recursive: true, force: true, maxRetries: 5 }));
  const copyProblem = copyFolder(folder, cwd);
  if (copyProblem !== undefined) {
    removeCopy();
    throw new NotMarkedError(printable(copyProblem));
  }
  const limits = new TimeLimits(seconds, dialogue?.answerSeconds);
  const [meter, startMs] = [new CpuMeter(), performance.now()];
  let lastWrite: unknown;
  const errors = new ErrorOutput((line) => {
    if (showsStderr) lastWrite = terminal.stderr.write(`| ${line}\n`);
  }, dialogue?.onErrorLine);
  let [output, isAnswered, isStopped, wake] = ['', false, false, (): void => {}];
  let isAsked = false;
  let failure: Failure | undefined;
  let notMarked: string | undefined;
  let notStarted: string | undefined;

  const lastError = (): string | undefined => errors.lines.findLast((line) => line.trim() !== '')?.slice(0, 200);
  /** Quotes the last unread line of standard output, or else of standard error, either of which may be a prompt. */
  const describePrompt = (): string | undefined => {
    const line = output.trimEnd().split('\n').at(-1)?.slice(-200) || lastError();
    return line && `it last printed "${printable(line.trim())}"; ${NO_TYPING}`;
  };
  /** Quotes an answer that lacks its line break. Output without a brace is more likely a prompt. */
  const describeUnfinished = (): string | undefined =>
    isAsked && output.includes('{') && !output.includes('\n')
      ? `it printed \`${printable(output.trim().slice(0, 60))}\` without a line break; ${END_LINE}`
      : undefined;
  const describeSilence = (): string =>
    // The last line of standard error is left out, because `fail` adds it.
    describeUnfinished() ?? [output.trim() && describePrompt(), solution.idleAdvice].filter(Boolean).join('; ');
  const fail = (why: string, cause: Failure['cause'] = 'other'): void => {
    failure ??= { cause, what: why };
    solution.fault ??= [why, lastError()].filter(Boolean).join(': ');
    wake();
  };
  const giveUp = (why: string): void => {
    if (solution.fault === undefined) notMarked = why;
    fail(why);
  };
  const solution: Solution = {
    fault: undefined,
    hasStarted: false,
    isHeldUp: () => isAnswered,
    idleAdvice: `no answer arrived; ${END_LINE}`,
    async ask(line) {
      if (output !== '')
        fail(`it printed more than one line for an event: ${JSON.stringify(output.slice(0, 60))}`, 'talkative');
      isAsked = true;
      isAnswered = false;
      child.stdin.write(`${line}\n`);
      while (solution.fault === undefined && !output.includes('\n')) await new Promise<void>((done) => (wake = done));
      if (solution.fault !== undefined) return undefined;
      const answer = output.slice(0, output.indexOf('\n') + 1);
      output = output.slice(answer.length);
      solution.hasStarted = isAnswered = true;
      limits.noteAnswer();
      return answer.trim();
    },
  };

  const env = { ...variables, TMPDIR: cwd, PYTHONUNBUFFERED: '1' };
  // The folder's size is checked separately. `ulimit -f` also limits files that are written outside the folder. Its
  // unit is 512 bytes.
  const limited = IS_WINDOWS ? command : `ulimit -c 0; ulimit -f ${MAX_BYTES / 512}; ${command}`;
  let isIsolated = false;
  const child =
    sandbox?.spawn({ command: limited, cwd, variables: env, port, onReady: () => (isIsolated = true) }) ??
    spawn(limited, { cwd, env: { ...withOwnNodeJs(terminal.env), ...env }, shell: true, detached: !IS_WINDOWS });
  const closed = new Promise<void>((done) => child.on('close', () => done()));
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    if (dialogue === undefined) output = (output + text).slice(-KEPT_CHARS);
    else if (output.length < dialogue.maxLineChars) output += text;
    else fail('it printed without end', 'busy');
    if (text.includes('\n')) wake();
  });
  child.stderr
    .setEncoding('utf8')
    .on('data', (text: string) => errors.add(text.replaceAll(cwd, () => resolve(folder))));
  // Ignore a broken pipe, because the program's exit status is more informative.
  child.stdin.on('error', () => {});
  child.on('error', (error) => giveUp(`it did not start (${error.message}); check the machine, and mark it again`));
  child.on('exit', (code, by) => {
    record.exit = isStopped && (by !== null || IS_WINDOWS) ? 'stopped by the marker' : (by ?? `code ${code}`);
    killAll(child, cwd);
  });
  child.on('close', (code, by) => {
    if (isStopped) return;
    if (by === 'SIGKILL' || code === 137)
      return giveUp('it was killed, probably because memory ran out; mark it again with more free memory');
    const advice = startFailure(command, cwd, code, errors.lines.join('\n'), commandOption);
    const where =
      sandbox === undefined ? '' : ' (an isolated program sees only python3, node, java and the tools in /usr)';
    if (advice !== undefined) notStarted = `it did not start: ${lastError() ?? `exit code ${code}`}; ${advice}${where}`;
    fail([`it ended with ${by ?? `exit code ${code}`}`, describeUnfinished()].filter(Boolean).join('; '), 'ended');
  });

  const measure = (): Usage | undefined => {
    const processes = child.pid === undefined ? undefined : processesOf(child.pid, cwd);
    const usage = processes && meter.add(processes);
    record.cpuSeconds = usage?.cpuSeconds ?? record.cpuSeconds;
    record.wallSeconds = (performance.now() - startMs) / 1000;
    return usage;
  };
  const stop = (): void => {
    clearInterval(watch);
    isStopped = true;
    killAll(child, cwd);
  };
  let isPromptShown = false;
  const showPrompt = (): void => {
    const prompt =
      describeUnfinished() ?? [describePrompt(), isAsked && solution.idleAdvice].filter(Boolean).join('; ');
    if (isPromptShown || !showsStderr || prompt === '') return;
    isPromptShown = true;
    lastWrite = terminal.stderr.write(`The program is idle: ${prompt}\n`);
  };
  const watch = setInterval(() => {
    if (solution.isHeldUp()) limits.noteAnswer();
    const usage = measure();
    const overrun = limits.check(record.wallSeconds!, usage);
    if (signal.aborted) fail('it was stopped');
    const isIdle = limits.idleMs >= PROMPT_IDLE_MS;
    if (isIdle) showPrompt();
    if (overrun !== undefined) {
      // A program that has answered before and is still busy is merely slow.
      const mayWait = isIdle || (isAsked && !solution.hasStarted) || (usage === undefined && output.trim() !== '');
      // An assignment with a dialogue gives its own advice.
      const advice = dialogue === undefined ? mayWait && describeSilence() : describeUnfinished();
      const reason = [overrun.reason, advice].filter(Boolean).join('; ');
      if (overrun.cause === 'late') giveUp(reason);
      else fail(reason, overrun.cause);
    }
    if (isTooLarge(cwd)) fail(TOO_LARGE);
    if (solution.fault !== undefined) stop();
  }, CHECK_EVERY_MS);
  const cleanUp = (): void => {
    stop();
    for (const stream of child.stdio) stream?.destroy();
    removeCopy();
    process.off('exit', cleanUp);
  };
  process.once('exit', cleanUp);

  return {
    solution,
    failure: () => failure,
    async finish() {
      if (!isStopped) measure();
      stop();
      await Promise.race([closed, sleep(DRAIN_MS, undefined, { ref: false })]);
      cleanUp();
      errors.end();
      record.errorLines = errors.lines;
      // Wait until the program's error output has been written, or the marks could appear in the middle of a stack
      // trace.
      await lastWrite;
    },
    checkMarkable() {
      if (sandbox !== undefined && !isIsolated)
        notMarked ??= `it could not be isolated (${lastError() ?? solution.fault}); check the machine, and mark it again`;
      const reason = notMarked ?? (solution.hasStarted ? undefined : notStarted);
      if (reason !== undefined) throw new NotMarkedError(printable(reason));
    },
  };
}
