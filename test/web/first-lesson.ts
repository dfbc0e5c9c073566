import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import type { Browser, Page } from 'playwright-core';
import { expect } from 'vitest';
import { LESSONS } from '../../src/playground/learn/lessons.js';
import type { ClusterProcess } from '../support/cluster-process.js';
import { seriousFaults } from './axe.js';
import { visit } from './browser.js';
import { play } from './chapters.js';
import { BROKEN_GERMAN, FIRST_LESSON } from '../lessons/summaries.js';

const SCREEN = { width: 1024, height: 768 };
const LAPTOP = { width: 1280, height: 800 };
const PHONE = { width: 390, height: 844 };

/** What a chapter's questions are about, unless that is the newest blocks of the tree. */
const SUBJECTS: Readonly<Record<number, string>> = {
  2: '.subject .hashing',
  4: '.subject .network-picture',
  9: '.subject .path-picture',
  10: '.subject .pace',
};

/** What the page has to show at the end of a chapter. */
const ENDINGS: Readonly<Record<number, (page: Page) => Promise<unknown>>> = {
  2: async (page) => {
    const shown = await page.locator('.subject code').allInnerTexts();
    const header = Buffer.from(shown.slice(0, -2).join(''), 'hex');
    expect(header).toHaveLength(80);
    const hash = Buffer.from(sha256(sha256(header)).toReversed()).toString('hex');
    expect(shown.slice(-2)).toEqual([hash, '0000ffff'.padEnd(64, '0')]);
    await page.locator('.subject').getByText('Diese Nonce passt.').waitFor();
  },
  4: (page) =>
    page
      .locator('.subject')
      .getByText(/neuer Block \d+/)
      .last()
      .waitFor(),
  7: (page) => page.locator('.tree.as-cards').waitFor(),
  8: (page) =>
    page
      .locator('.payments .counts')
      .getByText(/Block \d+: gilt/)
      .waitFor(),
  9: (page) => page.locator('.subject .same-mark.bad').waitFor(),
  10: async (page) => {
    const caption = (await page.locator('.subject .pace p').boundingBox())!;
    expect(caption.y + caption.height).toBeLessThanOrEqual(SCREEN.height);
    await page.locator('.subject .pace .event').getByText('Miner verdoppelt').waitFor();
    const paths = await page.locator('.further code', { hasText: '/' }).allTextContents();
    expect(paths.map((path) => existsSync(path))).toEqual([true, true]);
  },
};

function sha256(bytes: Uint8Array): Uint8Array {
  return createHash('sha256').update(bytes).digest();
}

/**
 * Scrolls to the question, and reports for it and for each part of its subject whether it is wholly in view. Without a
 * selector, the subject is the blocks at the greatest height.
 */
function inView(page: Page, selector: string | undefined): Promise<{ question: boolean; subject: boolean[] }> {
  return page.locator('.learn fieldset:has([name=guess])').evaluate((question, chosen) => {
    scrollTo(0, 0);
    question.scrollIntoView({ block: 'nearest' });
    const sheetTop = document.querySelector('.learn')!.getBoundingClientRect().top;
    const isBetween = (element: Element, from: number, to: number): boolean => {
      const { top, right, bottom, left, height } = element.getBoundingClientRect();
      return height > 0 && top >= from - 1 && bottom <= to + 1 && left >= 0 && right <= innerWidth;
    };
    const blocks = [...document.querySelectorAll('[role=treeitem][aria-label^="Block "]')];
    const heights = blocks.map((block) => Number.parseInt(block.ariaLabel!.slice('Block '.length), 10));
    const newest = blocks.filter((_, i) => heights[i] === Math.max(...heights));
    const parts = chosen === undefined ? newest : [...document.querySelectorAll(chosen)];
    return {
      question: isBetween(question, sheetTop, innerHeight),
      subject: parts.map((part) => isBetween(part, 0, sheetTop)),
    };
  }, selector);
}

async function checkOnPhone(page: Page, number: number): Promise<void> {
  await page.setViewportSize(PHONE);
  const subject = number === 6 ? [true, true] : (expect.toSatisfy(areAllTrue) as unknown);
  const selector = page.url().includes('#/past/') ? '.judged > li:first-child' : SUBJECTS[number];
  await expect.poll(() => inView(page, selector), { timeout: 20_000 }).toEqual({ question: true, subject });
  await page.setViewportSize(SCREEN);
}

const areAllTrue = (values: boolean[]): boolean => values.length > 0 && values.every(Boolean);

/** Plays a chapter in German, and checks its layout on a phone and on a small screen, and its summary. */
export async function checkChapter(
  browser: Browser,
  cluster: ClusterProcess,
  [number, title, summary]: (typeof FIRST_LESSON)[number],
): Promise<void> {
  const path = `?learn=blocks/${LESSONS[0]!.chapters[number - 1]!.name}`;
  const { page, faults } = await visit(
    browser,
    { url: cluster.url(1) },
    { bypassCSP: true, locale: 'de-AT', path, viewport: SCREEN, reducedMotion: 'reduce' },
  );
  await page.getByRole('heading', { name: `${number} ${title}` }).waitFor();
  const text = await play(page, 0, () => checkOnPhone(page, number));
  expect(text).toMatch(summary);
  expect(text).not.toMatch(BROKEN_GERMAN);
  expect(text).toMatch(/\? (Richtig geraten|Du hast „.*“ geraten)/);
  await page.evaluate(() => scrollTo(0, 0));
  await ENDINGS[number]?.(page);
  const next = (await page.locator('.learn .onward button').first().boundingBox())!;
  expect(next.y + next.height).toBeLessThanOrEqual(SCREEN.height);
  await page.setViewportSize(LAPTOP);
  const panel = (await page.locator('.learn').boundingBox())!;
  expect(panel.y + panel.height).toBeLessThanOrEqual(LAPTOP.height);
  expect(await seriousFaults(page)).toEqual([]);
  // The lesson restarts the nodes on a chain of its own, so some requests fail.
  expect(faults.filter((fault) => !/503|ERR_CONNECTION|ERR_SOCKET_NOT_CONNECTED/.test(fault))).toEqual([]);
  await page.context().close();
}
