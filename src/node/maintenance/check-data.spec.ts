import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { acceptBatch, mineChain, openChain } from '../../../test/support/chain-builders.js';
import { changedHeader, flippedBit, forgedBody, overwrittenPage, type Damage } from '../../../test/support/damage.js';
import { temporaryDirectory } from '../../../test/support/temp-dir.js';
import { VirtualClock } from '../../../test/support/virtual-clock.js';
import { PAGE, type TreePage } from '../chain/block-index.js';
import { checkData, type DataCheck } from './check-data.js';
import { DATABASE_FILE } from '../storage/data-files.js';
import { Connection } from '../storage/database-file.js';

const BLOCKS = PAGE + 20;

function sql(statement: string): Damage {
  return (file) => {
    const database = new Connection(file);
    expect(database.prepare(statement).run().changes).toBeGreaterThan(0);
    database.close();
  };
}

/** Another time for a block, and the CRC-32 that fits it. */
const forgedPage: Damage = (file) => {
  const database = new Connection(file);
  const { hashes, links } = database.prepare<[], TreePage>('SELECT hashes, links FROM tree_pages').get()!;
  links.writeUInt32LE(1, 100 * 12 + 4);
  database.prepare('UPDATE tree_pages SET links = ?, crc = ?').run(links, crc32(links, crc32(hashes)));
  database.close();
};

/** Checks the database of a node that was stopped and changed, or of one that runs if there is no damage. */
async function checked(damage?: Damage): Promise<DataCheck> {
  const dataDir = temporaryDirectory();
  const clock = new VirtualClock();
  const node = openChain({ dataDir, clock });
  acceptBatch(node.chain, mineChain(node.chain.genesis, BLOCKS, (index) => [`entry number ${index}.`]).blocks);
  try {
    if (damage === undefined) return await checkData(dataDir, () => undefined);
    // It writes the first page of the tree meanwhile.
    await clock.advance(1_000);
  } finally {
    node.close();
  }
  damage(join(dataDir, DATABASE_FILE));
  return checkData(dataDir, () => undefined);
}

describe('a check of all data', () => {
  it('finds nothing in the database of a running node', async () => {
    expect(await checked()).toEqual({ blocks: BLOCKS + 1, damaged: [] });
  });

  it.each<[string, Damage, RegExp[]]>([
    ['a flipped bit', flippedBit('entry number 12.'), [/^block 13 .* another CRC-32/]],
    ['a forged text', forgedBody('entry number 12.', 'entry number 99.'), [/^block 13 .* Merkle root/]],
    [
      'a changed header',
      sql(changedHeader('height = 4')),
      // Nearly every nonce is good here, so the work does not show it.
      [/^block 5 .* no stored header is that of its parent/],
    ],
    ['a missing row of the index', sql('DELETE FROM entries WHERE place / 1048576 = 8'), [/^block 7 .* index lacks/]],
  ])('names the block with %s', async (_, damage, messages) => {
    const { damaged } = await checked(damage);
    expect(damaged.map(({ message }) => message)).toEqual(messages.map((text) => expect.stringMatching(text)));
  });

  it.each<[string, Damage, RegExp]>([
    ['another tip', sql('UPDATE chain_tip SET hash = zeroblob(32)'), /the tip 0+ is missing/],
    ['a forged page of the tree', forgedPage, /page 0 of the tree/],
    ['an entry that waits and is another', sql("INSERT INTO mempool VALUES (1, zeroblob(32), 1, x'01')"), /mempool/],
    ['a page that SQLite cannot read', overwrittenPage('entry number 12.'), /damaged/],
  ])('fails where something else is wrong: %s', async (_, damage, message) => {
    await expect(checked(damage)).rejects.toThrow(message);
  });
});
