import { join } from 'node:path';
import { createParams } from '../../src/consensus/params.js';
import { systemClock } from '../../src/node/base/common/time/clock.js';
import { HistoryIndex } from '../../src/log/node/history/history-index.js';
import { HistoryPages } from '../../src/log/node/history/history-pages.js';
import { HistoryQueries } from '../../src/log/node/history/history-queries.js';
import type { HistoryPage } from '../../src/log/node/history/history-schemas.js';
import { accept, mineOn, openChain } from '../support/chain-builders.js';
import { NodeProcess } from '../support/node-process.js';
import { removableDirectory } from '../support/removable-directory.js';
import { withNetwork, type MemberNetwork } from './contenders/member-network.js';
import { postRate } from './post-rate.js';
import { median, type Report, type Row } from './report.js';
import { STALL_LIMIT_MS, StallWatch } from './stall-watch.js';

/** Scale factor for the workload. Use BENCH_SCALE=0.02 for a quick run. */
const SCALE = Number(process.env['BENCH_SCALE'] ?? 1);
const SIZES = [100_000, 1_000_000].map((size) => Math.ceil(size * SCALE));
const ENTRIES_PER_KEY = 30;
const ENTRIES_PER_BLOCK = 1_000;
const QUERIES = 41;
const PROOFS = 5;
/** Posts per round. All rounds together fill several batches of the index. */
const POSTS = Math.ceil(10_000 * SCALE);
const ROUNDS = 12;
const CONNECTIONS = 32;
const params = createParams({ network: 'minichain', difficulty: 0 });
const SETTINGS = { BLOCKCHAIN_DIFFICULTY: '0', BLOCKCHAIN_AUTO_MINE: 'false', NODE_LOG_LEVEL: 'warn' };

/**
 * Measures query time, index size and stalls at two log sizes, the cost of keys to a writer, and the time to build a
 * completeness proof.
 */
export async function run(): Promise<Report> {
  const directory = removableDirectory();
  try {
    const rows: Row[] = [];
    for (const size of SIZES) {
      const dataDir = join(directory.path, `log-${size}`);
      writeChain(dataDir, size);
      const measured = [...(await indexRows(dataDir, size)), await queryRow(dataDir, size)];
      rows.push(...measured.map((row) => ({ ...row, label: `${size.toLocaleString('en')} entries: ${row.label}` })));
    }
    rows.push(...(await latestRows(join(directory.path, 'latest'))));
    rows.push(...(await postingRows(directory.path)));
    rows.push(await withNetwork(join(directory.path, 'proofs'), {}, proofRow));
    return { name: 'histories', rows };
  } finally {
    directory.remove();
  }
}

/** @param field `key`, or another name of the same length for an entry without a key. */
function eventText(shipment: number, serial: number, field = 'key'): string {
  return JSON.stringify({ [field]: `shipment/${shipment}`, event: 'loaded', serial, note: 'x'.repeat(50) });
}

function keyCount(size: number): number {
  return Math.floor(size / ENTRIES_PER_KEY);
}

/** Writes a chain of `size` entries. The entries of each key are spread evenly, so that no two share a block. */
function writeChain(dataDir: string, size: number): void {
  const node = openChain({ dataDir, params, clock: systemClock });
  for (let first = 0; first < size; first += ENTRIES_PER_BLOCK) {
    const length = Math.min(ENTRIES_PER_BLOCK, size - first);
    const texts = Array.from({ length }, (_, n) => eventText((first + n) % keyCount(size), first + n));
    accept(node.chain, mineOn(node.chain.tip, texts, { params }));
  }
  node.close();
}

/** Builds the index of an existing chain in this process, so that event-loop stalls can be measured. */
async function indexRows(dataDir: string, size: number): Promise<Row[]> {
  const node = openChain({ dataDir, params, clock: systemClock });
  const { chain, database } = node;
  const watch = new StallWatch();
  const built = Promise.withResolvers<void>();
  const index = new HistoryIndex({ chain, database, clock: systemClock, fault: built.reject });
  index.events.on('indexed', (height) => {
    if (height === chain.tip.height) built.resolve();
  });
  const startMs = performance.now();
  watch.start();
  index.start();
  await built.promise;
  const building = watch.stop();
  const seconds = (performance.now() - startMs) / 1000;

  const pages = new HistoryPages(chain, index, new HistoryQueries(chain, index), systemClock);
  watch.start();
  for (const query of [{}, { key: 'shipment/1' }, { key: 'absent' }, { since: chain.tip.time }]) {
    await pages.page({ query, limit: 1_000 });
    await new Promise(setImmediate);
  }
  const querying = watch.stop();

  index.stop();
  const bytes = database
    .prepare<[], number>(`SELECT sum(pgsize) FROM dbstat WHERE name GLOB 'history_*'`)
    .pluck()
    .get();
  node.close();
  return [
    { label: 'building the index', value: seconds, unit: 's' },
    { label: 'longest stall while building', value: building.heldMs, unit: 'ms', limit: STALL_LIMIT_MS },
    { label: 'longest stall of a query', value: querying.heldMs, unit: 'ms', limit: STALL_LIMIT_MS },
    { label: 'index per entry', value: Number(bytes) / size, unit: 'bytes', limit: 80 },
  ];
}

