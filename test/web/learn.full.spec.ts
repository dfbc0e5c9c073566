import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { LESSONS, minutesOf } from '../../src/playground/learn/lessons.js';
import { ClusterProcess } from '../support/cluster-process.js';
import { freePort } from '../support/free-port.js';
import { settleAfterEach } from '../support/settle-after-each.js';
import { openBrowser, visit } from './browser.js';
import { play } from './chapters.js';
import { checkChapter } from './first-lesson.js';
import { openLesson } from './lesson-menu.js';
import { FIRST_LESSON } from '../lessons/summaries.js';
import { visitForTest } from './visit-for-test.js';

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

  it('ask before they end an experiment, repair the network, and report what they repaired', async () => {
    await cluster.post(1, '/lab/partition', { groups: [['node-1'], ['node-2', 'node-3']] });
    await cluster.post(1, '/lab/nodes/node-3/kill');
    await cluster.post(1, '/lab/mining', { mode: 'off' });
    const { page } = await visit(browser, { url: cluster.url(1) }, { path: '?learn=1', reducedMotion: 'reduce' });
    const writes: string[] = [];
    page.on('request', (request) => void (request.method() === 'GET' || writes.push(request.url())));
    const losses = (): Promise<string[]> => page.locator('.loss-question li').allInnerTexts();
    const settings = ['Cut and slow links will be repaired.', 'Your mining settings will be reset.'];
    await expect.poll(losses, { timeout: 30_000 }).toEqual([...settings, 'node-3 will run again.']);
    await page.getByRole('link', { name: 'Close' }).click();
    await page.getByRole('button', { name: 'Play with coins' }).click();
    await expect.poll(losses, { timeout: 30_000 }).toEqual(settings);
    await page.getByRole('button', { name: 'Keep it' }).click();
    await openLesson(page, 'Money');
    await page.locator('.learn').getByRole('button', { name: 'Keep it' }).click();
    await openLesson(page, 'Blocks');
    await page.locator('.loss-question').waitFor();
    expect(writes).toEqual([]);

    await page.getByRole('button', { name: 'End it and go on' }).click();
    await page.getByText('Started node-3, which had not been running.').waitFor();
    expect(await cluster.lab(1)).toMatchObject({ groups: null });
    expect(await play(page, 1)).toMatch(/You guessed right: every node\./);
    // What the chapter has set up itself is no reason to ask.
    await page.reload();
    await page.locator('.learn .task').waitFor();
    // Two nodes may have found a block 1 at the same time.
    await page
      .getByRole('treeitem', { name: /^Block 1,/ })
      .first()
      .click();
    await page.getByRole('button', { name: 'Back to the experiment' }).click();
    await page.locator('.app:not(.detail)').waitFor();
    await page.getByRole('link', { name: 'Close' }).click();
    await page.getByRole('heading', { name: 'Lab' }).waitFor();
    await page.getByRole('button', { name: 'Lessons' }).click();
    const blocks = LESSONS[0]!;
    await page
      .getByRole('link', { name: `1. Blocks ${minutesOf(blocks)} min 1 of ${blocks.chapters.length} chapters` })
      .waitFor();
    await cluster.lessonHasLeft();
    expect((await cluster.lab(2)).mining.hashRate).toBe(0);
    await page.context().close();
  });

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
    expect(await bitcoin.getByRole('link').getAttribute('href')).toBe('./?learn=money');
    await page.context().close();
  });

  // lessons.slow.spec.ts has the first chapter.
  it.each(FIRST_LESSON.slice(1))(
    'chapter %d (%s) plays to its end in German on real nodes, shows a phone each question with its subject, and summarises what happened',
    (...chapter) => checkChapter(browser, cluster, chapter),
  );
});

it('a chapter that needs another chain changes nothing during a class', async () => {
  const cluster = await ClusterProcess.startTemporary({
    options: ['--class-host', '127.0.0.1', '--class-port', String(await freePort())],
  });
  onTestFinished(async () => void (await cluster.stop()));
  const before = await cluster.lab(1);
  for (const path of ['?learn=money', '?learn=10']) {
    const { page } = await visitForTest(browser, cluster.url(1), { path, reducedMotion: 'reduce' });
    await page.getByText('The nodes cannot change chains while a class is running').waitFor();
    expect(await cluster.lab(1)).toMatchObject({ mining: before.mining, chains: before.chains });
    await page.close();
  }
});
