import { once } from 'node:events';
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { AddedNode, LabView, Peers, Status } from '../../src/client/answers.js';
import { ClusterProcess } from '../support/cluster-process.js';
import { removableDirectory } from '../support/removable-directory.js';
import { waitFor } from '../support/wait.js';

const START_MS = 60_000;

const directory = removableDirectory();
let cluster: ClusterProcess;
let tip: string;

beforeAll(async () => {
  cluster = await ClusterProcess.start(directory.path, { mayGrow: true });
  tip = await cluster.mine(1, 3);
  await cluster.agree(tip, 1, 2, 3);
});

afterAll(async () => {
  await cluster.stop();
  directory.remove();
});

const lab = (n: number, line: string) => cluster.command(n, 'lab', ...line.split(' '));
const portOf = (n: number): number => Number(new URL(cluster.url(n)).port);
const addedDirectories = (): string[] => readdirSync(directory.path).filter((name) => name.startsWith('added-'));
const knownBy = async (n: number) =>
  (await cluster.get<Peers>(n, '/peers')).peers.map(({ id, address }) => id ?? address).toSorted();
const statesOf = ({ cluster: view }: LabView): string[] => view!.nodes.map(({ nodeId, state }) => `${nodeId} ${state}`);

async function add(n: number, body: object = {}): Promise<AddedNode[]> {
  return ((await (await cluster.post(n, '/lab/add', body)).json()) as LabView).added!;
}

async function linked(n: number, ...others: readonly number[]): Promise<void> {
  const wanted = others.map((other) => `node-${other}`).join();
  const isSo = async (): Promise<boolean> => {
    const { peers } = await cluster.get<Peers>(n, '/peers');
    return (
      peers
        .flatMap(({ id, connected }) => (connected ? id! : []))
        .toSorted()
        .join() === wanted
    );
  };
  await waitFor(`node-${n} is linked to ${wanted}`, isSo, START_MS);
}

function fromPage(page: string, url: string): Promise<Response> {
  return fetch(url, { method: 'POST', headers: { origin: page, 'content-type': 'application/json' }, body: '{}' });
}

describe('an added node', () => {
  it('starts with one address, finds the others and catches up, while no other node restarts', async () => {
    const events = (await fetch(`${cluster.url(1)}/lab/events`)).body!.pipeThrough(new TextDecoderStream());
    const { code, text } = await lab(1, 'add --via node-3');
    expect([code, text]).toEqual([0, expect.stringMatching(/^node-4 +http:\S+ +node-3 +\d +\d/m)]);
    expect(text).toMatch(new RegExp(`^${cluster.p2pAddress(3)} +node-3 +its settings +yes$`, 'm'));
    expect(text).toContain('An added node stops when');
    await linked(4, 1, 2, 3);
    await cluster.agree(tip, 4);
    expect(cluster.output.match(/ is up: /g)).toHaveLength(4);
    let streamed = '';
    for await (const part of events) {
      if ((streamed += part).includes(`{"url":"${cluster.url(4)}","kind":"joined"}`)) break;
    }
    expect(streamed).toContain('node-4 is added');
  });

  it("accepts the other nodes' pages, while its own page gains no rights on them", async () => {
    expect((await fromPage(cluster.url(1), `${cluster.url(2)}/lab/via/node-4/lab/check`)).status).toBe(200);
    expect((await fromPage(cluster.url(4), `${cluster.url(4)}/lab/via/node-2/lab/check`)).status).toBe(200);
    expect((await fromPage(cluster.url(4), `${cluster.url(2)}/lab/check`)).status).toBe(403);
  });

  it("takes part in the lab's commands", async () => {
    expect(await cluster.command(1, 'status', '--node', 'node-4')).toMatchObject({
      code: 0,
      text: expect.stringContaining('node-4'),
    });
    expect((await lab(1, 'limit 2 --on node-4')).text).toContain('node-4');
    expect((await cluster.lab(4)).limit).toMatchObject({ max: 2 });
    expect((await lab(1, 'cheat changed-entry')).text).toContain('node-4 refused it');
    expect((await lab(4, 'reset')).code).toBe(0);
    await linked(4, 1, 2, 3);
    expect((await lab(1, 'messages --node node-4')).text).toContain('node-4');
  });

  it('keeps its key when it is killed and started, and meanwhile no token goes to its port', async () => {
    const { key } = await cluster.get<Status>(4, '/status');
    await cluster.post(1, '/lab/nodes/node-4/kill');
    const received: (string | undefined)[] = [];
    const stranger = createServer(({ url, headers }, response) => {
      if (headers.authorization !== undefined) received.push(url);
      response.writeHead(503, { connection: 'close' }).end();
    }).listen(portOf(4), '127.0.0.1');
    onTestFinished(() => void stranger.close());
    await once(stranger, 'listening');
    const read = (path: string) => fetch(`${cluster.url(1)}${path}`, { headers: { authorization: 'Bearer secret' } });
    const events = (await read('/lab/events')).body!.pipeThrough(new TextDecoderStream());
    let streamed = '';
    const hasStreamed = async (kind: string): Promise<void> => {
      for await (const part of events.values({ preventCancel: true })) {
        if ((streamed += part).includes(`{"url":"${cluster.url(4)}","kind":"${kind}"}`)) return;
      }
      throw new Error('the stream has ended');
    };
    await hasStreamed('lost');
    await read('/lab/nodes');
    expect((await read('/lab/via/node-4/status')).status).toBe(502);
    expect((await lab(1, 'messages --token secret')).code).toBe(0);
    expect(received).toEqual([]);
    await once(stranger.close(), 'close');

    await cluster.post(1, '/lab/nodes/node-4/start');
    await hasStreamed('joined');
    await events.cancel();
    await linked(4, 1, 2, 3);
    expect((await cluster.get<Status>(4, '/status')).key).toBe(key);
  });

  it('refuses a chain change from its own page, and names another page', async () => {
    const refusal = await fromPage(cluster.url(4), `${cluster.url(4)}/lab/new-chain`);
    expect(await refusal.json()).toMatchObject({ code: 'added-node', detail: expect.stringContaining(cluster.url(1)) });
  });
});

