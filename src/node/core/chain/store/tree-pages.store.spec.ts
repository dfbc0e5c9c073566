import { join } from 'node:path';
import Sqlite from 'better-sqlite3';
import { expect, it } from 'vitest';
import {
  acceptBatch,
  mineChain,
  mineOn,
  nodeOf,
  openChain,
  type TestChain,
} from '../../../../../test/support/chain-builders.js';
import { temporaryDirectory } from '../../../../../test/support/temp-dir.js';
import { VirtualClock } from '../../../../../test/support/virtual-clock.js';
import type { BlockNode } from '../../../../consensus/block-tree.js';
import { DATABASE_FILE } from '../../../base/storage/data-files.js';
import { PAGE } from '../block-index.js';

const BLOCKS = 2 * PAGE + 100;

const fieldsOf = ({ hash, parent, height, time, bits, chainWork, id }: BlockNode) =>
  `${hash} ${parent?.id} ${height} ${time} ${bits} ${chainWork} ${id}`;

function treeOf({ chain }: TestChain): string[] {
  const all: BlockNode[] = [];
  for (let height = 0; height <= chain.topHeight; height++) all.push(...chain.nodesAt(height));
  return [...all, chain.tip, ...chain.competingTips()].map(fieldsOf);
}

it('loads the same tree from pages, and falls back to the headers if a page is corrupt or missing', async () => {
  const dataDir = temporaryDirectory();
  const clock = new VirtualClock();
  const node = openChain({ dataDir, clock });
  const { blocks, nodes } = mineChain(node.chain.genesis, BLOCKS);
  const side = mineOn(nodes[50]!);
  const twin = mineOn(nodes.at(-2)!);
  acceptBatch(node.chain, [...blocks, side, twin]);
  acceptBatch(node.chain, [mineOn(nodeOf(side, nodes[50]!))]);
  await clock.advance(10_000);
  const tree = treeOf(node);
  node.close();

  const file = new Sqlite(join(dataDir, DATABASE_FILE));
  expect(file.prepare('SELECT count(*) FROM tree_pages').pluck().get()).toBe(2);
  const reopened = (): string[] => {
    const again = openChain({ dataDir });
    const found = treeOf(again);
    again.close();
    return found;
  };
  expect(reopened()).toEqual(tree);

  file.exec('UPDATE tree_pages SET links = zeroblob(length(links)) WHERE number = 1');
  expect(reopened()).toEqual(tree);
  file.exec('DELETE FROM tree_pages');
  expect(reopened()).toEqual(tree);
  file.close();
});

it('does not read headers that pages cover at start-up', async () => {
  const dataDir = temporaryDirectory();
  const clock = new VirtualClock();
  const node = openChain({ dataDir, clock });
  acceptBatch(node.chain, mineChain(node.chain.genesis, PAGE).blocks);
  await clock.advance(10_000);
  const tree = treeOf(node);
  node.close();
  const file = new Sqlite(join(dataDir, DATABASE_FILE));
  file.exec('UPDATE blocks SET header = zeroblob(80) WHERE id = 100');
  const again = openChain({ dataDir });
  expect(treeOf(again)).toEqual(tree);
  again.close();
  file.exec('DELETE FROM tree_pages');
  expect(() => openChain({ dataDir })).toThrow('missing');
  file.close();
});
