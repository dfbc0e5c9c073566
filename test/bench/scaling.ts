import { percentile, type Report, type Row } from './report.js';
import { floodDelays } from './scaling/flood.js';
import { WorldwideSimulation } from './scaling/worldwide-simulation.js';

/** Size of the largest network of real nodes. Larger networks are modelled. */
const MAX_REAL_NODES = Number(process.env['BENCH_NODES'] ?? 200);
const SIZES = [10, 50, 100, 200, 500];
const BLOCKS = 20;
const SEED = 1;
/** Number of blocks to mine when counting forks, for each network size and block interval. */
const COUNTED: readonly { readonly size: number; readonly seconds: number; readonly blocks: number }[] = [
  { size: 10, seconds: 1, blocks: 2_000 },
  { size: 10, seconds: 5, blocks: 2_000 },
  { size: 50, seconds: 1, blocks: 500 },
];
const INTERVALS_SECONDS = [1, 5, 30, 600];

/** Measures block propagation and fork rates for several network sizes and block intervals, on virtual time. */
export async function run(): Promise<Report> {
  const rows: Row[] = [];
  let sessions = 0;
  for (const size of SIZES) {
    const add = (label: string, value: number, unit: string, note?: string): unknown =>
      rows.push({ label: `${size} nodes: ${label}`, value, unit, ...(note !== undefined && { note }) });
    const modelled = (): number[][] => floodDelays(size, sessions, 10 * BLOCKS, SEED);
    if (size > MAX_REAL_NODES) {
      addDelays(add, modelled(), 'by the model');
      continue;
    }
    const network = await WorldwideSimulation.start(size, SEED);
    try {
      sessions = network.sessions;
      const { delaysMs, idleBytesPerSecond, bytesPerBlock } = await network.propagate(BLOCKS);
      addDelays(add, delaysMs);
      add('model of the mean delay, to compare', mean(modelled().flat()), 'ms');
      for (const { seconds, blocks } of COUNTED.filter((counted) => counted.size === size)) {
        const rate = await network.forkRate(blocks, seconds * 1000);
        add(`stale blocks counted, one block in ${seconds} s`, 100 * rate, '%', `of ${blocks}`);
      }
      add('sessions of a node, median', sessions, '');
      add('sent by a node while nothing happens', idleBytesPerSecond, 'B/s');
      add('sent by a node for a block of 20 entries of 100 bytes', bytesPerBlock / 1000, 'kB');
    } finally {
      await network.close();
    }
  }
  return { name: `networks spread over the world, real nodes on virtual time up to ${MAX_REAL_NODES}`, rows };
}

/**
 * Adds rows for the delays and the theoretical fork rates. While a block propagates, nodes that lack it may find a
 * competing block, so the fork rate depends on the mean delay (Decker and Wattenhofer, "Information Propagation in the
 * Bitcoin Network", 2013).
 */
function addDelays(
  add: (label: string, value: number, unit: string, note?: string) => unknown,
  delaysMs: readonly (readonly number[])[],
  note?: string,
): void {
  const until = (share: number): number => mean(delaysMs.map((delays) => percentile(delays, share)));
  add('block until half of them have it', until(0.5), 'ms', note);
  add('block until 99 % of them have it', until(0.99), 'ms', note);
  const meanMs = mean(delaysMs.flat());
  add('mean delay', meanMs, 'ms', note);
  for (const seconds of INTERVALS_SECONDS) {
    add(`stale blocks in theory, one block in ${seconds} s`, 100 * (1 - Math.exp(-meanMs / 1000 / seconds)), '%', note);
  }
}

function mean(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0) / values.length;
}
