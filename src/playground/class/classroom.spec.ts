import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { machineWith } from '../../../test/support/machine.js';
import { removableDirectory } from '../../../test/support/removable-directory.js';
import { planCluster } from '../cluster/plan/plan-cluster.js';
import type { Terminal } from '../../cli/kit/output/terminal.js';
import { chooseHost } from './choose-host.js';
import { ClassData } from './class-data.js';
import { Classroom } from './classroom.js';

let directory: ReturnType<typeof removableDirectory>;
let said: string;

beforeEach(() => {
  directory = removableDirectory();
  said = '';
});
afterEach(() => directory.remove());

/** @param lines the lines that the user types, or undefined for a non-interactive terminal. */
function terminal(lines?: readonly string[]): Terminal {
  const isTTY = lines !== undefined;
  const stdin = Object.assign(new PassThrough(), { isTTY });
  if (isTTY) stdin.end(lines.map((line) => `${line}\n`).join(''));
  const output = { write: (text: string | Uint8Array) => (said += String(text)), isTTY, columns: 80 };
  return { env: { NO_COLOR: '1' }, stdin, stdout: output, stderr: output };
}

describe('chooseHost', () => {
  const hosts = machineWith({ wlan0: ['192.168.1.20'], eth0: ['10.0.0.7'] });

  it('returns the only address without asking', async () => {
    expect(await chooseHost(terminal(), machineWith({ eth0: ['fd00::5', '10.0.0.7'] }))).toBe('10.0.0.7');
  });

  it('returns an IPv6 address if the machine has no other', async () => {
    expect(await chooseHost(terminal(), machineWith({ wlan0: ['fd00::5', 'fd00::6'] }))).toBe('fd00::5');
  });

  it.each([
    ['the chosen address', ['2'], '10.0.0.7'],
    ['the first address on Enter', [''], '192.168.1.20'],
  ])('returns %s if there are several', async (_name, lines, host) => {
    expect(await chooseHost(terminal(lines), hosts)).toBe(host);
    expect(said).toContain('  2  10.0.0.7 (eth0)\n');
  });

  it('fails if there are several addresses and no terminal, or no address at all', async () => {
    await expect(chooseHost(terminal(), hosts)).rejects.toThrow(/--class-host: 192\.168\.1\.20 \(wlan0\), 10/);
    await expect(chooseHost(terminal(), machineWith({}))).rejects.toThrow('this machine is not connected to a network');
  });
});

describe('ClassData', () => {
  it('rejects a directory that contains other data', () => {
    writeFileSync(join(directory.path, 'node.db'), '');
    expect(() => ClassData.open(directory.path)).toThrow('contains something other than a class');
    expect(readdirSync(directory.path)).toEqual(['node.db']);
  });

  it('tolerates operating system files and is removed if unused', () => {
    writeFileSync(join(directory.path, '.DS_Store'), '');
    expect(ClassData.open(directory.path).removeUnused()).toBe(true);
    expect(readdirSync(directory.path)).toEqual(['.DS_Store']);
  });

  it('gives each class its own network name and restores it on reopening', () => {
    const [one, other] = ['one', 'other'].map((name) => ClassData.open(join(directory.path, name)));
    expect(one!.network).toMatch(/^class-\d{4}-\d\d-\d\d-\w{6}$/);
    expect(other!.network).not.toBe(one!.network);
    expect(ClassData.open(one!.directory).network).toBe(one!.network);
  });

  it('keeps its room code, so that the link and QR code of an earlier class stay valid', () => {
    const { code, directory: path } = ClassData.open(join(directory.path, 'one'));
    expect(code).toMatch(/^\w{4}$/);
    expect(ClassData.open(path).code).toBe(code);
  });
});

describe('at the end of a class', () => {
  async function played(tty: Terminal, fresh = false): Promise<Classroom> {
    const dataDir = join(directory.path, 'class');
    const classroom = await Classroom.prepare({ classHost: '192.168.1.20', classPort: 8080, dataDir, fresh }, tty);
    const env = { ...classroom.env, MINICHAIN_LAB_ENABLED: 'true' };
    const [first] = classroom.open(planCluster({ nodes: 3, configDir: undefined, dataDir, env }));
    expect(first!.config).toMatchObject({
      class: { host: '192.168.1.20', port: 8080 },
      node: { httpHost: '127.0.0.1', p2pHost: '127.0.0.1' },
    });
    for (const name of ['node1', 'node2', 'certs']) mkdirSync(join(dataDir, name));
    return classroom;
  }

  it.each<[string, string[] | undefined, 'keep' | 'delete' | undefined, boolean, boolean]>([
    ['is kept after Enter', [''], undefined, false, true],
    ['is kept after any input other than "delete"', ['yes'], undefined, false, true],
    ['is deleted after "delete"', ['delete'], undefined, false, false],
    ['is kept without an interactive terminal', undefined, undefined, false, true],
    ['is deleted with --fresh', undefined, undefined, true, false],
    ['is deleted if the page requests it', [''], 'delete', false, false],
    ['is kept if the page requests it', ['delete'], 'keep', false, true],
    ['is kept if the page requests it, even with --fresh', undefined, 'keep', true, true],
  ])('the chain %s', async (_name, lines, chain, fresh, stays) => {
    const classroom = await played(terminal(lines), fresh);
    expect(await classroom.end(chain)).toBe(stays ? 'keep' : 'delete');
    expect(existsSync(classroom.directory)).toBe(stays);
    expect(said).toContain(stays ? `cluster --class --data-dir ${classroom.directory}` : 'is deleted');
  });

  it('unrelated files in the directory are kept', async () => {
    const classroom = await played(terminal(['delete']));
    writeFileSync(join(classroom.directory, 'notes.txt'), 'mine');
    await classroom.end(undefined);
    expect(readdirSync(classroom.directory)).toEqual(['notes.txt']);
    expect(said).toContain('deleted, except for other files in');
  });

  it('no data is left if the cluster cannot start, but the chain is kept if it fails later', async () => {
    const dataDir = join(directory.path, 'unused');
    const options = { classHost: '192.168.1.20', classPort: 8080 };
    await (await Classroom.prepare({ ...options, dataDir }, terminal([]))).abort();
    expect(existsSync(dataDir)).toBe(false);
    const classroom = await played(terminal(['delete']));
    await classroom.abort();
    expect(existsSync(join(classroom.directory, 'node1'))).toBe(true);
    expect(said).toContain(`stays in ${classroom.directory}`);
  });

  it('the remedy for a lost address reopens the same chain at the new one', async () => {
    const { room, directory: path } = await played(terminal([]));
    expect(room.host).toBe('192.168.1.20');
    expect(room.moveTo('172.20.10.2')).toContain(`--data-dir ${path} --class-host 172.20.10.2 --class-port 8080`);
  });

  it('the invitation fits 80 columns', async () => {
    const { invitation } = await played(terminal([]));
    expect(invitation).toMatch(/http:\/\/192\.168\.1\.20:8080\/\?r=\w{4}\n/);
    expect(Math.max(...invitation.split('\n').map((line) => line.length))).toBeLessThanOrEqual(80);
    for (const word of ['Mobile data', 'Login page', 'Firewall', 'client isolation'])
      expect(invitation).toContain(word);
  });
});
