import { crc32 } from 'node:zlib';
import Sqlite from 'better-sqlite3';
import { hashToBytes, type Hash } from '../../../src/consensus/codec.js';
import { createCoinbase } from '../../../src/consensus/coinbase.js';
import { hash256, sha256d } from '../../../src/consensus/hash.js';
import { decodeHeader } from '../../../src/consensus/header.js';
import { readVersions, versionZero } from '../../../src/log/consensus/membership/version.js';
import { appendHashes, leafHashes } from '../../../src/log/consensus/proofs/log/log-tree.js';
import { isHashBelowTarget } from '../../../src/consensus/target.js';
import type { Database } from '../../../src/node/base/storage/database.js';
import { OFFSETS } from '../../../src/node/core/chain/store/entry-rows.js';
import { ChainStore } from '../../../src/node/core/chain/store/chain.store.js';
import { PageLinks } from '../../../src/node/core/chain/tree/page-links.js';
import { PageLinksStore } from '../../../src/node/core/chain/tree/page-links.store.js';
import { TREE_SIZES } from '../../../src/node/core/chain/tree/tree-sizes.js';
import { termOfKey } from '../../../src/log/node/history/terms.js';
import { openLogStore } from '../../../src/log/node/members/log/log.store.js';
import { entry } from '../../support/chain-builders.js';

const ENTRY_BYTES = 100;
export const ENTRIES_PER_KEY = 10;
const HEADER = { previous: 4, merkleRoot: 36, nonce: 76 };
const COINBASE_HEIGHT_AT = 1;

/**
 * Appends valid blocks of one keyed entry to the database of a stopped member, up to `height`. It also writes the rows
 * that 0.3.0 derives from final blocks, because a node would need several times as long for them. The member makes the
 * blocks final when it starts. The chain must have difficulty 0 and fast blocks, and its tip must be final.
 */
export function appendBlocks(file: string, height: number): void {
  const database = new Sqlite(file);
  try {
    // A failed run is discarded, so it needs no journal. SQLite allows that only in unsafe mode.
    database.unsafeMode(true);
    database.exec('PRAGMA journal_mode = OFF; PRAGMA synchronous = OFF; PRAGMA cache_size = -200000');
    database.transaction(() => append(database, height))();
    database.pragma('journal_mode = WAL');
  } finally {
    database.close();
  }
}

function append(database: Database, height: number): void {
  const chain = new ChainStore(database);
  const log = openLogStore(database);
  const pages = new PageLinksStore(database, TREE_SIZES.pageBlocks);
  const founding = chain.loadHeaders(0, chain.lastId + 1);
  const tip = founding.at(-1);
  if (tip === undefined || tip.hash !== log.lastBlock()) throw new Error('the last stored block is not final');
  let page = new PageLinks(0, TREE_SIZES.pageBlocks);
  for (const block of founding) {
    page.set(block.id, { ...block, parentId: founding.find(({ hash }) => hash === block.previousHash)?.id ?? 0 });
  }

  // Index rows are collected first and inserted in key order, which is much faster than inserting them at random.
  database.exec('CREATE TEMP TABLE unsorted (id INTEGER PRIMARY KEY, prefix INTEGER, term INTEGER)');
  const insertRow = database.prepare('INSERT INTO unsorted VALUES (?, ?, ?)');
  const insertBlock = database.prepare('INSERT INTO blocks VALUES (?, ?, ?, ?, ?, ?)');
  const tipHeader = database.prepare<[number], Buffer>('SELECT header FROM blocks WHERE id = ?').pluck().get(tip.id);
  const block = new ReusedBlock(Buffer.from(tipHeader!));
  const [nowMs, idOverHeight] = [Date.now(), tip.id - tip.height];
  let size = log.sizeAt(tip.height);
  let leaves: Buffer[] = [];
  const appendLeaves = (): void => {
    appendHashes(log, size, leafHashes(leaves));
    size += leaves.length;
    leaves = [];
  };
  for (let at = tip.height + 1; at <= height; at++) {
    const id = at + idOverHeight;
    block.mineNext(at);
    insertBlock.run(id, at, nowMs, crc32(block.body), block.header, block.body);
    insertRow.run(id, block.entryPrefix, block.term);
    leaves.push(...block.leaves);
    log.setSize(at, size + leaves.length);
    if (id === page.endId) {
      pages.save(page);
      page = new PageLinks(page.number + 1, page.size);
      appendLeaves();
    }
    page.set(id, { hash: block.hash, parentId: id - 1, time: block.time, bits: block.bits });
  }
  appendLeaves();
  database.exec(`
    INSERT INTO entries SELECT prefix, id * ${OFFSETS} + ${block.entryOffset} FROM unsorted ORDER BY prefix;
    INSERT INTO history_rows
      SELECT term, id - ${idOverHeight}, 1, id, ${block.entryOffset}, prefix FROM unsorted ORDER BY term, id;
  `);
  log.setLastBlock(block.hash);
  saveProgress(database, chain.loadGenesis()!.hash, height + idOverHeight, block.hash);
}

