import { join } from 'node:path';
import { pino } from 'pino';
import { describe, expect, it } from 'vitest';
import {
  acceptBatch,
  genesisNode,
  mineChain,
  openChain,
  storedBlock,
} from '../../../../../test/support/chain-builders.js';
import {
  changedHeader,
  cutBy,
  flippedBit,
  forgedBody,
  overwrittenPage,
  type Damage,
} from '../../../../../test/support/damage.js';
import { onHostNetwork, type HostNetwork } from '../../../../../test/support/host-network.js';
import { temporaryDirectory } from '../../../../../test/support/temp-dir.js';
import { BlockDamagedError } from '../../chain/store/block-damaged-error.js';
import type { Block } from '../../../../consensus/block.js';
import { DATABASE_FILE } from '../../../base/storage/data-files.js';

/** Creates a data directory with these blocks, then applies `damage` to its database. */
function damagedDirectory(blocks: readonly Block[], damage: Damage): string {
  const dataDir = temporaryDirectory();
  const node = openChain({ dataDir });
  acceptBatch(node.chain, blocks);
  node.close();
  damage(join(dataDir, DATABASE_FILE));
  return dataDir;
}

describe('a corrupt stored block', () => {
  let network: HostNetwork;
  onHostNetwork((opened) => (network = opened));

  it.each([
    ['a flipped bit', flippedBit('entry number 12.')],
    ['a changed text with a matching CRC-32', forgedBody('entry number 12.', 'entry number 99.')],
  ])('is fetched again from a peer without any ban: %s', async (_, damage) => {
    const { clock } = network;
    const { blocks } = mineChain(genesisNode(), 30, (index) => [`entry number ${index}.`]);
    const dataDir = damagedDirectory(blocks, damage);
    const corrupt = network.open('hurt', { dataDir, bootstrap: ['whole:9000'] });
    expect(() => storedBlock(corrupt.chain, blocks[12]!.hash)).toThrow(BlockDamagedError);
    expect(corrupt.chain.damaged.blocks.size).toBe(1);
    // Without a peer, the block cannot be repaired.
    await clock.advance(60_000);
    expect(corrupt.chain.damaged.blocks.size).toBe(1);
    const intact = network.open('whole');
    acceptBatch(intact.chain, blocks);
    await clock.until('the block is repaired', () => corrupt.chain.damaged.blocks.size === 0, 60_000);
    expect(storedBlock(corrupt.chain, blocks[12]!.hash)).toEqual(blocks[12]);
    expect([...intact.peers.controls.bans(), ...corrupt.peers.controls.bans()]).toEqual([]);
  });

  it('is not served, so a newcomer fetches it elsewhere and does not ban this node', async () => {
    const { clock } = network;
    const { blocks } = mineChain(genesisNode(), 300, (index) => [`entry number ${index}.`]);
    const corrupt = network.open('hurt', { dataDir: damagedDirectory(blocks, flippedBit('entry number 222.')) });
    const newcomer = network.open('newcomer', { bootstrap: ['hurt:9000', 'whole:9000'] });
    await clock.until(
      'the newcomer has all blocks that the node can serve',
      () => newcomer.chain.tip.height >= 222,
      120_000,
    );
    expect(newcomer.chain.tip.height).toBe(222);
    // Repeated requests must not make the node look as if it were withholding blocks.
    await clock.advance(10 * 60_000);
    expect(newcomer.peers.views.list().map(({ score }) => score)).toEqual([0, 0]);
    expect(newcomer.peers.controls.bans()).toEqual([]);
    expect(corrupt.chain.damaged.blocks.size).toBe(1);
    const intact = network.open('whole');
    acceptBatch(intact.chain, blocks);
    await clock.until('the newcomer has all blocks', () => newcomer.chain.tip.height === 300, 120_000);
    await clock.until('the corrupt block is repaired', () => corrupt.chain.damaged.blocks.size === 0, 120_000);
    for (const host of [intact, corrupt, newcomer]) expect(host.peers.controls.bans()).toEqual([]);
  });
});

