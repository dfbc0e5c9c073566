import { describe, expect, it, onTestFinished } from 'vitest';
import { scaled } from '../support/scale.js';
import { drawSeed } from '../support/seeded-random.js';
import { temporaryDirectory } from '../support/temp-dir.js';
import { findViolations } from './checks.js';
import { Cluster } from './cluster.js';
import { smallDisks } from './disks.js';
import { DISK_FAULTS, PORTABLE_FAULTS } from './faults.js';
import type { History } from './history.js';
import type { Fault } from './nemesis.js';
import { runHistory } from './run-history.js';

const NAMES = ['acme', 'bolt', 'corp', 'dora'];
const SIZES = scaled([3], [3, 4]);
const ROUNDS = scaled(1, 5);

describe('the history of a cluster of real processes', () => {
  it.skipIf(smallDisks.isMissing).each(SIZES)(
    `is correct for %i members through kills, pauses, partitions and full disks${smallDisks.note}`,
    (size) => expectCorrectHistory(size, [...PORTABLE_FAULTS, ...DISK_FAULTS]),
  );

  // Replaces the test above on machines that have to skip it.
  it.each(smallDisks.isMissing ? SIZES : [])('is correct for %i members through kills, pauses and partitions', (size) =>
    expectCorrectHistory(size, PORTABLE_FAULTS),
  );
});

async function expectCorrectHistory(size: number, faults: readonly Fault[]): Promise<void> {
  const seed = drawSeed();
  const cluster = new Cluster(temporaryDirectory());
  onTestFinished(() => cluster.close());
  await cluster.found(NAMES.slice(0, size));

  const history = await runHistory(cluster, { seed, faults, rounds: ROUNDS });

  const schedule = history.faults.map(({ kind, effect }) => `${kind}: ${effect}`).join('\n');
  expect(findViolations(history), `violations after these faults:\n${schedule}\n`).toEqual({});
  for (const { kind } of faults) {
    const occurrences = history.faults.filter((fault) => fault.kind === kind);
    expect(occurrences, kind).toHaveLength(ROUNDS);
  }
  for (const { name } of cluster.members) expectWorkOf(name, history);
}

/** An empty record would pass most checks. */
function expectWorkOf(name: string, history: History): void {
  const countOf = (items: readonly { node: string }[]): number => items.filter(({ node }) => node === name).length;
  expect(countOf(history.acknowledged), `entries that ${name} acknowledged`).toBeGreaterThan(5);
  expect(countOf(history.checkpoints), `checkpoints of ${name}`).toBeGreaterThan(1);
  expect(countOf(history.proofs), `proofs of ${name}`).toBeGreaterThan(5);
  const sources = new Set(history.finals.filter(({ node }) => node === name).map(({ source }) => source));
  expect(sources, `sources of the final blocks of ${name}`).toEqual(new Set(['status', 'event', 'block', 'entry']));
}
