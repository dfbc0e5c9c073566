import type { Browser, Page } from 'playwright-core';
import { expect } from 'vitest';
import { seriousFaults } from './axe.js';
import { visit, type Visit } from './browser.js';
import { firstStep, play } from './chapters.js';
import { BROKEN_TEXT } from '../lessons/summaries.js';

const PHONE = { width: 390, height: 844 };

export async function openOnPhone(browser: Browser, url: string, chapter: number, locale = 'en'): Promise<Visit> {
  const path = `?learn=${chapter}`;
  const options = { bypassCSP: true, locale, path, viewport: PHONE, reducedMotion: 'reduce' } as const;
  const opened = await visit(browser, { url }, options);
  await firstStep(opened.page);
  // The browser logs each request that fails while the nodes restart on the lesson's chain.
  const others = opened.faults.filter((fault) => !/net::ERR_|status of 503/.test(fault));
  opened.faults.splice(0, Infinity, ...others);
  return opened;
}

/** Scrolls to the question, and reports whether it and everything on the stage are wholly in view. */
function isAllInView(page: Page): Promise<boolean> {
  return page.locator('.learn fieldset:has([name=guess])').evaluate((question) => {
    scrollTo(0, 0);
    question.scrollIntoView({ block: 'nearest' });
    const sheet = document.querySelector('.learn')!.getBoundingClientRect();
    const asked = question.getBoundingClientRect();
    const shown = [...document.querySelectorAll('.subject > *')]
      .map((part) => part.getBoundingClientRect())
      .filter(({ height }) => height > 0);
    const isSubjectInView = shown.every(
      ({ top, right, bottom }) => top >= 0 && right <= innerWidth && bottom <= sheet.top,
    );
    return shown.length > 0 && isSubjectInView && asked.top >= sheet.top && asked.bottom <= innerHeight + 1;
  });
}

/** Lists the step's buttons and fields that are out of view or covered while the reader has not scrolled. */
export function hiddenControls(page: Page): Promise<string[]> {
  return page.locator('.learn .task :is(button, input:not([name=guess]))').evaluateAll((controls) => {
    document.querySelector('.learn')!.scrollTo(0, 0);
    const hidden = controls.filter((control) => {
      const { x, y, width, height, bottom } = control.getBoundingClientRect();
      return bottom > innerHeight || !control.contains(document.elementFromPoint(x + width / 2, y + height / 2));
    });
    return hidden.map(({ outerHTML }) => outerHTML);
  });
}

/** Plays the chapter, and returns its summary and what the stage and the panel said at each question. */
export async function playThrough({
  page,
  faults,
}: Visit): Promise<{ summary: string; stages: string[]; tasks: string[] }> {
  const stages: string[] = [];
  const tasks: string[] = [];
  const onQuestion = async (): Promise<void> => {
    await expect.poll(() => isAllInView(page), { timeout: 20_000 }).toBe(true);
    stages.push(oneLine(await page.locator('.subject').innerText()));
    tasks.push(oneLine(await page.locator('.learn .task').innerText()));
  };
  const summary = await play(page, 1, onQuestion, async () => expect(await hiddenControls(page)).toEqual([]));
  expect([summary, ...stages].join(' ')).not.toMatch(BROKEN_TEXT);
  expect(await seriousFaults(page)).toEqual([]);
  // The browser logs each payment that a node refuses.
  expect(faults.filter((fault) => !/status of (409|422)/.test(fault))).toEqual([]);
  return { summary, stages, tasks };
}

export function oneLine(text: string): string {
  return text.replaceAll(/\s+/g, ' ');
}
