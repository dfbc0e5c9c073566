// The outputs of `minichain measure`. Each prints a row without knowing the later ones.
import { wrapped } from '../../../cli/kit/output/format.js';
import { csvHeading, csvLine } from '../csv.js';
import type { Estimate } from '../estimate.js';
import { EXPERIMENTS, type Experiment, type Row } from '../experiments.js';
import { fixedValues, flagOf, modelLine, variedNames, wordOf, type Plan } from './plan.js';

export interface Format {
  /** Precedes the first row. */
  heading(first: Row): string;
  line(row: Row): string;
  /** Follows the last row. */
  ending(rows: readonly Row[]): string;
}

export function csvFormat({ seed }: Plan): Format {
  return { heading: csvHeading, line: (row) => csvLine(row, seed), ending: () => '' };
}

export function jsonFormat({ name, seed }: Plan): Format {
  const { unit, modelled } = EXPERIMENTS[name];
  const line = ({ values, measured, formulas, details, earnings }: Row): string => {
    const row = { values, seed, measured, formulas, details, earnings };
    return `${JSON.stringify({ experiment: name, ...row, unit: unit === '%' ? 'fraction' : 'seconds', modelled })}\n`;
  };
  return { heading: () => '', line, ending: () => '' };
}

export function tableFormat(plan: Plan, width: number): Format {
  const { title, measures, unit }: Experiment = EXPERIMENTS[plan.name];
  const varied = variedNames(plan);
  const shown = (value: number): string => (unit === '%' ? (100 * value).toFixed(2) : value.toFixed(0));
  const range = ({ low, high }: Estimate): string => `${shown(low)} to ${shown(high)}`;
  const isOutside = ({ measured: { low, high } }: Row, value: number): boolean => value < low || value > high;
  const columnsOf = (row: Row): [heading: string, cell: string, minWidth?: number][] => [
    ...varied.map((name): [string, string, number] => [
      flagOf(name),
      wordOf(plan.name, name, row.values[name]),
      Math.max(...plan.rows.map((values) => wordOf(plan.name, name, values[name]).length)),
    ]),
    ['measured', shown(row.measured.value)],
    ['95 % interval', range(row.measured), '00.00 to 100.00'.length],
    ...Object.entries(row.formulas).map(([name, value]): [string, string] => [
      `${name} `,
      `${shown(value)}${isOutside(row, value) ? '*' : ' '}`,
    ]),
    ...Object.entries(row.details).map(([name, value]): [string, string] => [
      name,
      value.toFixed(name === 'gamma' ? 2 : 0),
    ]),
  ];
  const lineOf = (row: Row, isHeading: boolean): string => {
    const cells = columnsOf(row).map(([heading, cell, minWidth = 0]) =>
      (isHeading ? heading : cell).padStart(Math.max(heading.length, minWidth)),
    );
    return `${cells.join('  ').trimEnd()}\n`;
  };
  const earningsOf = ({ values, earnings }: Row): string => {
    const [first, ...others] = earnings?.miners ?? [];
    if (first === undefined || (values['share'] === 0 && values['slow'] === 0)) return '';
    const lines = [
      `${first.name} has ${shown(first.share)} % of the hash rate, and earns ${shown(first.earned.value)} % (${range(first.earned)}).`,
      `Each other miner has ${shown(others[0]!.share)} %. They earn ${others.map(({ earned }) => shown(earned.value)).join(', ')} %.`,
    ];
    if (values['share'] !== 0) lines.push('The formula assumes small miners, so it is too high with a big one.');
    return lines.map((line) => wrapped(line, width - 4).replaceAll(/^(?=.)/gm, '    ')).join('');
  };
  return {
    heading(first) {
      const lines = [
        title,
        `Measured: ${measures}, in ${unit === '%' ? 'percent' : 'seconds'}. ${fixedValues(plan)}.`,
        modelLine(plan),
      ];
      return `${lines.map((line) => wrapped(line, width)).join('')}\n${lineOf(first, true)}`;
    },
    line: (row) => lineOf(row, false) + earningsOf(row),
    ending(rows) {
      if (!rows.some((row) => Object.values(row.formulas).some((value) => isOutside(row, value)))) return '';
      return `\n${wrapped('* is outside the interval. A correct formula is outside in one row of 20.', width)}`;
    },
  };
}
