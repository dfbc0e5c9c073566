import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import { LAUNCHER } from '../support/launcher.js';
import { temporaryDirectory } from '../support/temp-dir.js';

const ROWS = 'measure double-spend --share 0.4,0.1 --confirmations 1 --trials 40'.split(' ');

async function measure(...options: string[]): Promise<string> {
  return (await promisify(execFile)(process.execPath, [LAUNCHER, ...ROWS, ...options])).stdout;
}

it('measure gives the same rows on one thread and on two, as a table, a chart and JSON', async () => {
  const chart = join(temporaryDirectory(), 'chart.svg');
  const rows = (await measure('--json', '--threads', '1'))
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line));
  expect(rows.map(({ values }) => values.share)).toEqual([0.4, 0.1]);
  const table = await measure('--threads', '2', '--chart', chart);
  expect(table).toContain('The nodes are real. Modelled: the clock');
  const shown = [...table.matchAll(/^ +0\.\d +([\d.]+) +([\d.]+) to ([\d.]+) /gm)].map((match) => match.slice(1));
  expect(shown).toEqual(
    rows.map(({ measured }) => Object.values<number>(measured).map((one) => (100 * one).toFixed(2))),
  );
  expect(readFileSync(chart, 'utf8').match(/<circle /g)).toHaveLength(2);
});
