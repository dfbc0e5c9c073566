import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { NodeProcess, converged } from '../support/node-process.js';
import { needOf } from '../support/programs.js';
import { removableDirectory } from '../support/removable-directory.js';
import { waitFor } from '../support/wait.js';

/** Path of Debian's libfaketime, which depends on the architecture. */
const LIBRARY = ['x86_64', 'aarch64']
  .map((machine) => `/usr/lib/${machine}-linux-gnu/faketime/libfaketimeMT.so.1`)
  .find((file) => existsSync(file));

interface Status {
  readonly uptimeSeconds: number;
  readonly peers: { readonly connected: number };
}

const faketime = needOf('libfaketime');

describe.skipIf(faketime.isMissing)(`a process whose wall clock jumps${faketime.note}`, () => {
  let directory: ReturnType<typeof removableDirectory>;
  let steady: NodeProcess;
  let jumpy: NodeProcess;

  beforeAll(async () => {
    directory = removableDirectory();
    setClock(0);
    const prefix = [
      'env',
      `LD_PRELOAD=${LIBRARY}`,
      `FAKETIME_TIMESTAMP_FILE=${join(directory.path, 'clock')}`,
      'FAKETIME_NO_CACHE=1',
      'FAKETIME_DONT_FAKE_MONOTONIC=1',
    ];
    const settings = { NETWORK_HEARTBEAT_SECONDS: '1' };
    steady = await NodeProcess.create('node-1', join(directory.path, 'node-1'), settings);
    // This node must not mine: its peer would rightly reject a block dated a day ahead, and the two would stay apart.
    const idle = { ...settings, BLOCKCHAIN_AUTO_MINE: 'false' };
    jumpy = await NodeProcess.create('node-2', join(directory.path, 'node-2'), idle, prefix);
    await Promise.all([steady.spawn().ready(), jumpy.spawn([steady]).ready()]);
    await jumpy.connectedTo(steady);
  });
  afterAll(async () => {
    for (const node of [steady, jumpy]) if (node.exit === null) await node.kill('SIGKILL');
    directory.remove();
  });

  const setClock = (aheadSeconds: number): void =>
    writeFileSync(join(directory.path, 'clock'), `${aheadSeconds < 0 ? '' : '+'}${aheadSeconds}\n`);
  const wallMs = async (): Promise<number> => Date.parse((await fetch(`${jumpy.url}/status`)).headers.get('date')!);

  it.each([86_400, -86_400])('by %i s redials a lost peer immediately, and syncs', async (seconds) => {
    await steady.kill('SIGKILL');
    await waitFor(
      'the node notices the lost peer',
      async () => (await jumpy.get<Status>('/status')).peers.connected === 0,
    );
    setClock(seconds);
    await waitFor(
      "the node's clock has jumped",
      async () => Math.abs((await wallMs()) - Date.now() - seconds * 1000) < 5_000,
    );
    await steady.spawn().ready();
    await jumpy.connectedTo(steady);
    await steady.submit(`after a jump by ${seconds} s`);
    const { uptimeSeconds } = await jumpy.get<Status>('/status');
    expect(uptimeSeconds).toBeGreaterThanOrEqual(1);
    // The node is younger than the test's own process, whose clock has not jumped.
    expect(uptimeSeconds).toBeLessThanOrEqual(Math.ceil(process.uptime()));
    await waitFor('the node reports a plausible latency', async () => {
      const { peers } = await jumpy.get<{ peers: { id: string; latencyMs: number | null }[] }>('/peers');
      const latencyMs = peers.find(({ id }) => id === 'node-1')?.latencyMs ?? -1;
      return latencyMs >= 0 && latencyMs < 5_000;
    });
    setClock(0);
    await converged([steady, jumpy]);
  });
});