describe('a truncated database', () => {
  let network: HostNetwork;
  onHostNetwork((opened) => (network = opened));

  it('is repaired from a peer, and its node is not banned by a newcomer', async () => {
    const { clock } = network;
    // The entries are sized so that the last block fills the file's last page to its end.
    const { blocks } = mineChain(genesisNode(), 30, (index) => [`${index} ${'x'.repeat(4_600)}`]);
    const corrupt = network.open('hurt', { dataDir: damagedDirectory(blocks, cutBy(100)) });
    expect(corrupt.chain.tip.height).toBe(30);
    const newcomer = network.open('newcomer', { bootstrap: ['hurt:9000', 'whole:9000'] });
    await clock.until('the newcomer requests the last block', () => corrupt.chain.damaged.blocks.size === 1, 120_000);
    await clock.advance(10 * 60_000);
    expect(newcomer.peers.controls.bans()).toEqual([]);
    const intact = network.open('whole');
    acceptBatch(intact.chain, blocks);
    await clock.until('the newcomer has all blocks', () => newcomer.chain.tip.height === 30, 120_000);
    await clock.until('the database is repaired', () => corrupt.chain.damaged.blocks.size === 0, 120_000);
    for (const host of [intact, corrupt, newcomer]) expect(host.peers.controls.bans()).toEqual([]);
  });
});

describe('a header that changes on disk while the node runs', () => {
  let network: HostNetwork;
  onHostNetwork((opened) => (network = opened));

  it('is not served, and causes no ban', async () => {
    const { clock } = network;
    const { blocks } = mineChain(genesisNode(), 30);
    const corrupt = network.open('hurt');
    acceptBatch(corrupt.chain, blocks);
    corrupt.database.exec(changedHeader('height = 12'));
    const newcomer = network.open('newcomer', { bootstrap: ['hurt:9000', 'whole:9000'] });
    await clock.until('the newcomer requests headers', () => corrupt.chain.damaged.blocks.size === 1, 120_000);
    await clock.advance(10 * 60_000);
    expect(newcomer.peers.views.list().map(({ score }) => score)).toEqual([0, 0]);
    const intact = network.open('whole');
    acceptBatch(intact.chain, blocks);
    await clock.until('the newcomer has all blocks', () => newcomer.chain.tip.height === 30, 120_000);
    await clock.until('the header is repaired', () => corrupt.chain.damaged.blocks.size === 0, 120_000);
    expect(corrupt.chain.blocks.activeHeaders(12, 1)).toEqual([blocks[11]!.bytes.subarray(0, 80)]);
    for (const host of [intact, corrupt, newcomer]) expect(host.peers.controls.bans()).toEqual([]);
  });
});

describe('a block on a page that SQLite cannot read', () => {
  let network: HostNetwork;
  onHostNetwork((opened) => (network = opened));

  it('is fetched once, and then left to `minichain reindex`', async () => {
    const { clock } = network;
    const { blocks } = mineChain(genesisNode(), 30, (index) => [`entry number ${index}.`]);
    const dataDir = damagedDirectory(blocks, () => undefined);
    const logged: string[] = [];
    const log = pino({ level: 'warn' }, { write: (line) => void logged.push(line) });
    const corrupt = network.open('hurt', { dataDir, bootstrap: ['whole:9000'], log });
    overwrittenPage('entry number 12.')(join(dataDir, DATABASE_FILE));
    corrupt.database.pragma('shrink_memory');
    const faults: string[] = [];
    corrupt.faults.on(({ message }) => faults.push(message));
    const intact = network.open('whole');
    acceptBatch(intact.chain, blocks);
    await clock.until('they are connected', () => corrupt.connected().length === 1, 60_000);
    expect(() => storedBlock(corrupt.chain, blocks[12]!.hash)).toThrow(BlockDamagedError);
    await clock.advance(10 * 60_000);
    expect(faults.map((message) => message.includes('run `minichain reindex`'))).toEqual([false, true]);
    expect(logged).toEqual([]);
  });
});
