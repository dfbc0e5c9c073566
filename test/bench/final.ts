import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { LAST_RELEASE, buildLastRelease } from '../compat/released-program.js';
import { removableDirectory } from '../support/removable-directory.js';
import { Etcd } from './contenders/etcd.js';
import { withNetwork, type MemberNetwork } from './contenders/member-network.js';
import {
  measureWrites,
  nextRecord,
  nextText,
  type ComparedLog,
  type ReplicatedLog,
  type WriteFigures,
} from './contenders/writers.js';
import { median, type Report, type Row } from './report.js';

const NODES = 3;
const ROUNDS = 5;
const TURN_SECONDS = Number(process.env['BENCH_SECONDS'] ?? 3);
const BATCH_RECORDS = 500;
/** The count is fixed, because a sender that does not wait for final would fill the mempool. */
const BATCHES_PER_TURN = Math.ceil(7 * TURN_SECONDS);
const PACE_MS = 100;

const SIDES = ['ours', 'released', 'etcd'] as const;
type Sides<T> = Record<(typeof SIDES)[number], T>;

/** Measures one turn of one side. */
type Turn<Figures> = (log: ComparedLog) => Promise<Figures>;

const oneWriter: Turn<WriteFigures> = async (log) => measureWrites(await atFollower(log), 1, TURN_SECONDS);

const RATES: readonly { label: string; unit: string; turn: Turn<{ perSecond: number }> }[] = [
  { label: '63 writers', unit: 'writes/s', turn: (log) => measureWrites(log, 63, TURN_SECONDS) },
  {
    label: '63 writers, a client each',
    unit: 'writes/s',
    turn: (log) => measureWrites(withClientPerWriter(log), 63, TURN_SECONDS),
  },
  { label: '1,000 writers', unit: 'writes/s', turn: (log) => measureWrites(log, 1_000, TURN_SECONDS) },
  { label: `records in batches of ${BATCH_RECORDS}`, unit: 'records/s', turn: measureRecords },
];

/** Measures writes that wait for final on three members, compared with the last release and with three etcd nodes. */
export async function run(): Promise<Report> {
  const directory = removableDirectory();
  const etcd = await Etcd.start(directory.path);
  try {
    const launcher = buildLastRelease(directory.path);
    const rows = await withNetwork(join(directory.path, 'released'), { launcher }, (released) =>
      withNetwork(join(directory.path, 'ours'), {}, async (ours) => {
        // After the other cases, the indexes would still be writing.
        const paced = await pacedWrites(ours);
        return [...(await compare({ ours, released, etcd })), paced, await writeAfterKill(ours)];
      }),
    );
    return { name: `write and wait for final, three nodes; medians of ${ROUNDS} turns of ${TURN_SECONDS} s`, rows };
  } finally {
    await etcd.stop();
    directory.remove();
  }
}

async function compare(logs: Sides<ComparedLog>): Promise<Row[]> {
  // Every side warms up with one turn of every case.
  for (const { turn } of RATES) await alternate(logs, turn, 1);
  await alternate(logs, oneWriter, 1);

  const one = await alternate(logs, oneWriter, ROUNDS);
  const rows = [
    ...rowsOf('1 writer, median', 'ms', one, ({ medianMs }) => medianMs),
    ...rowsOf('1 writer, p99', 'ms', one, ({ p99Ms }) => p99Ms),
    ...rowsOf('1 writer, CPU time per node', 'ms/write', one, ({ cpuMs }) => cpuMs / NODES),
    ...rowsOf('1 writer, bytes per node', 'kB/write', one, kilobytesPerNode),
  ];
  for (const { label, unit, turn } of RATES) {
    rows.push(...rowsOf(label, unit, await alternate(logs, turn, ROUNDS), ({ perSecond }) => perSecond));
  }
  return rows;
}

/** The sides take turns, and another goes first in each round, because the speed of a shared machine drifts. */
async function alternate<Figures>(
  logs: Sides<ComparedLog>,
  turn: Turn<Figures>,
  rounds: number,
): Promise<Sides<Figures[]>> {
  const turns: Sides<Figures[]> = { ours: [], released: [], etcd: [] };
  for (let round = 0; round < rounds; round++) {
    const first = round % SIDES.length;
    for (const side of [...SIDES.slice(first), ...SIDES.slice(0, first)]) turns[side].push(await turn(logs[side]));
  }
  return turns;
}

function rowsOf<Figures>(
  label: string,
  unit: string,
  turns: Sides<Figures[]>,
  figureOf: (figures: Figures) => number,
): Row[] {
  const medianOf = (side: keyof typeof turns): number => median(turns[side].map(figureOf));
  const [ours, released, etcd] = [medianOf('ours'), medianOf('released'), medianOf('etcd')];
  const note = `${(ours / released).toFixed(2)} times ${LAST_RELEASE.version}`;
  return [
    { label: `${label}, etcd (baseline)`, value: etcd, unit },
    { label: `${label}, last release`, value: released, unit, ratio: released / etcd },
    { label, value: ours, unit, ratio: ours / etcd, note },
  ];
}

function kilobytesPerNode({ bytes }: WriteFigures): number {
  return bytes / NODES / 1_000;
}

/** Sends all writes to a node that has to forward them, as most nodes do. */
async function atFollower(log: ComparedLog): Promise<ReplicatedLog> {
  const follower = await log.follower();
  return { pids: log.pids, write: (_, text) => log.write(follower, text) };
}

/** Writers that share a client also share connections and requests, which separate programs cannot. */
function withClientPerWriter(log: ComparedLog): ReplicatedLog {
  return { pids: log.pids, write: (writer, text) => log.writeWithOwnClient(writer, text) };
}

async function measureRecords(log: ComparedLog): Promise<{ perSecond: number }> {
  const batches = Array.from({ length: BATCHES_PER_TURN }, () => Array.from({ length: BATCH_RECORDS }, nextRecord));
  const follower = await log.follower();
  const startMs = performance.now();
  await log.writeBatches(follower, batches);
  return { perSecond: (BATCHES_PER_TURN * BATCH_RECORDS * 1_000) / (performance.now() - startMs) };
}

async function pacedWrites(network: MemberNetwork): Promise<Row> {
  const log = await atFollower(network);
  const paced: ReplicatedLog = {
    ...log,
    write: (writer, text) => Promise.all([log.write(writer, text), delay(PACE_MS)]),
  };
  const value = kilobytesPerNode(await measureWrites(paced, 1, TURN_SECONDS));
  return { label: '10 writes a second, bytes per node', value, unit: 'kB/write' };
}

async function writeAfterKill(network: MemberNetwork): Promise<Row> {
  await network.write(0, nextText());
  const { blocks } = await network.nodes[0]!.get<{ blocks: { miner: string }[] }>('/chain?limit=1');
  const miner = network.nodes.findIndex(({ nodeId }) => nodeId === blocks[0]?.miner);
  const startMs = performance.now();
  await network.nodes[miner]!.kill('SIGKILL');
  await network.write(miner + 1, nextText());
  const value = performance.now() - startMs;
  return { label: 'a write after the mining member was killed', value, unit: 'ms', limit: 1_500 };
}
