import { getContainerRuntimeClient } from 'testcontainers';
import { expect, inject, it, onTestFinished } from 'vitest';
import type { LabView } from '../../src/playground/lab/in-node/lab-schemas.js';
import { containerById } from '../support/docker-container.js';
import { outputOf, type Container } from '../support/docker-engine.js';
import { EventClient } from '../support/event-client.js';
import { forkCommands, tourCommands } from '../support/manual.js';
import { waitFor } from '../support/wait.js';
import { describeWithEngine } from './cluster.js';
import {
  FIRST,
  NODE_URLS,
  POLL,
  PROMETHEUS_URL,
  TIMEOUT_MS,
  confirmed,
  connected,
  get,
  heights,
  heightWithoutTie,
  post,
  run,
  up,
} from './shipped-compose.js';

describeWithEngine('docker-compose.yml', () => {
  it('starts nodes that find each other (extra ones through DNS), serve the page, are scraped by Prometheus, and have the lab', async () => {
    await up(['docker-compose.yml'], { scale: 2 });
    await waitFor(
      'each node is connected to all others',
      async () => (await connected()).every((count) => count === 4),
      TIMEOUT_MS,
    );
    for (const url of NODE_URLS) await checkPage(url);
    const streams = await Promise.all(NODE_URLS.map((url) => EventClient.open(url)));
    onTestFinished(() => streams.forEach((stream) => stream.close()));
    const id = await post('through compose');
    await confirmed(id);
    for (const stream of streams) {
      const isConfirmed = (): boolean =>
        stream.of('entry').some(({ state, ids }) => state === 'confirmed' && ids.includes(id));
      await waitFor('the event stream reports the entry as confirmed', isConfirmed, TIMEOUT_MS);
    }
    await expect.poll(scraped, POLL).toBe(5);
    await checkFork();
    await checkLimit();
  });

  it("runs the README's tour, makes a line, changes the chain and back, and survives the lab and node 1", async () => {
    await up(['docker-compose.yml'], { scale: 0 });
    for (const url of NODE_URLS) {
      const { cluster } = await get<LabView>(`${url}/lab`);
      expect(
        cluster?.nodes.map(({ state }) => state),
        'a healthy lab',
      ).toEqual(['running', 'running', 'running']);
    }
    await expect.poll(connected, POLL).toEqual([2, 2, 2]);
    const commands = tourCommands('./minichain', FIRST).join('\n');
    // `chain --follow` never exits.
    const output = await inClone(commands.replace('./minichain chain --follow', './minichain lab reset'));
    expect(output).toContain('"status":"confirmed"');
    expect(output).toContain('node-4');
    // The tour has removed its own node, so this one gets the same id.
    expect(await inClone('./minichain lab add')).toMatch(/^node-4 /m);
    await expect.poll(scraped, POLL).toBe(4);

    await inClone('./minichain lab shape line');
    await expect.poll(connected, POLL).toEqual([1, 2, 2]);
    await expect
      .poll(() => inClone('./minichain search "hello from" --node node-4'), POLL)
      .toContain('hello from node 1');

    await inClone('./minichain lab new-chain');
    expect(await heights()).toEqual([0, 0, 0]);
    await inClone('./minichain lab chain minichain');

    await run('docker compose kill lab node1');
    await inClone('./minichain submit "without a centre" --wait --node node-2');
    await expect
      .poll(() => inClone('./minichain search "without a" --node node-3'), POLL)
      .toContain('without a centre');
    expect(await inClone('./minichain search "my first" --node node-3')).toContain('my first entry');
  });

  it('with deploy/compose.tls.yml, rejects peers without a certificate and writes without the token', async () => {
    await up(['docker-compose.yml', 'deploy/compose.tls.yml'], {
      scale: 1,
      variables: { MINICHAIN_HTTP_WRITE_TOKEN: 'correct-horse' },
    });
    await waitFor(
      'the three nodes are connected',
      async () => (await connected()).every((count) => count === 2),
      TIMEOUT_MS,
    );
    await expect(post('without a token')).rejects.toThrow('401');
    await expect(post('with a wrong one', 'Bearer battery-staple')).rejects.toThrow('401');
    await confirmed(await post('with the token', 'Bearer correct-horse'));

    // The node of the template service has no certificate.
    const uncertified = await containerOf('node');
    const { container } = await getContainerRuntimeClient();
    const inside = async (path: string): Promise<unknown> => {
      const script = `fetch('http://127.0.0.1:8091${path}').then(async (r) => console.log(await r.text()))`;
      return JSON.parse((await container.exec(uncertified, ['node', '-e', script])).output);
    };
    await waitFor('node1 logs the rejection', async () => {
      const { stdout, stderr } = await outputOf(await containerOf('node1'));
      return /Peer at .* not accepted: it does not speak TLS/.test(stdout + stderr);
    });
    expect(await inside('/peers')).toMatchObject({ connected: 0 });
    expect(await inside('/status')).toMatchObject({ height: 0, mempool: { transactions: 0 } });
    expect(await connected()).toEqual([2, 2, 2]);
    expect((await fetch(`${FIRST}/lab`)).status).toBe(404);
  });
});

