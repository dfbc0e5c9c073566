import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { runCommand } from '../../../../test/support/cluster-process.js';
import { NodeProcess } from '../../../../test/support/node-process.js';
import { removableDirectory } from '../../../../test/support/removable-directory.js';
import { startRestApp } from '../../../../test/support/rest-app.js';
import { waitFor } from '../../../../test/support/wait.js';
import { readMessages } from '../../../client/follow/server-sent.js';

const ADMIN = 'a'.repeat(32);
const directory = removableDirectory();
const started: NodeProcess[] = [];
let one: NodeProcess, two: NodeProcess, three: NodeProcess;

async function create(nodeId: string, settings: Record<string, string>): Promise<NodeProcess> {
  Object.assign(settings, { BLOCKCHAIN_DIFFICULTY: '1', BLOCKCHAIN_AUTO_MINE: 'false' });
  const node = await NodeProcess.create(nodeId, `${directory.path}/${started.length}`, settings);
  started.push(node);
  return node;
}

async function ask(url: string, init: RequestInit = {}): Promise<{ status: number; body: Record<string, unknown> }> {
  const response = await fetch(url, init);
  return { status: response.status, body: (await response.json()) as Record<string, unknown> };
}

const post = (url: string, body: unknown = {}, headers: Record<string, string> = {}) =>
  ask(url, { method: 'POST', body: JSON.stringify(body), headers });
const heightOf = async (node: NodeProcess): Promise<number> => (await node.get<{ height: number }>('/status')).height;

async function peersOf(node: NodeProcess, state: 'connected' | 'refused' = 'connected'): Promise<string[]> {
  const { peers } = await node.get<{ peers: { id: string; connected: boolean; refused: boolean }[] }>('/peers');
  return peers.flatMap((peer) => (peer[state] ? peer.id : [])).toSorted();
}

beforeAll(async () => {
  const settings: Record<string, string> = { LAB_STARTED_BY: 'compose' };
  [one, two, three] = [
    await create('node-1', settings),
    await create('node-2', settings),
    await create('node-3', settings),
  ];
  settings['LAB_NODES'] = [one, two, three].map(({ url }) => url).join(',');
  settings['LAB_PUBLIC_URLS'] = 'http://localhost:1,http://localhost:2,http://localhost:3';
  await Promise.all([one.spawn([two, three]), two.spawn([three]), three.spawn()].map((node) => node.ready(60_000)));
}, 120_000);

beforeEach(async () => {
  await post(`${one.url}/lab/reset`);
  await one.connectedTo(two, three);
  await two.connectedTo(three);
});

afterAll(async () => {
  await Promise.all(started.filter(({ exit }) => exit === null).map((node) => node.kill('SIGKILL')));
  directory.remove();
});

describe('a write that names a chain', () => {
  const OTHER = { 'Minichain-Genesis': 'f'.repeat(64) };

  it.each([
    ['/blocks', { data: 'lost' }],
    ['/mine', {}],
    ['/lab/heal', {}],
    ['/lab/via/node-3/mine', {}],
  ])('is refused at %s if the node runs another one', async (path, body) => {
    const { genesis, height } = await one.get<{ genesis: string; height: number }>('/status');
    expect(await post(one.url + path, body, OTHER)).toMatchObject({
      status: 412,
      body: { code: 'other-chain', genesis },
    });
    expect(await one.get('/status')).toMatchObject({ height });
  });

  it('is accepted for the chain that GET /status names, also from the page of another node', async () => {
    const status = await fetch(`${one.url}/lab/via/node-3/status`, { headers: OTHER });
    const named = { 'Minichain-Genesis': status.headers.get('minichain-genesis')! };
    expect(await post(`${one.url}/lab/via/node-3/lab/heal`, {}, named)).toMatchObject({ status: 200 });
    const headers = { origin: two.url, 'access-control-request-method': 'POST' };
    const preflight = await fetch(`${one.url}/mine`, { method: 'OPTIONS', headers });
    expect(preflight.headers.get('access-control-allow-headers')).toContain('minichain-genesis');
  });
});

