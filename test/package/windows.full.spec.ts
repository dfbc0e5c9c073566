import { execFile, execFileSync, spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { need, needOf } from '../support/programs.js';
import { waitFor } from '../support/wait.js';

/**
 * A program that runs the `minichain` in a folder's node_modules on Windows or Wine. Usage: `RUNNER FOLDER
 * [ARGUMENT...]`. `RUNNER --end` stops all running processes.
 */
const RUNNER = process.env['WINDOWS_RUNNER'] ?? '';
const runner = need(RUNNER !== '', 'WINDOWS_RUNNER names no program that runs minichain on Windows');
const tools = needOf('curl', 'nsenter', 'python3');
const START_MS = 240_000;
/** The error level 9009 of cmd (program not found), truncated to a Linux exit code. */
const NOT_STARTED = 9009 % 256;

interface Result {
  readonly code: number;
  readonly text: string;
}

/** A script that replaces the minichain launcher and opens a file as a double click does. */
const DOUBLE_CLICK = `
import { spawnSync } from 'node:child_process';
process.exitCode = spawnSync('"' + process.argv[2] + '"', { shell: true, stdio: 'inherit' }).status;
`;

describe.skipIf(runner.isMissing || tools.isMissing)(`on Windows${runner.note}${tools.note}`, () => {
  const home = mkdtempSync(join(tmpdir(), 'minichain-windows-'));
  const opened = join(home, 'opened');
  const env = { ...process.env, PATH: `${home}/bin:${process.env['PATH']}` };
  /** A process that keeps a private network namespace alive, in which the default ports are free. */
  let keeper: ChildProcess;

  beforeAll(async () => {
    // The runner's first call may install its dependencies with `npm pack`, which this project's .npmrc would refuse.
    execFileSync(RUNNER, ['--end'], { env: { ...process.env, npm_config_pack_destination: '.' } });
    for (const step of ['package', 'windows']) execFileSync('scripts/release.sh', [step], { stdio: 'pipe' });
    mkdirSync(join(home, 'bin'));
    // Wine opens URLs with xdg-open.
    writeFileSync(join(home, 'bin/xdg-open'), `#!/bin/sh\necho "$1" >>'${opened}'\n`, { mode: 0o755 });
    keeper = spawn('unshare', ['-rn', 'sh', '-c', 'ip link set lo up && echo up && exec sleep 3600']);
    await once(keeper.stdout!, 'data');
  });
  afterEach(() => inside(RUNNER, '--end'));
  afterAll(() => {
    keeper.kill();
    rmSync(home, { recursive: true });
  });

  const runInside = (command: string, args: string[]): Promise<Result> =>
    new Promise((done) => {
      const enter = ['-t', String(keeper.pid), '-U', '-n', '--preserve-credentials', command, ...args];
      execFile('nsenter', enter, { env }, (error, out, err) => {
        done({ code: error === null ? 0 : Number(error.code), text: out + err });
      });
    });
  /**
   * Runs a command in the namespace. In rare cases Wine fails to start a program that exists. Nothing has run then, so
   * the command is retried once.
   */
  const inside = async (command: string, ...args: string[]): Promise<Result> => {
    const result = await runInside(command, args);
    return result.code === NOT_STARTED ? runInside(command, args) : result;
  };
  const headersOf = async (port: number): Promise<string> =>
    (await inside('curl', '-s', `http://127.0.0.1:${port}/headers?from=0`)).text;
  const areConnected = (): Promise<unknown> =>
    waitFor(
      'three nodes are connected',
      async () => (await inside('curl', '-s', 'http://127.0.0.1:8093/status')).text.includes('"connected":2'),
      START_MS,
    );

  it('runs a cluster, which other commands control, with files that Notepad saved', async () => {
    const [one, two] = ['Erste Übung', 'Zweite Übung'].map((name) => join(home, name));
    for (const folder of [one!, two!]) {
      mkdirSync(join(folder, 'config'), { recursive: true });
      const [tarball] = execFileSync('sh', ['-c', 'ls release/*.tgz'], { encoding: 'utf8' }).trim().split('\n');
      writeFileSync(join(folder, 'package.json'), '{}');
      execFileSync('npm', ['install', '--no-audit', '--ignore-scripts', resolve(tarball!)], { cwd: folder });
    }
    for (const n of [1, 2, 3]) {
      const lines = [
        '[node]',
        `node_id = "node-${n}"\r\nhttp_port = ${8090 + n}\r\np2p_port = ${9090 + n}`,
        // Wine maps the drive Z: to the root of the file system.
        `data_dir = 'Z:${join(home, 'Daten', `node${n}`).replaceAll('/', '\\')}'`,
        `[network]\r\nbootstrap_nodes = ["127.0.0.1:9091", "127.0.0.1:9092"]\r\n`,
      ];
      for (const folder of [one!, two!])
        writeFileSync(join(folder, `config/node${n}.toml`), `\uFEFF${lines.join('\r\n')}`);
    }
    const minichain = (...args: string[]): Promise<Result> => inside(RUNNER, two!, ...args);
    const cluster = inside(RUNNER, one!, 'cluster');
    await areConnected();

    const ended = expect.stringMatching(/node-3 +ended/);
    expect(await minichain('cluster', 'stop', 'node-3')).toEqual({ code: 0, text: ended });
    const running = expect.stringMatching(/node-3 +running/);
    expect(await minichain('cluster', 'start', 'node-3')).toEqual({ code: 0, text: running });
    await areConnected();
    const refused = expect.stringContaining('Windows cannot pause a process');
    expect(await minichain('lab', 'pause', 'node-3')).toEqual({ code: 1, text: refused });

    writeFileSync(join(two!, 'Mein Vertrag.txt'), 'eins\r\n');
    // A slow node may have mined the entry too. Two more blocks break that tie.
    expect(await minichain('stamp', 'Mein Vertrag.txt', '--wait', '3', '--mine')).toMatchObject({ code: 0 });
    await waitFor('node 3 has the blocks of node 1', async () => (await headersOf(8093)) === (await headersOf(8091)));
    const proof = ['Mein Vertrag.txt.minichain.ots', '--headers', 'http://127.0.0.1:8093'];
    expect((await minichain('verify', ...proof)).text).toContain('The proof is valid');
    const backup = ['backup', 'a.backup', '--config', 'config/node1.toml'];
    expect(await minichain(...backup)).toMatchObject({ code: 0 });
    expect(await minichain(...backup, '--force')).toMatchObject({ code: 0 });
    await inside(RUNNER, '--end');
    await cluster;
  });

  it('opens "Learn" with a double click, and "Class" then explains why it cannot start', async () => {
    const folder = join(home, 'Meine Klasse #1');
    const [zip] = execFileSync('sh', ['-c', 'ls release/*.zip'], { encoding: 'utf8' }).trim().split('\n');
    execFileSync('python3', ['-m', 'zipfile', '-e', zip!, folder]);
    const doubleClick = (file: string): Promise<Result> => {
      const launcherFolder = join(home, file);
      mkdirSync(join(launcherFolder, 'node_modules/minichain/scripts'), { recursive: true });
      writeFileSync(join(launcherFolder, 'node_modules/minichain/scripts/minichain.mjs'), DOUBLE_CLICK);
      return inside(RUNNER, launcherFolder, `Z:${join(folder, file).replaceAll('/', '\\')}`);
    };
    const learn = doubleClick('Learn.cmd');
    await areConnected();
    const url = await waitFor('the browser has the page', () => readFileSync(opened, 'utf8').trim() || undefined);
    expect(url).toBe('http://127.0.0.1:8091/?learn');
    expect((await inside('curl', '-s', url)).text).toContain('<!doctype html>');
    // The nodes must listen on loopback only, or the firewall would prompt for an administrator.
    const listening = (await inside('cat', '/proc/net/tcp', '/proc/net/tcp6')).text.match(/\S+(?= \S+ 0A )/g);
    expect(listening).toHaveLength(6);
    for (const address of listening!) expect(address).toMatch(/^0100007F:/);

    const text = expect.stringMatching(/Press any key[^]*close the Learn window/);
    expect(await doubleClick('Class.cmd')).toEqual({ code: 1, text });
    await inside(RUNNER, '--end');
    await learn;
  });
});