/** Runs commands as in a clone that is not built. */
function inClone(commands: string): Promise<string> {
  return run(commands.replaceAll('./minichain', 'CLONE_ROOT="$PWD" scripts/from-image.sh'));
}

/** Returns the number of nodes that Prometheus scrapes successfully. */
async function scraped(): Promise<number> {
  const query = encodeURIComponent('count(up{job="minichain"} == 1)');
  const response = await get<{ data: { result: { value: [number, string] }[] } }>(
    `${PROMETHEUS_URL}/api/v1/query?query=${query}`,
  );
  return Number(response.data.result[0]?.value[1] ?? 0);
}

/** Runs the README's fork beside nodes that the lab does not control. */
async function checkFork(): Promise<void> {
  const [partition, mine, heal] = forkCommands('docker compose exec node1 minichain');
  const height = await heightWithoutTie();
  await run(partition);
  await expect.poll(connected, POLL).toEqual([0, 1, 1]);
  await run(mine);
  await expect.poll(heights, POLL).toEqual([height + 1, height + 3, height + 3]);

  await run(heal);
  // Node 1's entry is mined again, on top of the other side's blocks.
  await expect.poll(async () => Math.min(...(await heights())), POLL).toBeGreaterThan(height + 3);
  expect(await run('docker compose exec node3 minichain search "hello from"')).toContain('hello from node 1');
}

/** Sets a limit on two nodes from a third one's container, and lifts it. */
async function checkLimit(): Promise<void> {
  const limits = async (): Promise<(number | undefined)[]> =>
    Promise.all(NODE_URLS.map(async (url) => (await get<LabView>(`${url}/lab`)).limit?.max));
  await run('docker compose exec node3 minichain lab limit 2 --on node-1,node-2');
  expect(await limits()).toEqual([2, 2, undefined]);
  await confirmed(await post('under a limit'));
  await run('docker compose exec node3 minichain lab limit off');
  expect(await limits()).toEqual([undefined, undefined, undefined]);
}

async function containerOf(service: string): Promise<Container> {
  const { container } = await getContainerRuntimeClient();
  const label = [`com.docker.compose.project=${inject('run')}`, `com.docker.compose.service=${service}`];
  const [found] = await container.dockerode.listContainers({ filters: { label } });
  if (found === undefined) throw new Error(`no container of service ${service} is running`);
  return containerById(found.Id);
}

/** Checks that minichain.html is served, and the page with all its assets, each with the right content type. */
async function checkPage(url: string): Promise<void> {
  const types = new Map<string, string | null>();
  const load = async (path: string): Promise<void> => {
    const response = await fetch(new URL(path, url));
    expect(response.status, path).toBe(200);
    types.set(path, response.headers.get('content-type'));
    const names = (await response.text()).match(/[\w-]+-[\w-]{8}\.(?:js|css|svg)\b/g) ?? [];
    for (const name of names) if (!types.has(`/assets/${name}`)) await load(`/assets/${name}`);
  };
  await load('/');
  expect((await fetch(new URL('/minichain.html', url), { method: 'HEAD' })).status).toBe(200);
  expect(new Set(types.values())).toEqual(
    new Set([
      'application/javascript; charset=utf-8',
      'image/svg+xml',
      'text/css; charset=utf-8',
      'text/html; charset=utf-8',
    ]),
  );
  expect([...types.keys()].filter((path) => path.endsWith('.js')).length).toBeGreaterThan(1);
}
