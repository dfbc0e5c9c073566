import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { MinichainClient } from '../../src/client/minichain-client.js';
import { converged } from '../support/node-process.js';
import { seriousFaults } from './axe.js';
import { openBrowser, visit } from './browser.js';
import { setHidden } from './hide.js';
import { button } from './lab-controls.js';
import { startThreeNodes, type ThreeNodes } from './three-nodes.js';
import { expectBalances, expectPending, OPTIONS, POLL, result, row, submit } from './wallets.js';

let browser: Browser;
let network: ThreeNodes;
beforeAll(async () => {
  [browser, network] = await Promise.all([
    openBrowser(),
    startThreeNodes({ all: { COINS_ENABLED: 'true' }, labs: [1, 2, 3] }),
  ]);
});
afterAll(async () => {
  await browser.close();
  await network.stop();
});

it('shows what each side of a split believes, and pays through the chosen node', async () => {
  const [one] = network.nodes;
  const client = new MinichainClient(one.url);
  await client.mine(1, { to: 'eve' });
  await client.mine(14, { to: 'carol' });
  await converged(network.nodes);
  const { page, faults } = await visit(browser, one, OPTIONS);
  await row(page, 'carol').getByText('+ 2 more').waitFor();
  expect(await row(page, 'carol').locator('td').getByRole('link').count()).toBe(12);

  await one.post('/lab/partition', { groups: [['node-3']] });
  await submit(page, { From: 'eve', To: 'shop', Amount: '30' });
  await result(page, 'node-1 accepted eve → shop 30.');
  await page.locator('.pay-form select').selectOption({ label: 'node-3' });
  await submit(page, { To: 'dave', Amount: '40' });
  await result(page, 'node-3 accepted eve → dave 40.');
  await expectPending(page, 'eve', ['−30.01 pending', '−40.01 pending']);
  await expectBalances(page, 'eve', ['50', '50']);
  await expectPending(page, 'shop', ['+30 pending']);
  await expectBalances(page, 'dave', ['0', '0']);
  const sides = page.locator('.wallets thead .unseen');
  await expect.poll(() => sides.allTextContents(), POLL).toEqual(['As seen by node-1 and node-2', 'As seen by node-3']);
  expect(await row(page, 'shop').getByLabel('disputed').count()).toBe(1);
  await expectBalances(page, 'carol', ['700']);
  expect((await page.locator('.wallets tbody bdi').allInnerTexts()).slice(0, 3)).toEqual(['dave', 'eve', 'shop']);
  // Only node-3 knows this payment, and its link still stays on this page.
  expect(await row(page, 'dave').locator('td').getByRole('link').getAttribute('href')).toMatch(/^#\/entry\//);
  for (const part of ['.tree', '.wallets', '.stage-network', '.stage-messages', '.stage-post']) {
    const box = await page.locator(part).boundingBox();
    expect(box && box.y + box.height, part).toBeLessThanOrEqual(800);
  }
  expect(await seriousFaults(page)).toEqual([]);

  await button(page, 'Mine for eve').click();
  await result(page, 'node-3 mined block');
  await one.post('/lab/heal', {});
  await expectBalances(page, 'dave', ['40']);
  await expectBalances(page, 'shop', []);
  expect(faults).toEqual([]);
  await page.context().close();
});

it('pays once if the response is lost and the reader tries again', async () => {
  const [one] = network.nodes;
  const client = new MinichainClient(one.url);
  await client.mine(4, { to: 'pat' });
  const { page } = await visit(browser, one, OPTIONS);
  await page.route(
    '**/payments',
    async (route) => {
      await route.fetch();
      await route.fulfill({ status: 500 });
    },
    { times: 1 },
  );
  await submit(page, { From: 'pat', To: 'node-2', Amount: '7' });
  await result(page, 'it will not be paid twice');
  await submit(page, {});
  await result(page, 'node-1 accepted pat → node-2 7. The node already had it');
  expect((await client.balance('node-2')).pendingCents).toBe(700);
  await page.context().close();
});

it('fits a phone, and reads no wallets while the tab is idle or hidden', async () => {
  const [one] = network.nodes;
  const client = new MinichainClient(one.url);
  // This block takes the fees of any pending payments.
  await client.mine(1);
  await client.mine(1, { to: 'bob' });
  await converged(network.nodes);
  const phone = { ...OPTIONS, viewport: { width: 390, height: 844 }, colorScheme: 'dark' } as const;
  const { page, faults, requests } = await visit(browser, one, phone);
  const reads = (): number => requests.filter((url) => url.includes('/wallets/')).length;
  await expectBalances(page, 'bob', ['50']);
  expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBeLessThanOrEqual(390);
  expect(await seriousFaults(page)).toEqual([]);
  await button(page, 'Skip the wallets').press('Enter');
  expect(await page.locator(':focus').innerText()).toBe('Pay');

  const readsBetweenPolls = async (): Promise<number> => {
    await page.waitForRequest(`${one.url}/status`);
    const earlier = reads();
    await page.waitForRequest(`${one.url}/status`);
    return reads() - earlier;
  };
  await expect.poll(readsBetweenPolls, POLL).toBe(0);
  const before = reads();
  await setHidden(page, true);
  await client.mine(1, { to: 'shop' });
  await converged(network.nodes);
  expect(reads()).toBe(before);
  await setHidden(page, false);
  await expectBalances(page, 'shop', ['50']);
  expect(faults).toEqual([]);
  await page.context().close();
});
