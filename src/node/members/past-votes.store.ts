import type { Certificate } from '../../consensus/finality.js';
import type { SignedVote } from '../../consensus/vote.js';
import type { Database } from '../storage/database.js';
import { createTransact } from '../storage/transact.js';

/** About 15 MB with three members. */
const KEPT_ROUNDS = 10_000;

/** Certificates of earlier rounds. When a liar has split the network, one side is rounds ahead, and the evidence lies here. */
export interface PastVotes {
  keep(certificate: Certificate<SignedVote>): void;
  /** Of the first two certificates from this round on. */
  from(round: number): SignedVote[];
  /** The commits of the last final block. */
  lastFinal(): SignedVote[];
}

export function openPastVotes(database: Database): PastVotes {
  // Not part of the schema: older programs pass it over. The id is twice the round, and one more for commits.
  database.exec('CREATE TABLE IF NOT EXISTS past_votes (id INTEGER PRIMARY KEY, votes TEXT NOT NULL) STRICT');
  const add = database.prepare('REPLACE INTO past_votes VALUES (?, ?)');
  const drop = database.prepare('DELETE FROM past_votes WHERE id < ?');
  const read = database.prepare<[number], string>('SELECT votes FROM past_votes WHERE id >= ? ORDER BY id LIMIT 2');
  const last = database.prepare<[], string>('SELECT votes FROM past_votes WHERE id % 2 = 1 ORDER BY id DESC LIMIT 1');
  const transact = createTransact(database);
  const seen = new WeakSet<object>();
  return {
    keep(certificate) {
      const { round, votes } = certificate;
      if (seen.has(certificate) || round === 0) return;
      // Tried once: a database that cannot be written must not stop the votes.
      seen.add(certificate);
      transact(() => {
        add.run(2 * round + Number(votes[0]!.kind === 'commit'), JSON.stringify(votes));
        drop.run(2 * (round - KEPT_ROUNDS));
      }, 'soon');
    },
    lastFinal: () => JSON.parse(last.pluck().get() ?? '[]') as SignedVote[],
    from: (round) =>
      read
        .pluck()
        .all(2 * round)
        .flatMap((text) => JSON.parse(text) as SignedVote[]),
  };
}
