import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { removableDirectory } from '../support/removable-directory.js';
import { withNetwork, type MemberNetwork, type NetworkOptions } from './contenders/member-network.js';
import { measureWrites, type WriteFigures } from './contenders/writers.js';
import type { Report, Row } from './report.js';

const SECONDS = 8;
const WARM_UP_SECONDS = 8;

const NETWORKS: Readonly<Record<string, NetworkOptions>> = {
  '3 members (baseline)': {},
  '4 members': { size: 4 },
  '7 members': { size: 7 },
  '100 ms between members': { roundTripMs: 100 },
  'difficulty 5, no fast_blocks': { settings: { BLOCKCHAIN_DIFFICULTY: '5' } },
};

/** Runs the writes of the `final` benchmark in other networks, and compares each with a new three-member network. */
export async function run(): Promise<Report> {
  const directory = removableDirectory();
  const rows: Row[] = [];
  let baseline: Awaited<ReturnType<typeof measure>> | undefined;
  try {
    const slowSync = join(directory.path, 'slow-sync.so');
    execFileSync('cc', ['-shared', '-fPIC', '-o', slowSync, 'test/bench/slow-sync.c']);
    const networks = { ...NETWORKS, '2 ms syncs': { prefix: ['env', `LD_PRELOAD=${slowSync}`] } };
    for (const [name, options] of Object.entries(networks)) {
      const { one, many } = await withNetwork(join(directory.path, String(rows.length)), options, measure);
      baseline ??= { one, many };
      rows.push(
        {
          label: `${name}: 1 writer, median`,
          value: one.medianMs,
          unit: 'ms',
          ratio: one.medianMs / baseline.one.medianMs,
        },
        {
          label: `${name}: 63 writers`,
          value: many.perSecond,
          unit: 'writes/s',
          ratio: many.perSecond / baseline.many.perSecond,
        },
      );
    }
    return { name: `write and wait for final in other networks, ${SECONDS} s each`, rows };
  } finally {
    directory.remove();
  }
}

async function measure(network: MemberNetwork): Promise<{ one: WriteFigures; many: WriteFigures }> {
  await measureWrites(network, 63, WARM_UP_SECONDS);
  return { many: await measureWrites(network, 63, SECONDS), one: await measureWrites(network, 1, SECONDS) };
}
