import { removableDirectory } from '../support/removable-directory.js';
import { withNetwork } from './contenders/member-network.js';
import { measureWrites } from './contenders/writers.js';
import type { Report, Row } from './report.js';

const MINUTES = 5;

/**
 * Runs 63 writers that wait for finality, long enough to reveal a slowdown or block times that run ahead of the clock.
 */
export async function run(): Promise<Report> {
  const directory = removableDirectory();
  try {
    const rows = await withNetwork(directory.path, {}, async (network) => {
      const minutes: Row[] = [];
      for (let minute = 1; minute <= MINUTES; minute++) {
        const { perSecond, p99Ms } = await measureWrites(network, 63, 60);
        const ratio = perSecond / (minutes[0]?.value ?? perSecond);
        minutes.push({
          label: `minute ${minute}`,
          value: perSecond,
          unit: 'writes/s',
          ratio,
          note: `p99 ${p99Ms.toFixed(0)} ms`,
        });
      }
      const [tip] = (await network.nodes[0]!.get<{ blocks: { index: number; timestamp: string }[] }>('/chain?limit=1'))
        .blocks;
      const leadSeconds = (Date.parse(tip!.timestamp) - Date.now()) / 1_000;
      return [
        ...minutes,
        { label: 'blocks', value: tip!.index, unit: '' },
        { label: 'block time ahead of the clock', value: Math.max(0, leadSeconds), unit: 's', limit: 60 },
      ];
    });
    return { name: `63 writers on three members for ${MINUTES} minutes`, rows };
  } finally {
    directory.remove();
  }
}
