import type { Browser, Locator, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { MinichainClient } from '../../src/client/minichain-client.js';
import { walletKeyOf } from '../../src/client/payments/wallets.js';
import { converged } from '../support/node-process.js';
import { seriousFaults } from './axe.js';
import { openBrowser, verdicts, visit } from './browser.js';
import { button } from './lab-controls.js';
import { startThreeNodes, type ThreeNodes } from './three-nodes.js';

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

const side = (page: Page, name: string): Locator => page.getByRole('group', { name });

/** Waits until a side of the picture shows these amounts, from top to bottom, and then its total. */
async function expectSide(page: Page, name: string, rows: readonly string[]): Promise<void> {
  const read = async (): Promise<string[]> =>
    (await side(page, name).locator('li, .flow-total').allTextContents()).map((text) => text.trim());
  await expect.poll(read, { timeout: 30_000 }).toEqual(rows);
}

const [SPENDS, CREATES] = ['Outputs that it spends', 'Outputs that it creates'];

it('shows a payment as one line wherever it appears, says that its rival was dropped, and offers the cheats', async () => {
  const [one, , three] = network.nodes;
  const [client, hidden] = [new MinichainClient(one.url), new MinichainClient(three.url)];
  await client.mine(3, { to: 'alice' });
  await converged(network.nodes);
  const { page, faults, requests } = await visit(browser, one, { reducedMotion: 'reduce' });
  const open = (route: string): Promise<unknown> => page.goto(`${one.url}/#/${route}`);
  await page.getByText('All 3 nodes agree on block 3.').waitFor();
  expect(requests.filter((url) => /payment-(details|flow)|origin-/.test(url))).toEqual([]);

  await one.post('/lab/partition', { groups: [['node-3']] });
  const lost = await client.pay({ from: 'alice', to: 'shop', amountCents: 3_000 });
  await page.locator('.mempool').getByText('alice → shop 30').waitFor();
  const won = await hidden.pay({ from: 'alice', to: 'node-2', amountCents: 510 });
  const text = await hidden.submit('hello');
  await hidden.mine(2);
  await one.post('/lab/heal', {});
  const line = 'alice → node-2 5.10';
  await page.locator('.face').getByText('alice → node-2').waitFor();
  await page.getByLabel('Block 4, mined by node-3, 1 payment, 1 entry').waitFor();
  await page.locator('.mempool').getByText('No entries are waiting').waitFor();

  await expect
    .poll(() => page.locator('.drops-news p').allTextContents(), { timeout: 30_000 })
    .toEqual([expect.stringContaining(`dropped a payment: alice → shop 30 lost to its rival ${line}`)]);
  await page.locator('.drops-news').getByRole('button').click();
  await page.locator('.drops-news').waitFor({ state: 'detached' });

  await button(page, 'Cheat').click();
  await page.getByLabel('Coins spent twice').check();
  await button(page, 'Send it from node-3').click();
  await page.getByText('An output can be spent only once').waitFor();

  await open(`entry/${lost.id}`);
  await page.getByText('This payment was dropped, because another payment spends the same output').waitFor();
  expect(await page.getByText('How safe is it?').count()).toBe(0);
  await page.getByRole('link', { name: `Its rival: ${line}` }).click();
  await page.locator('.entry-text').getByText(line).waitFor();
  await button(page, 'Check it here').click();
  await page.locator('.verdict-card.good').waitFor();
  await page.locator('.reads').getByText(line).waitFor();

  await open(`search/${won.id}`);
  await page.locator('.hits').getByText(line).first().waitFor();
  await open('search/shop');
  await page.locator('.activity .dropped').getByText('alice → shop 30').waitFor();
  await open('block/4');
  await page.getByRole('heading', { name: '1 payment, 1 entry' }).waitFor();
  await page.locator('.block-page').getByText(line).waitFor();
  expect(await page.getByRole('link', { name: 'Edit the past…' }).count()).toBe(1);
  await open(`past/4/${text.id}`);
  await expect.poll(() => verdicts(page), { timeout: 30_000 }).toEqual(['valid', 'valid']);
  expect(faults).toEqual([]);
});

it('draws both sides of a payment, and leads by keyboard from its input back to a reward', async () => {
  const [one] = network.nodes;
  const client = new MinichainClient(one.url);
  await client.mine(1);
  await client.mine(1, { to: 'carol' });
  const { height } = await client.status();
  const { page, faults } = await visit(browser, one, {
    path: `#/block/${height}`,
    bypassCSP: true,
    reducedMotion: 'reduce',
  });
  await page.getByText('This reward is immature: it can be spent after 2 more blocks.').waitFor();
  await client.mine(2);
  await page.getByText(`This reward matured with block ${height + 2}`).waitFor();

  await client.pay({ from: 'carol', to: 'zoe', amountCents: 2_000, feeCents: 25 });
  const { id } = await client.pay({ from: 'carol', to: 'bob', amountCents: 500, feeCents: 10 });
  await page.goto(`${one.url}/#/entry/${id}`);
  await expectSide(page, SPENDS, [
    `carol 29.75 change from carol → ${walletKeyOf('zoe').slice(0, 8)}… 20`,
    'Total 29.75',
  ]);
  await expectSide(page, CREATES, ['bob 5 paid', 'carol 24.65 change', 'Total 29.65']);
  await page.getByText('29.75 − 29.65 = fee 0.10 left over, for the miner').waitFor();
  await page.getByText('This payment is not in a block yet.').waitFor();
  await client.mine(1, { to: 'eve' });
  await page.getByText('1 block protects this payment.').waitFor();
  expect(await seriousFaults(page)).toEqual([]);

  await side(page, SPENDS).getByRole('link').press('Enter');
  await page.locator(':focus', { hasText: 'carol 29.75 change · the output that you followed' }).waitFor();
  await side(page, SPENDS).getByText(`from the reward of block ${height}`).waitFor();
  await page.keyboard.press('Shift+Tab');
  await page.keyboard.press('Enter');
  await expectSide(page, `What block ${height} earns`, ['reward 50 new coins', 'fees 0 of 0 payments', 'Total 50']);
  await page.locator(':focus', { hasText: 'carol 50' }).waitFor();
  await page.getByText(`This reward matured with block ${height + 2}`).waitFor();
  expect(await seriousFaults(page)).toEqual([]);

  await page.goto(`${one.url}/#/block/${height + 3}`);
  await expectSide(page, `What block ${height + 3} earns`, [
    'reward 50 new coins',
    'fees 0.35 of 2 payments',
    'Total 50.35',
  ]);
  await expectSide(page, 'What the coinbase pays', ['eve 50.35 chosen by the miner', 'Total 50.35']);

  for (const [name, lines] of [
    ['zoe', ['carol → zoe 20']],
    ['Carol', ['carol → bob 5', 'carol → zoe 20']],
  ] as const) {
    await page.goto(`${one.url}/#/search/${name}`);
    await expect.poll(() => page.locator('.activity .payment').allTextContents(), { timeout: 30_000 }).toEqual(lines);
  }
  expect(faults).toEqual([]);
});

it('folds the many inputs of a payment to oneself, on a phone', async () => {
  const [one] = network.nodes;
  const client = new MinichainClient(one.url);
  await client.mine(8, { to: 'shop' });
  await client.mine(2);
  const { id } = await client.pay({ from: 'shop', to: 'shop', amountCents: 39_000 });
  await client.mine(1);
  const { page, faults } = await visit(browser, one, {
    path: `#/entry/${id}`,
    viewport: { width: 390, height: 844 },
    colorScheme: 'dark',
    reducedMotion: 'reduce',
    bypassCSP: true,
  });
  await page.locator('.entry-text').getByText('shop → own wallet 390').waitFor();
  await expectSide(page, CREATES, ['shop 390 stays in the same wallet', 'shop 9.99 change', 'Total 399.99']);
  const links = side(page, SPENDS).getByRole('link');
  expect(await links.count()).toBe(4);
  await button(page, 'Show 4 more, together 200').press('Enter');
  await page.locator(':focus', { hasText: 'Show fewer' }).waitFor();
  expect(await links.count()).toBe(8);
  expect(await page.locator('.flow').evaluate((flow) => flow.scrollWidth - flow.clientWidth)).toBe(0);
  expect(await seriousFaults(page)).toEqual([]);
  await links.last().click();
  await page.getByRole('heading', { name: 'Coinbase' }).waitFor();
  expect(faults).toEqual([]);
});

it('follows a payment that only another node knows, until that node drops it', async () => {
  const [one, , three] = network.nodes;
  const [client, hidden] = [new MinichainClient(one.url), new MinichainClient(three.url)];
  // The cheat in the first test got node-3 banned.
  await one.post('/lab/heal', {});
  await client.mine(1, { to: 'dave' });
  await client.mine(3);
  await converged(network.nodes);
  const { page } = await visit(browser, one, { reducedMotion: 'reduce' });
  const [form, said] = [page.locator('.pay-form'), page.locator('#pay-result')];
  await one.post('/lab/partition', { groups: [['node-3']] });
  await form.getByRole('combobox', { name: /node/ }).selectOption({ label: 'node-3' });
  await form.getByLabel('From').fill('dave');
  await form.getByLabel('Amount').fill('2,5');
  await button(page, 'Pay via node-3').click();
  await said.getByText('node-3 accepted dave → bob 2.50.').click();
  await page.getByRole('region', { name: 'Payment' }).getByText('as node-3 sees it').waitFor();
  await page.goBack();
  await hidden.mine(1);
  await said.getByText('It is now in block').waitFor();

  await client.pay({ from: 'dave', to: 'eve', amountCents: 4_000 });
  await client.mine(2);
  await one.post('/lab/heal', {});
  await said.getByText('node-3 dropped dave → bob 2.50.').waitFor();
  await page.locator('.drops-news').getByRole('link', { name: 'dave → bob 2.50' }).click();
  await page.reload();
  await page.getByRole('link', { name: 'Its rival: dave → eve 40' }).waitFor();

  for (const id of ['ab'.repeat(32), 'half']) {
    await page.goto(`${one.url}/#/entry/${id}`);
    await page.getByText(`No entry or payment with the id ${id.slice(0, 8)}`).waitFor();
  }
});
