import { join } from 'node:path';
import type { Status } from '../../src/client/answers.js';
import type { NodeProcess } from '../support/node-process.js';
import { removableDirectory } from '../support/removable-directory.js';
import { waitFor } from '../support/wait.js';
import { withNetwork, type MemberNetwork } from './contenders/member-network.js';
import { measureWrites } from './contenders/writers.js';
import type { Report, Row } from './report.js';

const SECONDS = 8;
const WARM_UP_SECONDS = 3;
const KILL_LIMIT_MS = 1_500;
const FAULT_LIMIT_MS = 5_000;

/** Loaded into every node, so that SIGUSR2 sets its clock 90 minutes ahead. */
const CLOCK_SHIFT = `process.once('SIGUSR2', () => { const { now } = Date; Date.now = () => now() + 90 * 60_000; });`;
const PREFIX = ['env', `NODE_OPTIONS=--import=data:text/javascript,${encodeURIComponent(CLOCK_SHIFT)}`];

interface Fault {
  readonly label: string;
  readonly limit?: number;
  /** By default, the proposer is the faulty member. */
  readonly sparesProposer?: boolean;
  readonly begin: (node: NodeProcess, network: MemberNetwork) => unknown;
}

const signal = (name: NodeJS.Signals) => (node: NodeProcess) => process.kill(node.pid!, name);
const mineAlways: Fault['begin'] = (node, network) => network.restart(node, { BLOCKCHAIN_MINE_EMPTY_BLOCKS: 'always' });

const FAULTS: readonly Fault[] = [
  { label: 'no fault (baseline)', begin: () => undefined },
  { label: 'the proposer is killed', limit: KILL_LIMIT_MS, begin: signal('SIGKILL') },
  { label: 'the proposer is frozen', limit: FAULT_LIMIT_MS, begin: signal('SIGSTOP') },
  { label: "the proposer's clock is 90 minutes ahead", limit: FAULT_LIMIT_MS, begin: signal('SIGUSR2') },
  { label: 'another member always mines empty blocks', limit: FAULT_LIMIT_MS, sparesProposer: true, begin: mineAlways },
];

/** Measures the longest time from a write until it is final, in new networks of four members with one fault each. */
export async function run(): Promise<Report> {
  const directory = removableDirectory();
  const rows: Row[] = [];
  try {
    for (const fault of FAULTS) {
      const path = join(directory.path, String(rows.length));
      const row = await withNetwork(path, { size: 4, prefix: PREFIX }, (network) => measure(network, fault));
      rows.push({ ...row, ratio: row.value / (rows[0] ?? row).value });
    }
    return { name: `longest write until final, four members, three writers, ${SECONDS} s each`, rows };
  } finally {
    directory.remove();
  }
}

async function measure(network: MemberNetwork, { label, limit, sparesProposer = false, begin }: Fault): Promise<Row> {
  const { nodes } = network;
  await measureWrites(network, nodes.length, WARM_UP_SECONDS);
  await network.idle();
  const proposer = await waitFor('the proposer rule is on', async () => {
    const { proposerRule } = await nodes[0]!.get<Status>('/status');
    return nodes.find(({ nodeId }) => nodeId === proposerRule?.proposer);
  });
  const faulty = nodes.find((node) => (node === proposer) !== sparesProposer)!;
  const healthy = [...nodes.keys()].filter((index) => nodes[index] !== faulty);
  await begin(faulty, network);

  let longestMs = 0;
  const write = async (writer: number, text: string): Promise<void> => {
    const startMs = performance.now();
    await network.write(healthy[writer]!, text);
    longestMs = Math.max(longestMs, performance.now() - startMs);
  };
  const { medianMs } = await measureWrites({ pids: [], write }, healthy.length, SECONDS);
  const { memberStates = [] } = await nodes[healthy[0]!]!.get<Status>('/status');
  const loss = memberStates.find(({ name }) => name === faulty.nodeId)?.lostRole;
  const note = `median ${medianMs.toFixed(0)} ms${loss ? `, lost the role: ${loss.reason}` : ''}`;
  return { label, value: longestMs, unit: 'ms', note, ...(limit !== undefined && { limit }) };
}
