import { expect, it, onTestFinished } from 'vitest';
import { silentLog } from '../../../../../test/support/chain-builders.js';
import type { SignedVote } from '../../../consensus/membership/vote.js';
import { openDatabase } from '../../../../node/base/storage/database.js';
import type { WriteSoon } from './write-batch.js';
import { openPastVotes, type PastVotes } from './past-votes.store.js';

const GENESIS = '0'.repeat(64);

function open(writeSoon?: WriteSoon): { store: PastVotes; keep: (kind: SignedVote['kind'], round: number) => void } {
  const database = openDatabase(':memory:', silentLog);
  onTestFinished(() => void database.close());
  const store = openPastVotes(database, GENESIS, GENESIS, writeSoon);
  const keep = (kind: SignedVote['kind'], round: number): void => {
    const vote = { member: 'acme', kind, round, source: 0, hash: GENESIS, key: '', signature: '' };
    store.keep({ round, hash: GENESIS, votes: [vote] });
  };
  return { store, keep };
}

const named = (votes: readonly SignedVote[]): string[] => votes.map(({ kind, round }) => `${kind} ${round}`);

it('returns the same certificates before and after their write', () => {
  const waiting = new Set<() => void>();
  const { store, keep } = open((work) => waiting.add(work));
  const commit = (): void => waiting.forEach((work) => work());
  keep('prepare', 1);
  commit();
  keep('prepare', 2);
  keep('commit', 2);
  const read = (): string[][] => [named(store.from(1)), named(store.from(2))];
  const expected = [
    ['prepare 1', 'prepare 2'],
    ['prepare 2', 'commit 2'],
  ];
  expect([read(), store.lastFinal()]).toEqual([expected, []]);
  commit();
  expect([read(), named(store.lastFinal())]).toEqual([expected, ['commit 2']]);
});

it('keeps the last 10,000 rounds, and drops older ones in groups', () => {
  const { store, keep } = open();
  for (const round of [99, 100, 10_099]) keep('commit', round);
  expect(named(store.from(0))).toEqual(['commit 99', 'commit 100']);
  keep('commit', 10_100);
  expect(named(store.from(0))).toEqual(['commit 100', 'commit 10099']);
});

it('returns the end block only for the given versions', () => {
  const { store } = open();
  const [block, recovery] = ['1'.repeat(64), '2'.repeat(64)];
  store.saveEnd(block);
  expect(store.finalBlocksIn([GENESIS])).toEqual([block]);
  expect(store.finalBlocksIn([recovery])).toEqual([]);
});
