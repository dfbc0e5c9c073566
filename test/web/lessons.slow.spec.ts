// One chapter of each lesson, on a cluster. test/lessons plays all chapters, and checks what they say. "Network" needs
// twelve nodes, and is in network-blocks.slow.spec.ts.
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { FIRST_LESSON, MONEY_LESSON } from '../lessons/summaries.js';
import { ClusterProcess } from '../support/cluster-process.js';
import { settleAfterEach } from '../support/settle-after-each.js';
import { seriousFaults } from './axe.js';
import { openBrowser } from './browser.js';
import { play } from './chapters.js';
import { checkChapter } from './first-lesson.js';
import { openOnPhone, playThrough } from './money-on-phone.js';
import { link } from './own-chain.js';
import { visitForTest } from './visit-for-test.js';

let browser: Browser;
let cluster: ClusterProcess;
beforeAll(async () => {
  [browser, cluster] = await Promise.all([openBrowser(), ClusterProcess.startTemporary()]);
});
settleAfterEach(() => cluster);
afterAll(() => Promise.all([browser.close(), cluster.stop()]));

async function open(chapter: number): Promise<Page> {
  const options = { bypassCSP: true, path: `?learn=${chapter}`, reducedMotion: 'reduce' } as const;
  return (await visitForTest(browser, cluster.url(1), options)).page;
}

it('"Blocks" plays its first chapter, which fits a phone and a small screen', () =>
  checkChapter(browser, cluster, FIRST_LESSON[0]!));

it('"Money" shows a phone where coins come from', async () => {
  const visited = await openOnPhone(browser, cluster.url(1), 11, 'de');
  const { summary } = await playThrough(visited);
  for (const sentence of MONEY_LESSON.source) expect(summary).toContain(sentence);
  await visited.page.context().close();
});

it('"Rules" plays a soft fork', async () => {
  const page = await open(15);
  expect(await play(page)).toMatch(/With 20\s%, the chain split/);
  await page.locator('.rule-lanes').getByText('Other branch refused').first().waitFor();
  expect(await seriousFaults(page)).toEqual([]);
});

it('"Wallets" lets a phone believe invented coins, and returns to the first chain', async () => {
  const page = await open(25);
  expect(await play(page)).toMatch(/showed 1000000 coins.*it shows 0\./);
  expect(await seriousFaults(page)).toEqual([]);
  await link(page, 'Close').click();
  await cluster.lessonHasLeft();
  expect(await cluster.get(1, '/status')).toMatchObject({ network: 'minichain', height: 0 });
});
