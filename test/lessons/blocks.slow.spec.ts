import { expect } from 'vitest';
import { playLesson, type Reader } from './reader.js';
import { BROKEN_GERMAN, FIRST_LESSON } from './summaries.js';

/** Plays the steps of chapter 3 that take place outside the panel. */
async function rewriteThePast(reader: Reader): Promise<void> {
  await reader.step();
  await reader.step();
  await reader.fill('#past-text', 'Anna schuldet Ben 500 Euro');
  // Earn a ban on the way, which the rest of the chapter has to survive.
  await reader.click('.cheat .row button');
  await reader.tab.until('the nodes have refused the block', () => reader.has('.verdicts'));
  await reader.tab.until('the past is rewritten', () => {
    reader.all('.past .act .primary:not([disabled])')[0]?.click();
    return reader.has('.learn .task button.primary');
  });
}

playLesson(
  'blocks',
  'de',
  FIRST_LESSON.map(([number, title, summary]) => [
    title,
    async (reader) => {
      if (number === 3) await rewriteThePast(reader);
      const { ending } = await reader.play();
      expect(ending).toMatch(summary);
      expect(ending).not.toMatch(BROKEN_GERMAN);
      expect(ending).toMatch(/\? (Richtig geraten|Du hast „.*“ geraten)/);
    },
  ]),
);
