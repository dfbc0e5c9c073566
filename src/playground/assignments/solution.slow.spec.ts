import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { describe, expect, it } from 'vitest';
import { needOf } from '../../../test/support/programs.js';
import { temporaryDirectory } from '../../../test/support/temp-dir.js';
import { shellQuote } from '../../common/text/shell-quote.js';
import { selfishMiner } from './selfish-miner.js';
import { NotMarkedError } from './solution.js';

const need = needOf('python3', 'setsid');
const NODE = `"${process.execPath}"`;

/**
 * Grades the program that `command` runs, with a limit of one second of CPU time. The program's folder contains `code`
 * as a.py.
 */
async function mark(
  command: string,
  code = '',
  showsStderr = true,
  onShown: (text: string) => void = () => {},
): Promise<{ result: unknown; shown: string; log: string }> {
  const [folder, logPath] = [temporaryDirectory(), join(temporaryDirectory(), 'logs/run.log')];
  writeFileSync(join(folder, 'a.py'), code);
  writeFileSync(join(folder, 'a.rs'), 'fn main() {}');
  let shown = '';
  const stderr = {
    write(text: unknown): void {
      shown += String(text);
      onShown(String(text));
    },
  };
  const stdout = { write: (): never => expect.unreachable('nothing goes to standard output') };
  const terminal = { env: process.env, stdin: Readable.from([]), stdout, stderr };
  const attempt = { command, folder, seconds: 1, terminal, signal: new AbortController().signal, logPath, showsStderr };
  const result = await selfishMiner({ ...attempt, alpha: 0.4, gamma: 0, seed: 1 }).then(
    ([first]) => first!.reason,
    (error: unknown) => error,
  );
  return { result, shown, log: readFileSync(logPath, 'utf8') };
}

describe.skipIf(need.isMissing)(`running a solution${need.note}`, { timeout: 120_000 }, () => {
  it('does not count waiting as CPU time', async () => {
    expect((await mark(`sleep 2; echo '{"action": "keep"}'; read a; read b`)).result).toBe(
      'At block 2 it ended with exit code 0',
    );
  });

  it.each([
    [
      'a thread',
      'python3 a.py',
      'import threading\ndef spin():\n  while True: pass\nthreading.Thread(target=spin).start()',
    ],
    ['short-lived children', 'while :; do python3 a.py; done', ''],
    ['an orphan in its own session', '(setsid python3 a.py &); sleep 600', 'while True: pass'],
  ])('counts the CPU time of %s', async (_, command, code) => {
    expect((await mark(command, code)).result).toContain('used up its 1 second of CPU time');
  });

  it.each([
    ['no-such-interpreter a.py', /no-such-interpreter.*install/],
    ['./a.py', /make it executable/],
    ['a.py', /write \.\/a\.py/],
    ['./a.rs', /a\.rs is source code; compile it/],
    ['python3 "my miner.py"', /my miner\.py is missing/],
    ['sh run.sh', /run\.sh is missing/],
    [`${NODE} miner.js`, /miner\.js is missing/],
    ['kill -9 $$', /it was killed/],
  ])('does not mark `%s`', async (command, reason) => {
    const { result, log } = await mark(command);
    expect(result).toBeInstanceOf(NotMarkedError);
    expect((result as Error).message).toMatch(reason);
    expect(log).toContain(`Not marked: ${(result as Error).message}`);
  });

  it.each([
    ['open("data.txt")', /At block 1 .*FileNotFoundError/],
    ['input(); print(\'{"action": "keep"}\'); input(); exit(127)', /At block 2 .*exit code 127/],
  ])('marks a program that starts and then fails: %s', async (code, reason) => {
    expect((await mark('python3 a.py', code)).result).toMatch(reason);
  });

  it('shows and logs both ends of standard error, without control characters', async () => {
    const code = 'import sys\nfor n in range(5000): print(n, "\\x1b[2J", "x" * 1000, file=sys.stderr)\n{}["on"]';
    const { shown, log } = await mark('python3 a.py', code);
    for (const text of [shown, log]) {
      expect(text).toMatch(/\| 0 \\u\{1b\}\[2J.*lines left out.*a\.py", line 3.*KeyError/s);
      expect(text).not.toContain('\u001B');
      expect(text.length).toBeLessThan(45_000);
    }
    expect(log).toMatch(/^Command: python3 a\.py\n.*CPU time: \d.*Exit: code 1\n\n0\/10 {2}At block 1/s);
  });

  it.each(['', '>&2'])('shows the prompt of a program that waits for input (printf %s)', async (redirect) => {
    // The program reads the first event, and ends once the test has seen its prompt.
    const seen = join(temporaryDirectory(), 'seen');
    const command = `read event; printf 'Your name: ' ${redirect}; mkfifo ${shellQuote(seen)}; read name < ${shellQuote(seen)}`;
    const { shown } = await mark(command, '', true, (text) => {
      if (text.includes('The program is idle')) writeFileSync(seen, 'Ada\n');
    });
    expect(shown).toMatch(/it last printed "Your name:"; if it waits for input/);
  });

  it.each([
    ['ends', `printf '{"action": "keep"}'`, /exit code 0; it printed `\{"action": "keep"\}` without a line break/],
    ['spins', `printf '{"action": "keep"}'; while :; do :; done`, /CPU time.*without a line break; .*flush/],
    ['spins without output', 'while :; do :; done', /CPU time.*no answer arrived; .*line break.*flush/],
  ])('names the missing answer of a program that %s', async (_, command, reason) => {
    expect((await mark(command)).result).toMatch(reason);
  });

  it('does not advise a slow program to flush', async () => {
    const { result } = await mark(`read event; echo '{"action": "keep"}'; while :; do :; done`);
    expect(result).toBe('At block 2 it used up its 1 second of CPU time (--seconds)');
  });

  it('logs standard error without showing it if showsStderr is false', async () => {
    expect(await mark('printf oops >&2', '', false)).toMatchObject({
      shown: '',
      log: expect.stringContaining('| oops'),
    });
  });
});
