import { expect, it, onTestFinished, vi } from 'vitest';
import { acceptBatch, mineChain, openChain } from '../../../../../test/support/chain-builders.js';
import { LinkedNode, locatorHeights, type BlockNode } from '../../../../consensus/block-tree.js';
import { locateBlock, type RecoveryStart } from '../../../consensus/membership/recovery-plan.js';
import type { ChainService } from '../../../../node/core/chain/chain.service.js';
import { lossesOf } from './losses.js';

/** Returns a chain with one entry in each block. */
function chainOf(length: number): ChainService {
  const node = openChain();
  const { chain } = node;
  onTestFinished(() => node.close());
  acceptBatch(chain, mineChain(chain.genesis, length, (index) => [`entry ${index}`]).blocks);
  return chain;
}

function startAt(block: BlockNode): RecoveryStart {
  return { kind: 'at', block: locateBlock(block) };
}

it('finds the fork point at every height, whether the chosen branch is shorter or longer', async () => {
  const chain = chainOf(20);
  const final = chain.tip.hash;
  for (const fork of Array.from({ length: 20 }, (_, height) => chain.nodeAt(height)!)) {
    const { blocks } = mineChain(fork, 7);
    acceptBatch(chain, blocks);
    for (const { hash } of blocks) {
      const lost = { kind: 'dropped', from: fork.height + 1, to: 20, entries: 20 - fork.height };
      expect(await lossesOf(chain, final, startAt(chain.node(hash)!))).toEqual(lost);
    }
  }
});

it('counts a long loss over several event-loop iterations, and reports its progress', async () => {
  const chain = chainOf(600);
  const events: (string | undefined)[] = [];
  const losses = await lossesOf(chain, chain.tip.hash, startAt(chain.nodeAt(10)!), (text) => {
    events.push(text);
    if (text !== undefined) setImmediate(() => events.push('next iteration'));
  });
  expect(losses).toEqual({ kind: 'reopened', from: 11, to: 600, entries: 590 });
  expect(events).toEqual([
    expect.stringContaining('256 of 590 blocks'),
    'next iteration',
    expect.stringContaining('512 of 590 blocks'),
    'next iteration',
    undefined,
  ]);
});

it('locates a block without visiting each of its ancestors', () => {
  const chain = chainOf(600);
  const parent = vi.spyOn(LinkedNode.prototype, 'parent', 'get');
  onTestFinished(() => parent.mockRestore());
  const { locator } = locateBlock(chain.tip);
  expect(parent).not.toHaveBeenCalled();
  expect([chain.tip.hash, ...locator]).toEqual(locatorHeights(600).map((height) => chain.nodeAt(height)?.hash));
  expect(locateBlock(chain.genesis).locator).toEqual([]);
});
