import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { LabView } from '../../src/client/answers.js';
import { urlOf } from '../../src/node/base/config/local-url.js';
import { LAUNCHER } from '../../src/playground/cluster/processes/child-node.js';
import { openLab } from '../../src/playground/cluster/cluster-lab.js';
import { Cluster } from '../../src/playground/cluster/cluster.js';
import { planCluster, withLab } from '../../src/playground/cluster/plan/plan-cluster.js';
import { whyNotUp } from '../../src/playground/cluster/processes/until-up.js';
import { freePort } from '../support/free-port.js';
import { removableDirectory } from '../support/removable-directory.js';
import { VirtualClock } from '../../src/playground/simulation/virtual-clock.js';
import { waitFor } from '../support/wait.js';

/** Time after which an unrenewed lease has certainly expired. */
const GONE_MS = 25_000;
const RENEWED_MS = 5_000;

const directory = removableDirectory();
/** Only the cluster's leases run on this clock. The nodes are real processes. */
const clock = new VirtualClock();
let cluster: Cluster;

beforeAll(async () => {
  for (const n of [1, 2, 3]) {
    const toml = `[node]\nnode_id = "node-${n}"\nhttp_port = ${await freePort()}\np2p_port = ${await freePort()}\n`;
    writeFileSync(join(directory.path, `node${n}.toml`), toml);
  }
  const dataDir = join(directory.path, 'data');
  const nodes = withLab(planCluster({ nodes: 3, configDir: directory.path, dataDir, env: {} }));
  const output = { write: () => true };
  cluster = new Cluster(
    { nodes, launcher: LAUNCHER, startCommand: () => 'start' },
    { env: {}, stdin: Readable.from([]), stdout: output, stderr: output },
  );
  openLab(cluster, clock);
  cluster.startAll();
  await whyNotUp(cluster, ['node-1', 'node-2', 'node-3']);
});

afterAll(async () => {
  await cluster.stopAll();
  directory.remove();
});

const labUrl = (n: number): string => `${urlOf(cluster.plans[n - 1]!.config)}/lab`;
const labOf = (n: number): Promise<LabView> =>
  waitFor(`node-${n} responds`, async () => (await (await fetch(labUrl(n))).json()) as LabView);
const states = (): string[] => cluster.list().map(({ state }) => state);

async function post(n: number, path: string, body: object = {}): Promise<void> {
  const init = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) };
  expect((await fetch(`${labUrl(n)}/${path}`, init)).status).toBe(200);
}

async function passRenewing(n: number, lease: string): Promise<void> {
  for (let passed = 0; passed < GONE_MS; passed += RENEWED_MS) {
    await post(n, `leases/${lease}`);
    await clock.advance(RENEWED_MS);
  }
}

it('the end of a lease starts only the nodes that it killed, even if the node that was asked is dead', async () => {
  await post(2, 'nodes/node-1/kill', { lease: 'a' });
  await post(3, 'nodes/node-2/kill');
  await passRenewing(3, 'a');
  expect(states()).toEqual(['ended', 'ended', 'running']);
  await clock.advance(GONE_MS);
  await labOf(1);
  expect(states()).toEqual(['running', 'ended', 'running']);
  await post(3, 'reset');
});

it("a node replays no change whose lease has ended while it was down, and keeps another lease's", async () => {
  await post(2, 'mining', { mode: 'off', hashRate: 5, lease: 'a' });
  await post(2, 'mining', { hashRate: 6, lease: 'b' });
  await post(3, 'mining', { mode: 'off', lease: 'a' });
  await post(1, 'nodes/node-2/kill');
  await passRenewing(1, 'b');
  await post(1, 'nodes/node-2/start');
  expect((await labOf(2)).mining).toMatchObject({ mode: 'entries', hashRate: 6 });
  expect((await labOf(3)).mining).toMatchObject({ mode: 'entries' });
});

it('a change of chain starts the nodes that a lease has killed', async () => {
  await post(1, 'nodes/node-1/kill', { lease: 'a' });
  await waitFor('node-1 has ended', () => states()[0] === 'ended');
  await post(2, 'new-chain');
  await waitFor('node-1 runs on the new chain', async () =>
    (await labOf(1)).chains?.some(({ isCurrent, isFirst, isStarting }) => isCurrent && !isFirst && !isStarting),
  );
});