it('a cut and a delay outlast the restart of the node that applies them, until the link is restored', async () => {
  await cluster.post(2, '/lab/links/node-3', { cut: true });
  await cluster.post(2, '/lab/links/node-4', { delayMs: 20 });
  await cluster.post(2, '/lab/links/node-1', { cut: true });
  await fetch(`${cluster.url(2)}/lab/links/node-1`, { method: 'DELETE' });
  await cluster.post(1, '/lab/nodes/node-2/kill');
  await cluster.post(1, '/lab/nodes/node-2/start');
  await linked(2, 1, 4);
  expect((await cluster.lab(2)).links).toMatchObject([
    { nodeId: 'node-3', cut: true },
    { nodeId: 'node-4', delayMs: 20 },
  ]);
  await cluster.post(1, '/lab/heal');
  await linked(2, 1, 3, 4);
});

it('a node that starts gets the mining and the limit that were set before and while it was down', async () => {
  await lab(1, 'mining entries --hash-rate 5000');
  await cluster.post(1, '/lab/nodes/node-2/kill');
  expect(await lab(1, 'mining off')).toEqual({ code: 0, text: expect.not.stringContaining('missed') });
  await lab(1, 'limit 2');
  await lab(1, 'limit 3 --on node-1,node-3,node-4');
  expect((await lab(1, 'start node-2')).code).toBe(0);
  expect(await cluster.lab(2)).toMatchObject({ mining: { mode: 'off', hashRate: 5000 }, limit: { max: 2 } });
  await cluster.post(1, '/lab/reset');
});

it('`lab start` names the mistake in a file, and ignores an edit of the rules', async () => {
  const file = join(directory.path, 'node2.toml');
  const text = readFileSync(file, 'utf8');
  onTestFinished(() => writeFileSync(file, text));
  await cluster.post(1, '/lab/nodes/node-2/kill');
  writeFileSync(file, text.replace('threads = 1', 'threads = -1'));
  expect(await lab(1, 'start node-2')).toEqual({ code: 1, text: expect.stringContaining('blockchain.threads') });
  writeFileSync(file, text.replace('difficulty = 2', 'difficulty = 3'));
  expect((await lab(1, 'start node-2')).code).toBe(0);
  await linked(2, 1, 3, 4);
});

describe('a request to add nodes', () => {
  it('is refused as a whole if it cannot be met', async () => {
    await cluster.post(2, '/lab/nodes/node-1/kill');
    expect(await lab(2, 'add --via node-1')).toMatchObject({ code: 1, text: expect.stringContaining('start it') });
    expect(await lab(2, 'add --via node-9')).toMatchObject({ code: 1, text: expect.stringContaining('no node') });
    expect(await lab(2, 'add 23')).toMatchObject({ code: 1, text: expect.stringContaining('add at most 22') });
    expect(statesOf(await cluster.lab(2))).toHaveLength(4);
  });

  it('works beside another one, while node-1 is down, a port is taken and the network is cut', async () => {
    const stranger = createServer((_request, response) => response.end()).listen(portOf(5), '127.0.0.1');
    onTestFinished(() => void stranger.close());
    await once(stranger, 'listening');
    await cluster.post(2, '/lab/partition', { groups: [['node-3']] });
    const [[one], [other]] = await Promise.all([add(2, { via: 'node-3' }), add(4, { via: 'node-3' })]);
    expect([one!.url, other!.url].toSorted()).toEqual([cluster.url(6), cluster.url(7)]);
    await linked(3, 5, 6);
    expect((await cluster.lab(2)).groups![0]).toEqual(['node-3', 'node-5', 'node-6']);
    expect((await cluster.lab(2)).nodes).not.toContain(cluster.url(5));
    await cluster.post(2, '/lab/reset');
    await linked(1, 2, 3, 4, 5, 6);
  });
});

