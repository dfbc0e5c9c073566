import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import Sqlite from 'better-sqlite3';
import * as fc from 'fast-check';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import {
  acceptBatch,
  mineChain,
  mineOn,
  nodeOf,
  openChain,
  type TestChain,
} from '../../../../../test/support/chain-builders.js';
import { collectGarbage } from '../../../../../test/support/collect-garbage.js';
import { SimpleTree } from '../../../../../test/support/simple-tree.js';
import { temporaryDirectory } from '../../../../../test/support/temp-dir.js';
import { TINY_TREE } from '../../../../../test/support/tiny-tree.js';
import { VirtualClock } from '../../../../playground/simulation/virtual-clock.js';
import { ancestorAt, linkHeader, type BlockNode } from '../../../../consensus/block-tree.js';
import { WORK_DECIDES } from '../../../../consensus/fork-choice.js';
import { createParams } from '../../../../consensus/params.js';
import { nextBits } from '../../../../consensus/retarget.js';
import { DATABASE_FILE } from '../../../base/storage/data-files.js';
import { ChainState } from './chain-state.js';
import { ChainStore } from '../store/chain.store.js';
import { loadChain } from '../loading/load-chain.js';
import { PageLinksStore } from './page-links.store.js';
import { TreePages } from './tree-pages.js';
import { scaled } from '../../../../../test/support/scale.js';

const params = createParams({ network: 'test', difficulty: 0, retargetInterval: 7, targetSpacingSeconds: 10 });
const NEW_TABLES = ['tree_bases', 'tree_heights', 'tree_tips', 'active_marks', 'block_hashes'];
const AS_RELEASED = `${NEW_TABLES.map((name) => `DROP TABLE ${name};`).join('')} DELETE FROM meta WHERE key = 'hashes_indexed_to'`;

const fieldsOf = (node: BlockNode | undefined) =>
  node && [node.hash, node.parent?.hash, node.height, node.time, node.bits, node.chainWork].join();

/** A chain on disk with a tiny cache, beside the same blocks in a simple tree. */
class Rig {
  readonly dataDir = temporaryDirectory();
  readonly tree = new SimpleTree(linkHeader(params.genesis.hash, params.genesis.header, undefined));
  tip = this.tree.genesis;
  clock = new VirtualClock();
  node = this.open();

  open(dataDir = this.dataDir): TestChain {
    this.clock = new VirtualClock();
    const node = openChain({ dataDir, params, clock: this.clock, treeSizes: TINY_TREE });
    onTestFinished(() => void node.database.close());
    return node;
  }

  /** Adds a branch. Short gaps between its blocks raise its difficulty. */
  grow(from: BlockNode, count: number, gapSeconds = 10): BlockNode {
    let at = from;
    const blocks = Array.from({ length: count }, () => {
      // The gap grows with the difficulty, so that the blocks stay cheap to mine.
      const isHard = at.parent !== undefined && at.chainWork - at.parent.chainWork > 8n;
      const block = mineOn(at, [], { time: at.time + (isHard ? 40 : gapSeconds), bits: nextBits(at, params) });
      at = nodeOf(block, at);
      this.tree.add(at);
      if (at.chainWork > this.tip.chainWork) this.tip = at;
      return block;
    });
    const { error } = acceptBatch(this.node.chain, blocks);
    if (error !== undefined) throw error;
    return at;
  }

  /** Stops the node without letting it save anything, and runs SQL on its database. */
  restart(sql = ''): void {
    this.node.database.close();
    new Sqlite(join(this.dataDir, DATABASE_FILE)).exec(sql).close();
    this.node = this.open();
  }

  count(query: string): unknown {
    return this.node.database.prepare(query).pluck().get();
  }
}

