import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { MinichainClient } from '../../src/client/minichain-client.js';
import { openBrowser, visit } from './browser.js';
import { button } from './lab-controls.js';
import { startThreeNodes, type ThreeNodes } from './three-nodes.js';
import { OPTIONS, result, submit } from './wallets.js';

const SILENT = 'node-3: The node does not respond. The request may have arrived.';

let browser: Browser;
let network: ThreeNodes;
beforeAll(async () => {
  [browser, network] = await Promise.all([
    openBrowser(),
    startThreeNodes({ all: { COINS_ENABLED: 'true' }, labs: [1, 2, 3] }),
  ]);
  const client = new MinichainClient(network.nodes[0].url);
  await client.mine(3, { to: 'pat' });
  await client.mine(1, { to: 'alice' });
});
afterAll(async () => {
  await browser.close();
  await network.stop();
});

/** Opens the page. Its writes to node-3 get no response, but that node runs until the test pauses it. */
async function openPage(): Promise<Page> {
  const { page } = await visit(browser, network.nodes[0], OPTIONS);
  onTestFinished(async () => {
    signalThird('SIGCONT');
    await page.context().close();
  });
  for (const path of ['mine', 'blocks', 'payments'])
    await page.route(`${network.nodes[2].url}/${path}`, () => undefined);
  await page.getByText('All 3 nodes agree').first().waitFor();
  return page;
}

function signalThird(signal: 'SIGSTOP' | 'SIGCONT'): void {
  process.kill(Number(network.nodes[2].pid), signal);
}

async function choose(page: Page, form: string, label: string): Promise<void> {
  await page.locator(`${form} select`).selectOption({ label });
}

it('a write to a paused node ends, says that it may have arrived, and blocks no other node', async () => {
  const page = await openPage();
  await choose(page, '.pay-form', 'node-3');
  await button(page, 'Mine for alice').click();
  await choose(page, '.pay-form', 'node-1');
  await button(page, 'Mine for alice').click();
  await result(page, 'node-1 mined block 5 for alice.');

  await button(page, 'Post an entry').click();
  await choose(page, '.composer', 'node-3');
  await button(page, 'Post to node-3').click();
  await choose(page, '.composer', 'node-1');
  await page.locator('#entry').fill('for the running node');
  await button(page, 'Post to node-1').click();
  await page.locator('.mempool').getByText('for the running node').waitFor();

  signalThird('SIGSTOP');
  await page.locator('.composer').getByText(SILENT).waitFor();
  await page.locator('.form-switch button').first().click();
  await result(page, SILENT);
});

it('a payment without a verdict goes to another node unchanged', async () => {
  const page = await openPage();
  const bodies: unknown[] = [];
  page.on('request', (request) => request.url().endsWith('/payments') && bodies.push(request.postData()));
  await choose(page, '.pay-form', 'node-3');
  await Promise.all([page.waitForRequest('**/payments'), submit(page, { From: 'pat', To: 'alice', Amount: '1' })]);
  await choose(page, '.pay-form', 'node-1');
  await submit(page, {});
  await result(page, 'node-1 accepted pat → alice 1.');
  expect(bodies).toEqual([bodies[0], bodies[0]]);
});
