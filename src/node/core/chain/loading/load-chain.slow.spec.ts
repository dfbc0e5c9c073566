import { statSync } from 'node:fs';
import { join } from 'node:path';
import Sqlite from 'better-sqlite3';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import {
  accept,
  acceptBatch,
  activeBlocks,
  easyParams,
  genesisNode,
  mineChain,
  mineOn,
  nodeOf,
  openChain,
  type TestChain,
  type TestChainOptions,
} from '../../../../../test/support/chain-builders.js';
import { changedHeader } from '../../../../../test/support/damage.js';
import { brokenRule } from '../../../../../test/support/rule-code.js';
import { temporaryDirectory } from '../../../../../test/support/temp-dir.js';
import { VERSION } from '../../../../common/version.js';
import { hashToBytes } from '../../../../consensus/codec.js';
import { RULE_SET, createParams, paramsOfRules } from '../../../../consensus/params.js';
import { DATABASE_FILE } from '../../../base/storage/data-files.js';
import { DatabaseDamagedError } from '../../../base/storage/storage-errors.js';
import type { ChainService } from '../chain.service.js';
import { InvalidBlockStore } from '../store/invalid-blocks.store.js';
import { PinnedBlockConflictError, WrongNetworkError } from './load-chain.js';

/** Opens a chain, uses it and closes it again. */
function within<T>(options: TestChainOptions, use: (node: TestChain) => T): T {
  const node = openChain(options);
  try {
    return use(node);
  } finally {
    node.close();
  }
}

function imageOf(chain: ChainService): unknown {
  return {
    tip: chain.tip,
    active: activeBlocks(chain),
    competing: chain.competingTips(),
    locator: chain.locator(),
  };
}

/** Runs SQL directly on the closed database. */
function tamper(dataDir: string, sql: string): void {
  const database = new Sqlite(join(dataDir, DATABASE_FILE));
  database.exec(sql);
  database.close();
}

describe('a restart', () => {
  it('finds only the genesis block in an empty chain', () => {
    const dataDir = temporaryDirectory();
    for (let time = 0; time < 2; time++) {
      within({ dataDir }, ({ chain }) => {
        expect(chain.tip).toBe(chain.genesis);
        expect(activeBlocks(chain)).toEqual([easyParams.genesis]);
      });
    }
  });

  it('restores the chain and its side branches', () => {
    const dataDir = temporaryDirectory();
    const before = within({ dataDir }, ({ chain }) => {
      const trunk = mineChain(chain.genesis, 20, (index) => [`entry ${index}`]);
      acceptBatch(chain, [...trunk.blocks, ...mineChain(trunk.nodes[4]!, 15).blocks]);
      return imageOf(chain);
    });
    within({ dataDir }, ({ chain }) => {
      expect(imageOf(chain)).toEqual(before);
      expect(chain.competingTips()).toHaveLength(1);
    });
  });

  it('keeps the first seen of two equal tips, also after a reorganisation', () => {
    const dataDir = temporaryDirectory();
    const mine = mineChain(genesisNode(), 3);
    const theirs = mineChain(genesisNode(), 3);
    const tip = within({ dataDir }, ({ chain }) => {
      acceptBatch(chain, [...mine.blocks.slice(0, 2), ...theirs.blocks, mine.blocks[2]!]);
      return chain.tip.hash;
    });
    expect(tip).toBe(theirs.blocks[2]!.hash);
    within({ dataDir }, ({ chain }) => {
      expect(chain.tip.hash).toBe(tip);
      expect(accept(chain, mineOn(mine.nodes[2]!)).kind).toBe('reorganised');
    });
  });

  it('forgets its invalid blocks, and judges each block again', () => {
    const dataDir = temporaryDirectory();
    const [bad, good] = [mineOn(genesisNode(), [], { coinbaseHeight: 3 }), mineOn(genesisNode())];
    within({ dataDir }, ({ chain }) => {
      brokenRule(() => accept(chain, bad));
      expect(chain.validator.invalidCode(bad.hash)).toBe('bad-cb-height');
    });
    // What a build with one more rule leaves behind.
    tamper(dataDir, `INSERT INTO invalid_blocks SELECT x'${hashToBytes(good.hash).toString('hex')}', 'bad-txn-spam'`);
    within({ dataDir }, ({ chain }) => {
      expect(chain.validator.invalidCode(bad.hash)).toBeUndefined();
      expect(brokenRule(() => accept(chain, bad))).toBe('bad-cb-height');
      expect(accept(chain, good).kind).toBe('extended');
    });
  });

  it('writes nothing if it has no invalid block to forget, so that a full disk does not prevent the start', () => {
    const dataDir = temporaryDirectory();
    within({ dataDir }, () => {});
    within({ dataDir }, () => expect(statSync(join(dataDir, `${DATABASE_FILE}-wal`)).size).toBe(0));
  });

  it('goes on if the disk is too full to forget the invalid blocks', () => {
    const forget = vi.spyOn(InvalidBlockStore.prototype, 'forgetAll').mockImplementation(() => {
      throw new Sqlite.SqliteError('database or disk is full', 'SQLITE_FULL');
    });
    onTestFinished(() => forget.mockRestore());
    expect(within({ dataDir: temporaryDirectory() }, ({ chain }) => chain.tip.height)).toBe(0);
    expect(forget).toHaveBeenCalledOnce();
  });

  it('forgets blocks that were invalid because of pinned blocks, which may have changed', () => {
    const dataDir = temporaryDirectory();
    const { blocks } = mineChain(genesisNode(), 2);
    const other = mineOn(genesisNode());
    const onOther = mineOn(nodeOf(other, genesisNode()));
    const checked = createParams({ network: 'test', difficulty: 0, checkpoints: new Map([[1, blocks[0]!.hash]]) });
    within({ dataDir, params: checked }, ({ chain }) => {
      expect(brokenRule(() => accept(chain, other))).toBe('checkpoint-mismatch');
      expect(brokenRule(() => accept(chain, onOther))).toBe('bad-prevblk');
    });
    within({ dataDir }, ({ chain }) => {
      expect(accept(chain, other).kind).toBe('extended');
      expect(accept(chain, onOther).kind).toBe('extended');
    });
  });
});

