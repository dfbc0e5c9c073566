import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import type { NetworkView } from '../../src/node/core/chain/rest/chain-schemas.js';
import type { Status } from '../../src/node/api/ops/status-schemas.js';
import { ClusterProcess } from '../support/cluster-process.js';
import { removableDirectory } from '../support/removable-directory.js';
import { waitFor } from '../support/wait.js';

const ALL = [1, 2, 3];

let directory: ReturnType<typeof removableDirectory>;
let cluster: ClusterProcess;
/** The tip of the first chain, and the name and tip of the chain that the lab created. */
let first: string;
let made: { name: string; tip: string };

beforeAll(async () => {
  directory = removableDirectory();
  cluster = await ClusterProcess.start(directory.path);
  first = await cluster.mine(1, 3);
  await cluster.agree(first, ...ALL);
});

afterAll(async () => {
  const code = await cluster.stop();
  directory.remove();
  if (code !== 0) throw new Error(`the cluster did not stop cleanly:\n${cluster.output}`);
});

async function current(n: number): Promise<string> {
  return (await cluster.lab(n)).chains!.find(({ isCurrent }) => isCurrent)!.name;
}

it('a new chain clears all faults, and a node that was down joins it when restarted', async () => {
  await cluster.post(1, '/lab/partition', { groups: [['node-1']] });
  await cluster.post(1, '/lab/nodes/node-3/stop');
  const line = 'lab new-chain --difficulty 1 --retarget-interval 10 --target-spacing 5';
  const { code, text } = await cluster.command(1, ...line.split(' '));
  expect([code, text]).toEqual([0, expect.stringMatching(/\* lab-\d{8}-\d{6} +1 +every 10 blocks, to one in 5 s/)]);
  const name = await current(2);
  const rules = { difficulty: 1, retargetInterval: 10, targetSpacingSeconds: 5 };
  expect(await cluster.get<NetworkView>(2, '/network')).toMatchObject({ network: name, ...rules });
  expect(await cluster.lab(1)).toMatchObject({ groups: null, cluster: { nodes: [{}, {}, { state: 'ended' }] } });
  const tip = await cluster.mine(2, 2);
  expect((await cluster.get<Status>(2, '/status')).height).toBe(2);
  await cluster.post(1, '/lab/nodes/node-3/start');
  await cluster.agree(tip, ...ALL);
  made = { name, tip };
});

it('switching back finds the first chain unchanged', async () => {
  expect(await cluster.command(2, 'lab', 'chain', 'minichain')).toMatchObject({ code: 0 });
  await cluster.agree(first, ...ALL);
});

it('rejects an unknown chain with a list of the known ones, and rejects a switch during another switch', async () => {
  const unknown = await cluster.post(1, `/lab/chains/${encodeURIComponent('../data1')}`);
  const detail = expect.stringContaining(`minichain, ${made.name}`);
  expect(await unknown.json()).toMatchObject({ status: 404, code: 'unknown-chain', detail });
  const [one, other] = await Promise.all([1, 2].map((n) => cluster.post(n, `/lab/chains/${made.name}`)));
  const [accepted, refused] = one!.status === 200 ? [one!, other!] : [other!, one!];
  expect([accepted.status, refused.status]).toEqual([200, 409]);
  expect(await refused.json()).toMatchObject({ code: 'chain-changing' });
  await cluster.agree(made.tip, ...ALL);
});

it('if a node cannot start on a chain, all nodes switch back and the log explains why', async () => {
  await cluster.onChain(({ name }) => name === made.name);
  const chainDirectory = join(directory.path, 'chains', 'broken');
  mkdirSync(chainDirectory);
  writeFileSync(join(chainDirectory, 'chain.toml'), '[network]\nname = "broken"\n');
  writeFileSync(join(chainDirectory, 'node-2'), 'in the way of its data');
  const { code, text } = await cluster.command(1, 'lab', 'chain', 'broken');
  expect([code, text]).toEqual([1, expect.stringContaining(`so the nodes are back on ${made.name}`)]);
  expect(text).toMatch(/node-2 has ended \(exit code 1\): .*node-2/);
  await cluster.agree(made.tip, ...ALL);
  const reason = /back on the chain lab-.*node-2 has ended \(exit code 1\): .*node-2/;
  await waitFor('the log says why', () => reason.test(cluster.output));
  rmSync(chainDirectory, { recursive: true });
});

it('the command learns the cause from another node if its own cannot come back', async () => {
  const chainDirectory = join(directory.path, 'chains', 'broken');
  mkdirSync(chainDirectory);
  writeFileSync(join(chainDirectory, 'chain.toml'), '[network]\nname = "broken"\n');
  writeFileSync(join(chainDirectory, 'node-1'), 'in the way of its data');
  const keyFile = join(directory.path, 'chains', made.name, 'node-1', 'node.key');
  const key = readFileSync(keyFile);
  writeFileSync(keyFile, 'damaged');
  const { code, text } = await cluster.command(1, 'lab', 'chain', 'broken');
  expect([code, text]).toEqual([1, expect.stringMatching(/could not start.*\n +node-1 has ended/)]);
  expect((await cluster.lab(2)).cluster?.nodes[0]?.state).toBe('ended');
  writeFileSync(keyFile, key);
  rmSync(chainDirectory, { recursive: true });
  await cluster.post(2, '/lab/nodes/node-1/start');
});

it('Ctrl-C during a switch stops the cluster, and the next start opens the first chain and lists the others', async () => {
  const before = cluster.output.length;
  await cluster.post(1, '/lab/new-chain');
  await waitFor('the nodes stop', () =>
    cluster.output.includes('All nodes stop, and start again on the chain lab-', before),
  );
  expect(await cluster.stop()).toBe(0);
  const names = readdirSync(join(directory.path, 'chains'));
  cluster = await ClusterProcess.start(directory.path);
  await cluster.agree(first, ...ALL);
  expect((await cluster.lab(1)).chains!.map(({ name }) => name)).toEqual(['minichain', ...names.toSorted()]);
  await cluster.command(1, 'lab', 'chain', made.name);
  await cluster.agree(made.tip, ...ALL);
});

it('the command notices that the cluster has ended in the middle of a switch', async () => {
  const ending = await ClusterProcess.startTemporary();
  onTestFinished(async () => void (await ending.stop()));
  const switching = ending.command(1, 'lab', 'new-chain');
  await waitFor('the nodes stop', () => ending.output.includes('All nodes stop'));
  await ending.stop();
  // Only the time limit of the poll, which is below the command's, shows that the command has not just waited.
  let text = '';
  void switching.then((result) => (text = result.text));
  await expect.poll(() => text).toContain('no node has come back');
});
