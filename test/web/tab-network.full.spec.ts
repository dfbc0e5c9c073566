import type { Browser, Locator, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest';
import { waitFor } from '../support/wait.js';
import { openBrowser } from './browser.js';
import { button, selectNode, station } from './lab-controls.js';
import { Tab } from './tab.js';

let browser: Browser;
let tab: Tab;
let page: Page;
beforeAll(async () => {
  browser = await openBrowser();
  tab = await Tab.open(browser, { reducedMotion: 'reduce' });
  page = tab.page;
});
afterEach(() => tab.checkNoFaults());
afterAll(() => browser.close());

const headline = (text: RegExp): Locator => page.getByRole('heading', { level: 1, name: text });
const addNode = (): Promise<void> => page.getByRole('button', { name: /^Add a node/ }).click();

async function post(n: number, text: string): Promise<void> {
  await page.locator('#entry').fill(text);
  await button(page, `Post to node-${n}`).click();
}

it('minichain.html adds a node, and goes on while node-1 is down', async () => {
  await post(1, 'before the newcomer');
  await headline(/^All 3 nodes agree on block 1\./).waitFor();
  await addNode();
  await headline(/^All 4 nodes agree on block 1\./).waitFor();
  const four = tab.clientAt('http://127.0.0.1:8094');
  await waitFor('node-4 has discovered the others', async () => (await four.status()).peers.connected === 3);

  await selectNode(page, 1);
  await button(page, 'Kill node-1').click();
  await page.locator('#notice').getByText('This page uses node-2 until node-1 is back.').waitFor();
  await post(2, 'without node-1');
  await headline(/on block 2\. node-1 is down/).waitFor();
  await addNode();
  await headline(/\b4 .*on block 2\. node-1 is down/).waitFor();
  await page.getByRole('treeitem', { name: /^Block 2,/ }).click();
  await page.locator('.entries').getByText('without node-1').waitFor();
  await page.goBack();

  await selectNode(page, 1);
  await button(page, 'Start node-1').click();
  await headline(/^All 5 nodes agree on block 2\./).waitFor();
});

it("minichain.html keeps an added node's data through a kill and a chain change, until it is removed", async () => {
  const [one] = tab.nodes;
  const chain = await tab.newChain({ difficulty: 1 });
  const [added] = await tab.add(1);
  await one.mine(1);
  await headline(/^All 4 nodes agree on block 1\./).waitFor();
  const { key } = await added!.status();
  for (const verb of ['kill', 'start'] as const) {
    await one.ask('POST /lab/nodes/:id/:verb', { params: { id: 'node-4', verb } });
  }
  expect(await waitFor('node-4 is back', () => added!.status())).toMatchObject({ key, height: 1 });

  await one.ask('POST /lab/partition', { body: { groups: [['node-4']] } });
  const { id } = await added!.submit('only on node-4');
  await tab.newChain({ difficulty: 2 });
  await station(page, 4).waitFor({ state: 'detached' });
  await expect(added!.status()).rejects.toThrow('no node reachable');
  const [successor] = await tab.add(1);
  expect(await successor!.status()).toMatchObject({ nodeId: 'node-4', height: 0 });
  expect((await successor!.status()).key).not.toBe(key);
  await successor!.mine(1);
  await headline(/^All 4 nodes agree on block 1\./).waitFor();

  await one.ask('POST /lab/chains/:name', { params: { name: chain } });
  await waitFor('node-4 is listed as stopped', async () => {
    const { cluster, chains } = (await one.ask('GET /lab', {})).body;
    return chains!.some(({ name, isCurrent }) => name === chain && isCurrent) && cluster!.stopped?.[0] === 'node-4';
  });
  await one.ask('POST /lab/nodes/:id/:verb', { params: { id: 'node-4', verb: 'start' } });
  await waitFor('node-1 has the entry of node-4', () => one.ask('GET /transactions/:id', { params: { id } }));
  const { body: lab } = await one.ask('POST /lab/nodes/:id/remove', { params: { id: 'node-4' } });
  expect([lab.cluster!.nodes.length, lab.cluster!.stopped]).toEqual([3, undefined]);
  await station(page, 4).waitFor({ state: 'detached' });

  await page.reload();
  await page.getByText('Three nodes, connected. Nothing mined yet.').waitFor();
  await addNode();
  await station(page, 4).waitFor();
});
