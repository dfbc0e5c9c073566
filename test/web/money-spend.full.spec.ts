import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Status } from '../../src/node/api/ops/status-schemas.js';
import type { StoredBlock } from '../../src/client/answers.js';
import { MinichainClient } from '../../src/client/minichain-client.js';
import { formatAmount } from '../../src/consensus/coins/amount.js';
import { ClusterProcess } from '../support/cluster-process.js';
import { settleAfterEach } from '../support/settle-after-each.js';
import { seriousFaults } from './axe.js';
import { openBrowser, type Visit, type VisitOptions } from './browser.js';
import { play } from './chapters.js';
import { MONEY_LESSON } from '../lessons/summaries.js';
import { visitForTest } from './visit-for-test.js';

const PHONE = { width: 390, height: 844 };
const WAIT_MS = 60_000;

let browser: Browser;
let cluster: ClusterProcess;
beforeAll(async () => {
  [browser, cluster] = await Promise.all([openBrowser(), ClusterProcess.startTemporary({ options: ['--coins'] })]);
});
settleAfterEach(() => cluster);
afterAll(() => Promise.all([browser.close(), cluster.stop()]));

it('the chapter about fees mines by fee per byte, and lifts its limit when the reader goes on', async () => {
  const { page, faults } = await open(13, { viewport: PHONE });
  const slider = page.getByRole('slider', { name: 'Your fee' });
  const letOthersPay = async (): Promise<void> => {
    await page.getByLabel('those with the highest fee').check();
    await page.getByRole('button', { name: 'Let the others pay' }).click();
    await slider.waitFor();
  };
  await letOthersPay();
  // The limit of the first visit outlasts the reload, and must not hold back the funds of the second.
  await page.reload();
  await letOthersPay();
  const expectPlace = async (fee: string, place: number): Promise<void> => {
    await expect.poll(() => slider.getAttribute('aria-valuetext')).toBe(`${fee} (place ${place})`);
    const rows = await page.locator('.fee-queue tr:has(td)').allInnerTexts();
    expect(rows.findIndex((row) => row.includes('alice → shop')) + 1).toBe(place);
  };
  await slider.press('Home');
  await expectPlace('0.01', 5);
  await slider.press('End');
  await expectPlace('0.50', 1);
  await slider.fill('25');
  await expectPlace('0.25', 2);
  await slider.press('ArrowLeft');
  await expectPlace('0.24', 3);
  await expectInView(page, '.fee-queue');
  expect(await seriousFaults(page)).toEqual([]);
  const previewed = await page.locator('.fee-queue .is-draft td').nth(2).innerText();

  const text = await play(page);
  for (const sentence of MONEY_LESSON.fees) expect(text).toContain(sentence);
  expect(text).toContain('With a fee of 0.24, your payment took 2 blocks.');
  expect(text).toContain('earned 1.14 in fees');
  const blocks = await page.locator('.fee-queue .is-mined').allInnerTexts();
  expect(blocks.map((block) => block.match(/\w+ → \w+/g))).toEqual([
    ['carol → dave', 'eve → bob'],
    ['alice → shop', 'dave → carol'],
  ]);

  const { height } = await cluster.get<Status>(1, '/status');
  const { transactions } = await cluster.get<StoredBlock>(1, `/blocks/${height}`);
  const raw = await fetch(`${cluster.url(1)}/transactions/${transactions.at(-2)?.id}?format=raw`);
  expect(Number(previewed)).toBe((await raw.arrayBuffer()).byteLength);
  expect(await seriousFaults(page)).toEqual([]);

  const limits = () => Promise.all([1, 2, 3].map(async (n) => (await cluster.lab(n)).mining.maxPayments));
  expect(await limits()).toEqual([2, 2, 2]);
  await page.locator('.learn .onward .primary').click();
  await expect.poll(limits, { timeout: WAIT_MS }).toEqual([undefined, undefined, undefined]);
  await page.getByRole('button', { name: 'Let a miner pay Eve' }).waitFor();
  expect(faults).toEqual([]);
});