describe('added nodes', () => {
  it('come back as they were if a chain change fails', async () => {
    const { key } = await cluster.get<Status>(4, '/status');
    await cluster.post(1, '/lab/nodes/node-5/kill');
    await cluster.post(1, '/lab/nodes/node-6/kill');
    const broken = join(directory.path, 'chains', 'broken');
    mkdirSync(broken, { recursive: true });
    writeFileSync(join(broken, 'chain.toml'), '[network]\nname = "broken"\n');
    writeFileSync(join(broken, 'node-2'), 'in the way of its data');
    expect(await lab(4, 'chain broken')).toMatchObject({ code: 1, text: expect.stringContaining('back on minichain') });
    rmSync(broken, { recursive: true });
    await linked(4, 1, 2, 3);
    expect((await cluster.get<Status>(4, '/status')).key).toBe(key);
    expect(statesOf(await cluster.lab(1)).slice(3)).toEqual(['node-4 running', 'node-5 ended', 'node-6 ended']);
  });

  it('stop with the chain, also if one of them asks for the change while no other node runs', async () => {
    for (const n of [1, 2, 3]) await cluster.post(4, `/lab/nodes/node-${n}/kill`);
    expect(await lab(4, 'new-chain')).toMatchObject({ code: 0 });
    expect(statesOf(await cluster.lab(1))).toEqual(['node-1 running', 'node-2 running', 'node-3 running']);
    expect((await cluster.lab(1)).cluster!.stopped).toBeUndefined();
    expect(await lab(1, 'chain minichain')).toMatchObject({ code: 0 });
    await linked(1, 2, 3);
    expect(await knownBy(1)).toEqual(['node-2', 'node-3']);
    expect((await cluster.lab(1)).cluster!.stopped).toEqual(['node-4', 'node-5', 'node-6']);
  });

  it('are listed as stopped, and neither count as down nor start at a reset', async () => {
    const { code, text } = await lab(1, 'reset');
    expect([code, text]).toEqual([0, expect.stringMatching(/^node-4 +stopped +-$/m)]);
    expect(text).not.toContain('warning');
    expect(statesOf(await cluster.lab(1))).toHaveLength(3);
    expect(await (await fetch(`${cluster.url(1)}/metrics`)).text()).not.toContain('minichain_lab_nodes{id="node-4"');
    expect(await lab(1, 'kill node-4')).toMatchObject({ code: 1, text: expect.stringContaining('is not running') });
  });

  it('come back after a killed cluster, with their keys and entries, and on free ports', async () => {
    await lab(1, 'start node-4');
    await linked(4, 1, 2, 3);
    const { key } = await cluster.get<Status>(4, '/status');
    await cluster.post(1, '/lab/partition', { groups: [['node-4']] });
    const { id } = (await (await cluster.post(4, '/blocks', { data: 'only here' })).json()) as { id: string };
    // Windows refuses the pause.
    await cluster.post(1, '/lab/nodes/node-4/pause');
    await cluster.kill();
    cluster = await cluster.startAgain();
    expect(cluster.output).toContain('This chain has 3 added nodes, now stopped');
    expect(await knownBy(2)).toEqual(['node-1', 'node-3']);
    expect(await add(1)).toMatchObject([{ nodeId: 'node-7', url: cluster.url(4) }]);
    expect(await lab(1, 'start node-4')).toMatchObject({ code: 0 });
    expect(await cluster.get<Status>(5, '/status')).toMatchObject({ nodeId: 'node-4', key });
    await waitFor('node-1 has the entry', async () => (await fetch(`${cluster.url(1)}/transactions/${id}`)).ok);
  });

  it('stop at Ctrl-C while they start, and get other ids if configured nodes have theirs', async () => {
    await add(1, { count: 2 });
    expect(await cluster.stop()).toBe(0);
    expect(cluster.output).toContain('stopping 7 nodes');
    expect(addedDirectories()).toHaveLength(6);
    cluster = await ClusterProcess.start(directory.path, {
      mayGrow: true,
      options: ['--nodes', '4'],
      until: /four nodes/,
    });
    expect((await cluster.lab(1)).cluster!.stopped).toEqual([5, 6, 7, 8, 9, 10].map((n) => `node-${n}`));
  });
});
