import { setImmediate as nextIteration } from 'node:timers/promises';
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { systemClock } from '../../src/node/base/common/clock.js';
import { linkHeader } from '../../src/consensus/block-tree.js';
import { createParams } from '../../src/consensus/params.js';
import { mineChain, openChain } from '../support/chain-builders.js';
import { NodeProcess, temporaryDirectory } from '../support/node-process.js';
import { waitFor } from '../support/wait.js';
import { median, type Report, type Row } from './report.js';
import { residentMiB } from './resident-memory.js';

/** Length of the longest chain. Set BENCH_BLOCKS to change it; values up to 1000000 are practical. */
const MAX_BLOCKS = Number(process.env['BENCH_BLOCKS'] ?? 100_000);
const SIZES = [...[10_000, 100_000, 500_000].filter((size) => size < MAX_BLOCKS), MAX_BLOCKS];
/** Length of the longest chain that a new node syncs. */
const MAX_SYNCED_BLOCKS = 500_000;
const ENTRY_BYTES = 100;
const RESTARTS = 3;
const BATCH = 256;
/** Size of a second chain of full blocks, which measures the disk space per entry. */
const FULL = { blocks: 100, entries: 1_000 };
const SETTINGS = { BLOCKCHAIN_DIFFICULTY: '0', BLOCKCHAIN_AUTO_MINE: 'false', NODE_LOG_LEVEL: 'warn' };

/** Measures restart time, memory, disk space and sync speed as a chain of one-entry blocks grows. */
export async function run(): Promise<Report> {
  const directory = temporaryDirectory();
  const rows: Row[] = [];
  const one = await NodeProcess.create('node-1', `${directory.path}/node-1`, SETTINGS);
  try {
    for (const size of SIZES) {
      await grow(one.dataDir, size, 1);
      const bytes = fileBytes(one.dataDir) / size;
      const restarts: number[] = [];
      for (let round = 0; round < RESTARTS; round++) {
        const startMs = performance.now();
        one.spawn();
        await waitFor('height is served', async () => (await heightOf(one)) === size);
        restarts.push(performance.now() - startMs);
        if (round < RESTARTS - 1) await one.kill();
      }
      await one.ready();
      rows.push(
        { label: `restart at ${size} blocks, until its height is served`, value: median(restarts), unit: 'ms' },
        { label: `resident memory at ${size} blocks`, value: residentMiB(one.pid!), unit: 'MiB' },
        { label: `disk for a block of one entry, at ${size} blocks`, value: bytes, unit: 'B' },
      );
      if (size <= MAX_SYNCED_BLOCKS) rows.push(...(await joinLate(one, directory.path, size)));
      await one.kill();
    }
    const full = `${directory.path}/full`;
    await grow(full, FULL.blocks, FULL.entries);
    const value = fileBytes(full) / FULL.blocks / FULL.entries;
    rows.push({ label: `disk for an entry of ${ENTRY_BYTES} bytes in a full block`, value, unit: 'B' });
  } finally {
    if (one.pid !== undefined && one.exit === null) await one.kill('SIGKILL');
    directory.remove();
  }
  return { name: 'a growing chain', rows };
}

/** Adds blocks directly to the database of a stopped node, until the chain has the height `size`. */
async function grow(dataDir: string, size: number, entries: number): Promise<void> {
  const params = createParams({ network: 'minichain', difficulty: 0 });
  const node = openChain({ dataDir, params, clock: systemClock });
  const { chain } = node;
  while (chain.tip.height < size) {
    const { hash, height, time, bits } = chain.tip;
    const parent = { ...linkHeader(hash, { time, bits }, undefined), height, parent: undefined };
    const count = Math.min(BATCH, size - height);
    const { blocks } = mineChain(parent, count, (index) =>
      Array.from({ length: entries }, (_, entry) =>
        `block ${height + index}, entry ${entry} `.padEnd(ENTRY_BYTES, 'x'),
      ),
    );
    const { error } = chain.acceptBatch(blocks.map((block) => chain.verify(block)));
    if (error !== undefined) throw error;
    // Yield so that the block tree is saved between commits, as it is in a running node.
    await nextIteration();
  }
  chain.finishIndex();
  node.close();
}

function fileBytes(directory: string): number {
  return readdirSync(directory)
    .map((file) => statSync(join(directory, file)).size)
    .reduce((sum, size) => sum + size, 0);
}

async function joinLate(one: NodeProcess, path: string, size: number): Promise<Row[]> {
  const late = await NodeProcess.create('node-2', `${path}/late-${size}`, SETTINGS);
  late.spawn([one]);
  await waitFor('the late joiner responds', async () => (await heightOf(late)) >= 0);
  const startMs = performance.now();
  await waitFor('the late joiner has all blocks', async () => (await heightOf(late)) === size, 600_000);
  const seconds = (performance.now() - startMs) / 1000;
  const memoryMiB = residentMiB(late.pid!);
  await late.kill();
  return [
    { label: `late joiner, ${size} blocks, headers first`, value: size / seconds, unit: 'blocks/s' },
    { label: `its resident memory at ${size} blocks`, value: memoryMiB, unit: 'MiB' },
  ];
}

async function heightOf(node: NodeProcess): Promise<number> {
  return (await node.get<{ height: number }>('/status')).height;
}
