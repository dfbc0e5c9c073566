import { expect, it, onTestFinished } from 'vitest';
import { openBrowser, visit } from './browser.js';
import { button, wire } from './lab-controls.js';
import { startThreeNodes } from './three-nodes.js';
import { OPTIONS, result } from './wallets.js';

const WARNING = 'node-1 has no peers, so the block may be on this node only.';

it('calls the network split while a node has no link, and warns in both forms', async () => {
  const browser = await openBrowser();
  onTestFinished(() => browser.close());
  const network = await startThreeNodes({ all: { COINS_ENABLED: 'true' }, labs: [1, 2, 3] });
  onTestFinished(() => network.stop());
  const [one, two] = network.nodes;
  const { page } = await visit(browser, one, OPTIONS);
  await wire(page, 2, 3, 'connected').waitFor();
  await button(page, 'Mine for alice').click();
  await result(page, 'node-1 mined block 1 for alice.');
  await page.getByRole('heading', { name: 'All 3 nodes agree on block 1.' }).waitFor();
  expect(await page.getByText(WARNING).count()).toBe(0);

  for (const other of ['node-2', 'node-3']) await one.post(`/lab/links/${other}`, { cut: true });
  await page.getByRole('heading', { name: 'The network is split. node-1 has no link.' }).waitFor();
  // node-1 is only behind, so this block has not lost.
  await two.post('/mine', {});
  await page.locator('.box.block.active').nth(2).waitFor();

  await button(page, 'Mine for alice').click();
  await page.locator('.pay-form').getByText(WARNING).waitFor();
  await page.locator('.box.block.side').waitFor();
  await button(page, 'Post an entry').click();
  let posts = 0;
  page.on('request', (request) => (posts += Number(request.method() === 'POST' && request.url().endsWith('/blocks'))));
  await button(page, 'Post to node-1').click();
  await page.locator('.composer').getByText(WARNING).waitFor();
  // The second click of a double click, after the node has responded to the first.
  await page.mouse.down({ clickCount: 2 });
  await page.mouse.up({ clickCount: 2 });

  await one.post('/lab/heal', {});
  await page.getByText(WARNING).waitFor({ state: 'detached' });
  expect(posts).toBe(1);
});
