import { join } from 'node:path';
import { Registry } from 'prom-client';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import {
  accept,
  acceptBatch,
  activeBlocks,
  mineChain,
  openChain,
  storedBlock,
  type TestChain,
} from '../../../../../test/support/chain-builders.js';
import {
  changedHeader,
  flippedBit,
  forgedBody,
  overwrittenLeaf,
  overwrittenPage,
} from '../../../../../test/support/damage.js';
import { temporaryDirectory } from '../../../../../test/support/temp-dir.js';
import type { Block } from '../../../../consensus/block.js';
import type { BlockNode } from '../../../../consensus/block-tree.js';
import { Faults } from '../../../base/common/faults.js';
import { readableLogger } from '../../../base/common/logging/logger.js';
import { DATABASE_FILE } from '../../../base/storage/data-files.js';
import { BlockDamagedError } from '../store/block-damaged-error.js';

interface Damaged {
  readonly node: TestChain;
  readonly blocks: readonly Block[];
  readonly faults: Error[];
  readonly events: [string, BlockNode][];
}

/** Creates a chain of ten blocks, closes it, applies `damage` to its database file and reopens it. */
function withDamage(damage: (file: string, blocks: readonly Block[]) => void): Damaged {
  const dataDir = temporaryDirectory();
  const before = openChain({ dataDir });
  const { blocks } = mineChain(before.chain.genesis, 10, (index) => [`first of ${index}`, `second of ${index}`]);
  acceptBatch(before.chain, blocks);
  before.close();
  damage(join(dataDir, DATABASE_FILE), blocks);
  const node = openChain({ dataDir });
  onTestFinished(() => node.close());
  const faults: Error[] = [];
  const events: [string, BlockNode][] = [];
  node.faults.on((fault) => faults.push(fault));
  for (const name of ['damaged', 'repaired'] as const)
    node.chain.events.on(name, (block) => events.push([name, block]));
  return { node, blocks, faults, events };
}

describe('a stored body in which one bit flipped', () => {
  it('is never served, in whole or in part, and is reported once', () => {
    const { node, blocks, faults, events } = withDamage(flippedBit('second of 4'));
    const { chain } = node;
    const damaged = blocks[4]!;
    for (let time = 0; time < 2; time++) {
      expect(() => storedBlock(chain, damaged.hash)).toThrow(BlockDamagedError);
      expect(() => chain.blocks.bytesOf(damaged.hash)).toThrow(BlockDamagedError);
      expect(() => activeBlocks(chain)).toThrow(BlockDamagedError);
      for (const { id } of damaged.transactions.slice(1)) {
        expect(() => chain.entries.find(id)).toThrow(BlockDamagedError);
      }
    }
    expect(faults).toEqual([expect.objectContaining({ message: expect.stringContaining('the wrong CRC-32') })]);
    expect(events).toEqual([['damaged', chain.nodeAt(5)]]);
    expect([...chain.damaged.blocks.keys()]).toEqual([chain.nodeAt(5)]);
    // The other blocks are unaffected, and so is the corrupt block's header.
    for (const block of blocks.filter((other) => other !== damaged))
      expect(storedBlock(chain, block.hash)).toEqual(block);
    expect(chain.blocks.activeHeaders(5, 1)).toEqual([damaged.bytes.subarray(0, 80)]);
    accept(chain, mineChain(chain.tip, 1).blocks[0]!);
    expect(chain.tip.height).toBe(11);
  });

  it('is one line in the readable log', () => {
    const { node, blocks } = withDamage(flippedBit('second of 4'));
    let text = '';
    const log = readableLogger('info', { write: (line) => void (text += line) }, false);
    node.faults.on(new Faults(log, new Registry()).report);
    expect(() => storedBlock(node.chain, blocks[4]!.hash)).toThrow(BlockDamagedError);
    expect(text).toMatch(/^\S+ ERROR Fault of this node: block 5 in .* is corrupt .*fetch it again from a peer\n$/);
  });

  it('is repaired only by the matching block', () => {
    const { node, blocks, events } = withDamage(flippedBit('first of 7'));
    const { chain } = node;
    const damaged = blocks[7]!;
    expect(() => storedBlock(chain, damaged.hash)).toThrow(BlockDamagedError);
    chain.damaged.repair(chain.validator.verify(blocks[6]!));
    expect([...chain.damaged.blocks.keys()]).toEqual([chain.nodeAt(8)]);
    chain.damaged.repair(chain.validator.verify(damaged));
    expect(storedBlock(chain, damaged.hash)).toEqual(damaged);
    expect(chain.entries.find(damaged.transactions[1]!.id)?.transaction).toEqual(damaged.transactions[1]);
    expect(chain.damaged.blocks.size).toBe(0);
    expect(events.map(([name]) => name)).toEqual(['damaged', 'repaired']);
    chain.damaged.repair(chain.validator.verify(damaged));
    expect(events).toHaveLength(2);
  });
});

