import { join } from 'node:path';
import { LAUNCHER } from '../../support/launcher.js';
import { withNetwork } from '../contenders/member-network.js';
import { measureWrites } from '../contenders/writers.js';
import { median, type Row } from '../report.js';
import type { LongLog } from './long-log.js';

const MAX_RATIO = 1.1;
const SYNC_ROUNDS = 3;
const WRITE_ROUNDS = 7;
const WRITE_SECONDS = 1.5;
const WARM_UP_SECONDS = 5;

/** Each build serves the chain to a joiner of the same build. */
export function compareSync(log: LongLog, baseline: string): Promise<Row[]> {
  return compare(`joining ${log.blocks} blocks`, 's', SYNC_ROUNDS, [baseline, LAUNCHER], async (launcher) => {
    const member = await log.startMember(launcher);
    await log.writeFinal(member);
    const { seconds } = await log.join(member, launcher);
    await log.stop();
    return seconds;
  });
}

export function compareFinal(directory: string, baseline: string): Promise<Row[]> {
  return withNetwork(join(directory, 'baseline'), { launcher: baseline }, (theirs) =>
    withNetwork(join(directory, 'ours'), {}, async (ours) => {
      for (const network of [theirs, ours]) await measureWrites(network, 3, WARM_UP_SECONDS);
      return compare('write to final, three members', 'ms', WRITE_ROUNDS, [theirs, ours], async (network) => {
        return (await measureWrites(network, 1, WRITE_SECONDS)).medianMs;
      });
    }),
  );
}

/** Measures the two alternately, and takes the median of each round's ratio, because a shared machine's speed drifts. */
async function compare<T>(
  what: string,
  unit: string,
  count: number,
  [baseline, ours]: readonly [T, T],
  timeOf: (contender: T) => Promise<number>,
): Promise<Row[]> {
  const rounds: { before: number; now: number }[] = [];
  while (rounds.length < count) rounds.push({ before: await timeOf(baseline), now: await timeOf(ours) });
  const ratios = rounds.map(({ before, now }) => now / before);
  const note = `rounds: ${ratios.map((ratio) => ratio.toFixed(2)).join(', ')}`;
  return [
    { label: `${what} (baseline)`, value: median(rounds.map(({ before }) => before)), unit },
    { label: what, value: median(rounds.map(({ now }) => now)), unit },
    { label: `${what}, ratio`, value: median(ratios), unit: 'times', limit: MAX_RATIO, note },
  ];
}
