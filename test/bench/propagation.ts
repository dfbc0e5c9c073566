import { Agent, get, request } from 'node:http';
import { NodeProcesses } from '../support/process-network.js';
import { median, percentile, type Report } from './report.js';

const BLOCKS = 100;

/**
 * Measures the time from node 1's response to POST /mine until nodes 2 and 3 serve the block over REST. Polling node 1
 * itself is the baseline.
 */
export async function run(): Promise<Report> {
  const settings = { BLOCKCHAIN_AUTO_MINE: 'false', BLOCKCHAIN_DIFFICULTY: '1', NODE_LOG_LEVEL: 'warn' };
  const processes = new NodeProcesses(settings);
  const one = await processes.create('node-1');
  const nodes = [one, await processes.create('node-2'), await processes.create('node-3')];
  const delays: [number[], number[], number[]] = [[], [], []];
  try {
    await processes.start(nodes);
    const agent = new Agent({ keepAlive: true });
    for (let height = 1; height <= BLOCKS + 10; height++) {
      const seen = nodes.map((node) => seenAt(agent, node.httpPort, height));
      await mineOne(agent, one.httpPort);
      const respondedMs = performance.now();
      const times = await Promise.all(seen);
      // The first ten blocks are a warm-up.
      if (height > 10) times.forEach((atMs, index) => delays[index]!.push(Math.max(0, atMs - respondedMs)));
    }
    agent.destroy();
  } finally {
    await processes.stop();
  }
  const [own, second, third] = delays;
  const peers = [...second, ...third];
  return {
    name: `block propagation over ${BLOCKS} blocks: node 1 answered -> seen over REST (polled without a pause)`,
    rows: [
      { label: 'seen at node 1 itself, median (baseline: the poll)', value: median(own), unit: 'ms' },
      { label: 'seen at node 2, median', value: median(second), unit: 'ms' },
      { label: 'seen at node 3, median', value: median(third), unit: 'ms' },
      { label: 'seen at a peer, median', value: median(peers), unit: 'ms', ratio: median(peers) / median(own) },
      {
        label: 'seen at a peer, p99',
        value: percentile(peers, 0.99),
        unit: 'ms',
        ratio: percentile(peers, 0.99) / median(own),
      },
    ],
  };
}

function mineOne(agent: Agent, port: number): Promise<void> {
  return new Promise((resolve, reject) => {
    const call = request({ agent, port, path: '/mine', method: 'POST' }, (response) => {
      response.resume().once('end', () => (response.statusCode === 200 ? resolve() : reject(new Error('not mined'))));
    });
    call.once('error', reject).end();
  });
}

async function seenAt(agent: Agent, port: number, height: number): Promise<number> {
  const endMs = performance.now() + 10_000;
  while (performance.now() < endMs) {
    const isThere = await new Promise<boolean>((resolve, reject) => {
      get({ agent, port, path: `/blocks/${height}` }, (response) => {
        response.resume().once('end', () => resolve(response.statusCode === 200));
      }).once('error', reject);
    });
    if (isThere) return performance.now();
  }
  throw new Error(`block ${height} not seen at port ${port}`);
}
