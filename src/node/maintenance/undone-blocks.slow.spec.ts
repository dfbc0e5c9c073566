import { join } from 'node:path';
import Sqlite from 'better-sqlite3';
import { describe, expect, it, onTestFinished } from 'vitest';
import {
  accept,
  acceptBatch,
  easyParams,
  mineChain,
  mineOn,
  openChain,
  type TestChain,
} from '../../../test/support/chain-builders.js';
import { coinParams, earn, minePaying, paymentOf } from '../../../test/support/coins.js';
import { flippedBit } from '../../../test/support/damage.js';
import { temporaryDirectory } from '../../../test/support/temp-dir.js';
import { VirtualClock } from '../../playground/simulation/virtual-clock.js';
import type { ConsensusParams } from '../../consensus/params.js';
import { DATABASE_FILE } from '../base/storage/data-files.js';
import { reindex } from './reindex.js';
import { MAX_RESCUED } from './undone-blocks.js';

function store<T>(fill: (node: TestChain) => T, params = easyParams): { dataDir: string; file: string; made: T } {
  const dataDir = temporaryDirectory();
  const node = openChain({ dataDir, params });
  const made = fill(node);
  node.close();
  return { dataDir, file: join(dataDir, DATABASE_FILE), made };
}

async function reopen(dataDir: string, params: ConsensusParams = easyParams): Promise<TestChain> {
  const clock = new VirtualClock();
  const node = openChain({ dataDir, params, clock });
  onTestFinished(() => node.close());
  await clock.until('the mempool matches the chain', () => !node.mempool.isReconciling);
  return node;
}

const pendingTexts = ({ mempool }: TestChain): string[] =>
  mempool.list(0, Infinity).flatMap((item) => ('data' in item ? item.data : []));

function execute(file: string, sql: string): void {
  const database = new Sqlite(file);
  database.exec(`PRAGMA foreign_keys = OFF; ${sql}`);
  database.close();
}

/** The node follows two blocks, and refuses a heavier branch that has one of their entries too. */
function followLighterBranch({ chain }: TestChain): void {
  chain.branches.useOwnRules([{ fromHeight: 1, maxTransactions: 2 }]);
  const light = mineChain(chain.genesis, 2, (index) => [['first', 'shared'], ['second']][index]!);
  const heavy = mineChain(chain.genesis, 4, (index) => (index === 0 ? ['a', 'b', 'shared'] : []));
  acceptBatch(chain, [...heavy.blocks, ...light.blocks]);
  expect(chain.tip.height).toBe(2);
}

describe('a reindex that changes the tip', () => {
  it('returns the entries of the lighter branch that a limit had chosen', async () => {
    const { dataDir } = store(followLighterBranch);
    expect(await reindex({ dataDir, params: easyParams })).toMatchObject({ height: 4, undone: 2, rescued: 0 });
    // A second reindex must keep what the first has left to the node.
    await reindex({ dataDir, params: easyParams });
    expect(pendingTexts(await reopen(dataDir))).toEqual(expect.arrayContaining(['first', 'second']));
  });

  it('returns them even if the old tip is unknown', async () => {
    const { dataDir, file } = store(followLighterBranch);
    execute(file, 'DELETE FROM chain_tip');
    await reindex({ dataDir, params: easyParams });
    expect(pendingTexts(await reopen(dataDir))).toEqual(expect.arrayContaining(['first', 'second']));
  });

  it('returns a payment that is still valid, and records the drop of one whose reward is undone', async () => {
    const { dataDir, made } = store(({ chain }) => {
      const [shared] = earn(chain, 'alice', 4);
      const fork = chain.tip;
      const [undone] = earn(chain, 'bob', 4);
      const valid = paymentOf(['alice', 'shop', 100], [shared!], chain.genesis.hash);
      const invalid = paymentOf(['bob', 'shop', 100], [undone!], chain.genesis.hash);
      accept(chain, minePaying(chain.tip, 'carol', [valid, invalid]));
      chain.branches.useOwnRules([{ fromHeight: 1, maxTransactions: 2 }]);
      acceptBatch(chain, mineChain(fork, 9, (index) => (index === 0 ? ['a', 'b', 'c'] : [])).blocks);
      return { valid, invalid };
    }, coinParams);
    expect(await reindex({ dataDir, params: coinParams })).toMatchObject({ height: 13, undone: 5 });
    const { mempool } = await reopen(dataDir, coinParams);
    expect(mempool.ids()).toEqual([made.valid.id]);
    expect(mempool.drops.paymentOf(made.invalid.id)).toBeDefined();
  });

  const threeBlocks = ({ chain }: TestChain): void => {
    acceptBatch(chain, mineChain(chain.genesis, 3, (index) => [`entry of block ${index + 1}`]).blocks);
    accept(chain, mineOn(chain.nodeAt(2)!, ['never active']));
  };

  it('returns the entries of blocks that conflict with a new pinned block', async () => {
    const { dataDir } = store(threeBlocks);
    const params = { ...easyParams, checkpoints: new Map([[2, 'ab'.repeat(32)]]) };
    expect(await reindex({ dataDir, params })).toMatchObject({ height: 1, entries: 2, rescued: 2, notRescued: 0 });
    const node = await reopen(dataDir, params);
    expect(pendingTexts(node)).toEqual(['entry of block 2', 'entry of block 3']);
    expect(node.mempool.acknowledgedCount).toBe(2);
  });

  it('returns the entries above a corrupt block, and nothing from that block', async () => {
    const { dataDir, file } = store(threeBlocks);
    flippedBit('entry of block 2')(file);
    expect(await reindex({ dataDir, params: easyParams })).toMatchObject({ height: 1, refused: 1, rescued: 1 });
    expect(pendingTexts(await reopen(dataDir))).toEqual(['entry of block 3']);
  });

  it("reports a loss if the tip's own block is missing", async () => {
    const { dataDir, file } = store(({ chain }) => acceptBatch(chain, mineChain(chain.genesis, 3).blocks));
    execute(file, 'DELETE FROM blocks WHERE height = 3');
    expect(await reindex({ dataDir, params: easyParams })).toMatchObject({ height: 2, unreadable: 1 });
  });

  it('returns only the newest entries of a long chain that is cut off, and counts the others', async () => {
    const perBlock = MAX_RESCUED / 4;
    const { dataDir, file } = store(({ chain }) => {
      const textsOf = (block: number): string[] => Array.from({ length: perBlock }, (_, at) => `${block}.${at}`);
      acceptBatch(chain, mineChain(chain.genesis, 7, (index) => (index < 2 ? [] : textsOf(index + 1))).blocks);
    });
    execute(file, 'DELETE FROM blocks WHERE height = 2');
    expect(await reindex({ dataDir, params: easyParams })).toMatchObject({
      rescued: MAX_RESCUED,
      notRescued: perBlock,
    });
    expect(pendingTexts(await reopen(dataDir))[0]).toBe('4.0');
  });
});
