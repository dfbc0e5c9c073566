import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import type { Status } from '../../src/client/answers.js';
import { ClusterProcess } from '../support/cluster-process.js';
import { LAUNCHER } from '../support/launcher.js';
import { removableDirectory } from '../support/removable-directory.js';
import { waitFor } from '../support/wait.js';

/** On the lab's chains, node-2 hangs until the file `crash` exists, and then exits. The file `work` turns that off. */
const FAULTY_START = `import { existsSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
process.env.NODE_OPTIONS = '--import=' + import.meta.url;
const { MINICHAIN_NODE_NODE_ID: id, MINICHAIN_NETWORK_NAME: chain } = process.env;
const has = (name) => existsSync(new URL(name, import.meta.url));
if (id === 'node-2' && chain.startsWith('lab-') && !has('work')) {
  while (!has('crash')) await setTimeout(20);
  process.exit(1);
}`;

const directory = removableDirectory();
let cluster: ClusterProcess;

beforeAll(async () => {
  const script = join(directory.path, 'faulty-start.mjs');
  writeFileSync(script, FAULTY_START);
  const program = [`--import=${pathToFileURL(script).href}`, LAUNCHER, 'cluster'];
  cluster = await ClusterProcess.start(directory.path, { program });
});

afterAll(async () => {
  await cluster.stop();
  directory.remove();
});

it('a new chain that fails to start is kept with its entries, and the error names it', async () => {
  const command = cluster.command(1, 'lab', 'new-chain');
  const name = await waitFor('node-1 is on the new chain', async () => {
    const { network } = await cluster.get<Status>(1, '/status');
    return network.startsWith('lab-') && network;
  });
  const { id } = (await (await cluster.post(1, '/blocks', { data: 'early' })).json()) as { id: string };
  writeFileSync(join(directory.path, 'crash'), '');
  expect(await command).toEqual({ code: 1, text: expect.stringContaining(`\`lab chain ${name}\``) });

  writeFileSync(join(directory.path, 'work'), '');
  // The command ends only when all nodes are back.
  for (const n of [1, 2, 3]) expect(await cluster.get(n, '/status')).toMatchObject({ network: 'minichain' });
  await waitFor('the log names the chain', () => cluster.output.includes(`${name} is kept`));
  expect(await cluster.command(1, 'lab', 'chain', name)).toMatchObject({ code: 0 });
  expect(await cluster.get(1, `/transactions/${id}`)).toMatchObject({ data: 'early' });
});

it('the advice for a taken port includes the restart that a running cluster needs', async () => {
  await cluster.post(1, '/lab/nodes/node-3/kill');
  const server = createServer((socket) => socket.destroy()).listen(Number(new URL(cluster.url(3)).port), '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const { text } = await cluster.command(1, 'lab', 'start', 'node-3');
  expect(text).toMatch(/port is taken.*node\.http_port.*restart the cluster/s);
});
