import { comparePositions } from '../../src/log/consensus/history/line.js';
import { median } from '../bench/report.js';
import {
  keyOf,
  readRecord,
  type LogEntry,
  type MemorySeries,
  type Overload,
  type Recording,
  type Sent,
} from './recording.js';

/** With less than this, a run shows nothing. */
const MINIMUM = { recordsPerSender: 50, proofsPerKind: 5, memorySamples: 30 };
const MAX_GROWTH = 1.1;
/** The threshold of the alert MinichainMemoryNearLimit. */
const MAX_SHARE_OF_LIMIT = 0.85;

/** Returns one line for each broken promise. */
export function problemsOf(recording: Recording): string[] {
  const { sent, overloads, logs, memory, limitMiB, errors } = recording;
  const [log = []] = logs;
  const records = log.flatMap(({ data }) => readRecord(data) ?? []);
  const numbersOf = ({ sender }: Sent): number[] =>
    records.filter((record) => record.sender === sender).map(({ number }) => number);
  return [
    ...errors,
    ...missingWork(recording),
    ...(logs.every((other) => idsOf(other) === idsOf(log)) ? [] : ['the members have different logs']),
    ...sent.flatMap((one) => [...recordProblems(one, numbersOf(one))]),
    ...overloads.flatMap((overload) => [...overloadProblems(overload)]),
    ...historyProblems(recording, log),
    ...memory.flatMap((series) => [...memoryProblems(series, limitMiB)]),
  ];
}

/** The median of each third of the samples. */
export function thirdsOf(samples: readonly number[]): [number, number, number] {
  const size = samples.length / 3;
  const third = (at: number): number => Math.round(median(samples.slice(at * size, (at + 1) * size)));
  return [third(0), third(1), third(2)];
}

function* missingWork({ sent, overloads, proofs, memory }: Recording): Generator<string> {
  if (sent.length === 0) yield 'nobody sent records';
  if (!overloads.some(({ refusals }) => refusals.length >= 3)) yield 'no flood was refused three times';
  for (const { sender, maxCopies } of sent) {
    if (maxCopies.length < MINIMUM.recordsPerSender) yield `${sender} sent only ${maxCopies.length} records`;
  }
  for (const [kind, count] of Object.entries(proofs)) {
    if (count < MINIMUM.proofsPerKind) yield `only ${count} proofs of ${kind} were verified`;
  }
  if (!memory.some(({ isLongLived, samplesMiB }) => isLongLived && samplesMiB.length >= MINIMUM.memorySamples)) {
    yield 'no process lived long enough to judge its memory';
  }
}

function* recordProblems({ sender, maxCopies }: Sent, logged: readonly number[]): Generator<string> {
  const copies = new Map<number, number>();
  let previous = -1;
  for (const number of logged) {
    if (number >= maxCopies.length) yield `record ${number} of ${sender} was never sent`;
    // Only the first copy has a place in the order, because an abandoned attempt can arrive at any time.
    if (!copies.has(number)) {
      if (number < previous) yield `record ${number} of ${sender} comes after record ${previous}`;
      previous = number;
    }
    copies.set(number, (copies.get(number) ?? 0) + 1);
  }
  for (const [number, max] of maxCopies.entries()) {
    const count = copies.get(number) ?? 0;
    if (count === 0) yield `record ${number} of ${sender} is lost`;
    if (count > max) yield `record ${number} of ${sender} is in the log ${count} times`;
  }
}

function* overloadProblems({ sender, refusals }: Overload): Generator<string> {
  if (!refusals.every(({ retryAfter }) => Number(retryAfter) > 0))
    yield `${sender} got a 503 without a valid Retry-After`;
  const heights = refusals.map(({ finalHeight }) => finalHeight);
  // The sender obeys Retry-After, so the log has had at least that long between two refusals.
  const stuck = heights.find((height, at) => height === heights[at + 2]);
  if (stuck !== undefined) yield `finality stayed at block ${stuck} while ${sender} was refused three times`;
}

function* historyProblems({ histories }: Recording, log: readonly LogEntry[]): Generator<string> {
  const byKey = Map.groupBy(log, ({ data }) => {
    const record = readRecord(data);
    return record && keyOf(record.sender, record.number);
  });
  for (const { key, before, ids } of histories) {
    const expected = (byKey.get(key) ?? []).filter((entry) => comparePositions(entry, before) < 0);
    if (idsOf(expected) !== ids.join()) yield `the proven history of ${key} differs from the log`;
  }
}

function* memoryProblems({ node, isLongLived, samplesMiB }: MemorySeries, limitMiB: number): Generator<string> {
  const peak = Math.max(...samplesMiB);
  if (peak > limitMiB * MAX_SHARE_OF_LIMIT) yield `${node} used ${peak} of ${limitMiB} MiB`;
  // The caches fill during the first third. Medians ignore the temporary rise during a backlog.
  const [, middle, last] = thirdsOf(samplesMiB);
  if (isLongLived && last > middle * MAX_GROWTH) yield `the memory of ${node} grew from ${middle} to ${last} MiB`;
}

function idsOf(entries: readonly LogEntry[]): string {
  return entries.map(({ id }) => id).join();
}
