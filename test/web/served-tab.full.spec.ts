// @alone: twelve nodes use both cores.
// @build tab
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { readLanguage } from '../../src/page/language/language-folder.js';
import { openBrowser } from './browser.js';
import { startThreeNodes } from './three-nodes.js';
import { visitForTest } from './visit-for-test.js';

const german = readLanguage('de');
let browser: Browser;
let network: Awaited<ReturnType<typeof startThreeNodes>>;
let url: string;

beforeAll(async () => {
  browser = await openBrowser();
  // Even a node that lets every origin read its responses must be out of the file's reach.
  network = await startThreeNodes({ all: { HTTP_CORS_ORIGINS: '*' }, labs: [1, 2, 3] });
  url = network.nodes[0].url;
});
afterAll(async () => {
  await browser.close();
  await network.stop();
});

async function openedBy(page: Page, name: string): Promise<Page> {
  const [opened] = await Promise.all([page.context().waitForEvent('page'), page.getByRole('link', { name }).click()]);
  return opened;
}

describe('the lesson "Network" without a cluster', () => {
  it("starts in minichain.html, in the reader's language", async () => {
    const { page } = await visitForTest(browser, url, { path: '?learn=network&lang=de', reducedMotion: 'reduce' });
    const tab = await openedBy(page, german['net.tab.open']!);
    await tab.locator('.learn').getByRole('button', { name: german['net.travel.build']! }).waitFor();
    expect(new URL(tab.url()).pathname).toBe('/minichain.html');
  });

  it('says how to get the file if the node does not have it', async () => {
    const prepare = (page: Page): Promise<unknown> =>
      page.route('**/minichain.html', (route) => route.fulfill({ status: 404 }));
    const { page } = await visitForTest(browser, url, { path: '?learn=network', prepare });
    await page.getByText('npm run build:tab').waitFor();
    expect(await page.locator('a[href*="minichain.html"]').count()).toBe(0);
  });
});

it('minichain.html has no way to the node that served it, and still opens and prints its sheet', async () => {
  const { page, faults } = await visitForTest(browser, url, { path: 'minichain.html?learn', reducedMotion: 'reduce' });
  const sheet = await openedBy(page, readLanguage('en')['sheet.link']!);
  await sheet.evaluate(() => addEventListener('beforeprint', () => (document.title = 'printed')));
  await sheet.getByRole('button', { name: 'Print' }).click();
  await expect.poll(() => sheet.title()).toBe('printed');
  expect(faults).toEqual([]);

  expect(await page.evaluate(() => origin)).toBe('null');
  await expect(page.evaluate(() => localStorage.length)).rejects.toThrow('SecurityError');
  // The file replaces `fetch` with one that reaches its own nodes.
  const status = await page.evaluate(
    (address) =>
      new Promise<number>((resolve) => {
        const request = new XMLHttpRequest();
        request.addEventListener('loadend', () => resolve(request.status));
        request.open('GET', address);
        request.send();
      }),
    `${url}/status`,
  );
  expect(status).toBe(0);
});
