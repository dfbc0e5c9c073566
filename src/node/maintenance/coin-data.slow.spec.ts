import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { accept, easyParams, openChain } from '../../../test/support/chain-builders.js';
import {
  COIN_RULES,
  coinParams,
  earn,
  minePaying,
  outputsFor,
  paymentOf,
  walletOf,
} from '../../../test/support/coins.js';
import { changedHeader } from '../../../test/support/damage.js';
import { temporaryDirectory } from '../../../test/support/temp-dir.js';
import { VirtualClock } from '../../playground/simulation/virtual-clock.js';
import { decodeBlock } from '../../consensus/block.js';
import type { Unspent } from '../../consensus/coins/check-coins.js';
import { createParams, type ConsensusParams } from '../../consensus/params.js';
import { RuleError } from '../../consensus/rule-error.js';
import { backUp } from '../base/storage/backup/backup.js';
import { DATABASE_FILE } from '../base/storage/data-files.js';
import { Connection } from '../base/storage/database-file.js';
import { COIN_SCHEMA, SCHEMA } from '../base/storage/migrations.js';
import { restore } from '../base/storage/backup/restore.js';
import { DatabaseDamagedError } from '../base/storage/storage-errors.js';
import type { ChainService } from '../core/chain/chain.service.js';
import { MAX_STALL_MS } from '../core/mempool/payments/lost-blocks.js';
import { MempoolStore } from '../core/mempool/store/mempool.store.js';
import { checkData, type DataCheck } from './check-data.js';
import { reindex } from './reindex.js';

const BALANCES = { alice: 15_000, shop: 0, eve: 4_000, bob: 1_000, miner: 15_000 };

/** Four rewards for alice, a side block in which she pays the shop, and three blocks in which eve and bob get that money. */
function fill(chain: ChainService): Unspent[] {
  const rewards = earn(chain, 'alice', 4);
  const fork = chain.tip;
  accept(chain, minePaying(fork, 'miner', [paymentOf(['alice', 'shop', 5_000], rewards)]));
  const toEve = paymentOf(['alice', 'eve', 5_000], rewards);
  const rival = minePaying(fork, 'miner', [toEve]);
  accept(chain, rival);
  accept(
    chain,
    minePaying(chain.node(rival.hash)!, 'miner', [paymentOf(['eve', 'bob', 1_000], outputsFor('eve', toEve))]),
  );
  earn(chain, 'miner', 1);
  return rewards;
}

function stoppedNode(sql = '', params = coinParams): string {
  const dataDir = temporaryDirectory();
  const node = openChain({ dataDir, params });
  if (params === coinParams) fill(node.chain);
  node.close();
  new Connection(join(dataDir, DATABASE_FILE)).exec(sql).close();
  return dataDir;
}

function balancesIn(dataDir: string): Record<string, number | undefined> {
  const node = openChain({ dataDir, params: coinParams });
  const coins = node.chain.ledger?.at(node.chain.tip);
  const balances = Object.keys(BALANCES).map((name) => [name, coins?.balanceOf(walletOf(name).key)] as const);
  node.close();
  return Object.fromEntries(balances);
}

function schemaOf(dataDir: string): unknown {
  const database = new Connection(join(dataDir, DATABASE_FILE));
  onTestFinished(() => void database.close());
  return database.pragma('user_version', { simple: true });
}

const check = (dataDir: string): Promise<DataCheck> => checkData(dataDir, () => undefined);