it.each([
  ['wins with a majority, and loses without one', true, false],
  ['loses with a majority, and wins without one', false, true],
])('the chapter about spending twice says what happened if Eve %s', async (_, winsFirst, winsSecond) => {
  const { page, faults } = await open(14, { viewport: PHONE });
  // Keep the chapter from starting the miners, so that the test decides who finds which block.
  const shares: unknown[] = [];
  await page.route('**/lab/shares', (route) => {
    shares.push(route.request().postDataJSON().shares);
    return route.fulfill({ json: {} });
  });
  const press = (name: string | RegExp): Promise<void> => page.locator('.learn').getByRole('button', { name }).click();
  const guess = async (answer: string): Promise<void> => {
    await page.getByLabel(answer).check();
    await expectInView(page, '.rivals');
  };

  /** Ends a race in which the shop is one confirmation short, and returns what the chapter must say about it. */
  async function finishRace(confirmations: number, wins: boolean): Promise<string> {
    expect(await page.getByRole('button', { name: 'Give up' }).count()).toBe(0);
    await cluster.post(1, '/mine');
    await cluster.post(3, '/mine', { blocks: wins ? confirmations + 1 : 1 });
    if (!wins) await cluster.post(1, '/mine');
    await page
      .getByText(
        wins ? `Eve’s secret branch: ${confirmations + 1} blocks` : `what the shop sees: ${confirmations + 1} blocks`,
      )
      .waitFor();
    await page.locator('.wallets [data-wallet=shop] .disputed').waitFor();
    const before = await balanceOfShop();
    await press(wins ? 'Publish the secret branch' : 'Give up');
    await page
      .locator('.rivals .is-dropped')
      .getByText(wins ? 'eve → shop 10' : 'eve → eve 10')
      .waitFor();
    await page
      .locator('.rivals .is-confirmed')
      .getByText(wins ? 'eve → eve 10' : 'eve → shop 10')
      .waitFor();
    const after = await balanceOfShop();
    expect(before - after).toBe(wins ? 1_000 : 0);
    await expect
      .poll(() => page.locator('.wallets [data-wallet=shop] .balance').allInnerTexts(), { timeout: WAIT_MS })
      .toEqual([formatAmount(after)]);
    return wins
      ? `The shop’s balance fell from ${formatAmount(before)} to ${formatAmount(after)}, and the bicycle is gone.`
      : `The shop keeps the coins, and has a balance of ${formatAmount(after)}.`;
  }

  await press('Let a miner pay Eve');
  await press('Let Eve pay the shop');
  await guess('it refuses the second one');
  await press(/Send it to.*node-1/);
  await page.locator('.learn').getByText('“txn-mempool-conflict”').waitFor();
  await page.locator('.rivals .is-refused').waitFor();
  await press(/Send it to.*node-3/);
  await guess('it is dropped');
  const power = page.getByRole('slider', { name: 'Eve’s power' });
  const confirmations = page.getByRole('slider', { name: 'Confirmations' });
  await power.fill('60');
  await confirmations.press('Home');
  await press('Start the race');
  await page.locator('.learn .waiting').waitFor();
  const first = await finishRace(1, winsFirst);
  await page.locator('.learn .task').getByText(first).waitFor();

  await press('Let Eve try again');
  await press('Start the race');
  await page.locator('.learn .waiting').waitFor();
  const second = await finishRace(1, winsSecond);
  await page.locator('.learn .task').getByText(second).waitFor();

  await press('Compare the races');
  const chance = (): Promise<string> => page.locator('.chances h2 b').innerText();
  await expect.poll(chance).toMatch(/^13\s%$/);
  await confirmations.press('End');
  await expect.poll(chance).toMatch(/^0\.88\s%$/);
  await power.fill('50');
  await expect.poll(chance).toMatch(/^100\s%$/);
  await expectInView(page, '.chances');
  const ending = await page.locator('.learn .over').innerText();
  expect(ending).toContain(`With 60 % of the power, Eve ${winsFirst ? 'won' : 'lost'}.`);
  expect(ending).toContain(`With 20 % of the power, Eve ${winsSecond ? 'won' : 'lost'}.`);
  for (const sentence of MONEY_LESSON.twice) expect(ending).toContain(sentence);
  expect(shares).toEqual([{ 'node-3': 60 }, { 'node-3': 20 }]);
  expect(await seriousFaults(page)).toEqual([]);
  // The browser logs the node's refusal.
  expect(faults).toEqual([expect.stringContaining('409')]);
});

async function open(chapter: number, options: VisitOptions): Promise<Visit> {
  const path = `?learn=${chapter}`;
  const opened = await visitForTest(browser, cluster.url(1), {
    path,
    bypassCSP: true,
    reducedMotion: 'reduce',
    ...options,
  });
  await opened.page.locator('.learn .task button.primary').waitFor();
  // Requests fail while the nodes restart on the lesson's chain.
  opened.faults.length = 0;
  return opened;
}

/** On a phone, the subject must fit above the sheet that asks the question. */
async function expectInView(page: Page, subject: string): Promise<void> {
  const [shown, sheet] = await Promise.all([page.locator(subject).boundingBox(), page.locator('.learn').boundingBox()]);
  expect(shown!.y).toBeGreaterThanOrEqual(0);
  expect(shown!.y + shown!.height).toBeLessThanOrEqual(sheet!.y);
  expect(shown!.x + shown!.width).toBeLessThanOrEqual(PHONE.width);
}

async function balanceOfShop(): Promise<number> {
  return (await new MinichainClient(cluster.url(1)).balance('shop')).spendableCents;
}
