import { describe, expect, it } from 'vitest';
import { addressOf, LESSONS } from '../../src/playground/learn/lessons.js';
import { failEachWrite, FAILURES } from './failed-writes.js';

/** These chapters run in the browser alone. */
const WITHOUT_WRITES = new Set(['blocks/work', 'rules/bitcoin']);
/** A chapter with eighty writes is begun eighty times. */
const timeout = 20 * 60_000;

const addresses = LESSONS.flatMap((lesson) => lesson.chapters.map((chapter) => addressOf(lesson, chapter)));

describe.each(addresses)('%s ends with a true conclusion or with none', (address) => {
  it.each(FAILURES)('if a write is %s', { timeout }, async (failure) => {
    const failed = await failEachWrite(address, failure);
    expect(failed.some((name) => !name.startsWith('0 '))).toBe(!WITHOUT_WRITES.has(address));
  });
});
