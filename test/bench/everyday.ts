import { chooseSeed } from '../support/seed.js';
import { checkData, findByPrefix, mine, status } from './everyday/commands.js';
import { compose } from './everyday/compose.js';
import { markAll, ownNode } from './everyday/own-node.js';
import { page } from './everyday/page.js';
import { Workspace } from './everyday/workspace.js';
import { unlessInterrupted } from './interruption.js';
import type { Report, Row } from './report.js';

type Case = (workspace: Workspace) => Promise<Row[]>;

const CASES = new Map<string, Case>([
  ['status', status],
  ['mine', mine],
  ['tx', findByPrefix],
  ['check-data', checkData],
  ['page', page],
  ['own-node', ownNode],
  ['mark-all', markAll],
  ['compose', compose],
]);

/** Measures what a learner or a teacher waits for. test/bench/README.md describes the settings. */
export async function run(): Promise<Report> {
  const cases = process.env['BENCH_CASES']?.split(',').map(readCase) ?? [...CASES.values()];
  const seed = chooseSeed();
  if (!Number.isSafeInteger(seed) || seed < 1) throw new Error('TEST_SEED must be a whole number from 1');
  console.error(`TEST_SEED=${seed}`);
  const rows: Row[] = [];
  for (const measure of cases) {
    const workspace = new Workspace(seed);
    try {
      rows.push(...(await unlessInterrupted(() => measure(workspace))));
    } finally {
      await workspace.close();
    }
  }
  return { name: `everyday commands, TEST_SEED=${seed}; a lower ratio is better`, rows };
}

function readCase(name: string): Case {
  const found = CASES.get(name);
  if (found !== undefined) return found;
  throw new Error(`BENCH_CASES has no case "${name}"; choose from ${[...CASES.keys()].join(', ')}`);
}
