import { CliError, EXIT } from '../../../cli/kit/exit.js';
import { checkOut, writeOut } from '../../../cli/kit/files/out-file.js';
import { plural, printable } from '../../../cli/kit/output/format.js';
import { ProgressLine, QUIET_MS } from '../../../cli/kit/output/progress-line.js';
import { widthOf, type Terminal } from '../../../cli/kit/output/terminal.js';
import { EXPERIMENTS, type Row } from '../experiments.js';
import { chartOf } from './chart.js';
import { csvFormat, jsonFormat, tableFormat } from './formats.js';
import { checkTwoBranches, labelOf, modelLine, type Plan } from './plan.js';
import { measureRows, type Listener } from './threads.js';

export interface MeasureOptions {
  readonly threads: number;
  readonly csv?: boolean;
  readonly json?: boolean;
  readonly chart?: string;
  readonly links?: boolean;
  readonly strategy?: string;
  /** The CPU time of the strategy, in each row. */
  readonly seconds: number;
}

/**
 * Prints the rows in the table's order, each as early as that allows. If the run stops or fails, it still prints and
 * draws those that have finished.
 * @throws CliError
 */
export async function measure(
  plan: Plan,
  options: MeasureOptions,
  terminal: Terminal,
  signal: AbortSignal,
): Promise<void> {
  const { name, seed } = plan;
  const { chart, strategy } = options;
  const { stdout, stderr } = terminal;
  if (strategy !== undefined) checkTwoBranches(plan);
  if (chart !== undefined) checkOut(chart);
  const format = options.csv ? csvFormat(plan) : options.json ? jsonFormat(plan) : tableFormat(plan, widthOf(stdout));
  if (options.csv) stderr.write(`${modelLine(plan)}\n`);

  const finished = new Map<number, Row>();
  const printed: Row[] = [];
  const print = (row: Row): void => {
    stdout.write((printed.length === 0 ? format.heading(row) : '') + format.line(row));
    printed.push(row);
  };
  const progress = new ProgressLine(terminal, stderr.isTTY ? QUIET_MS : Infinity);
  const parts = plan.rows.map(() => 0);
  const listener: Listener = {
    onProgress(index, done) {
      parts[index] = done / plan.rows[index]![EXPERIMENTS[name].size]!;
      const percent = Math.floor((100 * parts.reduce((sum, part) => sum + part)) / parts.length);
      progress.show(`${percent} %, ${finished.size} of ${plural(parts.length, 'row')} done. Ctrl-C keeps those.`);
    },
    async onRow(index, row) {
      parts[index] = 1;
      finished.set(index, row);
      await progress.clear();
      for (let next = finished.get(printed.length); next !== undefined; next = finished.get(printed.length))
        print(next);
    },
    async withStrategy(odds, use, ended) {
      const { withMiner } = await import('../../assignments/selfish-miner.js');
      const attempt = { command: strategy ?? '', commandOption: '--strategy', folder: '.', showsStderr: true };
      return withMiner({ ...attempt, ...odds, seconds: options.seconds, terminal, signal: ended }, use);
    },
    failureOf(index, error) {
      const what = error instanceof CliError ? 'the strategy' : 'the experiment';
      const where = labelOf(plan, plan.rows[index]!);
      return new CliError(`${what} failed in ${where}: ${printable(error.message)}`, EXIT.failed, { cause: error });
    },
  };
  // Each running strategy listens for the end of this process.
  process.setMaxListeners(process.getMaxListeners() + options.threads);

  const common = { name, seed, usesLinks: options.links === true, hasStrategy: strategy !== undefined };
  const tasks = plan.rows.map((values) => ({ ...common, values }));
  try {
    await progress.during(measureRows(tasks, options.threads, listener, signal));
  } finally {
    for (const row of plan.rows.flatMap((_, i) => finished.get(i) ?? []).slice(printed.length)) print(row);
    stdout.write(format.ending(printed));
    if (chart !== undefined && printed.length > 0) writeOut(chart, chartOf(plan, printed));
  }
  if (printed.length < tasks.length) {
    throw new CliError(`stopped after ${printed.length} of ${plural(tasks.length, 'row')}`, EXIT.failed);
  }
}
