import type { Report, Row } from './report.js';

/** Contents of the file that `npm run bench -- --json FILE` writes. */
export interface Results {
  readonly kind: 'minichain-bench';
  /** Time of the run in ISO 8601 format. */
  readonly date: string;
  readonly machine: {
    readonly cores: number;
    readonly processor: string;
    readonly memoryMiB: number;
    readonly node: string;
  };
  /** `id` is the name used on the command line. `name` describes the measurement and may name the programs used. */
  readonly benchmarks: readonly (Report & { readonly id: string })[];
}

const WORSE_BY = 0.1;
const HEADINGS = ['', 'old', 'new', 'change', 'old ratio', 'new ratio', 'change', ''];

/** @throws Error with the reason if `text` is not a file written by `--json`. */
export function readResults(text: string): Results {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    throw new Error('it is not JSON');
  }
  const { kind, benchmarks } = (value ?? {}) as Partial<Results>;
  if (kind !== 'minichain-bench' || !Array.isArray(benchmarks)) {
    throw new Error('it was not written by `npm run bench -- --json FILE`');
  }
  return value as Results;
}

/** Formats two results side by side, and marks the rows that got worse by more than 10 %. Rows are matched by label. */
export function compareResults(before: Results, after: Results): string[] {
  const lines = [`old: ${describe(before)}`, `new: ${describe(after)}`];
  for (const id of new Set([...before.benchmarks, ...after.benchmarks].map((benchmark) => benchmark.id))) {
    const [old, now] = [before, after].map(({ benchmarks }) => benchmarks.find((benchmark) => benchmark.id === id));
    lines.push('');
    if (old === undefined || now === undefined)
      lines.push(`${id}: only in the ${old === undefined ? 'new' : 'old'} results`);
    else lines.push(id, ...alignColumns([HEADINGS, ...compareRows(old.rows, now.rows)]));
  }
  return lines;
}

function describe({ date, machine: { cores, processor, memoryMiB, node } }: Results): string {
  return `${date}, ${cores} cores (${processor}), ${memoryMiB} MiB, Node ${node}`;
}

function compareRows(before: readonly Row[], after: readonly Row[]): string[][] {
  const labels = new Set([...before, ...after].map(({ label }) => label));
  return [...labels].map((label) => {
    const [old, now] = [before, after].map((rows) => rows.find((row) => row.label === label));
    const value = changeOf(old?.value, now?.value);
    const ratio = changeOf(old?.ratio, now?.ratio);
    // Prefer the ratio, which depends less on the machine. A baseline row measures only the machine and is never
    // marked.
    const relevantChange = ratio ?? (label.includes('(baseline)') ? undefined : value);
    const isWorse = relevantChange !== undefined && worsening(relevantChange, (now ?? old)!.unit) > WORSE_BY;
    return [
      `  ${label}`,
      ...[old, now].map((row) => (row === undefined ? '-' : `${digits(row.value)} ${row.unit}`)),
      percent(value),
      ...[old, now].map((row) => (row?.ratio === undefined ? '' : digits(row.ratio))),
      percent(ratio),
      isWorse ? 'WORSE' : '',
    ];
  });
}

/** Returns the change as a fraction of the old value, or undefined if there is nothing to compare. */
function changeOf(old: number | undefined, now: number | undefined): number | undefined {
  return old === undefined || now === undefined || old === 0 ? undefined : now / old - 1;
}

/** Returns `change` with its sign set so that positive means worse: a lower rate, or a larger time or size. */
function worsening(change: number, unit: string): number {
  const isRate = /^\S*[^B]\/s$|per CPU second$/.test(unit);
  return isRate ? -change : change;
}

function percent(change: number | undefined): string {
  return change === undefined ? '' : `${change < 0 ? '' : '+'}${(change * 100).toFixed(1)} %`;
}

function digits(value: number): string {
  return value >= 100 ? Math.round(value).toLocaleString('en') : Number(value.toPrecision(3)).toString();
}

function alignColumns(rows: readonly (readonly string[])[]): string[] {
  const widths = rows[0]!.map((_, column) => Math.max(...rows.map((row) => row[column]!.length)));
  return rows.map((row) =>
    row
      .map((cell, column) => (column === 0 ? cell.padEnd(widths[0]!) : cell.padStart(widths[column]!)))
      .join('  ')
      .trimEnd(),
  );
}
