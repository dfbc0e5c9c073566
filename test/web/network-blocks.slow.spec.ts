// @alone: twelve nodes use both cores.
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { seriousFaults } from './axe.js';
import { openBrowser } from './browser.js';
import { play } from './chapters.js';
import { begins } from './own-chain.js';
import { Tab } from './tab.js';
import { POLL } from './wallets.js';

let browser: Browser;
let tab: Tab;
beforeAll(async () => {
  browser = await openBrowser();
  tab = await Tab.open(browser, { reducedMotion: 'reduce', bypassCSP: true });
});
afterAll(() => browser.close());

async function rowOf(page: Page, shape: string): Promise<{ hops: number; time: string; needless: number }> {
  const cells = page.locator('.trials tr', { hasText: shape }).locator('td');
  const [hops, time = '', copies, needless] = await cells.allInnerTexts();
  // Each of the other eleven nodes needs exactly one copy.
  expect(Number(copies) - Number(needless)).toBe(11);
  return { hops: Number(hops), time, needless: Number(needless) };
}

it('compares how a block travels in three shapes, in the order that the reader chooses', async () => {
  const { page } = tab;
  await tab.openChapter(18, /^1 /);
  await begins(page, 1);
  await page.getByRole('radio', { name: /^A line/ }).press('ArrowDown');
  const map = page.locator('.subject .map-replay');
  // At each question, the previous block's path must have left the map.
  const summary = await play(page, 1, () => map.getByRole('slider').waitFor({ state: 'detached' }));
  expect(summary.match(/You guessed right/g)).toHaveLength(3);
  expect(await page.locator('.trials tbody th').allInnerTexts()).toEqual(['Ring', 'Line', 'Free shape']);

  const [line, ring, free] = [await rowOf(page, 'Line'), await rowOf(page, 'Ring'), await rowOf(page, 'Free')];
  expect(line).toMatchObject({ hops: 11, needless: 0 });
  // On a busy machine, one direction may overtake the other.
  expect(ring.hops).toBeGreaterThanOrEqual(6);
  expect(ring.hops).toBeLessThan(11);
  expect(free.needless).toBeGreaterThan(ring.needless);

  await expect.poll(() => map.innerText(), POLL).toContain(`copies arrived, ${free.needless} needless.`);
  await expect.poll(() => map.innerText(), POLL).toContain(`After ${free.time}, 12 of 12 nodes have it.`);
  expect(await seriousFaults(page)).toEqual([]);

  // The free network's path has no place on a star.
  await tab.nodes[0].ask('POST /lab/shape', { body: { name: 'star', delayMs: 0 } });
  await map.getByRole('slider').waitFor({ state: 'detached' });
});
