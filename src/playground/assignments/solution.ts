import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { cpSync, lstatSync, readFileSync, readdirSync, realpathSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { CliError, EXIT } from '../../cli/exit.js';
import { makeTemporaryDirectory } from '../../cli/files/out-file.js';
import type { Terminal } from '../../cli/output/terminal.js';

const MOST_BYTES = 200e6;
/** What each file counts at least, so that there are at most 10,000. */
const FILE_BYTES = 20_000;
const TOO_LARGE = 'its folder has more than 200 MB or 10,000 files';
const KEPT_CHARS = 4_096;
const IS_WINDOWS = process.platform === 'win32';

/** A student's program, and the limits within which it is marked. */
export interface Attempt {
  readonly command: string;
  readonly folder: string;
  readonly seconds: number;
  readonly terminal: Terminal;
  readonly signal: AbortSignal;
  /** Where the log of the run is written. Missing directories are created. */
  readonly logPath?: string;
  /** Whether the program's standard error is copied to that of the terminal. */
  readonly showsStderr: boolean;
}

/** The run says nothing about the solution. The message gives the reason and says what to do. */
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

/** The program while it runs. */
export interface Solution {
  /** Why it can do no more. */
  fault: string | undefined;
  /** Gives it a line, and waits for one; undefined after a fault. */
  ask(line: string): Promise<string | undefined>;
}

/** Runs the program in a copy of its folder. Afterwards the copy is gone, and all that the program has started. */
export async function withSolution<T>(
  { command, folder, seconds, terminal, signal }: Attempt,
  variables: Readonly<Record<string, string>>,
  use: (solution: Solution) => Promise<T>,
): Promise<T> {
  const cwd = makeTemporaryDirectory();
  let [output, errors, wake] = ['', '', (): void => {}];
  const fail = (why: string): void => {
    solution.fault ??= [why, errors.trim().split('\n').at(-1)!.replaceAll(cwd, resolve(folder)).slice(0, 200)]
      .filter(Boolean)
      .join(': ');
    wake();
  };
  const solution: Solution = {
    fault: copyFolder(folder, cwd),
    async ask(line) {
      if (output !== '') fail(`it printed more than one line for an event: ${JSON.stringify(output.slice(0, 60))}`);
      child.stdin.write(`${line}\n`);
      while (solution.fault === undefined && !output.includes('\n')) await new Promise<void>((done) => (wake = done));
      const answer = output.slice(0, output.indexOf('\n') + 1);
      output = output.slice(answer.length);
      return solution.fault === undefined ? answer.trim() : undefined;
    },
  };
  const env = { ...terminal.env, ...variables, TMPDIR: cwd, PYTHONUNBUFFERED: '1' };
  // Also bounds a file outside of the folder. The unit is 512 bytes.
  const limited = IS_WINDOWS ? command : `ulimit -c 0; ulimit -f ${MOST_BYTES / 512}; ${command}`;
  const child = spawn(solution.fault === undefined ? limited : 'exit', {
    cwd,
    env,
    shell: true,
    detached: !IS_WINDOWS,
  });
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    output = (output + text).slice(-KEPT_CHARS);
    wake();
  });
  child.stderr.setEncoding('utf8').on('data', (text: string) => (errors = (errors + text).slice(-KEPT_CHARS)));
  // Its end says more than a broken pipe.
  child.stdin.on('error', () => {});
  child.on('error', (error) => fail(`it did not start (${error.message})`));
  child.on('exit', () => killAll(child, cwd));
  child.on('close', (code, by) =>
    fail(code === 127 ? 'it did not start' : `it ended with ${by ?? `exit code ${code}`}`),
  );
  const endMs = performance.now() + seconds * 1000;
  const watch = setInterval(() => {
    if (signal.aborted || performance.now() > endMs) fail(`its ${seconds} seconds are over`);
    if (roomLeft(cwd) < 0) fail(TOO_LARGE);
    if (solution.fault !== undefined) killAll(child, cwd);
  }, 200);
  const cleanUp = (): void => {
    clearInterval(watch);
    killAll(child, cwd);
    for (const stream of child.stdio) stream?.destroy();
    quietly(() => rmSync(cwd, { recursive: true, force: true, maxRetries: 5 }));
    process.off('exit', cleanUp);
  };
  process.once('exit', cleanUp);
  return use(solution).finally(cleanUp);
}

/** @returns what is wrong. */
function copyFolder(folder: string, to: string): string | undefined {
  try {
    if (roomLeft(folder) < 0) return TOO_LARGE;
    cpSync(realpathSync(folder), to, { recursive: true });
    return undefined;
  } catch (error) {
    return `its folder cannot be copied (${(error as Error).message})`;
  }
}

function roomLeft(folder: string, room = MOST_BYTES): number {
  return (quietly(() => readdirSync(folder)) ?? []).reduce((left, name) => {
    const stats = left < 0 ? undefined : quietly(() => lstatSync(join(folder, name)));
    const rest = left - Math.max(FILE_BYTES, stats?.size ?? 0);
    return stats?.isDirectory() ? roomLeft(join(folder, name), rest) : rest;
  }, room);
}

/** Its process group; on Linux also those that have left it, which are known by their environment. */
function killAll({ pid, exitCode }: ChildProcess, folder: string): void {
  // Windows soon gives the id of a process that has ended to another one.
  if (pid === undefined || (IS_WINDOWS && exitCode !== null)) return;
  if (IS_WINDOWS) return void spawnSync('taskkill', ['/pid', String(pid), '/t', '/f']);
  quietly(() => process.kill(-pid, 'SIGKILL'));
  for (const id of (quietly(() => readdirSync('/proc')) ?? []).map(Number).filter(Boolean)) {
    quietly(() => readFileSync(`/proc/${id}/environ`).includes(`TMPDIR=${folder}\0`) && process.kill(id, 'SIGKILL'));
  }
}

/** For processes and files that may be gone at any moment. */
function quietly<T>(act: () => T): T | undefined {
  try {
    return act();
  } catch {
    return undefined;
  }
}
