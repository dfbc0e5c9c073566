import { readFileSync } from 'node:fs';
import { ignoringErrors } from '../../../src/common/ignoring-errors.js';
import { median, type Row } from '../report.js';

const MS_PER_TICK = 10;

type Action = () => Promise<unknown>;

interface Comparison {
  readonly label: string;
  readonly subject: Action;
  readonly baselineName: string;
  readonly baseline: Action;
  readonly rounds?: number;
  /** Runs per round. CPU time is counted in ticks, which are too coarse for a single short run. */
  readonly repeats?: number;
}

interface Sample {
  readonly wallMs: number;
  readonly cpuMs: number;
}

/** Lets the two sides take turns, and returns the medians of the subject's times and of the rounds' ratios. */
export async function compare(comparison: Comparison): Promise<[wall: Row, cpu: Row]> {
  const { label, baselineName, rounds = 3, repeats = 1 } = comparison;
  const samples = { subject: [] as Sample[], baseline: [] as Sample[] };
  for (let round = 0; round < rounds; round++) {
    for (const side of round % 2 === 0 ? (['baseline', 'subject'] as const) : (['subject', 'baseline'] as const)) {
      samples[side].push(await timesPerRun(comparison[side], repeats));
    }
  }
  const summary = (key: keyof Sample): Omit<Row, 'label'> => ({
    value: median(samples.subject.map((sample) => sample[key])),
    unit: 'ms',
    ratio: median(samples.subject.map((sample, round) => sample[key] / samples.baseline[round]![key])),
    note: `${baselineName}: ${Math.round(median(samples.baseline.map((sample) => sample[key])))} ms`,
  });
  const [wall, cpu] = [summary('wallMs'), summary('cpuMs')];
  console.error(`${label}: ${Math.round(wall.value)} ms (${wall.note})`);
  return [
    { label, ...wall },
    { label: `${label}, CPU time`, ...cpu },
  ];
}

/** Formats a size for a label. */
export function count(size: number): string {
  return size.toLocaleString('en');
}

/** Returns the mean times of one run. The CPU time is that of all child processes. */
export async function timesPerRun(action: Action, repeats: number): Promise<Sample> {
  const [beforeMs, startMs] = [cpuMsBelow(process.pid), performance.now()];
  for (let run = 0; run < repeats; run++) await action();
  return { wallMs: (performance.now() - startMs) / repeats, cpuMs: (cpuMsBelow(process.pid) - beforeMs) / repeats };
}

/** The CPU time of all descendants of a process, running or ended. */
function cpuMsBelow(pid: number): number {
  const children = readProc(pid, `task/${pid}/children`).split(' ').filter(Boolean).map(Number);
  return children.reduce((sum, child) => sum + timesOf(child).ownMs + cpuMsBelow(child), timesOf(pid).endedChildrenMs);
}

function timesOf(pid: number): { readonly ownMs: number; readonly endedChildrenMs: number } {
  const stat = readProc(pid, 'stat');
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  const [user = 0, system = 0, childrenUser = 0, childrenSystem = 0] = fields.slice(11, 15).map(Number);
  return { ownMs: (user + system) * MS_PER_TICK, endedChildrenMs: (childrenUser + childrenSystem) * MS_PER_TICK };
}

/** Returns an empty text if the process has just ended. */
function readProc(pid: number, file: string): string {
  return ignoringErrors(() => readFileSync(`/proc/${pid}/${file}`, 'utf8')) ?? '';
}
