import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import {
  acceptBatch,
  entry,
  genesisNode,
  mineChain,
  openChain,
  type TestChain,
} from '../../../../../test/support/chain-builders.js';
import { isEntry } from '../../../../consensus/transaction.js';
import { BodyCache } from '../store/body-cache.js';

const BLOCKS = 250;
/** Maximum number of small blocks that one lookup reads. */
const MAX_BLOCKS_PER_LOOKUP = 96;
const PER_BLOCK = 3;

describe('a lookup of many entries', () => {
  let node: TestChain;
  let idsOf: string[][];

  beforeEach(() => {
    node = openChain();
    const { blocks } = mineChain(genesisNode(), BLOCKS, (index) =>
      Array.from({ length: PER_BLOCK }, (_, position) => `${index} ${position}`),
    );
    acceptBatch(node.chain, blocks);
    idsOf = blocks.map(({ transactions }) => transactions.filter(isEntry).map(({ id }) => id));
  });
  afterEach(() => {
    vi.restoreAllMocks();
    node.close();
  });

  it('reads a bounded number of blocks and reports how many ids it covered', () => {
    const load = vi.spyOn(BodyCache.prototype, 'set');
    const ids = idsOf.map(([first]) => first!);
    const { count, found } = node.chain.entries.lookUp(ids);
    expect(count).toBe(MAX_BLOCKS_PER_LOOKUP);
    expect(load).toHaveBeenCalledTimes(MAX_BLOCKS_PER_LOOKUP);
    expect([...found]).toEqual(ids.slice(0, MAX_BLOCKS_PER_LOOKUP));
    // The second lookup gets twice as far, because it does not read the blocks of already found entries again.
    expect(node.chain.entries.lookUp(ids).count).toBe(2 * MAX_BLOCKS_PER_LOOKUP);
    expect(node.chain.entries.confirmedAmong(ids)).toEqual(new Set(ids));
    expect(load).toHaveBeenCalledTimes(BLOCKS);
  });

  it('reads each block once, regardless of the order of the ids', () => {
    const load = vi.spyOn(BodyCache.prototype, 'set');
    const near = idsOf.slice(0, 20);
    const ids = Array.from({ length: PER_BLOCK }, (_, position) => near.map((block) => block[position]!)).flat();
    expect(node.chain.entries.confirmedAmong(ids)).toEqual(new Set(ids));
    expect(load).toHaveBeenCalledTimes(20);
  });

  it('reads each big block once, even if the ids alternate between more blocks than the cache can hold', () => {
    const big = openChain();
    const { blocks } = mineChain(genesisNode(), 12, (index) =>
      Array.from({ length: 60 }, (_, position) => `${index} ${position} `.padEnd(16_000, 'x')),
    );
    acceptBatch(big.chain, blocks);
    const entries = blocks.map(({ transactions }) => transactions.filter(isEntry));
    const ids = Array.from({ length: 60 }, (_, position) => entries.map((block) => block[position]!.id)).flat();
    const load = vi.spyOn(BodyCache.prototype, 'set');
    expect(big.chain.entries.confirmedAmong(ids)).toEqual(new Set(ids));
    expect(load).toHaveBeenCalledTimes(12);
    big.close();
  });

  it('finds all entries in one call, but only on the active chain', () => {
    const unknownIds = Array.from({ length: 300 }, (_, index) => entry(`elsewhere ${index}`).id);
    const ids = idsOf.flat();
    expect(node.chain.entries.confirmedAmong([...unknownIds, ...ids])).toEqual(new Set(ids));
    acceptBatch(node.chain, mineChain(genesisNode(), BLOCKS + 1).blocks);
    expect(node.chain.entries.confirmedAmong(ids)).toEqual(new Set());
  });
});
