// The layout of "Wallets" on a small phone, in German, which has the longest texts.
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { openBrowser } from './browser.js';
import { firstStep, play } from './chapters.js';
import { hiddenControls } from './money-on-phone.js';
import { Tab } from './tab.js';

let browser: Browser;
beforeAll(async () => {
  browser = await openBrowser();
});
afterAll(() => browser.close());

async function open(chapter: string): Promise<Page> {
  const tab = await Tab.open(browser, { locale: 'de', viewport: { width: 360, height: 740 }, reducedMotion: 'reduce' });
  onTestFinished(() => tab.close());
  await tab.goTo(`?learn=wallets/${chapter}`);
  await firstStep(tab.page);
  return tab.page;
}

it('shows the first paragraph of a conclusion above the buttons', async () => {
  const page = await open('bytes');
  await play(page);
  const [paragraph, buttons] = await Promise.all([
    page.locator('.learn .over p').first().boundingBox(),
    page.locator('.learn .onward').boundingBox(),
  ]);
  expect(paragraph!.y + paragraph!.height).toBeLessThanOrEqual(buttons!.y);
});

it('shows the button below the second question about invented coins', async () => {
  const page = await open('forge');
  await page.locator('.learn input[name=guess][value="0"]').check();
  await page.locator('.learn .task button.primary').click();
  await page.getByRole('button', { name: 'An die vollen Knoten senden' }).waitFor();
  expect(await hiddenControls(page)).toEqual([]);
});
