import type { Browser, Locator, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import type { Status } from '../../src/node/api/ops/status-schemas.js';
import { ClusterProcess } from '../support/cluster-process.js';
import { seriousFaults } from './axe.js';
import { openBrowser, visit } from './browser.js';
import { play } from './chapters.js';
import { openLesson } from './lesson-menu.js';
import { begins, link } from './own-chain.js';
import { Tab } from './tab.js';

let browser: Browser;
beforeAll(async () => void (browser = await openBrowser()));
afterAll(() => browser.close());

const textOf = async (locator: Locator): Promise<string> => (await locator.innerText()).replaceAll(/\s+/g, ' ');

/** Plays a chapter, and returns its ending and what the stage showed before each button and at the end. */
async function watch(page: Page, number: number): Promise<{ ending: string; stages: string[] }> {
  await link(page, new RegExp(`^Chapter ${number}:`)).click();
  await begins(page, number);
  const stages: string[] = [];
  const look = async (): Promise<void> => void stages.push(await textOf(page.locator('.phone-stage')));
  const ending = await play(page, 0, undefined, look);
  await look();
  return { ending, stages };
}

async function checkInventedCoins(page: Page): Promise<void> {
  const { ending, stages } = await watch(page, 4);
  expect(stages[1]).toMatch(/Balance 1000000 \+1000000 from eve 1 confirmation .*behind Eve’s node block \d+, up to/);
  expect(stages[2]).toMatch(/Eve’s payment Refused.*missingorspent .*node-1 .*node-2 .*node-3 Eve’s block.*Refused/);
  expect(stages[3]).toMatch(/Balance 0 \+1000000 from eve undone .*Eve’s node block \d+, other branch/);
  expect(ending).toMatch(/showed 1000000 coins.*it shows 0\./);
}

it('the lesson about wallets shows what a real light wallet and real nodes conclude', async () => {
  const cluster = await ClusterProcess.startTemporary();
  onTestFinished(async () => void (await cluster.stop()));
  const options = { bypassCSP: true, path: '?learn=wallets', reducedMotion: 'reduce' } as const;
  const { page } = await visit(browser, { url: cluster.url(1) }, options);
  onTestFinished(() => page.context().close());
  const heightAt = async (n: number): Promise<number> => (await cluster.get<Status>(n, '/status')).height;
  await page.locator('.learn .task').waitFor({ timeout: 120_000 });

  const keys = await watch(page, 1);
  expect(keys.stages[3]).toMatch(/Balance 20 .*bad-sig .*node-3 .*bad-txns-inputs-owner .*node-3/);
  expect(keys.stages[4]).toMatch(/Secret key: lost Balance 20 \+20 from alice 4 confirmations .*bad-sig/);
  expect(keys.stages[5]).toContain('Balance 15 −5 to shop 1 confirmation');

  const bytes = await watch(page, 2);
  const tip = await heightAt(1);
  let blockBytes = 0;
  for (const height of [tip - 2, tip - 1, tip]) {
    blockBytes += (await (await fetch(`${cluster.url(1)}/blocks/${height}?format=raw`)).arrayBuffer()).byteLength;
  }
  expect(blockBytes).toBeGreaterThan(300_000);
  expect(bytes.ending).toContain(`a full node ${blockBytes.toLocaleString('en')}:`);
  expect(bytes.stages[2]).toMatch(
    /\+5 from alice 3 confirmations .*Headers: 240\. Payment: \d{3}\. Merkle branch: 256/,
  );

  const cut = await watch(page, 3);
  expect(cut.stages[3]).toMatch(/Balance 10 \+10 from eve 6 confirmations .*node-1 block \d+, up to date/);
  expect(cut.stages[4]).toMatch(/Balance 0 \+10 from eve undone .*node-1 block \d+, other branch/);
  expect(cut.ending).toContain(`ended at block ${await heightAt(1)}, and node-2 at block ${await heightAt(2)}.`);

  await checkInventedCoins(page);
  expect(await seriousFaults(page)).toEqual([]);

  const hide = await watch(page, 5);
  expect(hide.stages[2]).toMatch(
    /Balance 20 .*up to date .*Eve’s node Knows that your phone owns \S+ which has 5 coins.*node-1 Nothing/,
  );
  expect(hide.stages[3]).toContain('Balance 5 −15 to shop');
  expect(hide.ending).toMatch(/kept the balance at 20, .* to 5\. The price: 4 nodes/);
}, 300_000);

it(
  'the phone believes invented coins in minichain.html too, and its nodes do not',
  { tags: 'costly', timeout: 300_000 },
  async () => {
    const { page } = await Tab.open(browser, { reducedMotion: 'reduce' });
    await openLesson(page, 'Wallets');
    await page.locator('.learn .task').waitFor({ timeout: 120_000 });
    await checkInventedCoins(page);
  },
);
