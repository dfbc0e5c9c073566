import { afterAll, beforeAll, expect, it } from 'vitest';
import type { LabView, Peers, Status } from '../../src/client/answers.js';
import { partsOf } from '../../src/common/text/parts.js';
import { ClusterProcess } from '../support/cluster-process.js';
import { removableDirectory } from '../support/removable-directory.js';
import { waitFor } from '../support/wait.js';

const START_MS = 90_000;
const NUMBERS = [1, 2, 3, 4, 5, 6, 7, 8, 9];

const directory = removableDirectory();
let cluster: ClusterProcess;

beforeAll(async () => {
  cluster = await ClusterProcess.start(directory.path, { mayGrow: true });
});

afterAll(async () => {
  await cluster.stop();
  directory.remove();
});

const peersOf = async (n: number) => (await cluster.get<Peers>(n, '/peers')).peers.filter((peer) => peer.connected);

async function isConnected(): Promise<boolean> {
  const peers = await Promise.all(NUMBERS.map(peersOf));
  const isLinked = (one: string, other: string): boolean =>
    peers[Number(one) - 1]!.some(({ id }) => id === `node-${other}`);
  return peers.every(({ length }) => length >= 2) && partsOf(NUMBERS.map(String), isLinked).length === 1;
}

it('refuses a limit that is not a positive number, and stays on its chain', async () => {
  const response = await cluster.post(1, '/lab/new-chain', { outbound: 0 });
  expect([response.status, await response.text()]).toEqual([400, expect.stringContaining('outbound')]);
  expect((await cluster.lab(1)).chains).toHaveLength(1);
});

it('runs a new chain on a sparse network without a hub, and returns to the full mesh', async () => {
  const ownTip = await cluster.mine(1, 2);
  await cluster.agree(ownTip, 1, 2, 3);
  await cluster.post(1, '/lab/new-chain', { outbound: 2 });
  await cluster.onChain(({ outbound }) => outbound === 2);

  const { added } = (await (await cluster.post(1, '/lab/add', { count: 6 })).json()) as LabView;
  expect(added!.map(({ via }) => via)).toEqual(['node-3', 'node-4', 'node-5', 'node-6', 'node-7', 'node-8']);
  await waitFor('all nodes are connected', isConnected, START_MS);
  await cluster.agree(await cluster.mine(9, 1), ...NUMBERS);
  // A bootstrap node or rotation may add a third session. A full mesh would need four for each node.
  for (const n of NUMBERS) {
    const opened = (await peersOf(n)).filter(({ direction }) => direction === 'outbound');
    expect(opened.length).toBeLessThanOrEqual(3);
  }

  expect(await cluster.command(1, 'lab', 'chain', 'minichain')).toMatchObject({ code: 0 });
  expect((await cluster.lab(1)).cluster).toMatchObject({ nodes: { length: 3 }, canAdd: true });
  expect((await cluster.get<Status>(1, '/status')).tip).toBe(ownTip);
  for (const n of [1, 2, 3]) await cluster.connected(n, 2);
});