describe('a mismatched data directory', () => {
  it.each([true, false])('names the setting if it was written with fast_blocks = %s', (fastBlocks) => {
    const dataDir = temporaryDirectory();
    within({ dataDir, params: createParams({ network: 'test', difficulty: 0, fastBlocks }) }, () => 0);
    const open = (difficulty: number) => (): unknown =>
      within({ dataDir, params: createParams({ network: 'test', difficulty, fastBlocks: !fastBlocks }) }, () => 0);
    const change = `blockchain.fast_blocks was ${fastBlocks} and is now ${!fastBlocks}`;
    expect(open(0)).toThrow(`. ${change}.`);
    expect(open(2)).toThrow(`blockchain.difficulty was 0 and is now 2; ${change}`);
  });

  it('is rejected with both genesis hashes if it belongs to another network', () => {
    const dataDir = temporaryDirectory();
    within({ dataDir }, ({ chain }) => accept(chain, mineOn(chain.tip)));
    const params = createParams({ network: 'other', difficulty: 0 });
    const open = (): unknown => within({ dataDir, params }, () => 0);
    expect(open).toThrow(WrongNetworkError);
    const settings = 'settings differ: network.name = "other", blockchain.retarget_interval = 0';
    const hashes = [easyParams.genesis.hash, params.genesis.hash];
    for (const part of ['belongs to another network', dataDir, ...hashes, settings, 'MINICHAIN_NODE_DATA_DIR']) {
      expect(open).toThrow(part);
    }
    const harder = createParams({ network: 'test', difficulty: 2 });
    expect(() => within({ dataDir, params: harder }, () => 0)).toThrow('blockchain.difficulty was 0 and is now 2');
    within({ dataDir }, ({ chain }) => expect(chain.tip.height).toBe(1));
  });

  it('is rejected with both rule set numbers if it was written under other rules', () => {
    const dataDir = temporaryDirectory();
    const params = paramsOfRules({ ...easyParams, ruleSet: RULE_SET - 1 });
    within({ dataDir, params }, () => 0);
    const open = (): unknown => within({ dataDir }, () => 0);
    expect(open).toThrow(WrongNetworkError);
    expect(open).toThrow(
      `written under rule set ${RULE_SET - 1}, this is minichain ${VERSION} with rule set ${RULE_SET}`,
    );
    expect(open).not.toThrow(/settings/);
  });

  it('is rejected if its active chain conflicts with a newly pinned block', () => {
    const dataDir = temporaryDirectory();
    const found = within({ dataDir }, ({ chain }) => {
      accept(chain, mineOn(chain.tip));
      return chain.tip.hash;
    });
    const pinnedAt = (height: number, hash: string): TestChainOptions => ({
      dataDir,
      params: createParams({ network: 'test', difficulty: 0, checkpoints: new Map([[height, hash]]) }),
    });
    expect(() => within(pinnedAt(1, 'ab'.repeat(32)), () => 0)).toThrow(PinnedBlockConflictError);
    within(pinnedAt(1, found), ({ chain }) => expect(chain.tip.hash).toBe(found));
    within(pinnedAt(2, 'ab'.repeat(32)), ({ chain }) => expect(chain.tip.hash).toBe(found));
  });

  it.each([
    ['a block in the middle is gone', 'DELETE FROM blocks WHERE height = 2'],
    ['the tip is gone', 'DELETE FROM blocks WHERE id = (SELECT block_id FROM chain_tip)'],
    ['the tip is marked as another block', 'UPDATE chain_tip SET block_id = 2'],
    ["the tip's hash is wrong", `UPDATE chain_tip SET hash = x'00'`],
    ['there are blocks and no tip', 'DELETE FROM chain_tip'],
    ['a bit of a header flipped', changedHeader('height = 2')],
    ['a bit of the header of the tip flipped', changedHeader('id = (SELECT block_id FROM chain_tip)')],
  ])('is rejected as corrupt if %s', (_what, sql) => {
    const dataDir = temporaryDirectory();
    within({ dataDir }, ({ chain }) => {
      acceptBatch(chain, [...mineChain(chain.tip, 5).blocks, ...mineChain(chain.tip, 4).blocks]);
    });
    tamper(dataDir, `PRAGMA foreign_keys = OFF; ${sql}`);
    expect(() => within({ dataDir }, () => 0)).toThrow(DatabaseDamagedError);
    expect(() => within({ dataDir }, () => 0)).toThrow(join(dataDir, DATABASE_FILE));
  });
});
