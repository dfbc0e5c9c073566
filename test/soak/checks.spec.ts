import { describe, expect, it } from 'vitest';
import { problemsOf } from './checks.js';
import { keyOf, recordText, type LogEntry, type Recording } from './recording.js';

type Change = Partial<Recording>;

const NUMBERS = Array.from({ length: 60 }, (_, at) => at);
const ONCE = NUMBERS.map(() => 1);

function logOf(numbers: readonly number[]): LogEntry[] {
  return numbers.map((number, height) => ({ id: `id${height}`, height, index: 1, data: recordText('app', number) }));
}

function memoryOf(sample: (at: number) => number, isLongLived = true): Pick<Recording, 'memory'> {
  return { memory: [{ node: 'node1', isLongLived, samplesMiB: NUMBERS.map(sample) }] };
}

function historyOf(...ids: readonly string[]): Pick<Recording, 'histories'> {
  return { histories: [{ key: keyOf('app', 0), before: { height: 2, index: 1 }, ids }] };
}

function overloadOf(heights: readonly number[], retryAfter: string | null = '10'): Pick<Recording, 'overloads'> {
  return { overloads: [{ sender: 'app', refusals: heights.map((finalHeight) => ({ retryAfter, finalHeight })) }] };
}

const GOOD: Recording = {
  sent: [{ sender: 'app', maxCopies: ONCE.with(9, 2) }],
  logs: [logOf(NUMBERS), logOf(NUMBERS)],
  proofs: { entries: 5 },
  limitMiB: 512,
  errors: [],
  ...overloadOf([3, 5, 8]),
  ...historyOf('id0', 'id1'),
  ...memoryOf(() => 100),
};

describe('the checks of the soak test', () => {
  it.each<[string, Change]>([
    ['a faultless run', {}],
    ['a second copy of a record that was repeated without a key', { logs: [logOf([...NUMBERS, 9])] }],
    ['caches that fill at the start', memoryOf((at) => Math.min(60 + 3 * at, 120))],
    ['one slow round in an overload', overloadOf([3, 3, 8])],
    ['a short peak of memory', memoryOf((at) => (at === 55 ? 300 : 100))],
  ])('accept %s', (_, change) => {
    expect(problemsOf({ ...GOOD, ...change })).toEqual([]);
  });

  it.each<[string, Change]>([
    ['record 7 of app is lost', { logs: [logOf(NUMBERS.toSpliced(7, 1))] }],
    ['record 59 of app is lost', { logs: [logOf(NUMBERS.slice(0, -1))] }],
    ['record 7 of app comes after record 8', { logs: [logOf(NUMBERS.toSpliced(7, 2, 8, 7))] }],
    ['record 7 of app is in the log 2 times', { logs: [logOf([...NUMBERS, 7])] }],
    ['record 9 of app is in the log 3 times', { logs: [logOf([...NUMBERS, 9, 9])] }],
    ['record 60 of app was never sent', { logs: [logOf([...NUMBERS, 60])] }],
    ['the members have different logs', { logs: [logOf(NUMBERS), logOf(NUMBERS.slice(1))] }],
    ['the proven history of soak/app/0 differs from the log', historyOf('id0')],
    ['a proof is invalid', { errors: ['a proof is invalid'] }],
    ['the memory of node1 grew from 130 to 150 MiB', memoryOf((at) => 100 + at)],
    ['node1 used 450 of 512 MiB', memoryOf(() => 450)],
    ['no process lived long enough to judge its memory', memoryOf(() => 100, false)],
    ['only 0 proofs of entries were verified', { proofs: { entries: 0 } }],
    ['idle sent only 0 records', { sent: [{ sender: 'idle', maxCopies: [] }] }],
    ['no flood was refused three times', overloadOf([3, 5])],
    ['app got a 503 without a valid Retry-After', overloadOf([3, 5, 8], null)],
    ['finality stayed at block 5 while app was refused three times', overloadOf([3, 5, 5, 5, 8])],
    ['nobody sent records', { sent: [] }],
  ])('report that %s', (problem, change) => {
    expect(problemsOf({ ...GOOD, ...change })).toEqual([problem]);
  });
});
