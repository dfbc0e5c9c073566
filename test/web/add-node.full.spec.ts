import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { ClusterProcess } from '../support/cluster-process.js';
import { removableDirectory } from '../support/removable-directory.js';
import { openBrowser, visit } from './browser.js';
import { button, selectNode, station, wire } from './lab-controls.js';
import { startThreeNodes } from './three-nodes.js';
import { POLL } from './wallets.js';

const ADD = 'Add a node: it knows only one address';

let browser: Browser;
beforeAll(async () => {
  browser = await openBrowser();
});
afterAll(() => browser.close());

async function open(url: string): Promise<Page> {
  const { page } = await visit(browser, { url }, { reducedMotion: 'reduce' });
  onTestFinished(() => page.context().close());
  await wire(page, 2, 3, 'connected').waitFor();
  return page;
}

it('adds a node, which joins, mines, stops with the chain, comes back and is removed', async () => {
  const directory = removableDirectory();
  const cluster = await ClusterProcess.start(directory.path, { mayGrow: true });
  onTestFinished(async () => {
    await cluster.stop();
    directory.remove();
  });
  const page = await open(cluster.url(1));
  const columns = (): Promise<string[]> => page.locator('.diagram .columns bdi').allTextContents();

  await button(page, ADD).click();
  for (const n of [1, 2, 3]) await wire(page, n, 4, 'connected').waitFor();
  await selectNode(page, 4);
  await button(page, 'Mine here: node-4').click();
  await page.getByRole('heading', { name: 'All 4 nodes agree on block 1.' }).waitFor();
  await expect.poll(columns, POLL).toContain('node-4');

  await cluster.post(1, '/lab/new-chain', {});
  await page.getByRole('heading', { name: 'Three nodes, connected. Nothing mined yet.' }).waitFor();
  await station(page, 4).waitFor({ state: 'detached' });
  await expect.poll(columns, POLL).toEqual(['node-1', 'node-2', 'node-3']);

  await cluster.command(1, 'lab', 'chain', 'minichain');
  await page.getByRole('heading', { name: 'All 3 nodes agree on block 1.' }).waitFor();
  await page.locator('.lab').getByText('can start node-4 again').waitFor();
  await page.getByLabel('More lab actions').first().click();
  await button(page, 'Start node-4').click();
  await page.getByRole('heading', { name: 'All 4 nodes agree on block 1.' }).waitFor();

  await cluster.post(1, '/lab/nodes/node-4/remove');
  await page.getByRole('heading', { name: 'All 3 nodes agree on block 1.' }).waitFor();
  await station(page, 4).waitFor({ state: 'detached' });
});

it('says what to run instead if there is no cluster', async () => {
  const network = await startThreeNodes({ labs: [1, 2, 3] });
  onTestFinished(() => network.stop());
  const page = await open(network.nodes[0].url);
  await button(page, ADD).click();
  await page.locator('.lab .instead code').waitFor();
});