describe('a database with coins', () => {
  it('has a schema that releases without coins refuse, unlike any other database', () => {
    expect([schemaOf(stoppedNode()), schemaOf(stoppedNode('', easyParams))]).toEqual([7, 6]);
    expect(SCHEMA).toBeLessThan(COIN_SCHEMA);
  });

  it('keeps its ledger, schema and pending payments through a backup, a restore and a reindex', async () => {
    const [dataDir, restored] = [temporaryDirectory(), temporaryDirectory()];
    const file = join(temporaryDirectory(), 'backup.db');
    const node = openChain({ dataDir, params: coinParams });
    const pending = paymentOf(['alice', 'bob', 1], fill(node.chain).slice(1));
    const store = new MempoolStore(node.database);
    store.transact(() => store.save(store.place(pending, true)));
    await backUp({ dataDir, file });
    node.close();

    await restore({ file, dataDir: restored, params: coinParams });
    expect(balancesIn(restored)).toEqual(BALANCES);
    const summary = await reindex({ dataDir: restored, params: coinParams });
    // The reorganisation has returned the shop's payment, and the node stopped before it could drop it.
    expect(summary).toMatchObject({ blocks: 8, refused: 0, entries: 2, lostEntries: 0, unknown: [] });
    expect(await check(restored)).toEqual({ blocks: 9, damaged: [] });
    expect([balancesIn(restored), schemaOf(restored)]).toEqual([BALANCES, COIN_SCHEMA]);

    const clock = new VirtualClock();
    const restarted = openChain({ dataDir: restored, params: coinParams, clock });
    onTestFinished(() => restarted.close());
    await clock.advance(1_000);
    expect(new MempoolStore(restarted.database).load().map(({ transaction }) => transaction.id)).toEqual([pending.id]);
  });

  it('is not used without one of its tables, until a reindex has rebuilt it', async () => {
    const dataDir = stoppedNode('DROP TABLE coin_spends');
    const problem = /table coin_spends is missing/;
    expect(() => balancesIn(dataDir)).toThrow(problem);
    await expect(check(dataDir)).rejects.toThrow(problem);
    await expect(backUp({ dataDir, file: join(dataDir, 'backup.db') })).rejects.toThrow(problem);
    await reindex({ dataDir, params: coinParams });
    expect(balancesIn(dataDir)).toEqual(BALANCES);
  });

  const otherRules = createParams({ network: 'test', difficulty: 0, coins: { ...COIN_RULES, rewardCents: 1_250 } });
  it.each<[string, ConsensusParams, ConsensusParams, RegExp]>([
    ['without coins', otherRules, easyParams, /has coins: set coins\.enabled = true .*coins\.reward = 12\.50, /],
    ['with other rules', coinParams, otherRules, /other rules for its coins: set coins\.reward = 50, .*maturity = 3/],
    [
      'with coins that it lacks',
      easyParams,
      coinParams,
      /has no coins.*: leave out --coins and the \[coins\] settings/,
    ],
  ])('says what to set if it is opened %s, and stays unchanged', async (_, stored, params, advice) => {
    const dataDir = stoppedNode('', stored);
    const file = join(temporaryDirectory(), 'backup.db');
    await backUp({ dataDir, file });
    const before = readFileSync(join(dataDir, DATABASE_FILE));
    expect(() => openChain({ dataDir, params })).toThrow(advice);
    await expect(reindex({ dataDir, params })).rejects.toThrow(advice);
    await expect(restore({ file, dataDir: temporaryDirectory(), params })).rejects.toThrow(advice);
    expect(readFileSync(join(dataDir, DATABASE_FILE)).equals(before)).toBe(true);
  });
});

