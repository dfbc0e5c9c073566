import { spawn, type ChildProcess } from 'node:child_process';
import { existsSync, readFileSync, readlinkSync, readdirSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { freePort } from '../support/free-port.js';
import { MINICHAIN, LAUNCHER } from '../support/launcher.js';
import { linux } from '../support/programs.js';
import { removableDirectory } from '../support/removable-directory.js';
import { waitFor } from '../support/wait.js';

/** Covers the ways in which users and their tools start and stop nodes. Needs Linux, to find processes in /proc. */
describe.skipIf(linux.isMissing)(`a node's lifecycle${linux.note}`, () => {
  let directory: ReturnType<typeof removableDirectory>;
  let parent: ChildProcess;
  let url: string;
  let env: Record<string, string>;
  let nodePids: number[];

  beforeEach(async () => {
    directory = removableDirectory();
    nodePids = [];
    await prepareNode('data');
  });
  afterEach(() => {
    for (const pid of nodePids) if (existsSync(`/proc/${pid}`)) process.kill(pid, 'SIGKILL');
    directory.remove();
  });

  /** Chooses the ports and the data directory for the next start(). */
  async function prepareNode(folder: string): Promise<void> {
    const port = await freePort();
    url = `http://127.0.0.1:${port}`;
    env = {
      PATH: process.env['PATH']!,
      HOME: directory.path,
      MINICHAIN_NODE_NODE_ID: 'node-1',
      MINICHAIN_NODE_HTTP_PORT: String(port),
      MINICHAIN_NODE_P2P_PORT: String(await freePort()),
      MINICHAIN_NODE_DATA_DIR: `${directory.path}/${folder}`,
    };
  }

  /** @returns the process id of the node, once it is ready. */
  async function start(command: string, args: readonly string[]): Promise<number> {
    parent = spawn(command, args, { env, stdio: 'ignore' });
    await waitFor('the node is ready', async () => (await fetch(`${url}/health/ready`)).ok, 60_000);
    const pid = pidOfOwner(`${env['MINICHAIN_NODE_DATA_DIR']}/`)!;
    nodePids.push(pid);
    return pid;
  }

  async function kill(signal: NodeJS.Signals): Promise<void> {
    const ended = new Promise((done) => parent.once('exit', done));
    parent.kill(signal);
    await ended;
  }

  async function expectToEndWithNpx(signal: NodeJS.Signals): Promise<void> {
    const pid = await start('npx', ['minichain', 'start']);
    await kill(signal);
    await waitFor('the node has exited', () => !existsSync(`/proc/${pid}`), 20_000);
  }

  it.each(['SIGTERM', 'SIGKILL'] as const)('a node started by npx exits when npx is killed by %s', async (signal) => {
    await expectToEndWithNpx(signal);
  });

  it('a node started by a shell outlives it, even with inherited npm variables', async () => {
    Object.assign(env, { npm_lifecycle_event: 'code', npm_execpath: '/usr/lib/npm-cli.js' });
    const pid = await start('/bin/sh', ['-c', `${MINICHAIN} start & wait`]);
    await kill('SIGKILL');
    await waitFor('the node has a new parent process', () => parentOf(pid) !== parent.pid);
    // A second node exits with its parent, which shows that the first had time to do the same.
    const survivorUrl = url;
    await prepareNode('later');
    await expectToEndWithNpx('SIGKILL');
    expect((await fetch(`${survivorUrl}/health/ready`)).ok).toBe(true);
  });

  it('a node started by nohup survives a hangup', async () => {
    const pid = await start('nohup', [process.execPath, LAUNCHER, 'start']);
    process.kill(pid, 'SIGHUP');
    expect((await fetch(`${url}/blocks`, { method: 'POST', body: '{"data":"still here"}' })).status).toBe(202);
    await kill('SIGTERM');
    expect(parent.exitCode).toBe(0);
  });

  it("a node works if the user's home directory is not writable", async () => {
    env['HOME'] = '/dev/null/nowhere';
    await start(process.execPath, [LAUNCHER, 'start']);
    await kill('SIGTERM');
    expect(parent.exitCode).toBe(0);
  });
});

/** Returns the id of the process that has a file below this path open. */
function pidOfOwner(path: string): number | undefined {
  return readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .map(Number)
    .find((pid) => openFiles(pid).some((file) => file.startsWith(path)));
}

function openFiles(pid: number): string[] {
  try {
    return readdirSync(`/proc/${pid}/fd`).map((fd) => readlinkSync(`/proc/${pid}/fd/${fd}`));
  } catch {
    return [];
  }
}

function parentOf(pid: number): number {
  return Number(/^PPid:\s*(\d+)$/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))![1]);
}
