import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync, statSync, statfsSync, utimesSync, writeFileSync } from 'node:fs';
import { constants } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { hashOfLine } from '../../src/log/common/records/private-record.js';
import { run } from '../support/cli-rig.js';
import { LAUNCHER, MINICHAIN, shellCommand } from '../support/launcher.js';
import { linux, needOf } from '../support/programs.js';
import { mounts, smallDisk } from '../support/small-disk.js';
import { blanked, storedLine, storedName } from '../support/stored-lines.js';
import { temporaryDirectory } from '../support/temp-dir.js';

const compiler = linux.isMissing ? linux : needOf('cc');
const [first, kept, last] = [storedLine(`Ada ${'secret '.repeat(99)}`), storedLine('Bob'), storedLine('Ada')];
const STORED = `${first}\n${kept}\n${last}\n`;
const ERASED = `${blanked(first)}\n${kept}\n${blanked(last)}\n`;

function store(folder = temporaryDirectory()) {
  const file = join(folder, storedName());
  writeFileSync(file, STORED);
  return { file, read: () => readFileSync(file, 'utf8') };
}
const erase = (file: string) => ['erase', '--private', file, '--containing', 'Ada', '--yes'];

it('reports and finishes a killed erasure, although a line no longer matches', async () => {
  const { file, read } = store();
  const killed = spawnSync(process.execPath, ['--import=./test/crash/dies-in-overwrite.mjs', LAUNCHER, ...erase(file)]);
  expect([killed.signal, String(killed.stdout)]).toEqual(['SIGKILL', `${hashOfLine(first)}\n${hashOfLine(last)}\n`]);
  const next = ['erase', '--private', file, '--key', 'another'];
  expect((await run(next)).err).toContain('Would finish an interrupted erasure of 2 records.');
  expect(read()).toMatch(/^ {300}.*secret/);
  expect((await run([...next, '--yes'])).err).toContain('Finished an interrupted erasure of 2 records.');
  expect(read()).toBe(ERASED);
});

it.skipIf(compiler.isMissing)(
  `stops at a failed sync, and later writes blank lines again${compiler.note}`,
  async () => {
    const { file, read } = store();
    const tools = temporaryDirectory();
    execFileSync('cc', ['-shared', '-fPIC', '-o', join(tools, 'disk.so'), 'test/support/failing-disk.c']);
    const env = { LD_LIBRARY_PATH: tools, LD_PRELOAD: 'disk.so', FAILING_DISK: join(tools, 'plan') };
    writeFileSync(env.FAILING_DISK, `.jsonl ${constants.errno.EIO} main`);
    const { status, stderr } = spawnSync(process.execPath, [LAUNCHER, ...erase(file)], { env });
    expect([status, String(stderr)]).toEqual([1, expect.stringContaining('The erasure is incomplete')]);
    expect(read()).toBe(` ${first.slice(1)}\n${kept}\n ${last.slice(1)}\n`);
    await run(erase(file));
    expect(read()).toBe(ERASED);
    utimesSync(file, 0, 0);
    await run(erase(file));
    expect(statSync(file).mtimeMs).not.toBe(0);
  },
);

it.skipIf(mounts.isMissing)(`erases on a full disk, unless it cannot save the hashes${mounts.note}`, async () => {
  const folder = temporaryDirectory();
  const disk = await smallDisk(folder, '64k');
  const { read } = store(disk.path);
  const { bavail, bsize } = statfsSync(disk.path);
  writeFileSync(join(disk.path, 'filler'), Buffer.alloc(bavail * bsize));
  const command = `${shellCommand(...disk.prefix)} ${MINICHAIN} ${shellCommand(...erase(folder))}`;
  const saving = `${command} > ${shellCommand(join(disk.path, 'hashes'))}`;
  expect([spawnSync('sh', ['-c', saving]).status, read()]).toEqual([1, STORED]);
  expect([spawnSync('sh', ['-c', command]).status, read()]).toEqual([0, ERASED]);
});