function expectSameTree(rig: Rig): void {
  const { chain } = rig.node;
  const { nodes, tips } = rig.tree;
  const { tip } = rig;
  expect(fieldsOf(chain.tip)).toBe(fieldsOf(tip));
  const stored = nodes.map(({ hash }) => chain.node(hash)!);
  expect(stored.map(fieldsOf)).toEqual(nodes.map(fieldsOf));
  expect(chain.node('ab'.repeat(32))).toBeUndefined();
  const isActive = (node: BlockNode) => ancestorAt(tip, node.height) === node;
  expect(stored.map((node) => chain.isActive(node))).toEqual(nodes.map(isActive));
  const active = nodes.filter(isActive);
  expect(active.map(({ height }) => chain.nodeAt(height)?.hash)).toEqual(active.map(({ hash }) => hash));
  expect(active.map(({ height }) => chain.state.monotonicTimeAt(height))).toEqual(
    active.map(({ height }) => Math.max(...active.slice(0, height + 1).map(({ time }) => time))),
  );
  const top = Math.max(...nodes.map(({ height }) => height));
  expect(chain.state.tree.topHeight).toBe(top);
  const heights = Array.from({ length: top + 3 }, (_, index) => index - 1);
  expect(heights.map((height) => chain.state.tree.at(height).map(({ hash }) => hash))).toEqual(
    heights.map((height) => nodes.filter((node) => node.height === height).map(({ hash }) => hash)),
  );
  expect(chain.competingTips().map(fieldsOf)).toEqual(
    tips.filter((other) => other !== tip && other.chainWork === tip.chainWork).map(fieldsOf),
  );
  const last = nodes.at(-1)!;
  expect(stored.map((node) => chain.contains(stored.at(-1)!, node))).toEqual(
    nodes.map((node) => ancestorAt(last, node.height) === node),
  );
}

function expectSameTips(rig: Rig): void {
  const { state } = loadChain(rig.node.database, params, 0, TINY_TREE);
  for (const work of [0n, rig.tip.chainWork / 2n]) {
    const expected = rig.tree.tips.filter(({ chainWork }) => chainWork >= work);
    expect(state.tree.tipsFrom(work).map(fieldsOf)).toEqual(expected.map(fieldsOf));
  }
  const tips = state.tree.tipsFrom(0n);
  for (const ancestor of rig.tree.nodes.map(({ hash }) => state.node(hash)!)) {
    const expected = tips.filter((tip) => ancestorAt(tip, ancestor.height) === ancestor).map(({ id }) => id);
    expect(
      state.idsContaining(
        tips.map(({ id }) => id),
        ancestor,
      ),
    ).toEqual(expected);
  }
}

const DAMAGE = [
  ...NEW_TABLES.map((name) => `DROP TABLE ${name}`),
  'UPDATE tree_pages SET links = zeroblob(length(links)) WHERE number % 3 = 1',
  "UPDATE tree_pages SET hashes = x'00' WHERE number % 2 = 0",
  'DELETE FROM tree_pages',
  "UPDATE tree_bases SET bases = '[]'",
  'DELETE FROM tree_bases WHERE number % 4 != 0',
  'UPDATE active_marks SET block_id = 1 WHERE band % 3 = 0',
  'DELETE FROM active_marks WHERE band % 2 = 0',
];

