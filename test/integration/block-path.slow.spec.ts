import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Peers, RecordedMessages } from '../../src/client/answers.js';
import { neighboursIn } from '../../src/client/lab/lab-shapes.js';
import { pathOf, type BlockPath } from '../../src/playground/messages/block-path.js';
import { ClusterProcess } from '../support/cluster-process.js';
import { removableDirectory } from '../support/removable-directory.js';
import { waitFor } from '../support/wait.js';

const NUMBERS = [1, 2, 3, 4, 5, 6];
const NODE_IDS = NUMBERS.map((n) => `node-${n}`);
const POLL = { timeout: 60_000 };

const directory = removableDirectory();
let cluster: ClusterProcess;

beforeAll(async () => {
  cluster = await ClusterProcess.start(directory.path, { mayGrow: true, options: ['--outbound', '2'] });
  await cluster.post(1, '/lab/add', { count: 3 });
});

afterAll(async () => {
  await cluster.stop();
  directory.remove();
});

const tree = (n: number, line: string) => cluster.command(n, 'lab', 'messages', '--tree', ...line.split(' '));

async function peersOf(n: number): Promise<string[]> {
  const { peers } = await cluster.get<Peers>(n, '/peers');
  return peers.flatMap(({ id, connected }) => (connected ? id! : [])).toSorted();
}

async function shape(name: 'line' | 'ring'): Promise<void> {
  expect((await cluster.post(1, '/lab/shape', { name, delayMs: 20 })).ok).toBe(true);
  const wanted = NODE_IDS.map((nodeId) => neighboursIn(name, NODE_IDS, nodeId)!.toSorted());
  await expect.poll(() => Promise.all(NUMBERS.map(peersOf)), POLL).toEqual(wanted);
}

/** Returns how many messages with blocks each node has sent, and then how many it has received. */
async function counters(): Promise<number[]> {
  const texts = await Promise.all(NUMBERS.map(async (n) => (await fetch(`${cluster.url(n)}/metrics`)).text()));
  return ['sent', 'received'].flatMap((direction) => {
    const series = `minichain_peer_messages_total{type="(?:newBlock|newCompactBlock|blocks)",direction="${direction}"`;
    const pattern = new RegExp(`^${series}.*} (\\d+)$`, 'gm');
    return texts.map((text) => text.matchAll(pattern).reduce((sum, [, value]) => sum + Number(value), 0));
  });
}

/** Mines a block, and returns its path once that agrees with each node's metrics and log. */
async function spread(miner: number): Promise<BlockPath> {
  const before = await counters();
  const hash = await cluster.mine(miner, 1);
  await cluster.agree(hash, ...NUMBERS);
  const { index: height } = await cluster.get<{ index: number }>(miner, `/blocks/${hash}`);
  return waitFor('the path agrees with the nodes', async () => {
    const logs = await Promise.all(NUMBERS.map((n) => cluster.get<RecordedMessages>(n, `/lab/messages?about=${hash}`)));
    const path = pathOf({ height, miner: `node-${miner}` }, logs);
    const counted = (['from', 'to'] as const).flatMap((end) =>
      NODE_IDS.map((nodeId) => path.copies.filter((copy) => copy[end] === nodeId).length),
    );
    expect(counted).toEqual((await counters()).map((value, i) => value - before[i]!));
    expect(path.copies.filter(({ outcome }) => outcome === 'first')).toHaveLength(5);
    expect(path.copies.filter(({ outcome }) => outcome === 'needless')).toHaveLength(path.copies.length - 5);
    for (const { nodeId, first, hops } of path.nodes) {
      const source = path.nodes.find((node) => node.nodeId === first?.from);
      expect(hops).toBe(nodeId === `node-${miner}` ? 0 : source!.hops! + 1);
      // A node logs the sender only of a block that it did not have to fetch.
      if (first?.form !== 'whole') continue;
      expect(cluster.output).toMatch(new RegExp(`^${nodeId} .*Received block ${height} from ${first.from} `, 'm'));
    }
    return path;
  });
}

describe("a block's path agrees with the nodes' metrics and logs", () => {
  it('in a free network', async () => {
    const hasTwo = async (n: number): Promise<boolean> => (await peersOf(n)).length >= 2;
    await waitFor('every node has two peers', async () => (await Promise.all(NUMBERS.map(hasTwo))).every(Boolean));
    await spread(5);
  });

  it('on a ring, where the two directions meet in a needless copy', async () => {
    await shape('ring');
    const { nodes, copies } = await spread(1);
    for (const [i, { hops }] of nodes.entries()) expect([i, 6 - i]).toContain(hops);
    expect(copies.length).toBeGreaterThan(5);
  });

  it('on a line', async () => {
    await shape('line');
    const { nodes } = await spread(2);
    expect(nodes.map(({ hops }) => hops)).toEqual([1, 0, 1, 2, 3, 4]);
  });
});

describe('lab messages --tree', () => {
  it('follows a block through a node that is down, and to one that has fetched it later', async () => {
    await shape('line');
    await cluster.post(1, '/lab/nodes/node-6/kill');
    await cluster.connected(5, 1);
    const hash = await cluster.mine(2, 1);
    await cluster.agree(hash, 1, 3, 4, 5);
    await cluster.post(1, '/lab/nodes/node-6/start');
    await cluster.agree(hash, 6);
    await cluster.post(2, '/lab/nodes/node-3/kill');

    const { code, text } = await tree(2, `--block ${hash.slice(0, 16)}`);
    expect([code, text]).toEqual([0, expect.stringContaining('node-3 does not respond')]);
    expect(text).toMatch(/^└─● node-3 +1 +\? +node-2 +\d +record missing$/m);
    expect(text).toMatch(/^ {2}● node-6 +4 +\d.* node-5 +\d +fetched$/m);
    const json = (await tree(2, `--block ${hash} --json`)).text.split('\n').find((line) => line.startsWith('{'));
    expect(JSON.parse(json!)).toMatchObject({ block: { hash, miner: 'node-2' }, startsAtMiner: true });
  });

  it.each([
    ['--json', 2, '--tree needs --block'],
    ['--block 1 --follow', 2, 'cannot be used with'],
    ['--block 0', 1, 'block 0 has no path'],
    ['--block 99', 1, 'no block at height 99'],
  ])('refuses %s', async (line, code, message) => {
    expect(await tree(2, line)).toEqual({ code, text: expect.stringContaining(message) });
  });
});
