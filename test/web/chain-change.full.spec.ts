// @alone: twelve nodes use both cores.
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { settleAfterEach } from '../support/settle-after-each.js';
import { openBrowser } from './browser.js';
import { changeChainUnder } from './chain-change.js';
import { startOnOwnChain, type OwnChain } from './own-chain.js';
import { visitForTest } from './visit-for-test.js';

let browser: Browser;
let chain: OwnChain;
beforeAll(async () => {
  browser = await openBrowser();
  chain = await startOnOwnChain({ mayGrow: true });
});
settleAfterEach(() => chain.cluster);
afterAll(async () => {
  await browser.close();
  await chain.stop();
});

it.each([
  ['Rules', 'rules/soft'],
  ['Network', 'network/stale'],
])(
  '"%s" stops when a second tab changes the chain',
  async (_, chapter) => {
    await changeChainUnder(browser, chain, chapter);
  },
  240_000,
);

it('"Blocks" stops when a command changes the chain, and the forms of other tabs wait', async () => {
  const { cluster } = chain;
  const { page } = await visitForTest(browser, cluster.url(1), { path: '?learn=6', reducedMotion: 'reduce' });
  await page.locator('.learn .task').waitFor();
  const { page: other } = await visitForTest(browser, cluster.url(2), { reducedMotion: 'reduce' });
  await cluster.agree(await cluster.mine(1, 2), 1, 2, 3);
  await other.getByText('All 3 nodes agree on block 2.').waitFor();
  await cluster.agree(await cluster.mine(1, 1), 1, 2, 3);
  await other
    .locator('.diagram')
    .getByText(/block 3/i)
    .first()
    .waitFor();
  await Promise.all([
    other.getByRole('button', { name: /^Post to/, disabled: true }).waitFor(),
    cluster.command(1, 'lab', 'new-chain'),
  ]);
  await page.getByText('This chapter has stopped').waitFor();
  await expect.poll(() => other.getByRole('button', { name: 'Post to node-2' }).isEnabled()).toBe(true);
  expect((await chain.status()).height).toBe(0);
  await other
    .locator('.diagram')
    .getByText(/block 3/i)
    .first()
    .waitFor({ state: 'detached' });
});