describe('a stored body that was changed together with its CRC-32', () => {
  it.each<[string, (file: string, blocks: readonly Block[]) => void]>([
    ['another text', forgedBody('second of 4', 'SECOND of 4')],
    [
      'its entries in another order',
      (file, blocks) => {
        const [first, second] = blocks[4]!.transactions.slice(1).map(({ bytes }) => bytes);
        forgedBody(Buffer.concat([first!, second!]), Buffer.concat([second!, first!]))(file);
      },
    ],
  ])('is never served, and is repaired by the matching block: %s', (_, damage) => {
    const { node, blocks, faults } = withDamage(damage);
    const { chain } = node;
    const forged = blocks[4]!;
    for (let time = 0; time < 2; time++) {
      expect(() => chain.blocks.bytesOf(forged.hash)).toThrow(BlockDamagedError);
      expect(() => chain.blocks.transactionsOf(chain.nodeAt(5)!).next()).toThrow(BlockDamagedError);
      for (const { id } of forged.transactions.slice(1)) {
        expect(() => chain.entries.find(id)).toThrow(BlockDamagedError);
        expect(() => chain.entries.confirmedAmong([id])).toThrow(BlockDamagedError);
      }
    }
    expect(faults).toEqual([expect.objectContaining({ message: expect.stringContaining('Merkle root') })]);
    chain.damaged.repair(chain.validator.verify(forged));
    expect(activeBlocks(chain).slice(1)).toEqual(blocks);
  });
});

describe('a block on a page that SQLite can no longer read', () => {
  let damagedNode: Damaged;
  beforeEach(() => {
    let databaseFile = '';
    damagedNode = withDamage((file) => (databaseFile = file));
    overwrittenPage('second of 9')(databaseFile);
    damagedNode.node.database.pragma('shrink_memory');
  });

  it('is treated as a corrupt block', () => {
    const { node, blocks } = damagedNode;
    expect(() => storedBlock(node.chain, blocks[9]!.hash)).toThrow(BlockDamagedError);
    expect(() => storedBlock(node.chain, blocks[9]!.hash)).toThrow(/malformed/);
  });

  it('cannot be repaired in place, which is reported once together with the remedy', () => {
    const { node, blocks, faults, events } = damagedNode;
    const { chain } = node;
    expect(() => storedBlock(chain, blocks[9]!.hash)).toThrow(BlockDamagedError);
    for (let time = 0; time < 3; time++) chain.damaged.repair(chain.validator.verify(blocks[9]!));
    expect(() => storedBlock(chain, blocks[9]!.hash)).toThrow(/cannot be repaired .* run `minichain reindex`/);
    expect(faults.map(({ message }) => message.includes('minichain reindex'))).toEqual([false, true]);
    expect(events.map(([name]) => name)).toEqual(['damaged', 'damaged']);
    expect([...chain.damaged.blocks.values()]).toEqual([expect.objectContaining({ isRepairable: false })]);
  });
});

it('reports a corrupt entry index together with the remedy', () => {
  const { node, blocks } = withDamage(() => undefined);
  overwrittenLeaf('entries')(node.database.name);
  node.database.pragma('shrink_memory');
  expect(() => node.chain.entries.confirmedAmong([blocks[4]!.transactions[1]!.id])).toThrow(
    /is corrupt.*minichain reindex/,
  );
});

it('does not serve a header that changed on disk while the node was running, until it is repaired', () => {
  const { node, blocks, faults, events } = withDamage(() => undefined);
  const { chain } = node;
  const [damaged, whole] = [chain.nodeAt(4)!, chain.nodeAt(5)!];
  node.database.exec(changedHeader('height = 4'));
  for (let time = 0; time < 2; time++) {
    expect(() => chain.blocks.activeHeaders(1, 10)).toThrow(BlockDamagedError);
    expect(() => chain.blocks.headersOf([whole, damaged])).toThrow(BlockDamagedError);
  }
  expect(chain.blocks.headersOf([whole])).toEqual([blocks[4]!.bytes.subarray(0, 80)]);
  expect(faults).toEqual([
    expect.objectContaining({ message: expect.stringContaining('its header has the wrong hash') }),
  ]);
  expect(events).toEqual([['damaged', damaged]]);
  chain.damaged.repair(chain.validator.verify(blocks[3]!));
  expect(chain.blocks.activeHeaders(1, 10)).toEqual(blocks.map(({ bytes }) => bytes.subarray(0, 80)));
  expect(chain.damaged.blocks.size).toBe(0);
});

it('treats a missing header as corrupt instead of returning another header', () => {
  const { chain, database } = withDamage(() => undefined).node;
  database.exec('PRAGMA foreign_keys = OFF; DELETE FROM blocks WHERE height = 4');
  expect(() => chain.blocks.activeHeaders(1, 10)).toThrow(/block 4 .* is missing/);
  expect([...chain.damaged.blocks.keys()]).toEqual([chain.nodeAt(4)]);
});
