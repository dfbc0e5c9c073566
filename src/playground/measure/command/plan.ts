// What a call of `minichain measure` will run. Everything is checked here, before any work.
import { CliError, EXIT } from '../../../cli/kit/exit.js';
import { count } from '../../../common/text/words.js';
import { combinations, EXPERIMENTS, type Experiment, type ExperimentName, type Values } from '../experiments.js';

const MAX_ROWS = 1_000;
/** With a longer delay, more than about one honest block in 50 meets an honest rival. */
const MAX_DELAY_PER_INTERVAL = 0.01;

export interface Plan {
  readonly name: ExperimentName;
  readonly rows: readonly Values[];
  readonly seed: number;
}

/** @throws CliError if the table or one of its rows is too large, or a row too small. */
export function planOf(name: ExperimentName, given: Readonly<Record<string, readonly number[]>>, seed: number): Plan {
  const { parameters, size, minSize, storedBlocks, maxStoredBlocks }: Experiment = EXPERIMENTS[name];
  const rowCount = Object.entries(parameters).reduce(
    (product, [key, { values }]) => product * (given[key] ?? values).length,
    1,
  );
  if (rowCount > MAX_ROWS) {
    refuse(`these lists make ${count(rowCount)} rows, and the limit is ${count(MAX_ROWS)}: give fewer values`);
  }
  const plan = { name, rows: combinations(name, given), seed };
  for (const values of plan.rows) {
    const least = minSize?.(values) ?? 0;
    if (values[size]! < least) refuse(`${labelOf(plan, values)} needs --${size} ${least} or more for a true interval`);
    const blocks = storedBlocks(values);
    if (blocks <= maxStoredBlocks) continue;
    const fitting = Math.floor((values[size]! * maxStoredBlocks) / blocks);
    refuse(
      `${labelOf(plan, values)} would store about ${count(Math.round(blocks))} blocks, and the limit is ${count(maxStoredBlocks)}: give --${size} ${fitting} or fewer`,
    );
  }
  return plan;
}

/** @throws CliError if a row has more branches than the protocol of a strategy can describe. */
export function checkTwoBranches(plan: Plan): void {
  for (const values of plan.rows) {
    const { honest = 1, delay = 0, eveDelay = 0, interval = 0 } = values;
    // With slow links, Eve's published blocks meet rivals too.
    const longestMs = Math.max(honest > 1 ? delay : 0, eveDelay);
    if (longestMs <= MAX_DELAY_PER_INTERVAL * 1_000 * interval) continue;
    const needed = Math.ceil(longestMs / MAX_DELAY_PER_INTERVAL / 1_000);
    refuse(
      `in ${labelOf(plan, values)} the nodes would often fork by chance, and a strategy knows only two branches: give shorter delays, or --interval ${needed} or more`,
    );
  }
}

/** Returns a parameter's name as the command line has it, such as `eve-delay`. */
export function flagOf(name: string): string {
  return name.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
}

/** Returns a value as the command line has it. */
export function wordOf(name: ExperimentName, parameter: string, value: number | undefined): string {
  const { parameters }: Experiment = EXPERIMENTS[name];
  return (value === 0 ? parameters[parameter]?.zeroMeans : undefined) ?? String(value);
}

/** Returns a text such as "eve-delay 30". */
export function settingOf({ name }: Plan, parameter: string, value: number | undefined): string {
  return `${flagOf(parameter)} ${wordOf(name, parameter, value)}`;
}

export function variedNames({ rows }: Plan): string[] {
  return Object.keys(rows[0]!).filter((name) => rows.some((values) => values[name] !== rows[0]![name]));
}

/** Names a row in a message. */
export function labelOf(plan: Plan, values: Values): string {
  const varied = variedNames(plan).map((name) => settingOf(plan, name, values[name]));
  return varied.length === 0 ? 'this row' : `the row with ${varied.join(' and ')}`;
}

/** Lists what all rows have in common. */
export function fixedValues(plan: Plan): string {
  const varied = variedNames(plan);
  const fixed = Object.entries({ ...plan.rows[0], seed: plan.seed }).filter(([name]) => !varied.includes(name));
  return `With ${fixed.map(([name, value]) => settingOf(plan, name, value)).join(', ')}`;
}

export function modelLine({ name }: Plan): string {
  return `The nodes are real. Modelled: ${EXPERIMENTS[name].modelled}.`;
}

function refuse(why: string): never {
  throw new CliError(why, EXIT.usage);
}
