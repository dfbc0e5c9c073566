import { expect } from 'vitest';
import { playLesson } from './reader.js';

playLesson('wallets', 'en', [
  [
    'Whose coins are they?',
    async (reader) => {
      const { stages } = await reader.play();
      expect(stages[3]).toMatch(/Balance 20 .*bad-sig .*node-3 .*bad-txns-inputs-owner .*node-3/);
      expect(stages[4]).toMatch(/Secret key: lost Balance 20 \+20 from alice 4 confirmations .*bad-sig/);
      expect(stages[5]).toContain('Balance 15 −5 to shop 1 confirmation');
    },
  ],
  [
    'Can a phone check a payment without the blocks?',
    async (reader) => {
      const { ending, stages } = await reader.play();
      const tip = (await reader.status(1)).height;
      let blockBytes = 0;
      for (const height of [tip - 2, tip - 1, tip]) {
        blockBytes += (await reader.tab.request(1, `/blocks/${height}?format=raw`)).length;
      }
      expect(blockBytes).toBeGreaterThan(300_000);
      expect(ending).toContain(`a full node ${blockBytes.toLocaleString('en')}:`);
      expect(stages[2]).toMatch(/\+5 from alice 3 confirmations .*Headers: 240\. Payment: \d{3}\. Merkle branch: 256/);
    },
  ],
  [
    'What if a phone’s only node is cut off?',
    async (reader) => {
      const { ending, stages } = await reader.play();
      expect(stages[3]).toMatch(/Balance 10 \+10 from eve 6 confirmations .*node-1 block \d+, up to date/);
      expect(stages[4]).toMatch(/Balance 0 \+10 from eve undone .*node-1 block \d+, other branch/);
      const [one, two] = await reader.ofNodes(async (n) => (await reader.status(n)).height);
      expect(ending).toContain(`ended at block ${one}, and node-2 at block ${two}.`);
    },
  ],
  [
    'Can a miner invent coins?',
    async (reader) => {
      await reader.hasStep();
      expect(reader.texts('.learn .task > p')[0]).toContain('a payment of 1000000 coins');
      const { ending, stages } = await reader.play();
      expect(stages[1]).toMatch(
        /Balance 1000000 \+1000000 from eve 1 confirmation .*behind Eve’s node block \d+, up to/,
      );
      expect(stages[2]).toMatch(
        /Eve’s payment Refused.*missingorspent .*node-1 .*node-2 .*node-3 Eve’s block.*Refused/,
      );
      expect(stages[3]).toMatch(/Balance 0 \+1000000 from eve undone .*Eve’s node block \d+, other branch/);
      expect(ending).toMatch(/showed 1000000 coins.*it shows 0\./);
    },
  ],
  [
    'What can a node hide, and what does it learn?',
    async (reader) => {
      const { ending, stages } = await reader.play();
      expect(stages[2]).toMatch(
        /Balance 20 .*up to date .*Eve’s node Knows that the key \S+ belongs to your phone and has 5 coins.*node-1 Nothing/,
      );
      expect(stages[3]).toContain('Balance 5 −15 to shop');
      expect(ending).toMatch(/kept the balance at 20, .* to 5\. The price: 4 nodes/);
    },
  ],
]);
