import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import type { Status } from '../../client/answers.js';
import { loadNetwork } from './network-params.js';
import { noteChange } from './changes.js';
import { change } from './node-states.js';

/** Starts a server with the one route, and makes the page follow it on the chain `a`. */
async function startNode() {
  const node = { genesis: 'a', status: 200, requests: 0 };
  const server = createServer((_, response) => {
    node.requests++;
    response.writeHead(node.status, { 'content-type': 'application/json' });
    response.end(JSON.stringify({ genesis: node.genesis }));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const tellPage = (): void => change(url, { status: { genesis: node.genesis } as Status });
  tellPage();
  return { node, tellPage, load: async () => (await loadNetwork(url)).genesis };
}

it('fetches the parameters once for each chain', async () => {
  const { node, tellPage, load } = await startNode();
  expect([...(await Promise.all([load(), load()])), await load()]).toEqual(['a', 'a', 'a']);
  expect(node.requests).toBe(1);
  node.genesis = 'b';
  tellPage();
  expect([await load(), await load()]).toEqual(['b', 'b']);
  expect(node.requests).toBe(2);
});

it('fetches them again after a restart, which may leave the genesis as it was', async () => {
  const { node, load } = await startNode();
  await load();
  noteChange('home');
  await load();
  expect(node.requests).toBe(2);
});

it('does not keep a failure', async () => {
  const { node, load } = await startNode();
  node.status = 500;
  await expect(load()).rejects.toMatchObject({ status: 500 });
  node.status = 200;
  expect(await load()).toBe('a');
});

it('does not keep the parameters of a chain that the page does not show', async () => {
  const { node, load } = await startNode();
  node.genesis = 'b';
  expect(await load()).toBe('b');
  node.genesis = 'a';
  expect(await load()).toBe('a');
});
