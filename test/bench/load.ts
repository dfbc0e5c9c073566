import { Agent, get } from 'node:http';
import { availableParallelism } from 'node:os';
import type { Status } from '../../src/node/api/ops/status-schemas.js';
import { NodeProcess } from '../support/node-process.js';
import { removableDirectory } from '../support/removable-directory.js';
import { waitFor } from '../support/wait.js';
import { median, percentile, type Report, type Row } from './report.js';

const REQUESTS = 1_000;
const LIMIT_MS = 20;
/** A difficulty so high that no block is ever found. */
const HARDEST = '16';

/** Measures a node's response times while it mines on all cores, compared with the same node when idle. */
export async function run(): Promise<Report> {
  const threads = availableParallelism();
  const directory = removableDirectory();
  const node = await NodeProcess.create('node-1', `${directory.path}/node-1`, {
    BLOCKCHAIN_DIFFICULTY: HARDEST,
    BLOCKCHAIN_AUTO_MINE: 'false',
    BLOCKCHAIN_THREADS: String(threads),
    NODE_LOG_LEVEL: 'warn',
  });
  const agent = new Agent({ keepAlive: true });
  try {
    await node.spawn().ready();
    const paths = ['/chain', '/status', `/transactions/${await node.submit('an entry that nobody mines')}`];
    const measure = async (): Promise<number[][]> => {
      const times: number[][] = [];
      for (const path of paths) times.push(await timesOf(agent, node.httpPort, path));
      return times;
    };
    // The first run is a warm-up.
    await measure();
    const idle = await measure();
    // This request never completes, because no block is ever found.
    const mining = node.post('/mine', {}).catch(() => undefined);
    await waitFor('the node mines', async () => (await node.get<Status>('/status')).mining.active);
    const busy = await measure();
    const rows = ['GET /chain', 'GET /status', 'GET /transactions/:id'].flatMap((label, index): Row[] => {
      const [idleTimes, busyTimes] = [idle[index]!, busy[index]!];
      const [idleP99, busyP99] = [percentile(idleTimes, 0.99), percentile(busyTimes, 0.99)];
      return [
        {
          label: `${label}, median`,
          value: median(busyTimes),
          unit: 'ms',
          ratio: median(busyTimes) / median(idleTimes),
        },
        { label: `${label}, p99`, value: busyP99, unit: 'ms', ratio: busyP99 / idleP99, limit: LIMIT_MS },
        { label: `${label}, p99 at rest (baseline)`, value: idleP99, unit: 'ms' },
      ];
    });
    await node.kill('SIGKILL');
    await mining;
    return { name: `${REQUESTS} requests each, one after the other, while ${threads} threads mine`, rows };
  } finally {
    agent.destroy();
    if (node.exit === null) await node.kill('SIGKILL');
    directory.remove();
  }
}

async function timesOf(agent: Agent, port: number, path: string): Promise<number[]> {
  const times: number[] = [];
  while (times.length < REQUESTS) {
    const startMs = performance.now();
    await new Promise<void>((resolve, reject) => {
      get({ agent, host: '127.0.0.1', port, path }, (response) => {
        const isGood = response.statusCode === 200;
        response.resume().once('end', () => (isGood ? resolve() : reject(new Error(`GET ${path} failed`))));
      }).once('error', reject);
    });
    times.push(performance.now() - startMs);
  }
  return times;
}
