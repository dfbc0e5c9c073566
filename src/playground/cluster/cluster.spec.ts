import { setImmediate } from 'node:timers/promises';
import { expect, it, vi } from 'vitest';
import type { Terminal } from '../../cli/kit/output/terminal.js';
import type { ChildEnd } from './processes/child-node.js';
import { Cluster, type Containers } from './cluster.js';
import { planCluster } from './plan/plan-cluster.js';

/** Starts a cluster of one container, whose node ends only at `end`. */
function start() {
  const { promise: ended, resolve } = Promise.withResolvers<ChildEnd>();
  const kill = vi.fn<(signal: NodeJS.Signals) => void>();
  const check = vi.fn<Containers['check']>();
  const write = vi.fn<(text: string) => void>();
  const containers: Containers = {
    recordedChain: undefined,
    record: () => undefined,
    check,
    start: () => ({ ended, kill, onMessage: () => undefined, send: () => true }),
  };
  const nodes = planCluster({ nodes: 1, configDir: undefined, dataDir: undefined, env: {} });
  const terminal = { stdout: { write }, stderr: { write }, env: {} } as unknown as Terminal;
  const cluster = new Cluster({ nodes, containers, launcher: '', stopTimeoutMs: 1, startCommand: () => '' }, terminal);
  cluster.startAll();
  return { cluster, kill, check, write, end: () => resolve({ code: 0, signal: null }) };
}

it('outlasts a moment at which no container runs its node, as in a change of chain', async () => {
  const { cluster, end } = start();
  const ending = cluster.hold(() => cluster.endAll());
  end();
  await ending;
  expect(await Promise.race([cluster.allEnded, setImmediate('alive')])).toBe('alive');
});

it('says that it waits for a paused container, and does not kill its node', async () => {
  const { cluster, kill, check, write, end } = start();
  check.mockImplementation(() => {
    throw new Error('its container is paused');
  });
  const ending = cluster.endAll();
  await expect.poll(() => write.mock.lastCall).toEqual(['node-1 cannot stop, because its container is paused\n']);
  end();
  await ending;
  expect(kill).not.toHaveBeenCalledWith('SIGKILL');
});
