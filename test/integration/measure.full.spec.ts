import { existsSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { startChild, type Child } from '../support/child.js';
import { LAUNCHER } from '../support/launcher.js';
import { fencesOf } from '../support/manual.js';
import { needOf } from '../support/programs.js';
import { temporaryDirectory } from '../support/temp-dir.js';
import { waitFor } from '../support/wait.js';

const python = needOf('python3');
const STARTER = 'src/playground/assignments/handouts/selfish-miner/selfish.py';
/** A full solution of the assignment. */
const SELFISH = `global own, others
    if event["found"] == "you": own += 1
    elif event["on"] == "yours": own, others = own - others, 1
    else: others += 1
    action = "give-up" if own < others else "publish" if others > 0 and own - others <= 1 else "keep"
    if action != "keep" and own != others: own = others = 0
    return action
own = others = 0
print("odds", __import__("os").environ["ALPHA"], __import__("os").environ["GAMMA"], file=sys.stderr)`;

function start(line: string, cwd: string, ...more: string[]): Child & { readonly temporary: string } {
  const temporary = temporaryDirectory();
  const args = [LAUNCHER, 'measure', ...line.split(' '), ...more];
  return Object.assign(startChild(process.execPath, args, { cwd, env: { ...process.env, TMPDIR: temporary } }), {
    temporary,
  });
}

const leftIn = (folder: string): string[] => readdirSync(folder).filter((name) => name.startsWith('minichain-'));

function folderWith(body: string): string {
  const folder = temporaryDirectory();
  writeFileSync(join(folder, 'selfish.py'), readFileSync(STARTER, 'utf8').replace(/return "publish".*/, body));
  return folder;
}

const fences = fencesOf('docs/experiments.md');
const examples = fences.flatMap(({ language, text }, i) =>
  language === 'sh' && fences[i + 1]?.language === 'text' ? [{ command: text.trim(), shown: fences[i + 1]!.text }] : [],
);

it.each(examples)('the manual shows what $command prints', async ({ command, shown }) => {
  const cwd = temporaryDirectory();
  symlinkSync(resolve('minichain'), join(cwd, 'minichain'));
  const child = startChild('sh', ['-c', command], { cwd });
  expect(await child.code).toBe(0);
  expect(child.output.replaceAll(/\s+/g, ' ')).toContain(shown.replaceAll(/\s+/g, ' ').trim());
});

it('Ctrl-C keeps the finished rows, also in the chart', async () => {
  const cwd = temporaryDirectory();
  const child = start('double-spend --share 0.1 --trials 1000,20000,10 --threads 3 --csv --chart chart.svg', cwd);
  // The third row has long finished by then, but waits for the second.
  await waitFor('the first row is there', () => child.output.includes('\n0.1,3,'));
  child.process.kill('SIGINT');
  expect(await child.code).toBe(1);
  expect(child.output).toMatch(/,0,1000,1,.*\n0\.1,3,1,1,0,0,10,1,.*\nminichain: stopped after 2 of 3 rows\n$/);
  expect(readFileSync(join(cwd, 'chart.svg'), 'utf8').match(/<circle /g)).toHaveLength(2);
});

describe.skipIf(python.isMissing)(`a strategy${python.note}`, () => {
  const ROW = 'selfish --share 0.35 --honest 2 --eve-delay 1 --blocks 1000 --json';

  it('that solves the assignment gets exactly the row of the built-in one, and the measured gamma', async () => {
    const own = start(ROW, folderWith(SELFISH), '--strategy', 'python3 selfish.py');
    const builtIn = start(ROW, '.');
    expect(await Promise.all([own.code, builtIn.code])).toEqual([0, 0]);
    expect(own.output).toBe(`| odds 0.35 0.5\n${builtIn.output}`);
    expect(leftIn(own.temporary)).toEqual([]);
  });

  it.each([
    ['return "mine"', 'python3 selfish.py', /failed in this row: it printed `\{"action": "mine"\}`/],
    ['raise ValueError("oops")', 'python3 selfish.py', /failed in this row: it ended with exit code 1.*oops/],
    ['pass', 'python3 selfsh.py', /failed in this row: it did not start/],
  ])('that fails (%s, %s) ends the command with the reason', async (body, command, reason) => {
    const child = start(ROW, folderWith(body), '--strategy', command);
    expect(await child.code).toBe(1);
    expect(child.output).toMatch(reason);
    expect(leftIn(child.temporary)).toEqual([]);
  });

  it('that hangs is ended by Ctrl-C', async () => {
    const body = 'print("pid", __import__("os").getpid(), file=sys.stderr); __import__("time").sleep(600)';
    const child = start(ROW, folderWith(body), '--strategy', 'exec python3 selfish.py');
    const pid = await waitFor('the strategy runs', () => /pid (\d+)/.exec(child.output)?.[1]);
    child.process.kill('SIGINT');
    expect(await child.code).toBe(1);
    expect(child.output).toContain('stopped after 0 of 1 row');
    expect([existsSync(`/proc/${pid}`), leftIn(child.temporary)]).toEqual([false, []]);
  });
});
