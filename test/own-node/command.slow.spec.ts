import { execFile, type ChildProcess } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { handOut } from '../../src/playground/assignments/catalogue.js';
import { run } from '../support/cli-rig.js';
import { LAUNCHER } from '../support/launcher.js';
import { needOf } from '../support/programs.js';
import { temporaryDirectory } from '../support/temp-dir.js';
import { folderWith, solutionWith } from './solution.js';

const need = needOf('python3');
const MARK = ['--mark', 'python3 my_node.py'];
/** Passes stage 1 only. */
const PONG = `import { createInterface } from 'node:readline';
import { hash } from 'node:crypto';
let tip;
for await (const line of createInterface({ input: process.stdin })) {
  const { start, ping, peer, id } = JSON.parse(line);
  const header = start && Buffer.from(start.genesis, 'hex').subarray(0, 80);
  tip ??= { length: 1, hash: hash('sha256', hash('sha256', header, 'buffer')), chain_work: '0100' };
  console.log(JSON.stringify(ping ? [{ peer, in_reply_to: id, pong: { tip } }] : []));
}`;

/** Runs the command, and checks that it leaves no temporary files behind. */
async function course(cwd: string, args: string[], onStart?: (child: ChildProcess) => void) {
  const env = { ...process.env, TMPDIR: temporaryDirectory() };
  const result = await new Promise<{ code: unknown; out: string; text: string }>((done) => {
    const child = execFile(
      process.execPath,
      [LAUNCHER, 'assignment', 'own-node', ...args],
      { cwd, env },
      (error, out, err) => done({ code: error?.code ?? 0, out, text: (out + err).replaceAll(/\s+/g, ' ') }),
    );
    onStart?.(child);
  });
  expect(readdirSync(env.TMPDIR).filter((name) => name.startsWith('minichain'))).toEqual([]);
  return result;
}

it.each([
  [['own-node', '--stage', '3'], '--stage needs --mark'],
  [['own-node', ...MARK, '--stage', '16'], '1 to 15'],
  [['own-node', ...MARK, '--live'], '--live is only for'],
  [['own-node', ...MARK, '--verbose', '--json'], 'cannot be used with'],
  [['own-node', '--mark-all', 'class', '--save', 'in.txt'], 'cannot be used with'],
  [['selfish-miner', ...MARK, '--stage', '1'], '--stage is only for own-node'],
])('refuses the options %j', async (args, message) => {
  const { code, err } = await run(['assignment', ...args]);
  expect(err).toContain(message);
  expect(code).toBe(2);
});

describe.skipIf(need.isMissing)(`checking a node${need.note}`, () => {
  it.each([
    ['broken JSON', `print('[{"dial":alice}]')`, /Got broken JSON/],
    ['a crash', '1 / 0', /ZeroDivisionError.* Got a crash/],
    ['an endless loop', 'while True: pass', /Got an endless loop/],
    ['a missing flush', 'out.write("[]\\n")', /Got a missing line or a missing flush/],
  ])('names %s', async (_, statement, name) => {
    const source = `import sys\nout = open(1, "w", closefd=False)\nfor line in sys.stdin:\n    ${statement}\n`;
    const { code, text } = await course(folderWith(source), [...MARK, '--seed', '7', '--seconds', '5']);
    expect(text).toMatch(name);
    expect(text).toContain("assignment own-node --mark 'python3 my_node.py' --stage 1 --seed 7");
    expect(code).toBe(1);
  });

  it('does not blame the node for a missing interpreter', async () => {
    const { code, text } = await course(folderWith(''), ['--mark', 'no-such-python my_node.py']);
    expect(text).toContain('it did not start');
    expect(text).not.toContain('FAIL');
    expect(code).toBe(1);
  });

  it('saves the input, but never over another file', async () => {
    const folder = folderWith(solutionWith());
    const save = (file: string, stage: string) => course(folder, [...MARK, '--stage', stage, '--save', file, '--json']);
    expect((await save('my_node.py', '1')).text).toContain('--save would overwrite my_node.py');
    expect(readFileSync(join(folder, 'my_node.py'), 'utf8')).toBe(solutionWith());
    expect(JSON.parse((await save('in.txt', '1')).out)).toMatchObject({ points: 1, passed: true });
    await save('in.txt', '4');
    expect(readFileSync(join(folder, 'in.txt'), 'utf8')).toMatch(/^\{"start":[^]*"new_block"/);
  });

  it('stops at Ctrl-C without a verdict', async () => {
    const folder = folderWith(solutionWith());
    const { code, text } = await course(folder, [...MARK, '--save', 'in.txt'], (child) =>
      child.stdout?.once('data', () => child.kill('SIGINT')),
    );
    expect(text).toContain('stopped before the end');
    expect(text).not.toContain('FAIL');
    expect([code, existsSync(join(folder, 'in.txt'))]).toEqual([1, false]);
  });

  it('keeps the points of a program that fails like a missing command in a later stage', async () => {
    const home = temporaryDirectory();
    mkdirSync(join(home, 'class/ada'), { recursive: true });
    const script = `mkdir '${join(home, 'once')}' || exit 127; exec node pong.mjs`;
    writeFileSync(join(home, 'class/ada/run.sh'), script);
    writeFileSync(join(home, 'class/ada/pong.mjs'), PONG);
    const { code, text } = await course(home, ['--mark-all', 'class', '--trust-programs']);
    expect([code, text]).toEqual([0, expect.stringContaining('ada: 1 of 15 points')]);
  });

  it('marks a class in several languages', async () => {
    const home = temporaryDirectory();
    const submissions = {
      ada: { 'my_node.py': solutionWith([['        keep_alive()\n', '']]) },
      ben: { 'my_node.mjs': PONG },
      cem: { 'run.sh': 'exec node pong.js', 'pong.js': PONG },
    };
    mkdirSync(join(home, 'class'));
    for (const [name, files] of Object.entries(submissions)) {
      handOut('own-node', join(home, 'class', name));
      for (const [file, source] of Object.entries(files)) writeFileSync(join(home, 'class', name, file), source);
    }
    const { code, text } = await course(home, ['--mark-all', 'class', '--trust-programs']);
    expect(text).toMatch(/ada: 2 of 15 points.*ben: 1 of 15 points.*cem: 1 of 15 points/);
    expect(readFileSync(join(home, 'marks.csv'), 'utf8')).toContain('stage 3 failed: expected ping for alice');
    expect(code).toBe(0);
  });
});
