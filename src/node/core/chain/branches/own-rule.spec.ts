import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import {
  accept,
  acceptBatch,
  easyParams,
  mineChain,
  mineOn,
  nodeOf,
  openChain,
  type TestChain,
  type TestChainOptions,
} from '../../../../../test/support/chain-builders.js';
import { coinParams, earn, minePaying, paymentOf } from '../../../../../test/support/coins.js';
import { flippedBit } from '../../../../../test/support/damage.js';
import { temporaryDirectory } from '../../../../../test/support/temp-dir.js';
import { VirtualClock } from '../../../../playground/simulation/virtual-clock.js';
import type { Block } from '../../../../consensus/block.js';
import type { BlockNode } from '../../../../consensus/block-tree.js';
import { isEntry } from '../../../../consensus/transaction.js';
import { DATABASE_FILE } from '../../../base/storage/data-files.js';
import type { ChainService } from '../chain.service.js';
import { ForkQueries } from '../rest/fork-queries.js';
import { MAX_BREACHES, MAX_JUDGED_BLOCKS, type OwnRule } from './own-rule.js';

const LIMIT: OwnRule = { fromHeight: 1, maxTransactions: 2 };
const BIG = ['one', 'two', 'three'];

function open(options?: TestChainOptions): TestChain {
  const node = openChain(options);
  onTestFinished(() => node.close());
  return node;
}

/** Stores a branch whose first block has these entries, and whose other blocks are empty. */
function branch(chain: ChainService, parent: BlockNode, count: number, entries: readonly string[] = []): Block[] {
  const { blocks } = mineChain(parent, count, (index) => (index === 0 ? entries : []));
  expect(acceptBatch(chain, blocks).error).toBeUndefined();
  return blocks;
}

const endOf = (blocks: readonly Block[]): string => blocks.at(-1)!.hash;

describe('a node with a rule of its own', () => {
  it('stores a branch that breaks the rule, and says why it does not follow it', () => {
    const { chain } = open();
    chain.branches.useOwnRules([{ ...LIMIT, fromHeight: 2 }]);
    const early = branch(chain, chain.genesis, 1, BIG);
    const refused = branch(chain, chain.tip, 2, BIG);
    expect(chain.tip.hash).toBe(endOf(early));
    const refusal = { height: 2, reason: 'it has 3 entries, and this node allows 2' };
    const shown = [...new ForkQueries(chain).forks(1, 3).blocks];
    expect(shown.map((block) => [block.status, block.refusal])).toEqual([
      ['active', undefined],
      ['side', refusal],
      ['side', refusal],
    ]);
    expect(chain.branches.own.breaches).toMatchObject([{ ...refusal, hash: refused[0]!.hash, count: 3 }]);
  });

  it('names a refused branch while it has as much work as the tip, or a peer follows it', () => {
    const { chain } = open();
    const { own } = chain.branches;
    chain.branches.useOwnRules([LIMIT]);
    const refused = branch(chain, chain.genesis, 1, BIG);
    branch(chain, chain.genesis, 1);
    expect(own.refusedBranch([])?.hash).toBe(endOf(refused));
    expect(chain.competingTips()).toEqual([]);
    branch(chain, chain.tip, 1);
    expect(own.refusedBranch([chain.tip.hash])).toBeUndefined();
    expect(own.refusedBranch([endOf(refused)])?.hash).toBe(endOf(refused));
  });

  it('judges single transactions, and adopted orphans', () => {
    const { chain } = open();
    const reasonToRefuse: OwnRule['reasonToRefuse'] = (item) =>
      isEntry(item) && item.data === 'spam' ? 'it has spam' : undefined;
    chain.branches.useOwnRules([{ fromHeight: 1, reasonToRefuse }]);
    const { blocks } = mineChain(chain.genesis, 3, (index) => [index === 1 ? 'spam' : 'ham']);
    for (const block of blocks.toReversed()) accept(chain, block);
    expect(chain.tip.hash).toBe(blocks[0]!.hash);
    expect(chain.branches.own.breachOf(chain.node(endOf(blocks))!)).toMatchObject({ height: 2, reason: 'it has spam' });
  });

  it('keeps a bounded list of breaches, and still refuses a branch whose result it has dropped', () => {
    const { chain } = open();
    chain.branches.useOwnRules([LIMIT]);
    const refused = Array.from({ length: MAX_BREACHES + 1 }, () => branch(chain, chain.genesis, 2, BIG));
    expect(chain.branches.own.breaches.map(({ hash }) => hash)).toEqual(refused.slice(1).map(([first]) => first!.hash));
    branch(chain, chain.genesis, MAX_JUDGED_BLOCKS, BIG);
    branch(chain, chain.node(endOf(refused[0]!))!, 1);
    expect(chain.tip).toBe(chain.genesis);
  });
});

