import { expect } from 'vitest';
import { playLesson, type Reader } from './reader.js';

const countTips = async (reader: Reader): Promise<number> =>
  new Set(await reader.ofNodes(async (n) => (await reader.status(n)).tip)).size;

const limitsOf = (reader: Reader): Promise<(number | undefined)[]> =>
  reader.ofNodes(async (n) => (await reader.lab(n)).limit?.max);

async function expectNoLimits(reader: Reader): Promise<void> {
  await reader.hasStep();
  expect(await limitsOf(reader)).toEqual([undefined, undefined, undefined]);
}

playLesson('rules', 'en', [
  [
    'A soft fork',
    async (reader) => {
      await reader.choose('It accepts it');
      await reader.step();
      await reader.fill('.slider input', '40');
      await reader.step();
      await reader.choose('There are two chains');
      await reader.step();
      await reader.hasStep();
      expect(reader.texts('.learn')[0]).toMatch(/With 40\s%, the chain split/);
      expect(reader.texts('.marked')[0]).toContain('You guessed right');
      expect(reader.words('.rule-lanes .is-small')[0]).toContain('Other branch refused from block 2');
      expect(await reader.ofNodes(async (n) => (await reader.status(n)).height)).toEqual([5, 5, 7]);

      const { ending } = await reader.play();
      expect(ending).toMatch(/With 60\s%, the small blocks got ahead\..* lost 12 blocks of its own/s);
      expect(ending).toContain('You guessed right: All follow the small blocks');
      expect(await countTips(reader)).toBe(1);
      expect(await limitsOf(reader)).toEqual([2, 2, undefined]);
    },
  ],
  [
    'A hard fork',
    async (reader) => {
      await expectNoLimits(reader);
      const { ending } = await reader.play(1);
      expect(ending).toContain('You guessed right: It keeps its shorter chain');
      expect(ending).toContain('You guessed right: bob can get them too');
      expect(await countTips(reader)).toBe(2);
      expect(reader.words('.rule-lanes .balances')).toEqual(['alice 0 bob 10', 'alice 0 bob 10']);
    },
  ],
  [
    'Bitcoin itself',
    async (reader) => {
      await expectNoLimits(reader);
      const { ending, stages } = await reader.play(2);
      expect(stages[1]?.replaceAll(' ', '')).toContain(
        '000000000019d6689c085ae165831e934ff763ae46a2a6c172b3f1b60a8ce26f',
      );
      expect(stages.join()).toMatch(/The roots match.*The roots differ/);
      expect(ending).toMatch(/would take about .* years.*only hashed here, not checked/s);
    },
  ],
]);