describe('the block index with a tiny cache', () => {
  it('agrees with a simple tree through forks, retargeting, crashes, migrations and corruption', async () => {
    const growth = { count: fc.integer({ min: 1, max: 15 }), gapSeconds: fc.constantFrom(2, 10, 40) };
    const step = fc.oneof(
      { weight: 3, arbitrary: fc.record({ kind: fc.constant('extend'), ...growth }) },
      { weight: 4, arbitrary: fc.record({ kind: fc.constantFrom('fork', 'extend a side'), at: fc.nat(), ...growth }) },
      { weight: 2, arbitrary: fc.record({ kind: fc.constant('save'), steps: fc.integer({ min: 1, max: 6 }) }) },
      {
        weight: 2,
        arbitrary: fc.record({ kind: fc.constant('restart'), sql: fc.constantFrom('', AS_RELEASED, ...DAMAGE) }),
      },
    );
    const property = fc.property(fc.array(step, { minLength: 10, maxLength: 25 }), async (steps) => {
      const rig = new Rig();
      for (const each of steps) {
        if (each.kind === 'restart') rig.restart(each.sql);
        else if (each.kind === 'save') await rig.clock.advance(each.steps);
        else if (each.kind === 'extend') rig.grow(rig.tip, each.count, each.gapSeconds);
        else {
          const among = each.kind === 'fork' ? rig.tree.nodes : rig.tree.tips;
          rig.grow(among[each.at % among.length]!, each.count, each.gapSeconds);
        }
        expectSameTree(rig);
      }
      expectSameTips(rig);
      rig.node.database.close();
    });
    await fc.assert(property, { numRuns: scaled(15, 40) });
  });

  it('finds new blocks at a height that it has just looked up, after their pages are saved', async () => {
    const rig = new Rig();
    const genesis = rig.tip;
    for (let branches = 1; branches <= 3; branches++) {
      rig.grow(genesis, 15, 10 + branches);
      await rig.clock.advance(100);
      expect(rig.node.chain.state.tree.at(1)).toHaveLength(branches);
    }
    rig.node.database.close();
  });

  it('recreates collected nodes, and keeps those that are referenced', async () => {
    const { chain, database } = openChain({ treeSizes: TINY_TREE });
    const { blocks, nodes } = mineChain(chain.genesis, 1_500);
    // The timers that the first batch starts keep that batch alive.
    for (const batch of [blocks.slice(0, 1), blocks.slice(1)]) acceptBatch(chain, batch);
    const held = chain.nodeAt(7);
    const dropped = new WeakRef(chain.nodeAt(200)!);
    for (let height = 300; height <= 1_500; height++) chain.nodeAt(height);
    await nextTurn();
    collectGarbage();
    expect(dropped.deref()).toBeUndefined();
    expect(fieldsOf(chain.nodeAt(200))).toBe(fieldsOf(nodes[199]));
    expect(chain.nodeAt(7)).toBe(held);
    database.close();
  });

  it('reads as many pages at the start of a long chain as of a short one', async () => {
    const load = vi.spyOn(PageLinksStore.prototype, 'load');
    onTestFinished(() => load.mockRestore());
    const rig = new Rig();
    const pagesRead = async (blocks: number) => {
      rig.grow(rig.tip, blocks);
      await rig.clock.advance(100_000);
      load.mockClear();
      rig.restart();
      return load.mock.calls.length;
    };
    expect(await pagesRead(40)).toBe(await pagesRead(400));
    expect(load.mock.calls.length).toBeLessThan(8);
  });

  it('leaves the newest hashes of released data to the background', async () => {
    const rig = new Rig();
    rig.grow(rig.tip, 70);
    rig.restart(AS_RELEASED);
    expect(rig.count('SELECT count(*) FROM block_hashes')).toBe(71 - TINY_TREE.migratedHashes);
    await rig.clock.advance(1_000);
    expect(rig.count('SELECT count(*) FROM block_hashes')).toBe(71);
  });

  it('does not scan the chain for the distant parents of the last blocks', async () => {
    const rig = new Rig();
    rig.grow(rig.tip, 100);
    for (const height of [5, 30]) rig.grow(rig.tree.nodes[height]!, 1);
    await rig.clock.advance(100_000);
    const findId = vi.spyOn(ChainStore.prototype, 'findId');
    onTestFinished(() => findId.mockRestore());
    rig.restart();
    expect(Math.max(...findId.mock.calls.map(([, , firstId, endId]) => endId - firstId))).toBe(TINY_TREE.pageBlocks);
  });

  it('stores nothing more after it could not update its memory, until a restart', () => {
    const rig = new Rig();
    vi.spyOn(TreePages.prototype, 'add').mockImplementationOnce(() => {
      throw new Error('read error');
    });
    expect(() => rig.grow(rig.tip, 3)).toThrow('restart the node');
    expect(() => acceptBatch(rig.node.chain, [mineOn(rig.tree.genesis, [], { params })])).toThrow('restart the node');
    rig.restart();
    expectSameTree(rig);
  });

  it('writes corrupt pages again', async () => {
    const rig = new Rig();
    rig.grow(rig.tip, 60);
    await rig.clock.advance(1_000);
    const sums = 'SELECT (SELECT sum(crc) FROM tree_pages) + (SELECT sum(crc) FROM tree_bases)';
    const before = rig.count(sums);
    rig.restart('UPDATE tree_pages SET crc = 0; UPDATE tree_bases SET crc = 0');
    expectSameTree(rig);
    await rig.clock.advance(1_000);
    expect(rig.count(sums)).toBe(before);
  });

  it('reports a corrupt header that it needs to rebuild a page', async () => {
    const rig = new Rig();
    rig.grow(rig.tip, 60);
    await rig.clock.advance(100_000);
    rig.restart('UPDATE blocks SET header = randomblob(80) WHERE id = 21');
    expectSameTree(rig);
    rig.restart('DELETE FROM tree_pages');
    expect(() => expectSameTree(rig)).toThrow(/parent of block \w+ is missing/);
  });

  it.each([AS_RELEASED, ...DAMAGE])('survives a kill after any commit of the start after: %s', async (sql) => {
    const rig = new Rig();
    rig.grow(rig.tip, 20);
    rig.grow(rig.tree.nodes[5]!, 50);
    await rig.clock.advance(1_000);
    rig.node.close();
    const copies: string[] = [];
    new Sqlite(join(rig.dataDir, DATABASE_FILE)).exec(sql).close();
    const transact = Reflect.get(ChainStore.prototype, 'transact');
    const spy = vi.spyOn(ChainStore.prototype, 'transact').mockImplementation(function (this: ChainStore, ...args) {
      transact.apply(this, args);
      copies.push(temporaryDirectory());
      cpSync(rig.dataDir, copies.at(-1)!, { recursive: true });
    });
    rig.node = rig.open();
    expectSameTree(rig);
    await rig.clock.advance(1_000);
    spy.mockRestore();
    expect(rig.count('SELECT count(*) FROM block_hashes')).toBe(71);
    expect(copies).not.toEqual([]);
    for (const copy of copies) {
      rig.node = rig.open(copy);
      expectSameTree(rig);
      expectSameTips(rig);
    }
  });

  it('follows a reorganisation that an earlier release made without updating the index', async () => {
    const rig = new Rig();
    rig.grow(rig.tip, 30);
    await rig.clock.advance(1_000);
    rig.restart(NEW_TABLES.map((name) => `CREATE TABLE old_${name} AS SELECT * FROM ${name};`).join(''));
    const indexedTo = rig.count("SELECT value FROM meta WHERE key = 'hashes_indexed_to'") as number;
    rig.grow(rig.tree.nodes[2]!, 45);
    await rig.clock.advance(1_000);
    const undo = NEW_TABLES.map((name) => `DELETE FROM ${name}; INSERT INTO ${name} SELECT * FROM old_${name};`);
    rig.restart(`${undo.join('')} REPLACE INTO meta VALUES ('hashes_indexed_to', ${indexedTo})`);
    expectSameTree(rig);
    expectSameTips(rig);
  });

  it('compares no dead branch when it selects the tip again, and walks a long one only once', () => {
    const rig = new Rig();
    rig.grow(rig.tip, 30);
    const trunk = rig.tree.nodes;
    for (const parent of trunk.slice(0, 20)) rig.grow(parent, 1);
    const { chain } = rig.node;
    const final = chain.nodeAt(25)!;
    const isBetter = vi.fn<() => boolean>(() => false);
    chain.branches.useRule({ ...WORK_DECIDES, isBetter, final: () => final, innerCandidates: () => [final] });
    rig.grow(trunk[10]!, 40);
    const rival = rig.grow(trunk[27]!, 1);
    chain.branches.follow();
    const contains = vi.spyOn(ChainState.prototype, 'idsContaining');
    onTestFinished(() => contains.mockRestore());
    isBetter.mockClear();
    chain.branches.follow();
    const hashesIn = (calls: unknown[][]) => calls.map(([node]) => (node as BlockNode).hash);
    expect(hashesIn(isBetter.mock.calls)).toEqual([chain.tip.hash, rival.hash, final.hash]);
    expect(contains.mock.calls).toEqual([[[chain.tip.id, chain.node(rival.hash)?.id], final]]);
  });

  it('finds the first block from the future when the clock is years behind', () => {
    const clock = new VirtualClock();
    const { chain, database } = openChain({ clock, treeSizes: TINY_TREE });
    acceptBatch(chain, mineChain(chain.genesis, 1_200).blocks);
    for (const height of [1_150, 50]) {
      vi.spyOn(clock, 'nowMs').mockReturnValue((chain.state.timeAt(height - 1) - chain.params.maxFutureSeconds) * 1000);
      expect(chain.branches.fromFuture?.height).toBe(height);
    }
    database.close();
  });
});
