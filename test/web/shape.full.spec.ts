import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { openBrowser, visit } from './browser.js';
import { button } from './lab-controls.js';
import { Tab } from './tab.js';
import { startThreeNodes } from './three-nodes.js';
import { POLL } from './wallets.js';

let browser: Browser;
beforeAll(async () => {
  browser = await openBrowser();
});
afterAll(() => browser.close());

const shapes = (page: Page) => page.getByLabel('Shape of the network');

it('minichain.html shapes its network, and shows the shape until a reset', async () => {
  const tab = await Tab.open(browser, { reducedMotion: 'reduce' });
  const { page, nodes } = tab;
  const peerCounts = () => Promise.all(nodes.map(async (node) => (await node.status()).peers.connected));

  await button(page, 'Map').click();
  await shapes(page).selectOption('line');
  await page.getByLabel('Delay of every link').selectOption('100');
  await expect.poll(peerCounts, POLL).toEqual([1, 2, 1]);
  await button(page, 'Map').click();
  const note = page.locator('.lab').getByText('The network is a line. Every link takes 100 ms.');
  await note.waitFor();

  await page.getByRole('button', { name: /^Reset links/ }).click();
  await note.waitFor({ state: 'detached' });
  await expect.poll(peerCounts, POLL).toEqual([2, 2, 2]);
  tab.checkNoFaults();
});

it('says what to run for a shape if there is no cluster', async () => {
  const network = await startThreeNodes({ labs: [1, 2, 3] });
  onTestFinished(() => network.stop());
  const { page } = await visit(browser, network.nodes[0], { reducedMotion: 'reduce' });
  onTestFinished(() => page.context().close());
  await button(page, 'Map').click();
  await shapes(page).selectOption('ring');
  await page.locator('.lab .instead').getByText('npm start').waitFor();
  await expect.poll(() => shapes(page).inputValue(), POLL).toBe('free');
});
