import { afterEach, beforeEach, expect, it } from 'vitest';
import {
  accept,
  acceptBatch,
  entry,
  mineChain,
  mineOn,
  openChain,
  type TestChain,
} from '../../../../../test/support/chain-builders.js';
import type { Block } from '../../../../consensus/block.js';
import { BlockDamagedError } from './block-damaged-error.js';
import { MAX_RECENT_BLOCKS } from './recent-blocks.js';

let node: TestChain;
beforeEach(() => void (node = openChain()));
afterEach(() => node.close());

const isRecent = ({ hash }: Block): boolean => node.chain.blocks.recent(hash) !== undefined;

it('follows a new block without the disk, but serves it from the disk', () => {
  const { chain, database } = node;
  const block = mineOn(chain.tip, ['one', 'three']);
  chain.accept(chain.validator.verify(block), { receivedMs: [1_234] });
  database.exec("UPDATE blocks SET body = x'00', received_ms = 0 WHERE height = 1");
  expect(chain.blocks.cachedBytesOf(block.hash)).toEqual(block.bytes);
  expect(chain.blocks.recent(block.hash)?.lengths).toEqual(block.transactions.map(({ bytes }) => bytes.length));
  expect(chain.blocks.receivedMs(chain.tip)).toBe(1_234);
  expect(() => chain.blocks.bytesOf(block.hash)).toThrow(BlockDamagedError);
  expect(() => chain.blocks.cachedBytesOf(block.hash)).toThrow(BlockDamagedError);
});

it('keeps a bounded number of blocks, and reads older ones from the disk', () => {
  const { chain } = node;
  const { blocks } = mineChain(chain.tip, MAX_RECENT_BLOCKS + 1, (index) => [`entry ${index}`]);
  for (const block of blocks) accept(chain, block);
  const oldest = blocks[0]!;
  expect(blocks.filter(isRecent)).toEqual(blocks.slice(1));
  expect(chain.blocks.cachedBytesOf(oldest.hash)).toEqual(oldest.bytes);
  expect(chain.entries.blockOf(oldest.transactions[1]!.id)).toBe(chain.nodeAt(1));
});

it('keeps at most 4 MiB', () => {
  const { blocks } = mineChain(node.chain.tip, 6, () => Array.from({ length: 60 }, () => 'x'.repeat(16_000)));
  acceptBatch(node.chain, blocks);
  expect(blocks.map(isRecent)).toEqual([false, false, true, true, true, true]);
});

it('does not keep a block whose commit failed', () => {
  const { chain } = node;
  const off = chain.events.on('committing', () => {
    throw new Error('power cut');
  });
  const lost = mineOn(chain.tip, ['lost']);
  expect(() => accept(chain, lost)).toThrow('power cut');
  off();
  accept(chain, mineOn(chain.tip, ['kept']));
  expect([isRecent(lost), chain.entries.blockOf(lost.transactions[1]!.id)]).toEqual([false, undefined]);
});

it('finds the block of an entry only on the active chain, and that of a coinbase never', () => {
  const { chain } = node;
  const [moved, undone] = [entry('moved'), entry('undone')];
  const first = mineOn(chain.genesis, [moved, undone]);
  accept(chain, first);
  expect(first.transactions.map(({ id }) => chain.entries.blockOf(id))).toEqual([undefined, chain.tip, chain.tip]);
  acceptBatch(chain, mineChain(chain.genesis, 2, (index) => (index === 1 ? [moved] : [])).blocks);
  expect([chain.entries.blockOf(moved.id), chain.entries.blockOf(undone.id)]).toEqual([chain.nodeAt(2), undefined]);
});
