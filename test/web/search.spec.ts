import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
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
