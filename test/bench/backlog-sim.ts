import { BACKLOGS, playBacklog } from '../sim/backlog.js';
import { chooseSeed } from '../support/seeded-random.js';
import type { Report, Row } from './report.js';

/** Measures the longest stall of simulated members under load, relative to the same load without any costs. */
export async function run(): Promise<Report> {
  const seed = chooseSeed();
  const rows: Row[] = [];
  for (const [label, backlog] of Object.entries(BACKLOGS)) {
    const free = await playBacklog({ ...backlog, costs: {}, bytesPerSecond: Infinity }, seed);
    const { longestStallMs, finalPerSecond, failedRounds, left } = await playBacklog(backlog, seed);
    const note = `${Math.round(finalPerSecond)} entries final per second, ${failedRounds} failed rounds, ${left} left`;
    rows.push({ label, value: longestStallMs / 1000, unit: 's', ratio: longestStallMs / free.longestStallMs, note });
  }
  return { name: `longest wait for a final block, in virtual time (seed ${seed})`, rows };
}