describe('a request for another node', () => {
  it('returns the response of that node, also if it is a refusal', async () => {
    expect(await ask(`${one.url}/lab/via/node-3/status`)).toMatchObject({ status: 200, body: { nodeId: 'node-3' } });
    expect(await ask(`${one.url}/lab/via/node-1/status`)).toMatchObject({ status: 200, body: { nodeId: 'node-1' } });
    expect(await post(`${one.url}/lab/via/node-3/mine`, { blocks: -1 })).toMatchObject({ status: 400 });
  });

  it.each([
    ['names a node outside the lab', '/lab/via/example.org/status', {}, 404, 'unknown-node'],
    ['has the prefix twice', '/lab/via/node-2/lab/via/node-3/status', {}, 404, 'not-found'],
    ['was already forwarded', '/lab/via/node-2/status', { 'minichain-forwarded': '1' }, 508, 'forwarded-twice'],
  ])('is refused if it %s', async (_name, path, headers, status, code) => {
    expect(await ask(one.url + path, { headers })).toMatchObject({ status, body: { code } });
  });

  it("is refused if it comes from another site's page", async () => {
    const before = await heightOf(three);
    const refused = await post(`${one.url}/lab/via/node-3/mine`, {}, { origin: 'https://evil.example' });
    expect(refused).toMatchObject({ status: 403, body: { code: 'cross-origin' } });
    expect(await heightOf(three)).toBe(before);
  });

  it('is refused under a foreign host name', async () => {
    const rest = await startRestApp({ MINICHAIN_LAB_ENABLED: 'true', MINICHAIN_LAB_NODES: three.url });
    onTestFinished(() => rest.close());
    const head = 'POST /lab/via/node-3/mine HTTP/1.1\r\nHost: evil.example\r\nConnection: close\r\n\r\n';
    expect(await rest.raw(head)).toMatch(/^HTTP\/1.1 421 /);
  });

  it('keeps a chunked body framed, also with a method that rarely has a body', async () => {
    const rest = await startRestApp({ MINICHAIN_LAB_ENABLED: 'true', MINICHAIN_LAB_NODES: three.url });
    onTestFinished(() => rest.close());
    const head = 'DELETE /lab/via/node-3/lab/links/node-2 HTTP/1.1\r\nHost: localhost\r\nConnection: close';
    const bodyOf = (text: string): string => `${text.length.toString(16)}\r\n${text}\r\n0\r\n\r\n`;
    const send = (text: string) => rest.raw(`${head}\r\nTransfer-Encoding: chunked\r\n\r\n${bodyOf(text)}`);
    expect(await send('{}')).toMatch(/^HTTP\/1.1 200 /);
    expect(await send('no JSON')).toMatch(/^HTTP\/1.1 400 [^]*JSON/);
  });

  it("needs the route's scope on the forwarding node, although the other node has no tokens", async () => {
    const settings = { LAB_ENABLED: 'true', LAB_NODES: three.url, HTTP_WRITE_TOKEN: ADMIN };
    const gate = await (
      await create('gate', settings)
    )
      .spawn()
      .ready(60_000)
      .then(() => started.at(-1)!);
    const url = `${gate.url}/lab/via/node-3/lab/mining`;
    expect((await post(url, { mode: 'entries' })).status).toBe(401);
    const allowed = await post(url, { mode: 'entries' }, { authorization: `Bearer ${ADMIN}` });
    expect(allowed.body).toMatchObject({ nodeId: 'node-3', mining: { mode: 'entries' } });

    const open = await startRestApp({ MINICHAIN_LAB_ENABLED: 'true', MINICHAIN_LAB_NODES: gate.url });
    onTestFinished(() => open.close());
    const back = `http://127.0.0.1:${open.port}/lab/via/gate/lab/mining`;
    expect((await post(back, { mode: 'off' })).status).toBe(401);
    expect((await post(back, { mode: 'off' }, { authorization: `Bearer ${ADMIN}` })).status).toBe(200);
  });
});

it('one request partitions and heals all nodes, and --node addresses each of them', async () => {
  const lab = (...args: string[]) => runCommand(two.url, ...args);
  const start = await heightOf(one);
  expect(await lab('lab', 'partition', 'node-1')).toMatchObject({ code: 0 });
  await waitFor('node-1 is alone', async () => (await peersOf(one)).length === 0);
  for (const node of [one, two, three]) expect((await ask(`${node.url}/lab`)).body['groups']).toHaveLength(2);
  expect(await lab('mine', '2', '--node', 'node-1')).toMatchObject({ code: 0 });
  expect([await heightOf(one), await heightOf(two)]).toEqual([start + 2, start]);
  const healed: unknown = JSON.parse((await lab('lab', 'heal', '--node', 'node-3', '--json')).text);
  expect(healed).toMatchObject({ nodeId: 'node-3', groups: null, missed: [] });
  for (const node of [two, three]) {
    await waitFor(`${node.nodeId} has the blocks`, async () => (await heightOf(node)) === start + 2);
  }
});

