import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import type { Status } from '../../src/node/api/ops/status-schemas.js';
import { ClusterProcess } from '../support/cluster-process.js';
import { settleAfterEach } from '../support/settle-after-each.js';
import { waitFor } from '../support/wait.js';
import { openBrowser, visit } from './browser.js';
import { firstStep } from './chapters.js';

let browser: Browser;
let cluster: ClusterProcess;
beforeAll(async () => {
  [browser, cluster] = await Promise.all([openBrowser(), ClusterProcess.startTemporary()]);
});
settleAfterEach(() => cluster);
afterAll(() => Promise.all([browser.close(), cluster.stop()]));

it.each([
  [0, /found (\d+) blocks, node-3 found \1 blocks.*It was a tie/s],
  [1, /all nodes chose the chain with more work/],
])('chapter 7 explains a repair at which node-3 leads by %i', async (lead, explanation) => {
  const page = await open(7);
  await page.getByRole('button', { name: 'Cut the cable' }).click();
  await page.getByText('What becomes of the two entries?').waitFor();
  await page.locator('.learn input[name=guess]').first().check();
  await giveLead(lead);
  await page.getByRole('button', { name: 'Repair the cable' }).click();
  expect(await page.locator('.learn .over').innerText()).toMatch(explanation);
});

it('chapter 8 lets Eve give up only without a lead, and explains a tie', async () => {
  const page = await open(8);
  await page.locator('.learn input[name=guess]').first().check();
  await page.getByRole('button', { name: 'Pay, and cheat' }).click();
  await page.locator('.race').waitFor();
  await giveLead(1);
  await page.getByRole('button', { name: 'Give up', disabled: true }).waitFor();
  await giveLead(0);
  await page.getByRole('button', { name: 'Give up' }).click();
  const text = await page.locator('.learn .over').innerText();
  expect(text).toContain('It was a tie');
  expect(text).toMatch(/decided for hers.*had seen [1-9]|decided for the chain of the others.*has its coin/s);
});

it.each([
  [1, /Nobody can say yet/],
  [2, /One branch has already grown longer/],
])('chapter 5 explains a fork in which %i blocks compete with one', async (blocks, explanation) => {
  // Keep the chapter from starting the miners, so that the test decides who finds which block.
  const page = await open(5);
  await page.route('**/lab/{mining,shares}', (route) => route.fulfill({ json: {} }));
  await page.locator('.learn input[name=guess]').first().check();
  await page.getByRole('button', { name: 'Let all of them mine' }).click();
  await page.getByText('Blocks are coming in.').waitFor();
  await changeAsLesson(1, '/lab/partition', { groups: [['node-1', 'node-2'], ['node-3']] });
  await cluster.post(1, '/mine', { blocks });
  await cluster.post(3, '/mine', { blocks: 1 });
  expect(await page.locator('.learn .over').innerText()).toMatch(explanation);
});

async function open(chapter: number): Promise<Page> {
  const { page } = await visit(browser, { url: cluster.url(1) }, { path: `?learn=${chapter}` });
  onTestFinished(() => page.context().close());
  await firstStep(page);
  return page;
}

/** Uses the lesson's lease, because any other change would stop the chapter. */
async function changeAsLesson(n: number, path: string, body: object): Promise<void> {
  const { owner } = await cluster.lab(n);
  expect((await cluster.post(n, path, { ...body, lease: owner!.lease })).status).toBe(200);
}

/** Stops the miners of a split network, and mines until node-3 is this many blocks ahead of the others. */
async function giveLead(lead: number): Promise<void> {
  for (const n of [1, 2, 3]) await changeAsLesson(n, '/lab/mining', { mode: 'off', hashRate: 0 });
  const heightOf = async (n: number): Promise<number> => (await cluster.get<Status>(n, '/status')).height;
  await waitFor('node-1 and node-2 are level', async () => (await heightOf(1)) === (await heightOf(2)));
  const missing = (await heightOf(1)) + lead - (await heightOf(3));
  if (missing !== 0) await cluster.post(missing > 0 ? 3 : 1, '/mine', { blocks: Math.abs(missing) });
}
