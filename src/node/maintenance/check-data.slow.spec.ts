import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { acceptBatch, mineChain, openChain } from '../../../test/support/chain-builders.js';
import { changedHeader, flippedBit, forgedBody, overwrittenPage, type Damage } from '../../../test/support/damage.js';
import { temporaryDirectory } from '../../../test/support/temp-dir.js';
import { VirtualClock } from '../../playground/simulation/virtual-clock.js';
import { TREE_SIZES } from '../core/chain/tree/tree-sizes.js';
import { checkData, type DataCheck } from './check-data.js';
import { DATABASE_FILE } from '../base/storage/data-files.js';
import { Connection } from '../base/storage/database-file.js';

const BLOCKS = TREE_SIZES.pageBlocks + 20;

function sql(statement: string): Damage {
  return (file) => {
    const database = new Connection(file);
    expect(database.prepare(statement).run().changes).toBeGreaterThan(0);
    database.close();
  };
}

/** Changes a block's time in a tree page and updates the page's CRC-32 to match. */
const forgedPage: Damage = (file) => {
  const database = new Connection(file);
  const { hashes, links } = database
    .prepare<[], { hashes: Buffer; links: Buffer }>('SELECT hashes, links FROM tree_pages')
    .get()!;
  links.writeUInt32LE(1, 100 * 12 + 4);
  database.prepare('UPDATE tree_pages SET links = ?, crc = ?').run(links, crc32(links, crc32(hashes)));
  database.close();
};

const missingHashes: Damage = (file) => {
  sql("INSERT INTO meta VALUES ('hashes_indexed_to', 9)")(file);
  sql('INSERT INTO block_hashes VALUES (1, 1)')(file);
};

/**
 * Stops a node, applies `damage` to its database and checks it. Without `damage`, checks the database while the node
 * runs.
 */
async function checked(damage?: Damage): Promise<DataCheck> {
  const dataDir = temporaryDirectory();
  const clock = new VirtualClock();
  const node = openChain({ dataDir, clock });
  acceptBatch(node.chain, mineChain(node.chain.genesis, BLOCKS, (index) => [`entry number ${index}.`]).blocks);
  try {
    if (damage === undefined) return await checkData(dataDir, () => undefined);
    // Give the node time to save the first page of the block tree to `tree_pages`.
    await clock.advance(1_000);
  } finally {
    node.close();
  }
  damage(join(dataDir, DATABASE_FILE));
  return checkData(dataDir, () => undefined);
}

describe('checkData', () => {
  it('finds no problems in the database of a running node', async () => {
    expect(await checked()).toEqual({ blocks: BLOCKS + 1, damaged: [] });
  });

  it.each<[string, Damage, RegExp[]]>([
    ['a flipped bit', flippedBit('entry number 12.'), [/^block 13 .* the wrong CRC-32/]],
    ['a forged text', forgedBody('entry number 12.', 'entry number 99.'), [/^block 13 .* Merkle root/]],
    [
      'a changed header',
      sql(changedHeader('height = 4')),
      // Nearly every nonce is valid at this difficulty, so the proof-of-work check does not detect the change.
      [/^block 5 .* its parent's header is not stored/],
    ],
    ['a missing index row', sql('DELETE FROM entries WHERE place / 1048576 = 8'), [/^block 7 .* index lacks/]],
  ])('identifies the block with %s', async (_, damage, messages) => {
    const { damaged } = await checked(damage);
    expect(damaged.map(({ message }) => message)).toEqual(messages.map((text) => expect.stringMatching(text)));
  });

  it.each<[string, Damage, RegExp]>([
    ['a wrong tip', sql('UPDATE chain_tip SET hash = zeroblob(32)'), /the tip 0+ is missing/],
    ['a missing block hash', missingHashes, /the index lacks block/],
    [
      'a block that is stored twice',
      sql('INSERT INTO blocks SELECT NULL, height, received_ms, body_crc, header, body FROM blocks WHERE height = 9'),
      /stored twice/,
    ],
    [
      'a block that is stored twice, close to its parent',
      sql(
        `INSERT INTO blocks SELECT NULL, height, received_ms, body_crc, header, body FROM blocks WHERE height = ${BLOCKS}`,
      ),
      /stored twice/,
    ],
    ['a forged tree page', forgedPage, /page 0 of the tree/],
    [
      'a pending entry that does not match its id',
      sql("INSERT INTO mempool VALUES (1, zeroblob(32), 1, x'01')"),
      /mempool/,
    ],
    ['a page that SQLite cannot read', overwrittenPage('entry number 12.'), /corrupt/],
  ])('throws if something other than a block is corrupt: %s', async (_, damage, message) => {
    await expect(checked(damage)).rejects.toThrow(message);
  });
});
