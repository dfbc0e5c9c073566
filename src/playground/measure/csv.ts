import { csvCell } from '../../common/text/csv.js';
import type { Estimate } from './estimate.js';
import type { Row } from './experiments.js';

/** Returns the line that names the columns. All rows of an experiment have the same. */
export function csvHeading(row: Row): string {
  return `${Object.keys(cellsOf(row, 0)).map(csvCell).join()}\n`;
}

export function csvLine(row: Row, seed: number): string {
  return `${Object.values(cellsOf(row, seed)).join()}\n`;
}

function cellsOf({ values, measured, formulas, details, earnings }: Row, seed: number): Record<string, number> {
  const first = earnings?.miners[0];
  return {
    ...values,
    seed,
    ...named('measured', measured),
    ...formulas,
    ...details,
    ...(first && named(`${first.name} earned`, first.earned)),
  };
}

function named(name: string, { value, low, high }: Estimate): Record<string, number> {
  return { [name]: value, [`${name} low`]: low, [`${name} high`]: high };
}
