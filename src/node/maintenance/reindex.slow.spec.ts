import {
  closeSync,
  existsSync,
  ftruncateSync,
  openSync,
  readdirSync,
  readFileSync,
  statSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { join } from 'node:path';
import Sqlite from 'better-sqlite3';
import { describe, expect, it, onTestFinished } from 'vitest';
import {
  accept,
  acceptBatch,
  activeBlocks,
  chainData,
  easyParams,
  entry,
  mineChain,
  mineOn,
  openChain,
  silentLog,
  type TestChain,
} from '../../../test/support/chain-builders.js';
import { failCheckpoints } from '../../../test/support/fail-checkpoints.js';
import { temporaryDirectory } from '../../../test/support/temp-dir.js';
import { hashToBytes } from '../../consensus/codec.js';
import { createParams, type ConsensusParams } from '../../consensus/params.js';
import { AnchorStore, type Anchor } from '../../log/node/work-proofs/anchors/anchors.store.js';
import { reindex, type ReindexProgress, type ReindexSummary } from './reindex.js';
import { DATABASE_FILE } from '../base/storage/data-files.js';
import { DataDirInUseError, DatabaseDamagedError, DatabaseUnusableError } from '../base/storage/storage-errors.js';
import { tableNames } from '../base/storage/table-schema.js';

const PAGE_BYTES = 4096;
const ANCHOR: Anchor = {
  height: 7,
  hash: 'ab'.repeat(32),
  submittedMs: 1_795_354_455_000,
  root: Buffer.alloc(32, 7),
  paths: [{ steps: [{ op: 'sha256' }], attestation: { kind: 'bitcoin', height: 929_000 } }],
};

interface Built {
  readonly dataDir: string;
  readonly file: string;
  readonly image: ReturnType<typeof imageOf>;
}

function imageOf({ chain, mempool, database }: TestChain) {
  chain.indexer.finish();
  return {
    tip: chain.tip.hash,
    work: chain.tip.chainWork,
    competing: chain.competingTips().map(({ hash }) => hash),
    data: chainData(chain),
    waiting: mempool.ids(),
    acknowledged: mempool.acknowledgedCount,
    // Row ids may differ: only the order of arrival matters.
    entries: database
      .prepare(
        `SELECT prefix, place % ${2 ** 20}, header, height FROM entries JOIN blocks ON blocks.id = place / ${2 ** 20}
         ORDER BY prefix, height, header`,
      )
      .all(),
  };
}

/**
 * Creates a data directory with a chain, a side branch of equal work, pending entries and a ban. The pending entries
 * are of three kinds: posted to the node, received from a peer, and returned by a reorganisation.
 */
async function buildNode(): Promise<Built> {
  const dataDir = temporaryDirectory();
  const node = openChain({ dataDir });
  const { chain, mempool, database } = node;
  const trunk = mineChain(chain.genesis, 120, (index) => [`entry ${index} ${'x'.repeat(500 + (index % 7) * 900)}`]);
  acceptBatch(chain, trunk.blocks.slice(0, 90));
  const returned = mineOn(chain.tip, ['given back']);
  accept(chain, returned);
  acceptBatch(chain, trunk.blocks.slice(90));
  acceptBatch(chain, mineChain(trunk.nodes[99]!, 20).blocks);
  const keepAlive = setInterval(() => undefined, 1_000);
  mempool.stop();
  const posted = Promise.all(Array.from({ length: 30 }, (_, index) => mempool.submit(`waits ${index}`)));
  const received = mempool.acceptFromPeer([entry('from a peer')], 'peer');
  mempool.stop();
  await Promise.all([posted, received]);
  clearInterval(keepAlive);
  database.prepare(`INSERT INTO bans VALUES ('node:evil', 1, 'high-hash')`).run();
  database.prepare(`INSERT INTO peers (address, source) VALUES ('10.0.0.1:9091', 'peer')`).run();
  new AnchorStore(database).save(ANCHOR);
  const image = imageOf(node);
  expect(image.competing).toHaveLength(1);
  node.close();
  return { dataDir, file: join(dataDir, DATABASE_FILE), image };
}

function rebuild(dataDir: string, params: ConsensusParams = easyParams): Promise<ReindexSummary> {
  return reindex({ dataDir, params, log: silentLog });
}

function reopened<T>(dataDir: string, use: (node: TestChain) => T): T {
  const node = openChain({ dataDir });
  try {
    expect(node.database.pragma('integrity_check', { simple: true })).toBe('ok');
    return use(node);
  } finally {
    node.close();
  }
}

function tamper(file: string, sql: string): void {
  const database = new Sqlite(file);
  database.exec(`PRAGMA foreign_keys = OFF; ${sql}`);
  database.close();
}

function overwrite(file: string, position: number, bytes: Buffer): void {
  const handle = openSync(file, 'r+');
  writeSync(handle, bytes, 0, bytes.length, position);
  closeSync(handle);
}

/** Finds a row id below 128 in the table page that contains `offset`. A cell starts with its length and its row id. */
function rowIdPosition(content: Buffer, id: number, offset: number): number {
  const page = offset - (offset % PAGE_BYTES);
  for (let index = 0; index < content.readUInt16BE(page + 3); index++) {
    const cell = page + content.readUInt16BE(page + 8 + 2 * index);
    const position = cell + (content.readUInt8(cell) < 0x80 ? 1 : 2);
    if (content[position] === id) return position;
  }
  throw new Error(`row ${id} is not in this page`);
}

describe('reindex', () => {
  it('preserves the content of an intact database, and keeps the old file', async () => {
    const { dataDir, file, image } = await buildNode();
    const before = readFileSync(file);
    const reported: ReindexProgress[] = [];
    const onProgress = (progress: ReindexProgress): void => void reported.push(progress);
    const summary = await reindex({ dataDir, params: easyParams, log: silentLog, onProgress });
    expect(reported.at(-1)).toEqual({ part: 'blocks', done: 141, total: 141 });
    expect(summary).toMatchObject({ blocks: 141, refused: 0, detached: 0, unreadable: 0, height: 120, entries: 32 });
    expect(summary.keptAs).toContain(`${file}.before-reindex-`);
    expect(readFileSync(summary.keptAs)).toEqual(before);
    reopened(dataDir, (node) => {
      expect(imageOf(node)).toEqual(image);
      expect(node.database.prepare('SELECT subject FROM bans').pluck().all()).toEqual(['node:evil']);
      expect(new AnchorStore(node.database).newest(2)).toEqual([ANCHOR]);
      expect(node.database.prepare('SELECT address FROM peers').pluck().all()).toEqual(['10.0.0.1:9091']);
    });
    expect(readdirSync(dataDir).filter((name) => name.includes('.reindex'))).toEqual([]);
  });

  it('reports header progress on a long chain before it starts on the blocks', async () => {
    const dataDir = temporaryDirectory();
    const node = openChain({ dataDir });
    acceptBatch(node.chain, mineChain(node.chain.genesis, 5_000).blocks);
    node.close();
    const reported: ReindexProgress[] = [];
    const onProgress = (progress: ReindexProgress): void => void reported.push(progress);
    await reindex({ dataDir, params: easyParams, log: silentLog, onProgress });
    expect(reported[0]).toEqual({ part: 'headers', done: 5_000, total: 5_000 });
    expect(reported[1]).toMatchObject({ part: 'blocks', total: 5_000 });
  });

  it('keeps the active branch when its blocks arrived in turns with those of an equal one, and leaves no scratch table', async () => {
    const dataDir = temporaryDirectory();
    const node = openChain({ dataDir });
    const [first, second] = [mineChain(node.chain.genesis, 30), mineChain(node.chain.genesis, 30)];
    for (const [index, block] of second.blocks.entries()) acceptBatch(node.chain, [first.blocks[index]!, block]);
    const tables = tableNames(node.database);
    node.close();
    // In order of arrival, the first branch would win.
    const tip = second.blocks[29]!.hash;
    const stored = hashToBytes(tip).toString('hex');
    tamper(join(dataDir, DATABASE_FILE), `UPDATE chain_tip SET block_id = 61, hash = x'${stored}'`);
    expect(await rebuild(dataDir)).toMatchObject({ blocks: 60, refused: 0, detached: 0, unreadable: 0 });
    reopened(dataDir, ({ chain, database }) => {
      expect(chain.tip.hash).toBe(tip);
      expect(tableNames(database)).toEqual(tables);
    });
  });

  it('reports progress while it leaves out a long run of blocks, and while it copies a long table', async () => {
    const dataDir = temporaryDirectory();
    const node = openChain({ dataDir });
    acceptBatch(node.chain, mineChain(node.chain.genesis, 600).blocks);
    node.close();
    tamper(
      join(dataDir, DATABASE_FILE),
      `DELETE FROM blocks WHERE height = 3;
       WITH RECURSIVE n(i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n WHERE i < 6000)
       INSERT INTO bans SELECT 'node:' || i, 1, 'high-hash' FROM n`,
    );
    const reported: ReindexProgress[] = [];
    const summary = await reindex({ dataDir, params: easyParams, onProgress: (one) => void reported.push(one) });
    expect(summary).toMatchObject({ blocks: 2, detached: 597, lostRows: [] });
    expect(reported).toContainEqual({ part: 'blocks', done: 511, total: 600 });
    expect(reported).toContainEqual({ part: 'rows', done: 5_000, total: 6_000 });
    reopened(dataDir, ({ database }) =>
      expect(database.prepare('SELECT count(*) FROM bans').pluck().get()).toBe(6_000),
    );
  });

  it.each([
    ['rows of the entry index are missing', `DELETE FROM entries WHERE place / ${2 ** 20} BETWEEN 20 AND 60`],
    [
      'the entry index has wrong positions',
      `UPDATE entries SET place = 3 * ${2 ** 20} + 9 WHERE place / ${2 ** 20} = 40`,
    ],
    ['the wrong block is marked as the tip', 'UPDATE chain_tip SET block_id = 100'],
    ['nothing is marked as the tip', 'DELETE FROM chain_tip'],
    ['heights are wrong', 'UPDATE blocks SET height = 7 WHERE height > 30'],
  ])('repairs a database in which %s', async (_what, sql) => {
    const { dataDir, file, image } = await buildNode();
    tamper(file, sql);
    await rebuild(dataDir);
    reopened(dataDir, (node) => expect(imageOf(node)).toEqual(image));
  });

  it('drops pending entries that are already mined or corrupt', async () => {
    const { dataDir, image } = await buildNode();
    reopened(dataDir, ({ chain, database }) => {
      const mined = activeBlocks(chain, 12, 1)[0]!.transactions[1]!;
      const insert = database.prepare('INSERT INTO mempool (id, acknowledged, bytes) VALUES (?, 1, ?)');
      insert.run(Buffer.from(mined.id, 'hex').reverse(), mined.bytes);
      insert.run(Buffer.alloc(32), Buffer.from('no transaction'));
    });
    expect(await rebuild(dataDir)).toMatchObject({ entries: 32, lostEntries: 1 });
    reopened(dataDir, (node) => expect(imageOf(node)).toEqual(image));
  });

  it('salvages the readable blocks around overwritten pages, and accepts the rest from a peer', async () => {
    const { dataDir, file, image } = await buildNode();
    const blocks = reopened(dataDir, ({ chain }) => activeBlocks(chain));
    const pages = statSync(file).size / PAGE_BYTES;
    overwrite(file, PAGE_BYTES * Math.floor(pages / 2), Buffer.alloc(PAGE_BYTES * 6, 0xab));
    expect(() => openChain({ dataDir })).toThrow(DatabaseDamagedError);
    const damaged = readFileSync(file);

    const summary = await rebuild(dataDir);
    expect(summary.blocks).toBeGreaterThan(20);
    expect(summary.unreadable + summary.refused).toBeGreaterThan(0);
    expect(readFileSync(summary.keptAs)).toEqual(damaged);
    reopened(dataDir, (node) => {
      expect(node.chain.tip.height).toBe(summary.height);
      acceptBatch(node.chain, blocks);
      expect(imageOf(node)).toMatchObject({ tip: image.tip, data: image.data });
    });
  });

  it.each([0.9, 0.5, 0.3])('salvages the blocks of a file that was truncated to %d of its length', async (part) => {
    const { dataDir, file } = await buildNode();
    const blocks = reopened(dataDir, ({ chain }) => activeBlocks(chain));
    const handle = openSync(file, 'r+');
    ftruncateSync(handle, Math.floor(statSync(file).size * part));
    closeSync(handle);
    expect(() => openChain({ dataDir })).toThrow(DatabaseDamagedError);

    const summary = await rebuild(dataDir);
    expect(summary.unreadable).toBeGreaterThan(0);
    expect(summary.height).toBeGreaterThan(90 * part - 18);
    reopened(dataDir, ({ chain }) => {
      acceptBatch(chain, blocks);
      expect(chain.tip.height).toBe(120);
    });
  });

  it('rejects a block whose body was changed, and counts its descendants as detached', async () => {
    const { dataDir, file } = await buildNode();
    const content = readFileSync(file);
    const at = content.indexOf('entry 60 ');
    overwrite(file, at, Buffer.from('ENTRY'));
    const summary = await rebuild(dataDir);
    expect(summary).toMatchObject({ height: 60, refused: 1 });
    expect(summary.detached).toBe(141 - 61);
    reopened(dataDir, ({ chain }) => expect(chain.tip.height).toBe(60));
  });

  it('produces an empty chain from a file with no readable data', async () => {
    const { dataDir, file } = await buildNode();
    overwrite(file, 0, Buffer.alloc(statSync(file).size, 0xab));
    expect(await rebuild(dataDir)).toMatchObject({ blocks: 0, height: 0, entries: 0 });
    reopened(dataDir, ({ chain }) => expect(chain.tip).toBe(chain.genesis));
  });

  it('keeps commits that exist only in the write-ahead log', async () => {
    const dataDir = temporaryDirectory();
    const node = openChain({ dataDir });
    acceptBatch(node.chain, mineChain(node.chain.genesis, 5).blocks);
    // Copy the files as kill -9 would leave them, without a WAL checkpoint.
    const crashed = temporaryDirectory();
    node.database.exec(`VACUUM INTO '${join(crashed, 'unused')}'`);
    const files = ['', '-wal'].map((part) => [part, readFileSync(join(dataDir, DATABASE_FILE) + part)] as const);
    node.close();
    for (const [part, bytes] of files) {
      const handle = openSync(join(crashed, DATABASE_FILE) + part, 'w');
      writeSync(handle, bytes);
      closeSync(handle);
    }
    expect(await rebuild(crashed)).toMatchObject({ blocks: 5, height: 5, unreadable: 0 });
    expect(existsSync(`${join(crashed, DATABASE_FILE)}-wal`)).toBe(false);
  });

  it('keeps the whole active chain whichever bit is flipped in the row id of a side block or its neighbours', async () => {
    const dataDir = temporaryDirectory();
    const node = openChain({ dataDir });
    const trunk = mineChain(node.chain.genesis, 60);
    acceptBatch(node.chain, trunk.blocks.slice(0, 37));
    accept(node.chain, mineOn(trunk.nodes[30]!, ['side']));
    acceptBatch(node.chain, trunk.blocks.slice(37));
    const rows = node.database
      .prepare<[], { id: number; header: Buffer }>('SELECT id, header FROM blocks WHERE id BETWEEN 38 AND 40')
      .all();
    node.close();
    const file = join(dataDir, DATABASE_FILE);
    // This removes stale copies of the row.
    tamper(file, 'VACUUM');
    const content = readFileSync(file);
    for (const { id, header } of rows) {
      for (let bit = 1; bit < 0x80; bit *= 2) {
        const copy = temporaryDirectory();
        const flipped = Buffer.from(content);
        flipped[rowIdPosition(content, id, content.indexOf(header))] = id ^ bit;
        writeFileSync(join(copy, DATABASE_FILE), flipped);
        expect(await rebuild(copy), `row ${id} as ${id ^ bit}`).toMatchObject({ height: 60, detached: 0 });
      }
    }
  });

  it('keeps the old database if the disk fills during the last checkpoint', async () => {
    const { dataDir, file, image } = await buildNode();
    const files = readdirSync(dataDir);
    failCheckpoints(`${file}.reindex`, 'SQLITE_FULL');
    await expect(rebuild(dataDir)).rejects.toThrow(/cannot be used: .*check the disk/);
    expect(readdirSync(dataDir)).toEqual(files);
    reopened(dataDir, (node) => expect(imageOf(node)).toEqual(image));
  });

  it('keeps the old database if a reader keeps a part of the new one in its WAL', async () => {
    const { dataDir, file, image } = await buildNode();
    const onProgress = (): void => {
      const reader = new Sqlite(`${file}.reindex`, { readonly: true });
      onTestFinished(() => void reader.close());
      reader.exec('BEGIN; SELECT count(*) FROM blocks');
    };
    await expect(reindex({ dataDir, params: easyParams, onProgress })).rejects.toThrow(/another program holds a lock/);
    reopened(dataDir, (node) => expect(imageOf(node)).toEqual(image));
  });

  it('removes the files left behind by a killed reindex', async () => {
    const { dataDir, file, image } = await buildNode();
    for (const part of ['', '-wal', '-shm']) closeSync(openSync(`${file}.reindex${part}`, 'w'));
    await rebuild(dataDir);
    reopened(dataDir, (node) => expect(imageOf(node)).toEqual(image));
  });

  it('rejects a directory in use, another network, a newer schema and an empty directory without changing anything', async () => {
    const { dataDir, file, image } = await buildNode();
    const running = openChain({ dataDir });
    await expect(rebuild(dataDir)).rejects.toThrow(DataDirInUseError);
    running.close();
    const files = readdirSync(dataDir);
    const bytes = readFileSync(file);
    const other = createParams({ network: 'other', difficulty: 0 });
    await expect(rebuild(dataDir, other)).rejects.toThrow(/belongs to another network/);
    expect(readdirSync(dataDir)).toEqual(files);
    expect(readFileSync(file)).toEqual(bytes);
    reopened(dataDir, (node) => expect(imageOf(node)).toEqual(image));
    tamper(file, 'PRAGMA user_version = 1000');
    await expect(rebuild(dataDir)).rejects.toThrow(DatabaseUnusableError);
    await expect(rebuild(temporaryDirectory())).rejects.toThrow(/there is no database/);
  });

  it('keeps the active tip, and does not switch to a branch that max_reorg_depth rejected', async () => {
    const dataDir = temporaryDirectory();
    const guarded = createParams({ network: 'test', difficulty: 0, maxReorgDepth: 2 });
    const node = openChain({ dataDir, params: guarded });
    acceptBatch(node.chain, mineChain(node.chain.genesis, 5).blocks);
    acceptBatch(node.chain, mineChain(node.chain.genesis, 6).blocks);
    const { hash } = node.chain.tip;
    expect(node.chain.tip.height).toBe(5);
    node.close();
    expect(await rebuild(dataDir, guarded)).toMatchObject({ blocks: 11, height: 5 });
    reopened(dataDir, ({ chain }) => expect(chain.tip.hash).toBe(hash));
  });
});
