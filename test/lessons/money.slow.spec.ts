import { expect } from 'vitest';
import type { StoredBlock } from '../../src/client/answers.js';
import { playLesson } from './reader.js';
import { MONEY_LESSON } from './summaries.js';

playLesson('money', 'en', [
  [
    'Where coins come from',
    async (reader) => {
      const { ending } = await reader.play(1);
      expect(ending).toMatch(/Block 1 created 50 new coins.* from block 4 on\..* more than 949\.50 coins/s);
      expect(await reader.status(3)).toMatchObject({ height: 10 });
    },
  ],
  [
    'Paying',
    async (reader) => {
      const { ending, stages } = await reader.play(1);
      expect(ending).toContain('Your 50 became 5 for the shop, 44.90 in change, and a fee of 0.10.');
      expect(stages.join('\n')).toMatch(/Refused.* bad-sig .*node-1.*node-2/);
      const { transactions } = await reader.tab.get<StoredBlock>(3, '/blocks/15');
      const amounts = transactions.map(({ outputs = [] }) => outputs.map(({ amountCents }) => amountCents));
      expect(amounts).toEqual([[2_510], [500, 4_490]]);
    },
  ],
  [
    'Fees',
    async (reader) => {
      await reader.step(2);
      await reader.fill('.learn .slider input', '24');
      const { ending } = await reader.play();
      for (const sentence of MONEY_LESSON.fees) expect(ending).toContain(sentence);
      expect(ending).toContain('With a fee of 0.24, your payment took 2 blocks.');
      expect(reader.words('.fee-queue .is-mined').map((block) => block.match(/\w+ → \w+/g))).toEqual([
        ['carol → dave', 'eve → bob'],
        ['alice → shop', 'dave → carol'],
      ]);
    },
  ],
  [
    'Spending twice',
    async (reader) => {
      for (let i = 0; i < 3; i++) await reader.step(1);
      expect(reader.texts('.learn .task')[0]).toContain('“txn-mempool-conflict”');
      const { ending } = await reader.play(1);
      expect(await reader.ofNodes(async (n) => (await reader.lab(n)).mining.maxPayments)).toEqual(
        Array(3).fill(undefined),
      );
      expect(ending).toMatch(/With 70\s% of the power, Eve (won|lost)\. With 20\s% of the power, Eve (won|lost)\./);
      for (const sentence of MONEY_LESSON.twice) expect(ending).toContain(sentence);
    },
  ],
]);
