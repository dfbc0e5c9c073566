import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { removableDirectory } from '../../../../test/support/removable-directory.js';
import type { Terminal } from '../../../cli/kit/output/terminal.js';
import type { ChildEnd } from '../processes/child-node.js';
import { ClusterRefusal } from '../cluster-refusal.js';
import { Cluster, type Containers } from '../cluster.js';
import { systemClock } from '../../../node/base/common/time/clock.js';
import { ClusterLab } from '../cluster-lab.js';
import { openControl } from '../control-socket.js';
import { planCluster } from '../plan/plan-cluster.js';
import { wakeNodes } from './wake-nodes.js';

const terminal = { stdout: { write: () => {} }, stderr: { write: () => {} }, env: {} } as unknown as Terminal;

function socketPath(): string {
  const directory = removableDirectory();
  onTestFinished(() => directory.remove());
  return join(directory.path, 'cluster.sock');
}

/** Opens a lab whose three nodes are down, and crash at each start. Only the containers of `present` run. */
async function openLab(present: readonly string[]): Promise<{ cluster: Cluster; path: string }> {
  const crash: ChildEnd = { code: 7, signal: null };
  const containers: Containers = {
    recordedChain: undefined,
    record: () => undefined,
    check: (nodeId) => {
      if (!present.includes(nodeId)) throw new ClusterRefusal('container-down', `${nodeId} has no container`);
    },
    start: () => ({ ended: Promise.resolve(crash), kill: () => {}, onMessage: () => {}, send: () => true }),
  };
  const nodes = planCluster({ nodes: 3, configDir: undefined, dataDir: undefined, env: {} });
  const cluster = new Cluster({ nodes, containers, launcher: '', startCommand: () => '' }, terminal);
  const path = socketPath();
  onTestFinished(await openControl(path, cluster, new ClusterLab(cluster, systemClock)));
  return { cluster, path };
}

describe.skipIf(process.platform === 'win32')('wakeNodes', () => {
  it('names each node that does not come back, and why', async () => {
    const { path } = await openLab(['node-1', 'node-3']);
    const waking = wakeNodes(path, terminal);
    await expect(waking).rejects.toThrow('node-1 has ended (exit code 7): see `docker compose logs node1`');
    await expect(waking).rejects.toThrow('node-3 has ended (exit code 7): see `docker compose logs node3`');
  });

  it('leaves stopped containers to Compose', async () => {
    const { path } = await openLab([]);
    await expect(wakeNodes(path, terminal)).resolves.toBeUndefined();
  });

  it('waits for the end of a change of chain', async () => {
    const { cluster, path } = await openLab([]);
    const isHeld = vi.spyOn(cluster, 'isHeld', 'get');
    const change = cluster.hold(() => vi.waitUntil(() => isHeld.mock.calls.length > 1, 60_000));
    await expect(wakeNodes(path, terminal)).resolves.toBeUndefined();
    await change;
  });

  it('succeeds before the first lab, and if nothing listens at the path', async () => {
    const path = socketPath();
    await expect(wakeNodes(path, terminal)).resolves.toBeUndefined();
    writeFileSync(path, '');
    await expect(wakeNodes(path, terminal)).resolves.toBeUndefined();
  });

  it('succeeds if the lab ends before it responds', async () => {
    const path = socketPath();
    const server = createServer((socket) =>
      socket.once('data', () => {
        server.close();
        socket.end();
      }),
    );
    await once(server.listen(path), 'listening');
    await expect(wakeNodes(path, terminal)).resolves.toBeUndefined();
  });
});