/** Records that the last block is the tip, and that the indexes and the search for approvals have reached it. */
function saveProgress(database: Database, genesis: Hash, id: number, hash: Hash): void {
  for (const table of ['chain_tip', 'history_progress']) {
    database.prepare(`REPLACE INTO ${table} VALUES (1, ?, ?)`).run(id, hashToBytes(hash));
  }
  const stored = database.prepare<[], string>("SELECT value FROM meta WHERE key = 'member_history'").pluck().get();
  const { versions } = JSON.parse(stored!) as { versions: string[] };
  const list = readVersions(versionZero(genesis, []), versions)?.at(-1)?.id;
  const save = database.prepare('REPLACE INTO meta VALUES (?, ?)');
  save.run('entries_indexed_to', BigInt(id));
  save.run('member_approvals', JSON.stringify({ list, block: hash, approvals: [] }));
}

/** Turns one block into its successor in place, because encoding each block from scratch would take most of the time. */
class ReusedBlock {
  readonly body: Buffer;
  readonly entryOffset: number;
  readonly time: number;
  readonly bits: number;
  hash: Hash;
  term = 0;
  #key = '';
  readonly #coinbase: Buffer;
  readonly #entry: Buffer;
  readonly #ids = Buffer.alloc(64);

  /** @param header the header of the block to build on. It is overwritten. */
  constructor(readonly header: Buffer<ArrayBuffer>) {
    const coinbase = createCoinbase(0, 0n, 'generator').bytes;
    this.body = Buffer.concat([Buffer.of(2), coinbase, entry('x'.repeat(ENTRY_BYTES)).bytes]);
    this.entryOffset = 1 + coinbase.length;
    this.#coinbase = this.body.subarray(1, this.entryOffset);
    this.#entry = this.body.subarray(this.entryOffset);
    this.hash = hash256(header);
    ({ time: this.time, bits: this.bits } = decodeHeader(header));
  }

  /** Equals prefixOf() of the entry's id. */
  get entryPrefix(): number {
    return this.#ids.readUIntLE(32, 6);
  }

  get leaves(): Buffer[] {
    return [Buffer.from(this.#entry), Buffer.concat([this.#coinbase, this.header])];
  }

  mineNext(height: number): void {
    const { header } = this;
    const key = `order/${Math.floor(height / ENTRIES_PER_KEY)}`;
    if (key !== this.#key) [this.#key, this.term] = [key, termOfKey(key)];
    const text = `{"key":"${key}","height":${height}}`.padEnd(ENTRY_BYTES);
    this.#entry.write(text, this.#entry.length - ENTRY_BYTES, 'latin1');
    this.#coinbase.writeUInt32LE(height, COINBASE_HEIGHT_AT);
    sha256d(this.#coinbase, this.#ids, 0);
    sha256d(this.#entry, this.#ids, 32);
    sha256d(this.#ids, header, HEADER.merkleRoot);
    hashToBytes(this.hash).copy(header, HEADER.previous);
    let nonce = 0;
    do {
      header.writeUInt32LE(nonce++, HEADER.nonce);
      this.hash = hash256(header);
    } while (!isHashBelowTarget(this.hash, this.bits));
  }
}