describe('checkData with coins', () => {
  it('finds no problem while the node adds blocks', async () => {
    const dataDir = temporaryDirectory();
    const node = openChain({ dataDir, params: coinParams });
    onTestFinished(() => node.close());
    fill(node.chain);
    const { damaged } = await checkData(dataDir, () => void earn(node.chain, 'alice', 2));
    expect([damaged, node.chain.tip.height > 7]).toEqual([[], true]);
  });

  // The side block has id 6 and height 5.
  it.each([
    ['a missing output', 'DELETE FROM coin_outputs WHERE height = 3', /does not match block 3/],
    ['a missing spend of a side block', 'DELETE FROM coin_spends WHERE block_id = 6', /does not match block 5/],
    ['a missing balance', 'DELETE FROM coin_balances WHERE height = 7', /does not match block 7/],
    ['a wrong amount', 'UPDATE coin_outputs SET amount_cents = 1 WHERE height = 4', /does not match block 4/],
    ['a wrong spender', 'UPDATE coin_spends SET spender = zeroblob(32) WHERE height = 6', /does not match block 6/],
    ['a wrong balance', 'UPDATE coin_balances SET balance_cents = 1 WHERE height = 2', /does not match block 2/],
    [
      'a surplus output',
      'INSERT INTO coin_outputs VALUES (zeroblob(32), 0, 2, 1, 9, zeroblob(32), 0)',
      /no block explains/,
    ],
    [
      'a surplus balance of a future block',
      'INSERT INTO coin_balances VALUES (zeroblob(32), 8, 10, 9)',
      /no block explains/,
    ],
    [
      'a surplus spend',
      'INSERT INTO coin_spends SELECT id, position, 3, 2, id FROM coin_outputs WHERE height = 1',
      /does not match block 5 .* is spent/,
    ],
    ['unreadable rules', "UPDATE meta SET value = '{' WHERE key = 'coin_rules'", /rules of its coins are missing/],
  ])('finds %s, which a reindex repairs', async (_, sql, problem) => {
    const dataDir = stoppedNode(sql);
    await expect(check(dataDir)).rejects.toThrow(problem);
    await reindex({ dataDir, params: coinParams });
    expect(await check(dataDir)).toEqual({ blocks: 9, damaged: [] });
  });

  it('blames the block and not the ledger for a corrupt header', async () => {
    const { damaged } = await check(stoppedNode(changedHeader('height = 3')));
    expect(damaged.map(({ message }) => message)).toEqual([expect.stringMatching(/parent's header is not stored/)]);
  });
});

describe('a corrupt row of the ledger', () => {
  /** Alice's reward is in block 1, and the payment to bob in block 5. */
  function prepare(sql: string) {
    const clock = new VirtualClock();
    const node = openChain({ params: coinParams, clock });
    onTestFinished(() => node.close());
    const rewards = earn(node.chain, 'alice', 4);
    const toBob = paymentOf(['alice', 'bob', 5_000], rewards.slice(1));
    accept(node.chain, minePaying(node.chain.tip, 'miner', [toBob]));
    const payments = [
      paymentOf(['alice', 'eve', 5_000], rewards),
      paymentOf(['bob', 'eve', 5_000], outputsFor('bob', toBob)),
    ];
    node.database.exec(sql);
    const faults: Error[] = [];
    node.faults.on((fault) => faults.push(fault));
    return { ...node, clock, faults, payments, block: minePaying(node.chain.tip, 'miner', payments) };
  }

  it.each([
    ['amount', 'UPDATE coin_outputs SET amount_cents = 1 WHERE height = 1'],
    ['owner', 'UPDATE coin_outputs SET owner = zeroblob(32) WHERE height = 5'],
    ['height', 'UPDATE coin_outputs SET height = 4 WHERE height = 1'],
    ['kind', 'UPDATE coin_outputs SET is_reward = 1 WHERE height = 5'],
    ['block', 'UPDATE coin_outputs SET block_id = 1 << 40 WHERE height = 1'],
    ['id', 'UPDATE coin_outputs SET id = zeroblob(32) WHERE height = 5 AND NOT is_reward'],
    ['lost reward', 'DELETE FROM coin_outputs WHERE height = 1'],
    ['id of a reward', "UPDATE coin_outputs SET id = unhex('0000' || substr(hex(id), 5)) WHERE height = 1"],
    ['surplus spend', 'INSERT INTO coin_spends SELECT id, position, 3, 2, id FROM coin_outputs WHERE height = 1'],
  ])('is a fault of this node, and does not make a valid block invalid: %s', (_, sql) => {
    const { chain, block, faults } = prepare(sql);
    expect(() => accept(chain, block)).toThrow(DatabaseDamagedError);
    expect(chain.validator.invalidCode(block.hash)).toBeUndefined();
    expect(faults.map(({ message }) => message)).toEqual([expect.stringContaining('minichain reindex')]);
  });

  it('is a fault of this node if the table has lost a reward that the index still lists', () => {
    const { chain, database, block } = prepare('');
    // SQLite does not update an index that is missing from the schema.
    database.unsafeMode().exec(`
      CREATE TEMP TABLE hidden AS SELECT * FROM main.sqlite_schema WHERE name = 'coin_outputs_by_owner';
      PRAGMA writable_schema = ON;
      DELETE FROM main.sqlite_schema WHERE name = 'coin_outputs_by_owner';
      PRAGMA writable_schema = RESET;
      DELETE FROM coin_outputs WHERE height = 1;
      PRAGMA writable_schema = ON;
      INSERT INTO main.sqlite_schema SELECT * FROM hidden;
      PRAGMA writable_schema = RESET`);
    expect(() => accept(chain, block)).toThrow(/index by owner/);
  });

  it('is not blamed on the peer that relays a payment', async () => {
    const { mempool, clock, payments, faults } = prepare('UPDATE coin_outputs SET amount_cents = 1 WHERE height = 1');
    const results = await clock.during('gossip', mempool.acceptFromPeer(payments, 'peer'));
    expect(results.map(({ result }) => result)).toEqual(['refused', 'accepted']);
    expect(faults).toEqual([expect.any(DatabaseDamagedError)]);
  });

  it.each(['UPDATE coin_outputs SET amount_cents = 1 WHERE height = 1', 'DELETE FROM coin_outputs WHERE height = 1'])(
    'does not get a pending payment dropped: %s',
    async (sql) => {
      const { chain, mempool, database, clock, payments, faults } = prepare('');
      await clock.during('gossip', mempool.acceptFromPeer(payments, 'peer'));
      database.exec(sql);
      earn(chain, 'miner', 1);
      await clock.until('the mempool is reconciled', () => !mempool.isReconciling);
      expect([mempool.size, faults]).toEqual([2, [expect.any(DatabaseDamagedError)]]);
    },
  );

  it('does not excuse an invalid block that does not depend on it', () => {
    const { chain, payments } = prepare('UPDATE coin_outputs SET amount_cents = 1 WHERE height = 3');
    accept(chain, minePaying(chain.tip, 'miner', payments));
    const again = paymentOf(['alice', 'shop', 5_000], [{ ...payments[0]!.inputs[0]!, amountCents: 5_000 }]);
    expect(() => accept(chain, minePaying(chain.tip, 'miner', [again]))).toThrow(RuleError);
  });
});

describe('a pending payment whose input a reindex has lost', () => {
  async function prepare() {
    const dataDir = temporaryDirectory();
    const old = openChain({ dataDir, params: coinParams });
    const rewards = earn(old.chain, 'alice', 6);
    const lost = [3, 4, 5, 6].map((height) => decodeBlock(old.chain.blocks.bytesOf(old.chain.nodeAt(height)!.hash)!));
    const payment = paymentOf(['alice', 'bob', 1], rewards.slice(3));
    const store = new MempoolStore(old.database);
    store.transact(() => store.save(store.place(payment, true)));
    old.database.exec('UPDATE blocks SET body = zeroblob(length(body)) WHERE height = 3');
    old.close();
    // The second reindex loses nothing, but must remember the loss of the first.
    await reindex({ dataDir, params: coinParams });
    for (const name of readdirSync(dataDir)) if (name.includes('before-reindex')) rmSync(join(dataDir, name));
    await reindex({ dataDir, params: coinParams });

    const clock = new VirtualClock();
    const node = openChain({ dataDir, params: coinParams, clock });
    onTestFinished(() => node.close());
    const settle = (): Promise<void> => clock.until('the mempool is reconciled', () => !node.mempool.isReconciling);
    await settle();
    return { ...node, clock, lost, payment, settle };
  }

  it('waits for the lost blocks as long as they keep coming, and starts no mining meanwhile', async () => {
    const { chain, mempool, clock, lost, payment, settle } = await prepare();
    for (const block of lost) {
      await clock.advance(MAX_STALL_MS - 1_000);
      expect([mempool.ids(), mempool.allowedByOwnRule.hasAny]).toEqual([[payment.id], false]);
      accept(chain, block);
      await settle();
    }
    expect([mempool.payments?.select().length, mempool.allowedByOwnRule.hasAcknowledged]).toEqual([1, true]);
  });

  it('is dropped if no block comes', async () => {
    const { mempool, clock } = await prepare();
    await clock.advance(MAX_STALL_MS + 1_000);
    expect(mempool.size).toBe(0);
  });

  it('is dropped once another branch has outgrown the lost one', async () => {
    const { chain, mempool, settle } = await prepare();
    earn(chain, 'miner', 5);
    await settle();
    expect(mempool.size).toBe(0);
  });
});
