import type { Page } from 'playwright-core';
import { expect } from 'vitest';
import { waitFor } from '../support/wait.js';

/** Timeout for one chapter. Some chapters wait for a random event. */
const CHAPTER_MS = 240_000;

/** Timeout for a lesson's set-up, which restarts three nodes, and in the lesson "Network" starts nine more. */
export const SET_UP_MS = 120_000;

/** Steps that the reader performs outside the chapter's panel, keyed by the label of the button that precedes them. */
const OUTSIDE: Readonly<Record<string, (page: Page) => Promise<void>>> = {
  'Alten Block öffnen': async (page) => {
    await page.locator('#past-text').fill('Anna schuldet Ben 500 Euro');
    // Earn a ban on the way, which the rest of the chapter has to survive.
    await page.locator('.cheat .row button').first().click();
    await page.locator('.verdicts').waitFor();
    await waitFor(
      'the past is rewritten',
      async () => {
        if ((await page.locator('.learn .task button.primary').count()) > 0) return true;
        const next = page.locator('.past .act .primary:enabled');
        if ((await next.count()) > 0) await next.first().click();
        return false;
      },
      CHAPTER_MS,
    );
  },
};

/** Waits until the chapter offers its first step, and agrees on the way to end what an earlier test has left. */
export async function firstStep(page: Page): Promise<void> {
  await page.locator('.learn :is(.task, .loss-question)').waitFor({ timeout: SET_UP_MS });
  await acceptLosses(page);
  await page.locator('.learn .task').waitFor({ timeout: SET_UP_MS });
}

async function acceptLosses(page: Page): Promise<void> {
  const accept = page.locator('.learn .loss-question .primary');
  if ((await accept.count()) > 0) await accept.click();
}

/** The panel has one of these unless the chapter is waiting for the nodes. */
const READERS_TURN = '.over, .error, fieldset:enabled input[name=guess], .task button.primary:enabled';

const isOver = async (page: Page): Promise<boolean> => (await page.locator('.learn .over').count()) > 0;

/**
 * Plays a chapter to its end by answering each question and pressing the primary button.
 * @param answer the index of the answer in the chapter's source, wherever the page shows it.
 * @param onQuestion runs when a question appears, before it is answered.
 * @param onButton runs before a step's button is pressed.
 * @returns the marks of the guesses, and the chapter's closing summary.
 */
export async function play(
  page: Page,
  answer = 0,
  onQuestion?: () => Promise<void>,
  onButton?: () => Promise<void>,
): Promise<string> {
  const learn = page.locator('.learn');
  const marks = new Set<string>();
  const readMark = async (): Promise<void> => {
    for (const mark of await learn.locator('.marked').allInnerTexts()) marks.add(mark);
  };
  await waitFor(
    'the chapter is over',
    async () => {
      await acceptLosses(page);
      if ((await learn.locator(READERS_TURN).count()) === 0) return false;
      if (await isOver(page)) return true;
      expect(await learn.locator('.error').allInnerTexts()).toEqual([]);
      const answers = learn.locator('fieldset:enabled input[name=guess]');
      const isAsked = (await answers.count()) > 0 && (await learn.locator('input[name=guess]:checked').count()) === 0;
      if (isAsked) {
        await onQuestion?.();
        await learn.locator(`input[name=guess][value="${answer}"]`).check();
      }
      const button = learn.locator('.task button.primary:enabled').first();
      if ((await button.count()) === 0) return false;
      const label = await button.innerText();
      await readMark();
      await onButton?.();
      await button.click();
      await OUTSIDE[label]?.(page);
      return false;
    },
    CHAPTER_MS,
  );
  await readMark();
  return [...marks, await learn.locator('.over').innerText()].join('\n');
}