/** Measures history queries over HTTP on a freshly started node, with a different key each time. */
async function queryRow(dataDir: string, size: number): Promise<Row> {
  const node = await (await NodeProcess.create('node-1', dataDir, SETTINGS)).spawn().ready();
  try {
    const times: number[] = [];
    for (let query = 1; query <= QUERIES; query++) {
      const startMs = performance.now();
      const { entries } = await node.get<HistoryPage>(`/history?key=shipment/${(query * 7_919) % keyCount(size)}`);
      times.push(performance.now() - startMs);
      if (entries.length < ENTRIES_PER_KEY) throw new Error(`a history has only ${entries.length} entries`);
    }
    const note = `slowest ${Math.max(...times).toFixed(1)} ms`;
    return { label: `a history of ${ENTRIES_PER_KEY}`, value: median(times), unit: 'ms', limit: 20, note };
  } finally {
    await node.kill();
  }
}

/** Grows one key's history, so that its index rows are first in memory and later mostly on disk. */
async function latestRows(dataDir: string): Promise<Row[]> {
  const node = openChain({ dataDir, params, clock: systemClock });
  const { chain, database } = node;
  const fault = (error: Error): never => {
    throw error;
  };
  const index = new HistoryIndex({ chain, database, clock: systemClock, fault });
  const pages = new HistoryPages(chain, index, new HistoryQueries(chain, index), systemClock);
  const latest = (): Promise<HistoryPage> => pages.page({ query: { key: 'shipment/1' }, order: 'newest', limit: 1 });
  const rows: Row[] = [];
  let serial = 0;
  index.start();
  for (const size of [ENTRIES_PER_BLOCK, ...SIZES]) {
    for (; serial < size; serial += ENTRIES_PER_BLOCK) {
      const texts = Array.from({ length: ENTRIES_PER_BLOCK }, (_, n) => eventText(1, serial + n + 1));
      accept(chain, mineOn(chain.tip, texts, { params }));
      // The query waits for the index.
      await latest();
    }
    const times: number[] = [];
    for (let query = 0; query < QUERIES; query++) {
      const startMs = performance.now();
      const { entries } = await latest();
      times.push(performance.now() - startMs);
      if (entries[0]?.data !== eventText(1, serial)) throw new Error('the first entry is not the latest');
    }
    const label = `the latest of a key's ${serial.toLocaleString('en')} entries`;
    const value = median(times);
    rows.push({ label, value, unit: 'ms', ratio: value / (rows[0]?.value ?? value), limit: 2 });
  }
  index.stop();
  node.close();
  return rows;
}

async function postingRows(directory: string): Promise<Row[]> {
  const rates = { key: [] as number[], tag: [] as number[] };
  // Use two networks, so that the keyless posts never pay for an index batch of the keyed posts.
  await withNetwork(join(directory, 'keyed'), {}, (keyed) =>
    withNetwork(join(directory, 'keyless'), {}, async (keyless) => {
      for (let round = -1; round < ROUNDS; round++) {
        for (const field of round % 2 === 0 ? (['key', 'tag'] as const) : (['tag', 'key'] as const)) {
          const rate = await rateOf(field === 'key' ? keyed : keyless, field, round + 1);
          if (round >= 0) rates[field].push(rate);
        }
      }
    }),
  );
  // Only some rounds write a batch, so a median would hide that cost.
  const overall = (all: readonly number[]): number => all.length / all.reduce((sum, rate) => sum + 1 / rate, 0);
  const ratio = overall(rates.key) / overall(rates.tag);
  return [
    { label: 'three members: posts without a key (baseline)', value: overall(rates.tag), unit: 'posts/s' },
    { label: 'three members: posts with a key', value: overall(rates.key), unit: 'posts/s', ratio },
    { label: 'three members: posts that keys cost', value: 100 * (1 - ratio), unit: '%', limit: 10 },
  ];
}

async function rateOf(network: MemberNetwork, field: string, round: number): Promise<number> {
  const bodies = Array.from({ length: POSTS }, (_, n) => {
    const serial = round * POSTS + n;
    return JSON.stringify({ data: eventText(serial % 30_000, serial, field) });
  });
  const rate = await postRate({ port: network.nodes[0]!.httpPort, path: '/blocks', status: 202 }, bodies, CONNECTIONS);
  await network.idle();
  return rate;
}

async function proofRow(network: MemberNetwork): Promise<Row> {
  for (let serial = 0; serial < ENTRIES_PER_KEY * PROOFS; serial++) {
    await network.write(serial, eventText(serial % PROOFS, serial));
  }
  const times: number[] = [];
  for (let shipment = 0; shipment < PROOFS; shipment++) {
    await network.idle();
    const startMs = performance.now();
    const response = await fetch(`${network.nodes[shipment % network.nodes.length]!.url}/history/proofs`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ key: `shipment/${shipment}` }),
    });
    const text = await response.text();
    times.push(performance.now() - startMs);
    if (response.status !== 200) throw new Error(`POST /history/proofs responded with ${response.status}: ${text}`);
  }
  return { label: 'three members: a completeness proof', value: median(times), unit: 'ms', limit: 1_000 };
}
