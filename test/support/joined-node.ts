import { resolve } from 'node:path';
import { startChild, type Child } from './child.js';
import { LAUNCHER } from './launcher.js';
import { temporaryDirectory } from './temp-dir.js';
import { waitFor } from './wait.js';

export const SOLUTION = resolve('test/own-node/solution.py');

export interface JoinedNode {
  readonly child: Child;
  type(line: string): void;
  /** Waits until all these texts follow those that the previous call found. */
  says(...texts: readonly string[]): Promise<void>;
  /** Presses Ctrl-C, and returns the exit code. */
  stop(): Promise<number | null>;
}

/** Runs `minichain assignment own-node --join` until the test ends. The user's name is "ada". */
export function joinWith(
  options: readonly string[],
  { command = `python3 '${SOLUTION}'`, env = {} }: { readonly command?: string; readonly env?: object } = {},
): JoinedNode {
  const child = startChild(process.execPath, [LAUNCHER, 'assignment', 'own-node', '--join', command, ...options], {
    cwd: temporaryDirectory(),
    env: { PATH: process.env['PATH'], TMPDIR: process.env['TMPDIR'], USER: 'ada', ...env },
  });
  let position = 0;
  return {
    child,
    type: (line) => void child.process.stdin.write(`${line}\n`),
    async says(...texts) {
      const isSaid = (): boolean => {
        if (texts.every((text) => child.output.includes(text, position))) return true;
        throw new Error(child.output.slice(-2000));
      };
      await waitFor(`the bridge says "${texts.join('", "')}"`, isSaid, 90_000);
      position = Math.max(...texts.map((text) => child.output.indexOf(text, position) + text.length));
    },
    stop() {
      child.process.kill('SIGINT');
      return child.code;
    },
  };
}
