import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { flippedBit } from '../support/damage.js';
import { NodeProcess } from '../support/node-process.js';
import { removableDirectory } from '../support/removable-directory.js';
import { openBrowser, visit } from './browser.js';

const directory = removableDirectory();
let browser: Browser;
let node: NodeProcess;

beforeAll(async () => {
  node = await NodeProcess.create('node-1', directory.path, {
    BLOCKCHAIN_DIFFICULTY: '0',
    BLOCKCHAIN_AUTO_MINE: 'false',
  });
  node.spawn([]);
  browser = await openBrowser();
  await node.ready(90_000);
  await node.post('/mine', { blocks: 1_000 });
  await node.post('/mine', { blocks: 1_000 });
  await node.post('/blocks', { data: Array.from({ length: 60 }, (_, n) => `parcel ${n}`) });
  await node.post('/mine', {});
  await node.submit('PAY 100');
  await node.post('/mine', { blocks: 20 });
});
afterAll(async () => {
  await browser.close();
  await node.kill('SIGKILL');
  directory.remove();
});

it.each([
  ['PAY', 'Older blocks were not searched'],
  ['nowhere', 'Older blocks were not searched'],
  ['parcel', 'The search stopped at 50 hits'],
])('the search for "%s" reports what it left out', async (query, notice) => {
  const { page, faults } = await visit(browser, node, { path: `#/search/${query}` });
  await page.getByText(notice).waitFor();
  expect(faults).toEqual([]);
  await page.context().close();
});

it('the search finds an entry that only a side block has, and says that it does not count', async () => {
  const settings = { BLOCKCHAIN_DIFFICULTY: '0', BLOCKCHAIN_AUTO_MINE: 'false' };
  const [left, right] = await Promise.all(
    ['a', 'b'].map((name) => NodeProcess.create(name, join(directory.path, name), settings)),
  );
  onTestFinished(async () => void (await Promise.all([left!.kill('SIGKILL'), right!.kill('SIGKILL')])));
  for (const one of [left!, right!]) one.spawn([]);
  for (const one of [left!, right!]) await one.ready(90_000);
  const id = await left!.submit('left entry');
  for (const one of [left!, right!]) await one.post('/mine', {});
  await right!.kill('SIGTERM');
  right!.spawn([left!]);
  await expect
    .poll(async () => (await fetch(`${right!.url}/transactions/${id}/safety`)).ok, { timeout: 90_000 })
    .toBe(true);
  await left!.kill('SIGTERM');

  const { page } = await visit(browser, right!, { path: `#/entry/${id}` });
  await page.getByRole('link', { name: 'Only a side block has this entry' }).click();
  await page.locator('.hits').getByText('left entry').waitFor();
  await page.goto(`${right!.url}/#/search/LEFT`);
  await page.getByRole('link', { name: 'Side block 1, which does not count' }).click();
  await page.locator('.block-page').getByText('not on the active chain').waitFor();
  await page.context().close();
});

it('the search names a corrupt block', async () => {
  await node.kill('SIGTERM');
  flippedBit('PAY 100')(join(node.dataDir, 'node.db'));
  node.spawn([]);
  await node.ready(90_000);
  const { page } = await visit(browser, node, { path: '#/search/PAY' });
  await expect
    .poll(() => page.locator('.panel .error').allInnerTexts(), { timeout: 30_000 })
    .toContainEqual(expect.stringContaining('Block 2,002 is corrupt'));
  await page.context().close();
});
