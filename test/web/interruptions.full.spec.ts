import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { settleAfterEach } from '../support/settle-after-each.js';
import { openBrowser } from './browser.js';
import { firstStep, play } from './chapters.js';
import { setHidden } from './hide.js';
import { playInterrupted } from './interrupted-chapter.js';
import { openLesson } from './lesson-menu.js';
import { link, startOnOwnChain, type OwnChain } from './own-chain.js';
import { visitForTest } from './visit-for-test.js';

let browser: Browser;
let chain: OwnChain;

beforeAll(async () => {
  [browser, chain] = await Promise.all([openBrowser(), startOnOwnChain()]);
});
settleAfterEach(() => chain.cluster);
afterAll(() => Promise.all([browser.close(), chain.stop()]));

async function open(path: string, node = 1): Promise<Page> {
  return (await visitForTest(browser, chain.cluster.url(node), { path, reducedMotion: 'reduce' })).page;
}

it('a chapter of "Blocks" survives a second tab, failed reads and a restart, and spares my chain', async () => {
  await playInterrupted(browser, chain, 7);
});

// network-chain.full.spec.ts does the same with the lesson "Network".
it.each([
  ['Money', 14],
  ['Rules', 15],
])('a chapter of "%s" survives a second tab, failed reads and a restart, and spares my chain', async (_, number) => {
  await playInterrupted(browser, chain, number);
});

it('a chapter stops with its miners when the lab is changed, and when another tab takes over', async () => {
  const { cluster } = chain;
  const page = await open('?learn=7');
  await firstStep(page);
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
  await link(other, 'Close').click();
  await chain.waitUntilBack();
});

it('a chapter keeps the lab if its tab is hidden while it changes the chain', async () => {
  const { cluster } = chain;
  const page = await open('?learn=10');
  await firstStep(page);
  const before = await chain.status();
  await setHidden(page, true);
  // In the worst case, the last that the page hears of the nodes is that all of them are stopping.
  const view = await cluster.lab(1);
  const nodes = view.cluster!.nodes.map((node) => ({ ...node, state: 'stopping' }));
  await page.route('**/lab', (route) => route.fulfill({ json: { ...view, cluster: { ...view.cluster, nodes } } }));
  await page.locator('.learn').getByRole('button', { name: 'New chain' }).click();
  await cluster.onChain(({ name }) => name !== before.network);
  const renewal = await page.waitForRequest(/\/lab\/leases\/\w+$/);
  expect((await renewal.response())?.status()).toBe(200);

  await page.unrouteAll({ behavior: 'ignoreErrors' });
  await setHidden(page, false);
  await page.getByRole('button', { name: 'Let the nodes mine' }).waitFor();
  await link(page, 'Close').click();
  await chain.waitUntilBack();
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
});

it('after a restart, the page offers the chain that was last in use, and lists all', async () => {
  const { own } = chain;
  await chain.restart();
  const page = await open('');
  await page.getByText(`Before that, you used “${own.network}”`).waitFor();
  await page.locator('.chain-notice').getByRole('button', { name: 'Back to my chain' }).click();
  await page.getByText(`network “${own.network}”`).waitFor();
  await page.locator('.chain-notice').waitFor({ state: 'detached' });

  await page.getByRole('button', { name: 'More lab actions' }).click();
  await page.getByRole('button', { name: `Chain “${own.network}”`, pressed: true }).waitFor();
  await page.getByRole('button', { name: 'Chain “minichain”', disabled: false }).click();
  await expect.poll(async () => (await chain.status()).network).toBe('minichain');
});
