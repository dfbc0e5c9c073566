import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { readLanguage } from '../../src/page/language/language-folder.js';
import { addressOf, chapterAt, LESSONS, minutesOf } from '../../src/playground/learn/lessons.js';
import { ClusterProcess } from '../support/cluster-process.js';
import { settleAfterEach } from '../support/settle-after-each.js';
import { seriousFaults } from './axe.js';
import { openBrowser, visit, type VisitOptions } from './browser.js';
import { button } from './lab-controls.js';
import { Tab } from './tab.js';

let browser: Browser;
let cluster: ClusterProcess;
beforeAll(async () => {
  [browser, cluster] = await Promise.all([openBrowser(), ClusterProcess.startTemporary()]);
});
settleAfterEach(() => cluster);
afterAll(async () => {
  await browser.close();
  await cluster.stop();
});

async function open(options: VisitOptions, target = cluster): Promise<Page> {
  const { page } = await visit(browser, { url: target.url(1) }, { reducedMotion: 'reduce', ...options });
  onTestFinished(() => page.context().close());
  await page.locator('.box.tip').waitFor();
  return page;
}

const boxOf = (page: Page, selector: string): Promise<DOMRect> =>
  page.locator(selector).evaluate((element) => element.getBoundingClientRect().toJSON() as DOMRect);

it('fits a laptop and a phone with large text, and keeps clear of the genesis block', async () => {
  const page = await open({ path: '?lang=fr' });
  await page.locator('.chip').nth(2).waitFor();
  const isCut = (name: Element): boolean => name.scrollWidth > name.clientWidth;
  expect(await page.locator('.whose .faint').evaluate(isCut)).toBe(false);
  await button(page, 'Leçons').click();
  // A phone of 390 pixels has 300 left when it enlarges the page to 130 %.
  for (const width of [1280, 300]) {
    await page.setViewportSize({ width, height: 650 });
    await expect.poll(() => page.evaluate(() => document.documentElement.scrollWidth)).toBe(width);
    const [block, text, menu, bar] = await Promise.all([
      boxOf(page, '.box.tip'),
      boxOf(page, '.invitation'),
      boxOf(page, '.menu-items'),
      boxOf(page, '.top-bar'),
    ]);
    expect(text.left >= block.right || text.top >= block.bottom).toBe(true);
    expect(block.bottom).toBeLessThan(650);
    expect(menu.left).toBeGreaterThanOrEqual(0);
    expect(bar.height, 'at most two rows').toBeLessThan(110);
  }
});

it('invites only on the overview, leads to the form, and goes away with the first block', async () => {
  const page = await open({});
  const invitation = page.locator('.invitation');
  expect(await invitation.getByRole('link', { name: 'Start the first lesson' }).getAttribute('href')).toBe(
    './?learn=blocks',
  );
  await page.getByRole('treeitem').click();
  await invitation.waitFor({ state: 'detached' });
  await page.goBack();
  await invitation.getByRole('link', { name: 'Post an entry' }).click();
  await page.keyboard.type('my first');
  await page.keyboard.press('Enter');
  await page.getByText('All 3 nodes agree on block 1.').waitFor();
  await page.locator('.tree').getByText('my first').first().waitFor();
  expect(await invitation.count()).toBe(0);
});

/** Expects that the invitation replaces the form for payments, and that the keyboard then posts an entry. */
async function postInsteadOfPaying(page: Page): Promise<void> {
  await page.locator('.pay-form').waitFor();
  await page.locator('.invitation').getByRole('link', { name: 'Post an entry' }).click();
  await expect.poll(() => page.locator('.composer input:focus').count(), { timeout: 10_000 }).toBe(1);
  expect(await page.locator('.pay-form').count()).toBe(0);
  await page.keyboard.type('no payment');
  await page.keyboard.press('Enter');
  await page.locator('.tree').getByText('no payment').first().waitFor();
}

it('leads to the form for entries in a cluster with coins', async () => {
  const withCoins = await ClusterProcess.startTemporary({ options: ['--coins'] });
  onTestFinished(async () => void (await withCoins.stop()));
  await postInsteadOfPaying(await open({}, withCoins));
});

it('leads to the form for entries on a chain with coins in minichain.html', async () => {
  const tab = await Tab.open(browser, { reducedMotion: 'reduce' });
  onTestFinished(() => tab.close());
  await tab.newChain({ coins: true });
  await postInsteadOfPaying(tab.page);
});

it('lists the lessons in their order with their progress, and opens one by keyboard', async () => {
  const page = await open({ bypassCSP: true });
  const [money, wallets] = [chapterAt('money').lesson, chapterAt('wallets').lesson];
  const finished = [11, ...wallets.chapters.map((chapter) => chapter.alias ?? addressOf(wallets, chapter))];
  await page.evaluate((chapters) => {
    for (const chapter of chapters) localStorage.setItem(`finished chapter ${chapter}`, 'yes');
  }, finished);
  await button(page, 'Lessons').press('Enter');
  const english = readLanguage('en');
  const progress: Record<string, string> = { money: `1 of ${money.chapters.length} chapters`, wallets: 'Finished' };
  const lines = LESSONS.map((lesson, i) => {
    const [title, about] = [english[`top.${lesson.menu}`], english[`top.${lesson.menu}.about`]];
    return `${i + 1}. ${title} ${minutesOf(lesson)} min ${progress[lesson.name] ?? ''} ${about}`;
  });
  await expect.poll(() => page.locator('.offers a').allTextContents()).toEqual(lines);
  expect(await seriousFaults(page)).toEqual([]);
  for (const key of ['Tab', 'Enter']) await page.keyboard.press(key);
  await page.locator('.learn .task').waitFor();
  // The lesson's own chain is empty.
  await page.getByText('Nothing mined yet.').first().waitFor();
  expect(await page.locator('.invitation').count()).toBe(0);
});
