// @alone: members under faults and load use both cores.
import { describe, expect, it, onTestFinished } from 'vitest';
import { IS_LONG, scaled } from '../support/scale.js';
import { chooseSeed } from '../support/seed.js';
import { temporaryDirectory } from '../support/temp-dir.js';
import { findViolations } from './checks.js';
import { Cluster } from './cluster.js';
import { smallDisks } from './disks.js';
import { DISK_FAULTS, PORTABLE_FAULTS } from './faults.js';
import { MEMBER_CHANGES } from './member-changes.js';
import { missingWorkOfRun } from './missing-work.js';
import type { Fault } from './nemesis.js';
import { recordRun } from './record-run.js';

const NAMES = ['acme', 'bolt', 'corp', 'dora'];
const SIZES = scaled([3], [3, 4]);
const ROUNDS = scaled(1, 5);
/** Each of these resembles a fault that every run injects. */
const LONG_ONLY = new Set(['pause', 'full-data-directory', 'full-member-folder']);
/** The long form ends by fetching and verifying the proofs of some 15,000 entries. */
const TIMEOUT_MS = scaled(15, 45) * 60_000;

describe('finality in a cluster of real processes', { timeout: TIMEOUT_MS }, () => {
  it.skipIf(smallDisks.isMissing).each(SIZES)(
    `is correct for %i members through changes of members, kills, partitions, overload and full disks${smallDisks.note}`,
    (size) => expectCorrectRecording(size, [...PORTABLE_FAULTS, ...DISK_FAULTS]),
  );

  // Replaces the test above on machines that have to skip it.
  it.each(smallDisks.isMissing ? SIZES : [])(
    'is correct for %i members through changes of members, kills, partitions and overload',
    (size) => expectCorrectRecording(size, PORTABLE_FAULTS),
  );
});

async function expectCorrectRecording(size: number, available: readonly Fault[]): Promise<void> {
  const faults = available.filter(({ kind }) => IS_LONG || !LONG_ONLY.has(kind));
  const seed = chooseSeed();
  const cluster = new Cluster(temporaryDirectory());
  onTestFinished(() => cluster.close());
  await cluster.found(NAMES.slice(0, size));

  const recording = await recordRun(cluster, { seed, faults, changes: MEMBER_CHANGES, rounds: ROUNDS });

  const schedule = recording.faults.map(({ kind, effect }) => `${kind}: ${effect}`).join('\n');
  expect(findViolations(recording), `violations after these faults:\n${schedule}\n`).toEqual({});
  for (const { kind } of [...faults, ...MEMBER_CHANGES]) {
    const occurrences = recording.faults.filter((fault) => fault.kind === kind);
    expect(occurrences, kind).toHaveLength(ROUNDS);
  }
  const names = cluster.members.map(({ name }) => name);
  expect(missingWorkOfRun(names, recording), 'missing from the recording').toEqual([]);
}
