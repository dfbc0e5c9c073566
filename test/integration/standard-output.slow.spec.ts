import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { LAUNCHER } from '../support/launcher.js';
import { temporaryDirectory } from '../support/temp-dir.js';

/** More bytes than a pipe can buffer. */
const SIZE = 900_000;

/** Runs a script in which `show` prints SIZE bytes with a minichain command. */
function shell(script: string): { status: number | null; stdout: string; stderr: string } {
  const cwd = temporaryDirectory();
  writeFileSync(join(cwd, 'large.toml'), 'x'.repeat(SIZE));
  const text = `show() { "$0" "$LAUNCHER" play large.toml --show; }; set -o pipefail; ${script}`;
  return spawnSync('bash', ['--norc', '-c', text, process.execPath], {
    cwd,
    env: { ...process.env, LAUNCHER },
    encoding: 'utf8',
  });
}

it('a slow reader gets the whole output', () => {
  // The pause is the input under test. It starts at the first byte, and lasts longer than a finished command waits
  // before it exits.
  const { status, stdout } = shell('show | { read -r -n 1; sleep 2; wc -c; }');
  expect([status, Number(stdout)]).toEqual([0, SIZE - 1]);
});

it('a reader that leaves early ends the command with code 141', () => {
  expect(shell('show | head -c 1').status).toBe(141);
});

it('the command fails if a file accepts only part of the output', () => {
  expect(shell('ulimit -f 8; show >result')).toMatchObject({
    status: 1,
    stderr: expect.stringContaining('cannot write to standard output: EFBIG'),
  });
});

it('a file gets the whole output, after what it already contains', () => {
  expect(Number(shell('{ echo; show; show; } >result && wc -c <result').stdout)).toBe(2 * SIZE + 1);
});
