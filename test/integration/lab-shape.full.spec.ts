import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Peers } from '../../src/client/answers.js';
import { ClusterProcess } from '../support/cluster-process.js';
import { removableDirectory } from '../support/removable-directory.js';
import { waitFor } from '../support/wait.js';

const POLL = { timeout: 60_000, interval: 100 };

const directory = removableDirectory();
let cluster: ClusterProcess;

beforeAll(async () => {
  // With one session per node, the shapes need more than the nodes would open by themselves.
  const options = ['--nodes', '4', '--outbound', '1', '--data-dir', directory.path];
  cluster = await ClusterProcess.start(directory.path, { mayGrow: true, options, until: /nodes connected/ });
});

afterAll(async () => {
  await cluster.stop();
  directory.remove();
});

const lab = (line: string) => cluster.command(2, 'lab', ...line.split(' '));
const peersOf = async (n: number) => (await cluster.get<Peers>(n, '/peers')).peers.filter((peer) => peer.connected);
const peerIdsOf = async (n: number) => (await peersOf(n)).map(({ id }) => id);

/** Waits for exactly these links, such as "12 23", as both of their ends report them. */
async function linked(wanted: string): Promise<void> {
  const links = async (): Promise<string[]> => {
    const { nodes } = (await cluster.lab(2)).cluster!;
    const running = nodes.flatMap(({ state }, i) => (state === 'running' ? i + 1 : []));
    const ends = running.map(async (n) => (await peersOf(n)).map(({ id }) => [String(n), id!.slice(-1)].toSorted()));
    return (await Promise.all(ends))
      .flat()
      .map((link) => link.join(''))
      .toSorted();
  };
  await expect.poll(links, POLL).toEqual((wanted.match(/\d\d/g) ?? []).flatMap((link) => [link, link]));
}

describe('a shape', () => {
  it('allows exactly its links, and carries a block across them', async () => {
    expect(await lab('shape line')).toEqual({ code: 0, text: 'The network is a line from node-1 to node-4\n' });
    await linked('12 23 34');
    await cluster.agree(await cluster.mine(1, 1), 4);
    await cluster.post(3, '/lab/shape', { name: 'ring' });
    await linked('12 14 23 34');
  });

  it('holds through a cut, a partition, a heal and a restart', async () => {
    await cluster.post(2, '/lab/links/node-3', { cut: true });
    await cluster.post(2, '/lab/partition', { groups: [['node-1']] });
    await linked('34');
    expect((await lab('heal')).text).toContain('Not ended: The network is a ring');
    await linked('12 14 23 34');
    await cluster.post(2, '/lab/nodes/node-3/kill');
    await linked('12 14');
    await cluster.post(2, '/lab/nodes/node-3/start');
    await linked('12 14 23 34');
    expect((await cluster.lab(3)).shape).toEqual({ name: 'ring', delayMs: 0 });
  });

  it('makes room for an added node', async () => {
    expect((await lab('add --via node-2')).text).toContain('joins through node-4 or node-1, not node-2');
    expect((await cluster.post(2, '/lab/add')).status).toBe(200);
    await linked('12 15 23 34 45');
    expect((await cluster.get<Peers>(5, '/peers')).peers.length).toBeLessThanOrEqual(4);
    expect(cluster.output).toContain("the lab's shape has no such link");
  });

  it('delays every link', async () => {
    await lab('shape star --delay 150');
    await linked('12 13 14 15');
    expect((await lab('status')).text).toContain('a star around node-1, with a delay of 150 ms on every link');
    const isDelayed = async (): Promise<boolean> => (await peersOf(1)).every(({ latencyMs }) => latencyMs! >= 290);
    await waitFor('each round trip takes two delays', isDelayed, POLL.timeout);
  });

  it('ends with a reset, after which the nodes choose their peers again', async () => {
    expect((await lab('reset')).text).toContain('Ended: The network is a star');
    expect((await cluster.lab(5)).shape).toBeUndefined();
    await expect.poll(() => peerIdsOf(5), POLL).toContain('node-4');
    await expect.poll(() => cluster.output, POLL).toContain('choosing peers again');
  });

  it('ends with the chain', async () => {
    await cluster.post(2, '/lab/shape', { name: 'star' });
    await cluster.post(2, '/lab/new-chain', {});
    await waitFor('the chain has changed', () => cluster.output.includes('All nodes are on the chain'), POLL.timeout);
    expect((await cluster.lab(2)).shape).toBeUndefined();
    await expect.poll(() => peerIdsOf(4), POLL).toContain('node-3');
  });
});
