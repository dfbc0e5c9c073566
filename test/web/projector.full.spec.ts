import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { CODES } from '../../src/page/language/language-files.js';
import type { ClassView } from '../../src/playground/class/in-node/class-schemas.js';
import { ClusterProcess } from '../support/cluster-process.js';
import { Phone } from '../support/phone.js';
import { settleAfterEach } from '../support/settle-after-each.js';
import { waitFor } from '../support/wait.js';
import { openBrowser, visit } from './browser.js';
import { play } from './chapters.js';
import { startThreeNodes, type ThreeNodes } from './three-nodes.js';

const viewport = { width: 1024, height: 768 };
let browser: Browser;
beforeAll(async () => {
  browser = await openBrowser();
});
afterAll(() => browser.close());

/** Saves a screenshot if the environment variable SHOTS names a folder. */
async function saveScreenshot(page: Page, name: string): Promise<void> {
  const folder = process.env['SHOTS'];
  if (folder !== undefined) await page.screenshot({ path: join(folder, `${name}.png`), animations: 'disabled' });
}

/** Lists the matching elements that are cut off, outside the window, or wider than their row. */
const layoutProblems = (page: Page, selector: string): Promise<string[]> =>
  page.locator(selector).evaluateAll((elements) => {
    if (elements.length === 0) return ['nothing found'];
    return elements.flatMap((element) => {
      const { top, right, bottom } = element.getBoundingClientRect();
      const row = element.parentElement!.getBoundingClientRect();
      const faults = [
        element.scrollWidth > element.clientWidth + 1 && 'is cut off',
        (top < 0 || bottom > innerHeight || right > innerWidth) && 'is outside the window',
        right > row.right + 1 && 'is wider than its row',
      ];
      return faults.filter(Boolean).map((fault) => `${element.textContent} ${fault}`);
    });
  });

const linesOfAddress = (page: Page): Promise<number> =>
  page.locator('.board .link', { hasText: 'http' }).evaluate((link) => {
    const range = document.createRange();
    range.selectNodeContents(link);
    return range.getClientRects().length;
  });

describe('the board of a class at 1024x768', () => {
  let network: ThreeNodes;
  let phone: Phone;
  beforeAll(async () => {
    network = await startThreeNodes({ first: { CLASS_PORT: '0', CLASS_SPACING_SECONDS: '1' }, labs: [1] });
    const classroom = (): Promise<ClassView> => network.nodes[0].get<ClassView>('/class');
    phone = await Phone.join((await classroom()).url, 'Maximiliane Großkopf', 20_000);
    const hasBlock = async (): Promise<boolean> => {
      await phone.try(20_000);
      return (await classroom()).guests[0]!.blocks > 0;
    };
    await waitFor('the guest has a block', hasBlock, 60_000);
  });
  afterAll(async () => {
    phone.disconnect();
    await network.stop();
  });

  it.each(CODES)('keeps names apart from scores, and the address on one line, in %s', async (code) => {
    const { page } = await visit(browser, network.nodes[0], { path: `?present&lang=${code}`, viewport });
    expect(await linesOfAddress(page)).toBe(1);
    await page.locator('.board .primary').click();
    await page.locator('.finders').getByText('Maximiliane').first().waitFor();
    await saveScreenshot(page, `projector-${code}`);
    expect(await linesOfAddress(page)).toBe(1);
    expect(await layoutProblems(page, '.finders .node-name, .score li, .board .link, .board button')).toEqual([]);
    await page.context().close();
  });
});

describe('the chapters at 1024x768', () => {
  let cluster: ClusterProcess;
  beforeAll(async () => {
    cluster = await ClusterProcess.startTemporary();
  });
  settleAfterEach(() => cluster);
  afterAll(() => cluster.stop());

  it.each(CODES)('show the entry, "Next", the letters of the tree and the Merkle path in %s', async (code) => {
    const { page } = await visit(browser, { url: cluster.url(1) }, { path: `?present&learn=1&lang=${code}`, viewport });
    const check = async (name: string, subject: string): Promise<void> => {
      await page.evaluate(() => scrollTo(0, 0));
      await saveScreenshot(page, `${name}-${code}`);
      expect(await layoutProblems(page, `${subject}, .learn .onward .primary`)).toEqual([]);
    };
    await play(page);
    await check('chapter-1', '.journey .what');
    const inChapter = page.locator('.over .whole', { hasText: 'node-1' }).first().locator('.badge');
    const onPage = page.locator('.journey .node-name', { hasText: 'node-1' }).locator('.badge');
    expect(await inChapter.getAttribute('data-letter')).toBe(await onPage.innerText());

    await page.locator('.learn nav li a').nth(8).click();
    await page.locator('.learn .task').waitFor();
    await play(page);
    await check('chapter-9', '.subject .proof');
    await page.context().close();
  });
});
