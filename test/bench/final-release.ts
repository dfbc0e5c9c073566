import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { LAST_RELEASE, buildLastRelease } from '../compat/released-program.js';
import { temporaryDirectory } from '../support/node-process.js';
import { withNetwork, type MemberNetwork, type NetworkOptions } from './contenders/member-network.js';
import { measureWrites, type ReplicatedLog } from './contenders/writers.js';
import { median, type Report, type Row } from './report.js';

const ROUNDS = 3;
const SECONDS = 5;
const WARM_UP_SECONDS = 10;
const PACE_MS = 100;

type Figure = Pick<Row, 'label' | 'unit' | 'value'>;

interface Case {
  readonly options: NetworkOptions;
  readonly measure: (network: MemberNetwork) => Promise<Figure[]>;
}

/** Runs the writes of the `final` benchmark on this version and on the last release, alternately and on new networks. */
export async function run(): Promise<Report> {
  const directory = temporaryDirectory();
  try {
    const launcher = buildLastRelease(directory.path);
    const slowSync = join(directory.path, 'slow-sync.so');
    execFileSync('cc', ['-shared', '-fPIC', '-o', slowSync, 'test/bench/slow-sync.c']);
    const cases: Case[] = [
      { options: {}, measure: threeMembers },
      { options: { size: 7 }, measure: (network) => warm('7 members', network) },
      { options: { prefix: ['env', `LD_PRELOAD=${slowSync}`] }, measure: (network) => warm('2 ms syncs', network) },
    ];
    const rows: Row[] = [];
    for (const { options, measure } of cases) {
      const [released, ours]: [Figure[][], Figure[][]] = [[], []];
      for (let round = 0; round < ROUNDS; round++) {
        const folder = join(directory.path, `${rows.length}-${round}`);
        released.push(await withNetwork(`${folder}-released`, { ...options, launcher }, measure));
        ours.push(await withNetwork(folder, options, measure));
      }
      rows.push(...compare(ours, released));
    }
    return { name: `write and wait for final, compared with ${LAST_RELEASE.version}; medians of ${ROUNDS} runs`, rows };
  } finally {
    directory.remove();
  }
}

async function threeMembers(network: MemberNetwork): Promise<Figure[]> {
  const first = await measureWrites(network, 1, WARM_UP_SECONDS);
  const many = await measureWrites(network, 63, SECONDS);
  const one = await measureWrites(network, 1, SECONDS);
  const slow = await measureWrites(paced(network), 1, SECONDS);
  const members = network.nodes.length;
  return [
    { label: `1 writer, median in the first ${WARM_UP_SECONDS} s`, unit: 'ms', value: first.medianMs },
    { label: '1 writer, median', unit: 'ms', value: one.medianMs },
    { label: '1 writer, CPU time per member', unit: 'ms/write', value: one.cpuMs / members },
    { label: '1 writer, bytes per member', unit: 'kB/write', value: one.bytes / members / 1_000 },
    { label: '10 writes a second, bytes per member', unit: 'kB/write', value: slow.bytes / members / 1_000 },
    { label: '63 writers', unit: 'writes/s', value: many.perSecond },
  ];
}

async function warm(name: string, network: MemberNetwork): Promise<Figure[]> {
  await measureWrites(network, 63, WARM_UP_SECONDS);
  const many = await measureWrites(network, 63, SECONDS);
  const one = await measureWrites(network, 1, SECONDS);
  return [
    { label: `${name}: 1 writer, median`, unit: 'ms', value: one.medianMs },
    { label: `${name}: 63 writers`, unit: 'writes/s', value: many.perSecond },
  ];
}

function paced(log: ReplicatedLog): ReplicatedLog {
  return { pids: log.pids, write: (writer, text) => Promise.all([log.write(writer, text), delay(PACE_MS)]) };
}

function compare(ours: readonly Figure[][], released: readonly Figure[][]): Row[] {
  const medianAt = (runs: readonly Figure[][], at: number): number => median(runs.map((one) => one[at]!.value));
  return ours[0]!.map((figure, at) => {
    const [value, baseline] = [medianAt(ours, at), medianAt(released, at)];
    return { ...figure, value, ratio: value / baseline, note: `${LAST_RELEASE.version}: ${baseline.toFixed(1)}` };
  });
}
