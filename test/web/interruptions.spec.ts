import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { openBrowser } from './browser.js';
import { firstStep, play } from './chapters.js';
import { openLesson } from './lesson-menu.js';
import { link, startOnOwnChain, type OwnChain } from './own-chain.js';
import { visitForTest } from './visit-for-test.js';

const OTHER_LESSON = 'The lesson in another tab will stop.';

let browser: Browser;
let chain: OwnChain;

beforeAll(async () => {
  [browser, chain] = await Promise.all([openBrowser(), startOnOwnChain({ mayGrow: true })]);
});
afterAll(() => Promise.all([browser.close(), chain.stop()]));

async function open(path: string, node = 1): Promise<Page> {
  return (await visitForTest(browser, chain.cluster.url(node), { path, reducedMotion: 'reduce' })).page;
}

async function openChapter(number: number): Promise<Page> {
  const page = await open(`?learn=${number}`);
  await firstStep(page);
  return page;
}

async function close(page: Page): Promise<void> {
  await link(page, 'Close').click();
  await chain.waitUntilBack();
}

/** Aborts the next read of each kind that the returned set lacks. */
async function failEachReadOnce(page: Page): Promise<Set<string>> {
  const failed = new Set<string>();
  await page.route(/\/(status|lab|chain|forks|blocks|transactions|wallets|addresses|balances?)\b/, (route) => {
    const request = route.request();
    const kind = new URL(request.url()).pathname.replace(/\w{32,}|\d+/g, '');
    if (request.method() !== 'GET' || request.resourceType() !== 'fetch' || failed.has(kind)) return route.fallback();
    failed.add(kind);
    return route.abort();
  });
  return failed;
}

it.each([
  ['Blocks', 7],
  ['Money', 14],
  ['Rules', 15],
  ['Network', 18],
])('a chapter of "%s" survives a second tab, failed reads and a restart, and spares my chain', async (_, number) => {
  const page = await openChapter(number);
  const other = await open('?learn=1', 2);
  await other.getByText(OTHER_LESSON).waitFor();
  await other.getByRole('button', { name: 'Keep it' }).click();
  // This chapter needs no chain.
  await other.goto(`${chain.cluster.url(2)}/?learn=17`);
  await link(other, 'Close').click();
  await other.getByRole('button', { name: 'Play with coins' }).click();
  await other.getByText(OTHER_LESSON).waitFor();
  await other.close();

  const failed = await failEachReadOnce(page);
  let steps = 0;
  const interrupt = async (): Promise<void> => {
    if (++steps === 2) {
      for (const verb of ['kill', 'start']) await chain.cluster.post(1, `/lab/nodes/node-2/${verb}`);
      await page.waitForResponse(`${chain.cluster.url(2)}/status`);
    }
    failed.clear();
  };
  expect(await play(page, 0, undefined, interrupt)).toContain('What just happened');
  expect(steps).toBeGreaterThan(1);
  expect(failed.size).toBeGreaterThan(0);
  await close(page);
});

it('a chapter stops with its miners when the lab is changed, and when another tab takes over', async () => {
  const { cluster } = chain;
  const page = await openChapter(7);
  await page.locator('.learn .task button.primary').click();
  await expect.poll(async () => (await cluster.lab(1)).mining.mode).toBe('always');
  await cluster.post(1, '/lab/links/node-2', { delayMs: 50 });
  await page.getByText('mining or limits were changed outside it').waitFor();
  await expect.poll(() => cluster.lab(1)).toMatchObject({ groups: null, mining: { mode: 'entries' }, links: [{}] });

  await page.getByRole('button', { name: 'Begin this chapter again' }).click();
  await page.getByText('Cut and slow links will be repaired.').waitFor();
  await firstStep(page);
  const other = await open('', 2);
  await other.getByRole('button', { name: /^Fork/ }).click();
  await other.getByRole('dialog').getByRole('button', { name: 'Keep it' }).click();
  expect(await cluster.lab(1)).toMatchObject({ groups: null, owner: { isDisturbed: false } });
  await openLesson(other, 'Blocks');
  await firstStep(other);
  await page.getByText('a lesson in another tab uses the network now').waitFor();

  await link(page, 'Close').click();
  expect(await play(other)).toContain('What just happened');
  await close(other);
});

it('the page reads a lab again whose response was lost', async () => {
  const page = await open('');
  const race = page.getByRole('button', { name: /^Mining race/ });
  await race.waitFor();
  const lost = Promise.withResolvers<void>();
  await page.route(`${chain.cluster.url(3)}/lab`, (route) => route.abort().then(lost.resolve));
  await chain.cluster.post(1, '/lab/shares', { seconds: 600 });
  await lost.promise;
  await page.unrouteAll({ behavior: 'ignoreErrors' });
  await expect.poll(() => race.getAttribute('aria-pressed')).toBe('true');
  await chain.cluster.post(1, '/lab/reset');
});

it('after a restart, the page offers the chain that was last in use, and lists all', async () => {
  const { own } = chain;
  await chain.restart();
  const page = await open('');
  await page.getByText(`You last used “${own.network}”`).waitFor();
  await page.locator('.chain-notice').getByRole('button', { name: 'Back to my chain' }).click();
  await page.getByText(`network “${own.network}”`).waitFor();
  await page.locator('.chain-notice').waitFor({ state: 'detached' });

  await page.getByRole('button', { name: 'More lab actions' }).click();
  await page.getByRole('button', { name: `Chain “${own.network}”`, pressed: true }).waitFor();
  await page.getByRole('button', { name: 'Chain “minichain”', disabled: false }).click();
  await expect.poll(async () => (await chain.status()).network).toBe('minichain');
});