it('nodes without the lab neither bridge a partition nor take a share, whenever they start', async () => {
  const early = (await create('early', {})).spawn([one, two, three]);
  await early.ready(60_000);
  for (const node of [one, two, three]) await node.connectedTo(early);
  const split = await post(`${one.url}/lab/partition`, { groups: [['node-1'], ['node-2', 'node-3']] });
  expect(split.body).toMatchObject({ groups: [['node-1'], ['node-2', 'node-3'], ['early']], missed: [] });
  const late = (await create('late', {})).spawn([one, two, three]);
  onTestFinished(async () => void (await Promise.all([early.kill('SIGKILL'), late.kill('SIGKILL')])));
  await late.ready(60_000);
  // A node learns the name only when `late` dials it, which can be after `late` is ready.
  for (const node of [one, two, three]) {
    await waitFor(`${node.nodeId} has refused late`, async () => (await peersOf(node, 'refused')).includes('late'));
  }
  await waitFor('the sides are apart', async () => (await peersOf(one)).length === 0);
  await waitFor('the other side is alone', async () => String(await peersOf(two)) === 'node-3');

  const bridged = await post(`${one.url}/lab/partition`, {
    groups: [
      ['node-1', 'early'],
      ['node-2', 'late'],
    ],
  });
  expect(bridged).toMatchObject({ status: 400, body: { code: 'bridged-groups' } });

  await post(`${one.url}/lab/heal`);
  for (const node of [one, two]) await node.connectedTo(late);
  expect((await post(`${one.url}/lab/shares`, { seconds: 600 })).body['mining']).toMatchObject({ share: 33.33 });
});

it('one stream has the events of all nodes', async () => {
  const response = await fetch(`${one.url}/lab/events`);
  const joined = new Set<string>();
  const tips = new Set<string>();
  for await (const { data } of readMessages(response.body!, 30_000)) {
    const { url, kind, event } = JSON.parse(data!);
    if (kind === 'joined' && joined.add(url).size === 3) await post(`${two.url}/mine`);
    if (event?.type === 'tip' && tips.add(url).size === 3) break;
  }
  expect(tips).toEqual(new Set([one.url, two.url, three.url]));
});

it("what needs a cluster names Compose's command", async () => {
  const { text } = await runCommand(one.url, 'lab', 'kill', 'node-3');
  expect(text).toContain('`docker compose kill node3`');
  expect(text).toContain('members, TLS or tokens');
});

it('a node refuses to control another lab that has a node of its own name', async () => {
  const twin = await create('node-1', { LAB_ENABLED: 'true', LAB_NODES: `${one.url},${two.url}` });
  await twin.spawn().ready(60_000);
  const refused = await post(`${twin.url}/lab/partition`, { groups: [['node-1']] });
  expect(refused).toMatchObject({ status: 409, body: { code: 'other-lab' } });
  expect((await ask(`${two.url}/lab`)).body['groups']).toBeNull();
  const { code, text } = await runCommand(twin.url, 'lab', 'status');
  expect([code, text]).toEqual([0, expect.stringContaining('another node named node-1 runs at')]);
});

it('a node that is down is named, and the others still get the change', async () => {
  await three.kill('SIGKILL');
  const { code, text } = await runCommand(one.url, 'lab', 'partition', 'node-1');
  expect([code, text]).toEqual([0, expect.stringContaining('warning: node-3 has missed this change')]);
  expect((await ask(`${two.url}/lab`)).body['groups']).toHaveLength(2);
  expect((await runCommand(one.url, 'mine', '--node', 'node-3')).text).toContain(
    'node-3 is not reachable at http://localhost:3',
  );
  expect((await post(`${one.url}/lab/heal`)).body['missed']).toMatchObject([
    { nodeId: 'node-3', reason: expect.stringContaining('at http://localhost:3 ') },
  ]);
});
