import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { Status } from '../../src/node/api/ops/status-schemas.js';
import type { Peers } from '../../src/node/core/peers/rest/peers-schemas.js';
import { ClusterProcess } from '../support/cluster-process.js';
import { removableDirectory } from '../support/removable-directory.js';
import { settleAfterEach } from '../support/settle-after-each.js';
import { waitFor } from '../support/wait.js';

let directory: ReturnType<typeof removableDirectory>;
let cluster: ClusterProcess;

beforeAll(async () => {
  directory = removableDirectory();
  cluster = await ClusterProcess.start(directory.path);
});

settleAfterEach(() => cluster);

afterAll(async () => {
  if ((await cluster.stop()) !== 0) throw new Error(`the cluster did not stop cleanly:\n${cluster.output}`);
  directory.remove();
});

async function code(response: Response): Promise<[number, string]> {
  return [response.status, ((await response.json()) as { code: string }).code];
}

describe('the lab of a real cluster', () => {
  it('prints the URL of the page, and lists the nodes', async () => {
    await waitFor('the page is announced', () => cluster.output.includes(`Open ${cluster.url(1)} in a browser`));
    const { cluster: processes, nodes } = await cluster.lab(2);
    const urls = [1, 2, 3].map((n) => cluster.url(n));
    expect(nodes).toEqual(urls);
    expect(processes!.nodes).toEqual(urls.map((url, i) => ({ nodeId: `node-${i + 1}`, url, state: 'running' })));
  });

  it('partitions the network with one call to any node, and converges on the most work after healing', async () => {
    const answer = await cluster.post(2, '/lab/partition', { groups: [['node-1'], ['node-2', 'node-3']] });
    expect(answer.status).toBe(200);
    for (const n of [1, 2, 3]) {
      expect(await cluster.lab(n)).toMatchObject({ groups: [['node-1'], ['node-2', 'node-3']] });
    }
    await cluster.connected(1, 0);
    await cluster.connected(2, 1);
    const lonely = await cluster.mine(1, 1);
    const winner = await cluster.mine(3, 3);
    await cluster.agree(winner, 2, 3);
    await cluster.agree(lonely, 1);
    await cluster.post(1, '/lab/heal');
    await cluster.agree(winner, 1, 2, 3);
    await waitFor('node-1 logs the reorganisation', () => /node-1 \|.*Reorganisation after block/.test(cluster.output));
    // Neither a healthy start nor the lab's own changes are trouble, so they bring no warning and no field.
    expect(cluster.output.split('\n').filter((line) => / WARN |^node-\d \|.* \w+=/.test(line))).toEqual([]);
  });

  it('partitions and heals the network with two commands', async () => {
    const cut = await cluster.command(1, 'lab', 'partition', 'node-1', '/', 'node-2,node-3');
    expect(cut).toMatchObject({
      code: 0,
      text: expect.stringContaining('The network is cut: node-1 / node-2, node-3'),
    });
    await cluster.connected(1, 0);
    expect(await cluster.command(2, 'lab', 'heal')).toMatchObject({ code: 0 });
    await cluster.connected(1, 2);
  });

  it('plays a soft fork and a hard fork with commands', async () => {
    const say = async (n: number, line: string, exit = 0): Promise<string> => {
      const result = await cluster.command(n, ...line.split(' '));
      expect(result.code, result.text).toBe(exit);
      return result.text;
    };
    const pending = (n: number, count: number): Promise<unknown> =>
      waitFor(
        `node-${n} has ${count} pending entries`,
        async () => (await cluster.get<Status>(n, '/status')).mempool.transactions === count,
      );
    const postThree = async (prefix: string): Promise<void> => {
      for (const i of [1, 2, 3]) await cluster.post(3, '/blocks', { data: `${prefix} ${i}` });
      await pending(1, 3);
    };
    const refuses = (n: number): Promise<unknown> =>
      waitFor(
        `node-${n} refuses a branch`,
        async () => (await cluster.get<Status>(n, '/status')).refusedBranch !== undefined,
      );
    await say(1, 'lab mining off');
    await cluster.agree(await cluster.mine(1, 1), 2, 3);

    const [, missingStep = ''] =
      /minichain (lab limit .*)/.exec(await say(1, 'lab limit 2 --break-away --on node-3', 1)) ?? [];
    expect(await say(3, missingStep)).toMatch(/^node-1, node-2: at most 2 .*\nnode-3: no limit/);
    await postThree('soft');
    await cluster.mine(3, 1);
    await refuses(1);
    expect(await say(2, 'lab status')).toMatch(/^ {2}refused: block \d+ and all on top of it \(.*3 entries/m);
    expect(await say(1, 'forks')).toMatch(/ refused\n.*^refused: block \d+ .*3 entries/ms);
    await cluster.agree(await cluster.mine(1, 3), 2, 3);
    await pending(3, 0);

    expect(await say(1, 'lab limit 2 --break-away --on node-3')).toContain('node-3: more than 2 entries');
    expect(await say(3, 'mine', 1)).toContain('the node waits for entries');
    await postThree('hard');
    const large = await cluster.mine(3, 2);
    await refuses(1);
    const small = await cluster.mine(1, 3);
    await refuses(3);
    await cluster.agree(small, 1, 2);
    await cluster.agree(large, 3);
    for (const n of [1, 2, 3]) await cluster.connected(n, 2);

    await say(2, 'lab limit off --on node-3');
    await cluster.agree(small, 3);
    expect(await say(1, 'lab reset')).toContain('Ended: the limit of node-1, node-2');
  });

  it('keeps a killed node down until any other node starts it', async () => {
    const answer = await cluster.post(1, '/lab/nodes/node-1/kill');
    expect(await answer.json()).toMatchObject({ nodeId: 'node-1', cluster: { nodes: [{ state: 'ended' }, {}, {}] } });
    await waitFor(
      'node-2 knows that node-1 is down',
      async () => (await cluster.lab(2)).cluster!.nodes[0]!.state === 'ended',
    );
    await expect(cluster.lab(1)).rejects.toThrow('fetch failed');
    const tip = await cluster.mine(2, 1);
    expect(await code(await cluster.post(2, '/lab/nodes/node-1/kill'))).toEqual([409, 'not-running']);
    expect((await cluster.post(3, '/lab/nodes/node-1/start')).status).toBe(200);
    await cluster.connected(2, 2);
    await cluster.agree(tip, 1, 2, 3);
  });

  it('partitions the network while a node is down, and applies the partition when that node starts', async () => {
    await cluster.post(2, '/lab/nodes/node-3/kill');
    await cluster.post(2, '/lab/partition', { groups: [['node-3']] });
    await cluster.post(2, '/lab/nodes/node-3/start');
    await waitFor('node-3 knows the partition', async () => (await cluster.lab(3)).groups !== null);
    const tip = await cluster.mine(3, 2);
    await cluster.agree(tip, 3);
    expect((await cluster.get<Peers>(3, '/peers')).connected).toBe(0);
    await cluster.post(3, '/lab/heal');
    await cluster.agree(tip, 1, 2, 3);
  });

  it('refuses to kill, stop or pause the last running node', async () => {
    await cluster.post(1, '/lab/nodes/node-2/kill');
    await cluster.post(1, '/lab/nodes/node-3/stop');
    for (const verb of ['kill', 'stop', 'pause']) {
      expect(await code(await cluster.post(1, `/lab/nodes/node-1/${verb}`))).toEqual([409, 'last-node']);
    }
    const refused = await cluster.command(1, 'lab', 'kill', 'node-1');
    expect(refused).toMatchObject({ code: 1, text: expect.stringMatching(/last-node, HTTP 409/) });
    await cluster.command(1, 'lab', 'reset');
    for (const n of [1, 2, 3]) await cluster.connected(n, 2);
  });

  it('pauses a node, and resumes it automatically', async () => {
    await cluster.post(1, '/lab/nodes/node-2/pause', { seconds: 5 });
    expect((await cluster.lab(1)).cluster!.nodes[1]!.state).toBe('paused');
    expect(await code(await cluster.post(1, '/lab/nodes/node-2/start'))).toEqual([409, 'running-already']);
    await waitFor('node-2 resumes', async () => (await cluster.lab(1)).cluster!.nodes[1]!.state === 'running');
    const tip = await cluster.mine(2, 1);
    await cluster.agree(tip, 1, 2, 3);
  });

  it('delays a slow link in both directions without losing messages', async () => {
    await cluster.post(1, '/lab/links/node-2', { delayMs: 300, jitterMs: 100 });
    await waitFor('the heartbeat measures the delay', async () => {
      const { peers } = await cluster.get<Peers>(1, '/peers');
      return (peers.find(({ id }) => id === 'node-2')?.latencyMs ?? 0) >= 300;
    });
    const tip = await cluster.mine(1, 5);
    await cluster.agree(tip, 1, 2, 3);
    await fetch(`${cluster.url(1)}/lab/links/node-2`, { method: 'DELETE' });
    expect((await cluster.lab(1)).links).toEqual([]);
  });

  it('ends a partition and a cut link after their duration', async () => {
    await cluster.post(3, '/lab/partition', { groups: [['node-3']], seconds: 5 });
    await cluster.post(1, '/lab/links/node-2', { cut: true, seconds: 5 });
    await cluster.connected(1, 0);
    for (const n of [1, 2, 3]) await cluster.connected(n, 2);
    expect(await cluster.lab(1)).toMatchObject({ groups: null, links: [] });
  });

  it('sets the mining mode of one node or all nodes, and restores the configured mode on reset', async () => {
    const off = await cluster.command(1, 'lab', 'mining', 'off');
    expect(off).toMatchObject({ code: 0 });
    for (const n of [1, 2, 3]) expect(await cluster.lab(n)).toMatchObject({ mining: { mode: 'off' } });
    await cluster.mine(2, 1);
    await cluster.command(1, 'lab', 'mining', 'always', 'node-2', '--hash-rate', '50');
    expect(await cluster.lab(2)).toMatchObject({ mining: { mode: 'always', hashRate: 50 } });
    expect(await cluster.lab(3)).toMatchObject({ mining: { mode: 'off' } });
    await cluster.post(3, '/lab/heal');
    expect(await cluster.lab(3)).toMatchObject({ mining: { mode: 'off' } });
    await cluster.post(3, '/lab/reset');
    for (const [i, mode] of ['entries', 'off', 'off'].entries()) {
      expect(await cluster.lab(i + 1)).toMatchObject({ mining: { mode, hashRate: 0 } });
    }
  });

  it('divides the hash rate by shares, and redistributes it when a node stops or starts', async () => {
    const shares = (): Promise<(number | null)[]> =>
      Promise.all([1, 2, 3].map(async (n) => (await cluster.lab(n)).mining.share));
    const { text } = await cluster.command(1, 'lab', 'shares', 'node-3=30', '--seconds', '1');
    expect(text).toContain('node-1 mines: always, at most 90 hashes/s, 35 % of the hash rate');
    expect(await shares()).toEqual([35, 35, 30]);
    const { height } = await cluster.get<Status>(1, '/status');
    await waitFor('blocks are mined', async () => (await cluster.get<Status>(1, '/status')).height > height + 1);
    await cluster.post(1, '/lab/nodes/node-2/kill');
    await waitFor('node-1 has the share of node-2', async () => (await cluster.lab(1)).mining.share === 70);
    await cluster.post(1, '/lab/nodes/node-2/start');
    await cluster.connected(2, 2);
    expect(await shares()).toEqual([35, 35, 30]);
    await cluster.post(2, '/lab/reset');
    expect(await shares()).toEqual([null, null, null]);
  });

  it('reports its actions in the events of every node', async () => {
    const stream = await fetch(`${cluster.url(3)}/events`);
    const reader = stream.body!.pipeThrough(new TextDecoderStream()).getReader();
    await cluster.post(1, '/lab/partition', { groups: [['node-1']] });
    await cluster.post(1, '/lab/nodes/node-2/pause', { seconds: 60 });
    await cluster.post(1, '/lab/heal');
    let text = '';
    const wanted = ['Network cut for 600 s: node-1 / node-2, node-3', 'node-2 is paused', 'Network healed'];
    while (!wanted.every((words) => text.includes(words))) text += (await reader.read()).value ?? '';
    await reader.cancel();
    expect(text).toContain('event: lab');
  });
});

it('minichain cluster --no-lab leaves the lab off', async () => {
  const plain = await ClusterProcess.start(`${directory.path}/plain`, { options: ['--no-lab'] });
  onTestFinished(async () => void (await plain.stop()));
  expect((await plain.post(1, '/lab/heal')).status).toBe(404);
  const { code: exit, text } = await plain.command(1, 'lab');
  expect([exit, text]).toEqual([1, expect.stringMatching(/the lab is off.*npm start.*not-found, HTTP 404/s)]);
});
