import type { Browser, Route } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { MinichainClient } from '../../src/client/minichain-client.js';
import { converged } from '../support/node-process.js';
import { seriousFaults } from './axe.js';
import { openBrowser, visit } from './browser.js';
import { button } from './lab-controls.js';
import { startThreeNodes, type ThreeNodes } from './three-nodes.js';
import { expectBalances, expectPending, field, OPTIONS, POLL, result, row, submit } from './wallets.js';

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

it('takes a reader from an empty chain to a payment, and explains bad input', async () => {
  const { page, faults, requests } = await visit(browser, network.nodes[0], OPTIONS);
  const payments = (): number => requests.filter((url) => url.endsWith('/payments')).length;
  await page.getByText('Coins come only from mining').waitFor();
  await page.getByText('anybody who knows the name can spend').waitFor();
  await submit(page, {});
  await result(page, 'alice can spend 0, but this payment needs 5.01 with its fee.');

  const mine = async (height: number): Promise<void> => {
    await button(page, 'Mine for alice').click();
    await result(page, `node-1 mined block ${height} for alice.`);
  };
  await mine(1);
  await page.locator('.face').getByText('+50 → alice').waitFor();
  await page.getByLabel('Block 1, mined by node-1, reward of 50 for alice').waitFor();
  await row(page, 'alice').getByLabel('50, the reward of block 1, immature for 2 more blocks').waitFor();
  await submit(page, {});
  await result(page, 'Mine 2 more blocks first.');
  await mine(2);
  await mine(3);

  for (const [name, bad, good, error] of [
    ['Amount', '1,000', '5', 'Write thousands without a separator'],
    ['Amount', '0', '5', 'at least 0.01'],
    ['Amount', '9'.repeat(20), '5', 'more than all the coins'],
    ['Fee', '-1', '0.01', 'Enter a fee'],
    ['From', 'al ice', 'alice', 'Pay from a name'],
    ['To', 'böb', 'bob', 'Pay to a name'],
  ] as const) {
    await submit(page, { [name]: bad });
    await result(page, error);
    expect(await page.locator('[aria-invalid=true]:focus').inputValue()).toBe(bad);
    await field(page, name).fill(good);
  }
  await submit(page, { To: 'zoe' });
  await result(page, 'zoe has never owned anything');
  expect(payments()).toBe(0);
  await button(page, 'Pay anyway').dblclick();
  await result(page, 'node-1 accepted alice → zoe 5.');
  await expectPending(page, 'alice', ['−5.01 pending']);
  await expectBalances(page, 'alice', ['150']);
  await expectPending(page, 'zoe', ['+5 pending']);
  await expectBalances(page, 'zoe', ['0']);
  await row(page, 'zoe').getByLabel('5, from a pending payment').waitFor();
  expect(payments()).toBe(1);
  expect(await seriousFaults(page)).toEqual([]);

  await mine(4);
  await page.reload();
  await page.getByLabel('Block 4, mined by node-1, 1 payment, reward and fees of 50.01 for alice').waitFor();
  expect(
    await page
      .locator('.tree')
      .getByText(/no entry|empty/)
      .count(),
  ).toBe(0);
  await row(page, 'zoe').getByLabel('5, from a payment in block 4').click();
  await page.getByRole('heading', { name: 'Payment' }).first().waitFor();
  await page.goBack();
  await row(page, 'alice').getByLabel('the reward of block 2').click();
  await page.getByRole('link', { name: 'block 2', exact: true }).first().waitFor();
  await page.goBack();

  await button(page, 'Post an entry').click();
  await button(page, 'Post to node-1').click();
  await page.locator('.mempool').getByText('hello').waitFor();
  expect(faults).toEqual([]);
  await page.context().close();
});

