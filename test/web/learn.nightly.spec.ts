import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ClusterProcess } from '../support/cluster-process.js';
import { settleAfterEach } from '../support/settle-after-each.js';
import { openBrowser, visit } from './browser.js';
import { checkChapter, SAMPLE_CHAPTERS } from './first-lesson.js';
import { FIRST_LESSON } from '../lessons/summaries.js';

let browser: Browser;
beforeAll(async () => {
  browser = await openBrowser();
});
afterAll(() => browser.close());

describe('the chapters of the guided mode', () => {
  let cluster: ClusterProcess;
  beforeAll(async () => {
    cluster = await ClusterProcess.startTemporary();
  });
  settleAfterEach(() => cluster);
  afterAll(() => cluster.stop());

  it('chapter 8 shows on the cards who pays whom', async () => {
    const { page } = await visit(browser, { url: cluster.url(1) }, { path: '?learn=8' });
    await page.locator('.learn input[name=guess]').first().check();
    // Keep the chapter from starting the miners, so that the branches stay short enough for cards.
    await page.route('**/lab/{mining,shares}', (route) => route.fulfill({ json: {} }));
    await page.getByRole('button', { name: 'Pay, and cheat' }).click();
    await page.getByText('The shop waits until').waitFor();
    for (const n of [1, 3]) await cluster.post(n, '/mine');
    for (const text of ['Eve pays the shop', 'Eve pays Eve'])
      await page.locator('.tree').getByText(text).first().waitFor();
    await page.unrouteAll();
    await page.getByRole('button', { name: 'Give up' }).click();
    await page.locator('.learn .over').waitFor();
    const bitcoin = page.getByText('Bitcoin drops the one on the losing branch');
    expect(await bitcoin.getByRole('link').getAttribute('href')).toBe('./?learn=11');
    await page.context().close();
  });

  it.each(FIRST_LESSON.filter(([number]) => !SAMPLE_CHAPTERS.includes(number)))(
    'chapter %d (%s) plays to its end in German on real nodes, shows a phone each question with its subject, and summarises what happened',
    (...chapter) => checkChapter(browser, cluster, chapter),
  );
});
