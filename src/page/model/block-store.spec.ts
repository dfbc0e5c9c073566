import { describe, expect, it } from 'vitest';
import { firstHeight } from './branches.js';
import { BlockStore } from './block-store.js';
import type { ForkBlock, Forks } from './wire.js';

/** A fake hash such as "a3" means height 3 of chain a. All chains share the genesis block. */
const hashOf = (chain: string, height: number): string => (height === 0 ? 'genesis' : `${chain}${height}`);

function range(chain: string, from: number, to: number): ForkBlock[] {
  return Array.from({ length: to - from + 1 }, (_, index) => ({
    height: from + index,
    hash: hashOf(chain, from + index),
    previousHash: hashOf(chain, from + index - 1),
    status: 'active',
    miner: 'node-1',
    entries: 0,
    receivedMs: 0,
    chainWork: null,
  }));
}

function forksOf(blocks: ForkBlock[], run?: { readonly from: number; readonly to: number }): Forks {
  const runs = run === undefined ? [] : [{ ...run, count: run.to - run.from + 1 }];
  return { tip: blocks.at(-1)!, from: 0, to: blocks.at(-1)!.height, runs, blocks };
}

/** Returns the heights of the chain, such as "0 1-8 9", after checking that the store holds nothing else. */
function chainOf(store: BlockStore, tip: string): string {
  const chain = [...store.chainFrom(tip)].toReversed();
  expect(chain).toHaveLength(store.size);
  return chain.map((block) => (block.run ? `${firstHeight(block)}-${block.height}` : block.height)).join(' ');
}

describe('BlockStore', () => {
  const long = forksOf([...range('a', 0, 0), ...range('a', 50, 51)], { from: 1, to: 49 });

  it('tells whether blocks are missing below a fork, or between two responses', () => {
    const store = new BlockStore();
    store.addForks(forksOf(range('a', 10, 12)), 'node-1');
    expect(store.isJoined(['a12', 'a11', 'unknown'])).toBe(true);
    store.addForks(forksOf(range('b', 10, 12)), 'node-2');
    expect(store.isJoined(['a12', 'b12'])).toBe(false);
    store.addForks(forksOf(range('a', 0, 2)), 'node-1');
    expect(store.isJoined(['a12'])).toBe(false);
    for (const chain of ['a', 'b']) store.addForks(forksOf(range(chain, 0, 12)), 'node-1');
    expect(store.isJoined(['a12', 'b12'])).toBe(true);
  });

  it("forgets a node's blocks and runs once no other node has them", () => {
    const store = new BlockStore();
    for (const nodeId of ['node-1', 'node-2']) store.addForks(long, nodeId);
    store.forget(['node-1']);
    expect(chainOf(store, 'a51')).toBe('0 1-49 50 51');
    store.addForks(forksOf(range('b', 0, 1)), 'node-1');
    store.forget(['node-2']);
    expect(chainOf(store, 'b1')).toBe('0 1');
  });

  it('continues known blocks with a run, instead of leaving them as a branch beside it', () => {
    const store = new BlockStore();
    store.addForks(forksOf(range('a', 0, 2)), 'node-1');
    store.addForks(long, 'node-1');
    expect(chainOf(store, 'a51')).toBe('0 1 2 3-49 50 51');
  });

  it.each([
    ['before', [0, 1]],
    ['after', [1, 0]],
  ])('merges a run with the blocks that another node lists singly %s it', (_, order) => {
    const store = new BlockStore();
    const answers = [long, forksOf([...range('a', 0, 5), ...range('a', 50, 51)], { from: 6, to: 49 })];
    for (const n of order) store.addForks(answers[n]!, `node-${n}`);
    expect(chainOf(store, 'a51')).toBe('0 1 2 3 4 5 6-49 50 51');
  });

  it('keeps the blocks of a node that is behind when a run is opened above them', () => {
    const store = new BlockStore();
    store.addForks(long, 'node-1');
    store.addForks(forksOf(range('a', 0, 2)), 'node-2');
    expect(store.runsAtForks()).toMatchObject([{ hash: 'a49' }]);
    store.open('a49', range('a', 3, 3), 'node-1');
    expect(chainOf(store, 'a51')).toBe('0 1 2 3 4-49 50 51');
    expect(store.runsAtForks()).toEqual([]);
  });

  it.each([
    [1, 2, '0 1 2 3-49 50 51'],
    [20, 21, '0 1-19 20 21 22-49 50 51'],
    [48, 50, '0 1-47 48 49 50 51'],
  ])('opens heights %i to %i of a run', (from, to, expected) => {
    const store = new BlockStore();
    store.addForks(long, 'node-1');
    store.open('a51', range('a', from, to), 'node-1');
    expect(chainOf(store, 'a51')).toBe(expected);
  });

  it.each([
    [0, 1, '0 1 2-39 40-49 50 51'],
    [38, 39, '0-37 38 39 40-49 50 51'],
    [39, 40, '0-38 39 40 41-49 50 51'],
  ])('opens heights %i to %i, which begin below all known blocks', (from, to, expected) => {
    const store = new BlockStore();
    store.addForks(forksOf(range('a', 50, 51), { from: 40, to: 49 }), 'node-1');
    store.open('a51', range('a', from, to), 'node-1');
    expect(chainOf(store, 'a51')).toBe(expected);
  });
});
