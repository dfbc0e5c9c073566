import { spawnSync } from 'node:child_process';
import { resolve } from 'node:path';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { main as chaos } from '../containers/chaos.js';
import { main as sim } from '../sim/simulate.js';

interface Ended {
  readonly code: number | null;
  readonly out: string;
  readonly err: string;
}

/** Runs the script directly. npm would first regenerate source files that other tests are reading. */
function run(name: string, ...args: string[]): Ended {
  const folder = name.replace('test:', '');
  const { status, stdout, stderr } = spawnSync(process.execPath, [`test/${folder}/run.mjs`, ...args], {
    encoding: 'utf8',
    env: { PATH: `${resolve('node_modules/.bin')}:${process.env['PATH']}` },
  });
  return { code: status, out: stdout, err: stderr };
}

/**
 * Calls a runner in this process. These runners are compiled before they read their options, so only one test below
 * starts one as a process.
 */
async function call(main: (args: string[]) => Promise<number>, ...args: string[]): Promise<Ended> {
  const written = { out: '', err: '' };
  vi.spyOn(console, 'log').mockImplementation((line) => void (written.out += `${line}\n`));
  vi.spyOn(console, 'error').mockImplementation((line) => void (written.err += `${line}\n`));
  return { code: await main(args), ...written };
}

afterEach(() => vi.restoreAllMocks());

describe.each([
  ['fuzz', run.bind(undefined, 'fuzz')],
  ['bench', run.bind(undefined, 'bench')],
  ['test:crash', run.bind(undefined, 'test:crash')],
  ['test:soak', run.bind(undefined, 'test:soak')],
  ['sim', call.bind(undefined, sim)],
  ['test:chaos', call.bind(undefined, chaos)],
])('npm run %s', (name, start) => {
  it('prints only the usage for --help', async () => {
    const { code, out, err } = await start('--help');
    expect([code, err]).toEqual([0, '']);
    expect(out.startsWith(`npm run ${name} [-- `)).toBe(true);
    expect(out).not.toMatch(/compiled|^ *at /m);
  });

  it('reports an unknown option in one line and exits with code 2', async () => {
    const { code, out, err } = await start('--no-such-thing');
    expect([code, out]).toEqual([2, '']);
    expect(err).toBe(`Unknown option '--no-such-thing'; see \`npm run ${name} -- --help\`\n`);
  });
});

describe('npm run', () => {
  it.each([
    ['test:crash', '--kills', 'x', '--kills and --seed must be whole numbers'],
    ['fuzz', '--inputs', 'x', '--inputs and --seed must be whole numbers'],
    ['bench', '--', '--x', 'no benchmark --x'],
  ])('%s %s %s prints one line and exits with code 2', (name, option, value, message) => {
    const { code, out, err } = run(name, option, value);
    expect([code, out, err.split('\n').length]).toEqual([2, '', 2]);
    expect(err).toContain(message);
  });

  it('sim --verbs lists each action with its virtual time', () => {
    const { code, out } = run('sim', '--verbs', '--scenario', 'late-joiners', '--nodes', '3', '--seed', '1');
    expect(code).toBe(0);
    const [, ...verbs] = out.split('\n').filter((line) => / s {2}/.test(line) || line.startsWith('seed'));
    expect(verbs.length).toBeGreaterThan(3);
    const times = verbs.map((line) => Number(/^ +(\d+\.\d{3}) s {2}[a-z]/.exec(line)?.[1]));
    expect(times).toEqual(times.toSorted((a, b) => a - b));
    expect(times.at(-1)).toBeGreaterThan(0);
  });
});
