import { NodeProcess } from '../support/node-process.js';
import { removableDirectory } from '../support/removable-directory.js';
import { withNetwork } from './contenders/member-network.js';
import { cpuMsOf } from './contenders/writers.js';
import { fill, join, SETTINGS } from './distance.js';
import { rateOf } from './member-posts.js';
import { median, type Report, type Row } from './report.js';

const POST_PAIRS = 7;
const SYNC_PAIRS = 5;
/** The large blocks overflow a node's record of messages, so that the cost of dropping is included. */
const CHAINS = [
  { label: 'blocks of 100 kB', blocks: 100, entries: 6 },
  { label: 'empty blocks', blocks: 3_000, entries: 0 },
];
const LAB = { off: { LAB_ENABLED: 'false' }, on: { LAB_ENABLED: 'true' } };

type Side = keyof typeof LAB;

interface Sample {
  readonly rate: number;
  /** The CPU time of all nodes. */
  readonly cpuMs: number;
}

/** Measures what the lab costs while nobody reads its messages. */
export async function run(): Promise<Report> {
  const directory = removableDirectory();
  try {
    const rows = await posts(directory.path);
    for (const chain of CHAINS) rows.push(...(await sync(`${directory.path}/${chain.blocks}`, chain)));
    return {
      name: `lab on, relative to off; medians of ${POST_PAIRS} pairs of posts and ${SYNC_PAIRS} of syncs`,
      rows,
    };
  } finally {
    directory.remove();
  }
}

function posts(directory: string): Promise<Row[]> {
  const options = (side: Side) => ({ hasMembers: false, settings: { BLOCKCHAIN_DIFFICULTY: '1', ...LAB[side] } });
  return withNetwork(`${directory}/off`, options('off'), (off) =>
    withNetwork(`${directory}/on`, options('on'), (on) =>
      compare('posts to one of three nodes', 'posts/s', POST_PAIRS, async (side) => {
        const network = { off, on }[side];
        const beforeMs = cpuMsOf(network.pids);
        return { rate: await rateOf(network), cpuMs: cpuMsOf(network.pids) - beforeMs };
      }),
    ),
  );
}

async function sync(directory: string, { label, blocks, entries }: (typeof CHAINS)[number]): Promise<Row[]> {
  const nodes: NodeProcess[] = [];
  const create = async (side: Side): Promise<NodeProcess> => {
    const name = `node-${nodes.length}`;
    const node = await NodeProcess.create(name, `${directory}-${name}`, { ...SETTINGS, ...LAB[side] });
    nodes.push(node);
    return node;
  };
  try {
    const sources = { off: await create('off'), on: await create('on') };
    await Promise.all(nodes.map(async (source) => fill(await source.spawn().ready(), blocks, entries)));
    return await compare(`sync of ${label}`, 'blocks/s', SYNC_PAIRS, async (side) => {
      const pids = [sources[side].pid!];
      const beforeMs = cpuMsOf(pids);
      const { seconds, cpuMs } = await join(await create(side), sources[side], blocks);
      return { rate: blocks / seconds, cpuMs: cpuMs + cpuMsOf(pids) - beforeMs };
    });
  } finally {
    const running = nodes.filter(({ exit, pid }) => exit === null && pid !== undefined);
    await Promise.all(running.map((node) => node.kill('SIGKILL')));
  }
}

/** Takes a ratio per pair, because the speed of a shared machine drifts by more than the lab costs. */
async function compare(
  label: string,
  unit: string,
  pairs: number,
  measure: (side: Side) => Promise<Sample>,
): Promise<Row[]> {
  const samples: Record<Side, Sample[]> = { off: [], on: [] };
  // Pair 0 is a warm-up.
  for (let pair = 0; pair <= pairs; pair++) {
    for (const side of pair % 2 === 0 ? (['off', 'on'] as const) : (['on', 'off'] as const)) {
      const sample = await measure(side);
      if (pair > 0) samples[side].push(sample);
    }
  }
  const summary = (key: keyof Sample): Pick<Row, 'value' | 'ratio' | 'note'> => {
    const ratios = samples.on.map((sample, pair) => sample[key] / samples.off[pair]![key]);
    const note = `${Math.min(...ratios).toFixed(2)} to ${Math.max(...ratios).toFixed(2)}`;
    return { value: median(samples.on.map((sample) => sample[key])), ratio: median(ratios), note };
  };
  return [
    { label, unit, ...summary('rate') },
    { label: `${label}, CPU time`, unit: 'ms', ...summary('cpuMs') },
  ];
}
