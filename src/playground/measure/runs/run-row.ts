import { sha256 } from '../../../consensus/hash.js';
import {
  EXPERIMENTS,
  type Experiment,
  type ExperimentName,
  type Result,
  type Row,
  type Values,
} from '../experiments.js';
import { doubleSpend } from './double-spend.js';
import { retarget } from './retarget.js';
import type { Run, RunOptions } from './run.js';
import { selfish } from './selfish.js';
import { stale } from './stale.js';

/** The real time between two provisional rows. */
const REPORT_MS = 250;

const RUNS: Readonly<Record<ExperimentName, (values: Values, run: Run) => Promise<Result>>> = {
  'double-spend': doubleSpend,
  selfish,
  stale,
  retarget,
};

/**
 * Measures one row. Its seed follows from its values, so the row is the same in any table, and rows share no luck.
 * @param onProgress gets the trials so far. Its provisional row reads every block, so that is computed only on request.
 * @throws Error if a node or the strategy fails.
 */
export async function runRow(
  name: ExperimentName,
  values: Values,
  options: RunOptions,
  onProgress?: (done: number, row: () => Row) => void,
): Promise<Row> {
  const experiment: Experiment = EXPERIMENTS[name];
  const rules = Object.keys(experiment.parameters).flatMap((key) => (key === experiment.size ? [] : values[key]));
  const seed = sha256(Buffer.from(JSON.stringify([options.seed, ...rules]))).readUInt32LE();
  const rowOf = (done: number, result: Result): Row => ({
    values,
    ...result,
    formulas: experiment.formulas(values, result.details),
    done,
  });
  const size = values[experiment.size]!;
  let reportedMs = performance.now();
  const report: Run['report'] = (done, result) => {
    if (onProgress === undefined || done === size || performance.now() - reportedMs < REPORT_MS) return;
    onProgress(done, () => rowOf(done, result()));
    reportedMs = performance.now();
  };
  return rowOf(size, await RUNS[name](values, { ...options, seed, report }));
}
