import { spawn, type ChildProcessWithoutNullStreams, type SpawnOptionsWithoutStdio } from 'node:child_process';
import { onTestFinished } from 'vitest';
import { onOutput } from './on-output.js';

export interface Child {
  readonly process: ChildProcessWithoutNullStreams;
  /** Standard output and standard error so far. */
  readonly output: string;
  readonly code: Promise<number | null>;
}

/** Starts a process group that is killed when the test ends. */
export function startChild(program: string, args: readonly string[], options: SpawnOptionsWithoutStdio = {}): Child {
  const started = spawn(program, args, { ...options, detached: true });
  const code = new Promise<number | null>((resolve, reject) => started.once('close', resolve).once('error', reject));
  const child = { process: started, output: '', code };
  onOutput(started, (text) => (child.output += text));
  onTestFinished(() => {
    const isRunning = started.exitCode === null && started.signalCode === null;
    if (isRunning && started.pid !== undefined) process.kill(-started.pid, 'SIGKILL');
  });
  return child;
}
