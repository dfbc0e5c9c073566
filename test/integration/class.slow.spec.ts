import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { guestNumber } from '../../src/common/chain-words/guest-label.js';
import type { ClassView } from '../../src/playground/class/in-node/class-schemas.js';
import type { NetworkView } from '../../src/node/core/chain/rest/chain-schemas.js';
import { ALL_NODES, ClusterProcess } from '../support/cluster-process.js';
import { freePort } from '../support/free-port.js';
import { Phone } from '../support/phone.js';
import { removableDirectory } from '../support/removable-directory.js';
import { waitFor } from '../support/wait.js';

let directory: ReturnType<typeof removableDirectory>;
let cluster: ClusterProcess;
let data: string;

beforeAll(async () => {
  directory = removableDirectory();
  data = join(directory.path, 'class');
  const options = ['--class-host', '127.0.0.1', '--class-port', String(await freePort()), '--data-dir', data];
  // Only nodes that would mine can be seen to leave that to a phone.
  cluster = await ClusterProcess.start(join(directory.path, 'config'), { options, miners: ALL_NODES });
});

afterAll(async () => {
  await cluster.stop();
  directory.remove();
});

it('the nodes leave mining to a phone, and all accept its block', async () => {
  const { url } = await cluster.get<ClassView>(1, '/class');
  expect(cluster.output).toContain(url);
  const phone = await Phone.join(url, 'Ada', 100_000);
  await phone.waitForWork();
  await waitFor('the nodes leave mining to the phone, which has found something', async () => {
    await phone.try(100_000);
    const modes = await Promise.all([1, 2, 3].map(async (n) => (await cluster.lab(n)).mining.mode));
    return modes.every((mode) => mode === 'off');
  });
  const { id } = (await phone.say('hello')).json;
  await waitFor('the phone has found a block', async () =>
    (await phone.try(100_000)).some(({ kind }) => kind === 'block'),
  );
  const { tip } = await cluster.get<{ tip: string }>(1, '/status');
  await cluster.agree(tip, 1, 2, 3);
  const [, block] = (await cluster.get<{ blocks: { miner: string }[] }>(3, '/chain')).blocks;
  expect(block).toMatchObject({ miner: 'guest 1' });
  await waitFor('the text is mined, too', async () => {
    await phone.try(100_000);
    return (await cluster.get<{ status: string }>(2, `/transactions/${String(id)}`)).status === 'confirmed';
  });
  expect((await cluster.get<NetworkView>(2, '/network')).network).toMatch(/^class-/);
  phone.disconnect();
});

it('the cluster refuses a change of chain, and keeps the guests', async () => {
  const refused = await cluster.post(2, '/lab/new-chain');
  expect([refused.status, await refused.json()]).toMatchObject([409, { code: 'class-running' }]);
  const { chains } = await cluster.lab(2);
  expect(chains).toMatchObject([{ isCurrent: true, isStarting: false }]);
  expect((await cluster.post(2, `/lab/chains/${chains![0]!.name}`)).status).toBe(200);
  expect((await cluster.get<ClassView>(1, '/class')).guests).toMatchObject([{ name: 'Ada' }]);
});

it('the other nodes resume mining when the first is killed, and it returns with the same class link', async () => {
  const { url } = await cluster.get<ClassView>(1, '/class');
  const { blocks } = await cluster.get<{ blocks: { miner: string }[] }>(1, '/chain');
  const highestGuest = Math.max(...blocks.map(({ miner }) => guestNumber(miner) ?? 0));
  await cluster.post(2, '/lab/nodes/node-1/kill');
  await waitFor('node-2 mines as configured', async () => (await cluster.lab(2)).mining.mode === 'entries');
  await cluster.post(2, '/lab/nodes/node-1/start');
  const phone = await waitFor('the room is open again', () => Phone.join(url, 'Cleo'));
  // A number that is already in the chain is not given out again.
  expect(phone.number).toBe(highestGuest + 1);
  await phone.waitForWork();
  await waitFor('node-3 leaves mining to the phone', async () => {
    await phone.try(100_000);
    return (await cluster.lab(3)).mining.mode === 'off';
  });
  phone.disconnect();
});

it('ending the lesson notifies the phones, stops the cluster and deletes its chain', async () => {
  const phone = await Phone.join((await cluster.get<ClassView>(1, '/class')).url, 'Ben');
  expect((await cluster.post(1, '/class/end', { chain: 'delete' })).status).toBe(200);
  await waitFor('the phone receives the end event', () => phone.latest('end'));
  expect(await cluster.ended()).toBe(0);
  expect(existsSync(data)).toBe(false);
  expect(cluster.output).toContain('the chain of the class is deleted');
});