describe('a change of the rule', () => {
  it('moves the tip backwards and forwards, and the mempool follows', async () => {
    const clock = new VirtualClock();
    const { chain, mempool } = open({ clock });
    const big = branch(chain, chain.genesis, 2, BIG);
    chain.branches.useOwnRules([LIMIT]);
    expect(chain.tip).toBe(chain.genesis);
    await clock.until('the entries return', () => mempool.size === 3);
    chain.branches.useOwnRules([]);
    expect(chain.tip.hash).toBe(endOf(big));
    await clock.until('the entries leave', () => mempool.size === 0);
    expect(chain.branches.own.breaches).toEqual([]);
  });

  it('returns the payments of refused blocks, which can then be mined on another branch', async () => {
    const clock = new VirtualClock();
    const { chain, mempool } = open({ clock, params: coinParams });
    const outputs = earn(chain, 'alice', 5).slice(0, 2);
    const payments = outputs.map((output) => paymentOf(['alice', 'bob', 100], [output], chain.genesis.hash));
    accept(chain, minePaying(chain.tip, 'carol', payments));
    chain.branches.useOwnRules([{ fromHeight: 1, maxTransactions: 1 }]);
    expect(chain.branches.own.breaches).toMatchObject([{ reason: 'it has 2 payments, and this node allows 1' }]);
    await clock.until('the payments return', () => mempool.payments!.inMiningOrder.length === 2);
    expect(accept(chain, minePaying(chain.tip, 'carol', payments.slice(1))).kind).toBe('extended');
    await clock.until('one payment is left', () => mempool.payments!.inMiningOrder.length === 1);
  });

  it('can choose a block in the middle of another branch', () => {
    const { chain } = open();
    branch(chain, chain.genesis, 5, BIG);
    const small = branch(chain, chain.genesis, 2);
    branch(chain, chain.node(endOf(small))!, 1, BIG);
    chain.branches.useOwnRules([LIMIT]);
    expect(chain.tip.hash).toBe(endOf(small));
  });

  it('keeps the tip in a tie', () => {
    const { chain } = open();
    chain.branches.useOwnRules([LIMIT]);
    const big = branch(chain, chain.genesis, 2, BIG);
    const small = branch(chain, chain.genesis, 2);
    chain.branches.useOwnRules([]);
    expect(chain.tip.hash).toBe(endOf(small));
    expect(chain.competingTips().map(({ hash }) => hash)).toEqual([endOf(big)]);
  });

  it.each([
    [2, 'big'],
    [3, 'small'],
  ] as const)('obeys a max_reorg_depth of 2: %i blocks to undo leave it on the %s branch', (depth, expected) => {
    const { chain } = open({ params: { ...easyParams, maxReorgDepth: 2 } });
    chain.branches.useOwnRules([LIMIT]);
    branch(chain, chain.genesis, 5, BIG);
    const branches = { big: branch(chain, chain.genesis, 6, BIG), small: branch(chain, chain.genesis, depth) };
    chain.branches.useOwnRules([]);
    expect(chain.tip.hash).toBe(endOf(branches[expected]));
  });

  it.each([
    ['takes the refused branch', false],
    ['stays on a block that has been pinned since', true],
  ])('after a restart %s', (_, isPinned) => {
    const dataDir = temporaryDirectory();
    const before = openChain({ dataDir });
    before.chain.branches.useOwnRules([LIMIT]);
    const big = branch(before.chain, before.chain.genesis, 2, BIG);
    const small = branch(before.chain, before.chain.genesis, 1);
    before.close();
    const checkpoints = new Map(isPinned ? [[1, endOf(small)]] : []);
    const { chain } = open({ dataDir, params: { ...easyParams, checkpoints } });
    expect(chain.tip.hash).toBe(endOf(small));
    chain.branches.useOwnRules([]);
    expect(chain.tip.hash).toBe(endOf(isPinned ? small : big));
  });

  it('moves neither off nor onto a corrupt block, until the block is repaired', () => {
    const dataDir = temporaryDirectory();
    const before = openChain({ dataDir });
    const big = mineOn(before.chain.genesis, ['in the big block', ...BIG]);
    acceptBatch(before.chain, [big, mineOn(nodeOf(big, before.chain.genesis))]);
    const [small] = branch(before.chain, before.chain.genesis, 1, ['in the small block']);
    before.close();
    for (const text of ['in the big block', 'in the small block']) flippedBit(text)(join(dataDir, DATABASE_FILE));
    const { chain } = open({ dataDir });
    chain.branches.useOwnRules([LIMIT]);
    expect([chain.tip.height, chain.damaged.blocks.size]).toEqual([2, 2]);
    chain.damaged.repair(chain.validator.verify(big));
    expect(chain.tip).toBe(chain.genesis);
    chain.damaged.repair(chain.validator.verify(small!));
    expect(chain.tip.hash).toBe(small!.hash);
  });
});
