import type { Status } from '../../src/node/api/ops/status-schemas.js';
import { NodeProcess } from '../support/node-process.js';
import { removableDirectory } from '../support/removable-directory.js';
import { waitFor } from '../support/wait.js';
import { postRate } from './post-rate.js';
import type { Report, Row } from './report.js';
import { residentMiB } from './resident-memory.js';

const PARTS = 10;
/** Posts between two memory samples. Set BENCH_POSTS, the total, for a shorter run. */
const PART_POSTS = Math.ceil(Number(process.env['BENCH_POSTS'] ?? 1_000_000) / PARTS);
const POSTS = PARTS * PART_POSTS;
const CONNECTIONS = 32;
const LIMIT_MIB = 250;
/** Number of request bodies created at a time, which limits the memory of this process. */
const CHUNK = 10_000;

/** Checks that a node's memory stays flat while it accepts and mines entries. */
export async function run(): Promise<Report> {
  const directory = removableDirectory();
  const node = await NodeProcess.create('node-1', `${directory.path}/node-1`, { NODE_LOG_LEVEL: 'warn' });
  const memory: number[] = [];
  const startMs = performance.now();
  try {
    await node.spawn().ready();
    for (let part = 0; part < PARTS; part++) {
      for (let posted = 0; posted < PART_POSTS; posted += CHUNK) {
        const bodies = Array.from({ length: Math.min(CHUNK, PART_POSTS - posted) }, (_, index) =>
          JSON.stringify({ data: `entry ${part} ${posted + index}: ${'x'.repeat(150)}` }),
        );
        await postRate({ port: node.httpPort, path: '/blocks', status: 202 }, bodies, CONNECTIONS);
      }
      memory.push(residentMiB(node.pid!));
    }
    const height = await waitFor('all entries are mined', async () => {
      const status = await node.get<Status>('/status');
      return status.mempool.transactions === 0 && status.height;
    });
    const seconds = (performance.now() - startMs) / 1000;
    const rows = memory.map((value, index): Row => {
      const label = `resident memory after ${(PART_POSTS * (index + 1)).toLocaleString('en')} posts`;
      return { label, value, unit: 'MiB', limit: LIMIT_MIB };
    });
    const half = memory[PARTS / 2 - 1]!;
    const growth = {
      label: 'its growth over the second half',
      value: (100 * (memory.at(-1)! - half)) / half,
      unit: '%',
    };
    const rate = { label: 'entries posted and mined', value: POSTS / seconds, unit: 'posts/s' };
    return { name: `${POSTS} posts, mined in ${height} blocks meanwhile`, rows: [...rows, growth, rate] };
  } finally {
    if (node.exit === null) await node.kill('SIGKILL');
    directory.remove();
  }
}
