import { expect, it } from 'vitest';
import { ChainNode } from '../../../test/support/chain-node.js';
import { COIN_RULES, walletOf } from '../../../test/support/coins.js';
import type { BlockNode } from '../../consensus/block-tree.js';
import { createParams } from '../../consensus/params.js';
import { Branch, MAX_SIDE_HEADERS } from './branch.js';
import { WalletWatch } from './wallet-watch.js';

const SHOP = walletOf('shop').key.toString('hex');
const params = createParams({ network: 'test', difficulty: 1, retargetInterval: 100, coins: COIN_RULES });

/** Quick blocks raise the difficulty, so 400 of them outweigh thousands of slow ones. */
const heavy = new ChainNode(params).grow(400, 1);
const long = new ChainNode(params);
long.mine('shop');
long.grow(MAX_SIDE_HEADERS + 1_000, 11);

async function watching(chain: ChainNode): Promise<WalletWatch> {
  const nodes = new Map([['first', chain.asked()]]);
  const watch = await WalletWatch.open(SHOP, nodes);
  await watch.once(nodes);
  return watch;
}

function ancestorsOf(tip: BlockNode): number {
  let count = 0;
  for (let at = tip.parent; at !== undefined; at = at.parent) count++;
  return count;
}

it('keeps a bounded part of a long branch that has less work', async () => {
  const { wallet } = await watching(heavy);
  const branch = new Branch(wallet);
  const [genesis, ...headers] = long.headers({ from: 0, limit: Infinity }).headers;
  branch.resumeAt(0, genesis!);
  const kept = headers.map((header) => (branch.extend(header, Date.now() / 1_000), ancestorsOf(branch.tip)));
  expect(Math.max(...kept)).toBe(MAX_SIDE_HEADERS);
  expect(kept.at(-1)).toBeLessThanOrEqual(params.medianTimeSpan + 1);
  expect([branch.tip.hash, wallet.tip.hash]).toEqual([long.tip.hash, heavy.tip.hash]);
});

it('follows that branch once it has more work, and reads it only twice', async () => {
  const watch = await watching(heavy);
  const growing = long.fork();
  const nodes = new Map([['long', growing.asked()]]);
  const lighter = await watch.once(nodes);
  expect([lighter.tip, lighter.nodes.get('long')?.state]).toEqual([heavy.tip.hash, 'other-branch']);

  growing.headersSent = 0;
  while (growing.tip.chainWork <= heavy.tip.chainWork) growing.grow(1, 11);
  expect(await watch.once(nodes)).toMatchObject({ tip: growing.tip.hash, balanceCents: 5_000 });
  expect(growing.headersSent).toBeLessThan(2 * growing.tip.height);
  expect(ancestorsOf(watch.wallet.tip)).toBe(growing.tip.height);
});