it('says what became of a payment that somebody else made first, or whose response was lost', async () => {
  const [one] = network.nodes;
  const client = new MinichainClient(one.url);
  await client.mine(3, { to: 'pat' });
  const { page } = await visit(browser, one, OPTIONS);
  // One route serves the whole test, so that interception is not switched on or off while requests are under way.
  const acts: ((route: Route) => Promise<unknown>)[] = [];
  await page.route('**/payments', (route) => acts.shift()?.(route) ?? route.continue());
  const beforePost = (act: (typeof acts)[number]): void => void acts.push(act);
  const payFirst = (amountCents: number): void =>
    beforePost(async (route) => {
      await client.pay({ from: 'pat', to: 'shop', amountCents });
      await route.continue();
    });

  await submit(page, { From: 'pat', To: 'shop', Amount: '1000' });
  await result(page, 'With this fee, pat can pay at most');
  await submit(page, { Amount: '1', Fee: '2' });
  await result(page, 'The fee of 2 is more than the amount of 1.');
  await submit(page, { From: 'pat', To: 'b11d78aa', Amount: '.5', Fee: '0.01' });
  await result(page, 'b11d78aa looks like a shortened key');
  payFirst(50);
  await submit(page, { To: 'shop' });
  await result(page, 'so you added none');
  payFirst(100);
  await submit(page, {});
  await result(page, 'refused, because another payment of this wallet was first');

  beforePost(async (route) => {
    await route.fetch();
    await route.fulfill({ status: 500 });
  });
  await submit(page, {});
  await result(page, 'It is uncertain');
  await submit(page, { Amount: '2' });
  await result(page, 'node-1 accepted pat → shop 2.');
  await submit(page, { Amount: '0.50' });
  await result(page, 'node-1 accepted pat → shop 0.50. The node already had it');
  const { spendableCents, pendingCents } = await client.balance('shop');
  expect(spendableCents + pendingCents).toBe(400);
  await page.context().close();
});

it('tells a payment from its imitation, and pages through an activity that includes the drops of other nodes', async () => {
  const [one, , three] = network.nodes;
  const [client, hidden] = [new MinichainClient(one.url), new MinichainClient(three.url)];
  await client.mine(1);
  await client.mine(22, { to: 'eve' });
  await converged(network.nodes);
  const { page, faults } = await visit(browser, one, OPTIONS);
  await one.post('/lab/partition', { groups: [['node-3']] });
  await client.pay({ from: 'eve', to: 'bob', amountCents: 500 });
  await client.submit('eve → bob 5');
  await hidden.pay({ from: 'eve', to: 'carol', amountCents: 4_500 });
  await expect.poll(() => page.locator('.mempool').getByText('eve → bob 5').count(), POLL).toBe(2);
  expect(await page.locator('.mempool').getByRole('img', { name: 'eve → bob 5' }).count()).toBe(1);

  await row(page, 'eve').getByRole('link', { name: 'eve', exact: true }).press('Enter');
  const items = page.locator('.activity li');
  const lines = async (): Promise<string[]> => (await items.allTextContents()).map((text) => text.replace(/\s+/g, ' '));
  await expect.poll(lines, POLL).toContain('pending eve → carol 45 fee 0.01 −45.01');
  await expect.poll(lines, POLL).toContain('pending eve → bob 5 fee 0.01 −5.01');
  await expectBalances(page, 'eve', ['1100', '1100']);

  await client.mine(1);
  await one.post('/lab/heal', {});
  await expectBalances(page, 'eve', ['1094.99']);
  await expect.poll(lines, POLL).toContain('dropped eve → carol 45 0');
  await button(page, 'Show older activity').press('Enter');
  await expect.poll(() => items.getByText('reward').count(), POLL).toBe(22);
  expect(await seriousFaults(page)).toEqual([]);
  await page.goto(`${one.url}/#/search/Carol`);
  await expect.poll(lines, POLL).toEqual(['dropped eve → carol 45 0']);
  await page.goto(`${one.url}/#/search/nobody`);
  await page.getByText('Nothing found.').waitFor();
  expect(faults).toEqual([]);
  await page.context().close();
});
