import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { seriousFaults } from './axe.js';
import { openBrowser } from './browser.js';
import { button, FORK, selectNode, station, wire } from './lab-controls.js';
import { joinAsGuest, prepareForGuest } from './tab-guest.js';
import { Tab } from './tab.js';
import { POLL } from './wallets.js';

let browser: Browser;
beforeAll(async () => {
  browser = await openBrowser();
});
afterAll(() => browser.close());

it('replays a block on the map, and lets the reader cut a link and kill a node', async () => {
  const tab = await Tab.open(browser, { reducedMotion: 'reduce', bypassCSP: true });
  const { page } = tab;
  const map = page.locator('.network-map');
  const captions = (): Promise<string[]> => map.locator('.caption').allTextContents();
  const places = (): Promise<unknown> =>
    map.locator('.network-node').evaluateAll((all) => all.map((node) => node.getAttribute('transform')));

  await button(page, 'Map').click();
  await map.getByText('Select a node and mine a block').waitFor();
  await button(page, 'Map').click();
  await map.waitFor({ state: 'detached' });
  await tab.meshed();
  await tab.add(3);
  await selectNode(page, 6);
  await map
    .getByText(/^Address from node-/)
    .first()
    .waitFor();

  await tab.nodes[0].ask('POST /lab/shape', { body: { name: 'line', delayMs: 20 } });
  // An upright link has no width, so Playwright does not count it as visible.
  for (const n of [1, 2, 3, 4, 5]) await wire(page, n, n + 1, 'connected').waitFor({ state: 'attached' });
  await expect.poll(() => map.locator('.wire').count(), POLL).toBe(5);
  await button(page, 'Mine here: node-6').click();
  await expect.poll(captions, POLL).toEqual(['hop 5', 'hop 4', 'hop 3', 'hop 2', 'hop 1', 'miner']);
  await map.getByText('5 copies arrived, 0 needless.').waitFor();
  expect(await seriousFaults(page)).toEqual([]);
  await map.getByRole('slider').press('Home');
  await map.getByText('After 0 ms, 1 of 6 nodes has it.').waitFor();
  await map.getByRole('slider').press('End');
  await map.getByText('6 of 6 nodes have it.').waitFor();

  expect(await map.locator('.name').allTextContents()).toEqual([1, 2, 3, 4, 5, 6].map((n) => `node-${n}`));
  const before = await places();
  await station(page, 3).press('Enter');
  await button(page, 'Select the link to node-4').press('Enter');
  await page.getByRole('listbox', { name: 'Only between node-3 and node-4' }).waitFor();
  await expect.poll(() => page.locator('.diagram .columns bdi').allTextContents(), POLL).toEqual(['node-3', 'node-4']);
  await button(page, 'Cut the link between node-3 and node-4').press('Enter');
  await wire(page, 3, 4, 'cut').waitFor({ state: 'attached' });
  expect(await map.locator('.route-cut').evaluate((route) => getComputedStyle(route).display)).toBe('none');
  await selectNode(page, 1);
  await button(page, 'Kill node-1').click();
  await map.locator('.network-node.down').waitFor();
  await selectNode(page, 2);
  await page.getByRole('listbox', { name: 'Only the messages of node-2' }).waitFor();
  await button(page, 'Mine here: node-2').click();
  await expect.poll(captions, POLL).toEqual(['ended', 'miner', 'hop 1', '', '', '']);
  expect(await places()).toEqual(before);

  await page.setViewportSize({ width: 390, height: 844 });
  await expect.poll(captions, POLL).toEqual(['×', '0', '1', '', '', '']);
  expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBeLessThanOrEqual(390);
  tab.checkNoFaults();
});

it('draws the links that a partition has cut, and not every pair that has ever met', async () => {
  const tab = await Tab.open(browser, { reducedMotion: 'reduce' });
  const { page, nodes } = tab;
  await tab.meshed();
  await tab.add(3);
  await nodes[0].ask('POST /lab/shape', { body: { name: 'line' } });
  for (const n of [1, 2, 3, 4, 5]) await wire(page, n, n + 1, 'connected').waitFor({ state: 'attached' });
  await expect.poll(() => page.locator('.network-map .wire').count(), POLL).toBe(5);
  // The links from before the line must be older than those that the partition cuts.
  await page.evaluate(() => {
    const now = performance.now.bind(performance);
    performance.now = () => now() + 10_000;
  });
  const groups = [
    ['node-1', 'node-2'],
    ['node-3', 'node-4', 'node-5', 'node-6'],
  ];
  await nodes[0].ask('POST /lab/partition', { body: { groups } });
  await nodes[0].ask('POST /lab/shape', { body: { name: 'free' } });
  await expect.poll(() => page.locator('.network-map .wire.connected').count(), POLL).toBeGreaterThan(4);
  await wire(page, 2, 3, 'cut').waitFor({ state: 'attached' });
  expect(await page.locator('.network-map .wire.cut').count()).toBe(1);
});

it("times an outside node's block as the news line does, and keeps that node when it is cut off", async () => {
  const tab = await Tab.open(browser, { reducedMotion: 'reduce', prepare: prepareForGuest });
  const { page } = tab;
  const name = await tab.newChain({ difficulty: 1 });
  const guest = await joinAsGuest(page, { NETWORK_NAME: name, BLOCKCHAIN_DIFFICULTY: '1' });
  onTestFinished(() => guest.close());
  await expect.poll(async () => (await guest.client.status()).peers.connected, POLL).toBe(3);
  await button(page, 'Map').click();
  await guest.client.mine(1);
  const arrivals = page.locator('.newest .arrival');
  await expect.poll(() => arrivals.count(), POLL).toBe(3);
  const [first, , last = ''] = await arrivals.allInnerTexts();
  expect(first).toMatch(/node-\d\sfirst$/);
  await page.getByText(`After ${last.split(/after\s/)[1]}, 4 of 4 nodes have it.`).waitFor();

  await button(page, FORK).click();
  const cutOff = page.locator('.lab .network-node.down', { hasText: 'cut off' });
  await cutOff.waitFor();
  await expect.poll(() => page.locator('.network-map .wire.cut').count(), POLL).toBe(5);
  await button(page, 'Map').click();
  await page.locator('.network-picture').waitFor();
  expect(await cutOff.count()).toBe(1);
  await tab.nodes[0].ask('POST /lab/heal', {});
  await cutOff.waitFor({ state: 'detached' });
});
