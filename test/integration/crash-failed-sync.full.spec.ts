import { execFileSync } from 'node:child_process';
import { copyFileSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { constants } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import Sqlite from 'better-sqlite3';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { memberFolder, writeMembers } from '../support/members.js';
import type { NodeProcess } from '../support/node-process.js';
import { useNodeProcesses } from '../support/node-processes.js';
import { linux, needOf } from '../support/programs.js';
import { removableDirectory } from '../support/removable-directory.js';
import { waitFor } from '../support/wait.js';

const compiler = linux.isMissing ? linux : needOf('cc');
const SOURCE = fileURLToPath(new URL('../support/failing-disk.c', import.meta.url));

describe.skipIf(compiler.isMissing)(`a failed sync${compiler.note}`, () => {
  const nodes = useNodeProcesses({ BLOCKCHAIN_DIFFICULTY: '1' });
  let build: ReturnType<typeof removableDirectory>;
  beforeAll(() => {
    build = removableDirectory();
    execFileSync('cc', ['-shared', '-fPIC', '-o', join(build.path, 'disk.so'), SOURCE]);
  });
  afterAll(() => build.remove());

  const inFolder = (name: string): string => join(nodes.path, 'keys', 'acme', name);

  function failNextSync(suffix: string, code: 'EIO' | 'ENOSPC' | 'EDQUOT' = 'EIO', thread = 'main'): void {
    writeFileSync(join(nodes.path, 'plan'), `${suffix} ${constants.errno[code]} ${thread}`);
  }

  async function start(settings: Record<string, string>): Promise<NodeProcess> {
    // LD_PRELOAD cannot name a path with a space, so the loader searches for the library.
    const env = [`LD_LIBRARY_PATH=${build.path}`, 'LD_PRELOAD=disk.so', `FAILING_DISK=${join(nodes.path, 'plan')}`];
    return (await nodes.create('acme', settings, ['env', ...env])).spawn().ready();
  }

  async function startMember(): Promise<NodeProcess> {
    const node = await start({
      NETWORK_NAME: 'members',
      MEMBERS_LIST: writeMembers(nodes.path, ['acme']),
      MEMBERS_FOLDER: memberFolder(join(nodes.path, 'keys'), 'acme'),
    });
    await node.says('Version 1 of the member list is in force');
    return node;
  }

  async function postFinal(node: NodeProcess, data: string): Promise<string> {
    return (await node.post<{ id: string }>('/blocks?wait=final', { data })).id;
  }

  async function expectStop(node: NodeProcess): Promise<void> {
    expect(await waitFor('the node exits', () => node.exit ?? undefined)).toBe(1);
    expect(node.output).toMatch(
      /Disk failure: cannot sync .*repair the disk or move the data to another, and start the node again/,
    );
  }

  async function expectToSurvivePowerCut(node: NodeProcess, ids: readonly string[]): Promise<void> {
    await node.kill('SIGKILL');
    const file = join(node.dataDir, 'node.db');
    for (const path of [file, `${file}-wal`]) copyFileSync(`${path}.disk`, path);
    await node.spawn().ready();
    for (const id of ids) await expect(node.get(`/transactions/${id}`)).resolves.toBeDefined();
  }

  it.each([
    ['node.db-wal', 'EIO'],
    ['node.db-wal', 'ENOSPC'],
    ['votes.json', 'EDQUOT'],
  ] as const)('of %s with %s stops the node, and entries after the restart survive a power cut', async (file, code) => {
    const node = await startMember();
    const before = await postFinal(node, 'before');
    failNextSync(file, code);
    await expect(postFinal(node, 'during')).rejects.toThrow('fetch failed');
    await expectStop(node);
    expect(statSync(join(node.dataDir, 'node.db-wal')).size).toBeGreaterThan(0);
    await node.spawn().ready();
    await expectToSurvivePowerCut(node, [before, await postFinal(node, 'after')]);
  });

  it('of the database file in the checkpoint worker stops the node, which restarts only once readers have left', async () => {
    const node = await start({ BLOCKCHAIN_AUTO_MINE: 'false' });
    const reader = new Sqlite(join(node.dataDir, 'node.db'), { readonly: true });
    onTestFinished(() => void reader.close());
    reader.pragma('user_version');
    failNextSync('node.db', 'EIO', 'worker');
    const first = await node.submit('first');
    const data = Array.from({ length: 50 }, (_, index) => `${index} ${'x'.repeat(15_000)}`);
    await waitFor('the WAL is long enough for a checkpoint', async () => {
      await node.post('/blocks', { data }).catch(() => {});
      return node.exit !== null;
    });
    await expectStop(node);
    await expect(node.spawn().ready()).rejects.toThrow('after an unclean stop, the node needs the database to itself');
    reader.close();
    await node.spawn().ready();
    await expectToSurvivePowerCut(node, [first, await node.submit('after')]);
  });

  it('during shutdown gives exit code 1, and during the next start prevents that start', async () => {
    const node = await start({});
    const id = await node.submit('kept');
    failNextSync('node.db');
    await node.kill('SIGTERM');
    await expectStop(node);
    failNextSync('node.db');
    await expect(node.spawn().ready()).rejects.toThrow('cannot be used: disk I/O error');
    await expectToSurvivePowerCut(await node.spawn().ready(), [id]);
  });

  it.each(['versions.json.new', 'keys/acme'])(
    'of %s stops a node that replaces its lost versions.json',
    async (path) => {
      const node = await startMember();
      const versions = readFileSync(inFolder('versions.json'), 'utf8');
      failNextSync(path);
      rmSync(inFolder('versions.json'));
      await expectStop(node);
      await node.spawn().ready();
      expect(readFileSync(inFolder('versions.json'), 'utf8')).toBe(versions);
    },
  );
});
