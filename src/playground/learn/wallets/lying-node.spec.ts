import { expect, it } from 'vitest';
import type { ActivityPage, HeaderPage } from '../../../client/answers.js';
import { hexOf } from '../../../client/bytes.js';
import type { WalletNode } from '../../../client/light/wallet-node.js';
import { createBlock } from '../../../consensus/block.js';
import { signPayment } from '../../../consensus/coins/payment.js';
import { practiceWallet } from '../../../consensus/coins/wallet.js';
import { encodeHeader } from '../../../consensus/header.js';
import { forgingNode, hidingNode } from './lying-node.js';

const HASH = 'ab'.repeat(32);
const HEADERS = ['h0', 'h1', 'h2', 'h3'];
const ITEMS = [3, 1].map((index) => ({ id: `in ${index}`, block: { index, hash: HASH } }));
const real: WalletNode = {
  network: () => Promise.reject(new Error('not asked')),
  headers: (query) =>
    Promise.resolve({
      length: HEADERS.length,
      headers: HEADERS.slice(query?.from).slice(0, query?.limit),
    } as HeaderPage),
  activity: () => Promise.resolve({ items: ITEMS } as ActivityPage),
};

const [eve, shop] = [practiceWallet('eve'), practiceWallet('shop')];
const outputs = [{ amountCents: 1, owner: shop.key }];
const payment = signPayment({ payer: eve.key, inputs: [{ id: HASH, index: 0 }], outputs }, HASH, eve.sign);
const header = { version: 1, previousHash: HASH, merkleRoot: payment.id, time: 1, bits: 1, nonce: 0 };
const forger = forgingNode(real, createBlock(header, [payment]), 2);
const forged = hexOf(encodeHeader(header));

const idsAt = async (node: WalletNode, key: Buffer, cursor?: string): Promise<string[]> =>
  (await node.activity(hexOf(key), { cursor })).items.map(({ id }) => id);

it('a hiding node leaves out only the hidden items', async () => {
  expect(await idsAt(hidingNode(real, new Set(['in 3'])), shop.key)).toEqual(['in 1']);
});

it.each([
  [0, 9, ['h0', 'h1', forged]],
  [0, 2, ['h0', 'h1']],
  [2, 9, [forged]],
  [3, 9, []],
])('a forging node ends its headers with its own (from %i, limit %i)', async (from, limit, headers) => {
  expect(await forger.headers({ from, limit })).toEqual({ length: 3, headers });
});

it('a forging node lists its payment once, to its recipient, and no item of the blocks that it replaces', async () => {
  expect(await idsAt(forger, shop.key)).toEqual([payment.id, 'in 1']);
  expect(await idsAt(forger, shop.key, 'next')).toEqual(['in 1']);
  expect(await idsAt(forger, practiceWallet('bob').key)).toEqual(['in 1']);
});
