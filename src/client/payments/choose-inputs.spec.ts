import { expect, it } from 'vitest';
import { sumOf } from '../../consensus/coins/money.js';
import type { WalletOutput, WalletView } from '../answers.js';
import { chooseInputs } from './choose-inputs.js';

let created = 0;

function outputs(status: WalletOutput['status'], ...amounts: number[]): WalletOutput[] {
  return amounts.map((amountCents, at) => ({
    id: String(created++),
    index: 0,
    amountCents,
    height: status === 'pending' ? null : 1,
    isReward: status === 'immature',
    status,
    blocksToMature: status === 'immature' ? amounts.length - at : 0,
  }));
}

/** Returns the chosen amounts, and the number of pages that were read. */
async function choose(neededCents: number, ...pages: WalletOutput[][]): Promise<{ cents: number[]; reads: number }> {
  const total = (wanted: string): number => sumOf([...new Set(pages.flat())].filter(({ status }) => status === wanted));
  let reads = 0;
  const readPage = async (cursor = '0'): Promise<WalletView> => {
    const at = Number(cursor);
    reads += 1;
    return {
      key: '',
      height: 1,
      tip: '',
      isKnown: true,
      spendableCents: total('spendable'),
      pendingCents: total('pending'),
      immatureCents: total('immature'),
      totalCents: total('spendable') + total('immature'),
      pendingNetCents: total('pending'),
      isCatchingUp: false,
      outputs: pages[at] ?? [],
      next: at + 1 < pages.length ? String(at + 1) : null,
    };
  };
  const inputs = await chooseInputs(readPage, neededCents);
  return { cents: inputs.map(({ amountCents }) => amountCents), reads };
}

const dust = (count: number): WalletOutput[] => outputs('spendable', ...Array<number>(count).fill(1));

it('takes the smallest output that suffices, or else the fewest', async () => {
  const page = outputs('spendable', 5, 50, 20, 1);
  expect((await choose(20, page)).cents).toEqual([20]);
  expect((await choose(51, page)).cents).toEqual([50, 20]);
  expect((await choose(76, page)).cents).toEqual([50, 20, 5, 1]);
});

it('reads on past pending outputs and empty pages, and stops once confirmed outputs suffice', async () => {
  const pages = [outputs('pending', 10), [], outputs('spendable', 30), outputs('spendable', 10)];
  expect(await choose(10, ...pages)).toEqual({ cents: [30], reads: 3 });
});

it('uses pending outputs if the confirmed ones do not suffice', async () => {
  expect((await choose(35, outputs('pending', 10), outputs('spendable', 30))).cents).toEqual([30, 10]);
});

it('uses a pending output if the confirmed ones are too many for one payment', async () => {
  expect((await choose(150, outputs('pending', 200), dust(200))).cents).toEqual([200]);
});

it('finds a large output behind more small ones than a payment can spend', async () => {
  expect((await choose(150, dust(200), outputs('spendable', 149))).cents).toEqual([149, 1]);
});

it('spends an output only once although two pages list it', async () => {
  const moved = outputs('spendable', 10);
  expect((await choose(15, moved, moved, outputs('spendable', 5))).cents).toEqual([10, 5]);
});

it('says how much one payment can spend at most', async () => {
  await expect(choose(101, dust(200))).rejects.toMatchObject({ code: 'too-many-inputs', problem: { maxCents: 100 } });
});

it.each([
  [60, 1, 'after 1 more block'],
  [61, 2, 'after 2 more blocks'],
  [160, 3, 'after 3 more blocks'],
  [161, null, 'which is 1.51 too little'],
])('says what is missing for %i cents, and when rewards will cover it', async (needed, blocksToMature, text) => {
  const rewards = outputs('immature', 50, 50, 50);
  await expect(choose(needed, rewards.slice(0, 1), rewards.slice(1), outputs('spendable', 10))).rejects.toMatchObject({
    code: 'insufficient-funds',
    detail: expect.stringMatching(new RegExp(`${text}$`)),
    problem: { missingCents: needed - 10, availableCents: 10, immatureCents: 150, blocksToMature },
  });
});
