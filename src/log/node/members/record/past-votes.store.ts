import type { Hash } from '../../../../consensus/codec.js';
import type { Certificate } from '../../../consensus/membership/finality.js';
import type { SignedVote } from '../../../consensus/membership/vote.js';
import type { Database } from '../../../../node/base/storage/database.js';
import { openStoredText } from '../../../../node/base/storage/stored-text.js';
import { unbatched, type WriteSoon } from './write-batch.js';

/** Number of rounds whose certificates are kept, which takes about 15 MB with three members. */
const KEPT_ROUNDS = 10_000;
/** Old certificates are deleted in groups of this many rounds, so that most commits write only the table's last page. */
const DROPPED_ROUNDS = 100;

/** The stored format: each round has two consecutive ids, the first for its prepares and the second for its commits. */
const IDS_PER_ROUND = 2;
const ID_OFFSETS: Readonly<Record<SignedVote['kind'], number>> = { prepare: 0, commit: 1 };

/**
 * Stores the certificates of earlier rounds, as evidence of equivocation. If a member has split the network by
 * equivocating, one side may since have advanced several rounds, so the conflicting vote is only in an earlier
 * certificate.
 */
export interface PastVotes {
  keep(certificate: Certificate<SignedVote>): void;
  /** Returns the votes of the first two certificates at or after this round, written or not. */
  from(round: number): SignedVote[];
  /** The last commits that were written. */
  lastFinal(): SignedVote[];
  /**
   * Stores the final block with which the node leaves this version. The certificates may not show that block, because
   * their write may be delayed or fail, and the first block of a version is final without commits.
   */
  saveEnd(final: Hash): void;
  /** The blocks of the last commits and of the last `saveEnd`, each only if it belongs to one of these versions. */
  finalBlocksIn(versionIds: readonly string[]): Hash[];
}

/**
 * Opens the store for one list version. Round numbers restart with each version, so the table contains the certificates
 * of only one version.
 */
export function openPastVotes(
  database: Database,
  versionId: string,
  genesis: Hash,
  writeSoon: WriteSoon = unbatched(database),
): PastVotes {
  const statements = prepareStatements(database);
  const end = openStoredText(database, 'member_version_end');
  const seen = new WeakSet<Certificate<SignedVote>>();
  const isOfThisVersion = (): boolean => (statements.version.get() ?? genesis) === versionId;
  /** The certificates of one batch, oldest first. While commits fail, so do saves, and the voting pauses. */
  const unwritten: Certificate<SignedVote>[] = [];
  const writeUnwritten = (): void => {
    // Each certificate gets one attempt, so that a corrupt table cannot block the other writes of the batch.
    const certificates = unwritten.splice(0);
    const lastRound = certificates.at(-1)?.round;
    if (lastRound === undefined) return;
    if (!isOfThisVersion()) {
      statements.dropAll.run();
      statements.saveVersion.run(versionId);
    }
    for (const { round, votes } of certificates) {
      statements.save.run(certificateId(round, votes[0]!.kind), JSON.stringify(votes));
    }
    statements.dropBefore.run(firstIdOf(lastRound - (lastRound % DROPPED_ROUNDS) - KEPT_ROUNDS));
  };
  return {
    keep(certificate) {
      if (seen.has(certificate) || certificate.round === 0 || certificate.votes.length === 0) return;
      seen.add(certificate);
      unwritten.push(certificate);
      writeSoon(writeUnwritten);
    },
    lastFinal() {
      const json = isOfThisVersion() ? statements.lastCommits.get() : undefined;
      return json === undefined ? [] : parseVotes(json);
    },
    saveEnd: (final) => end.save(`${versionId} ${final}`, 'now'),
    finalBlocksIn(versionIds) {
      const json = versionIds.includes(statements.version.get() ?? genesis) ? statements.lastCommits.get() : undefined;
      const committed = json === undefined ? undefined : parseVotes(json)[0]?.hash;
      const [endedId = '', hash] = end.load()?.split(' ') ?? [];
      const ended = versionIds.includes(endedId) ? hash : undefined;
      return [committed, ended].filter((block) => block !== undefined);
    },
    from(round) {
      const stored = isOfThisVersion() ? statements.firstTwoFrom.all(firstIdOf(round)).map(parseVotes) : [];
      const latest = unwritten.flatMap((certificate) => (certificate.round >= round ? [certificate.votes] : []));
      return [...stored, ...latest].slice(0, 2).flat();
    },
  };
}

function firstIdOf(round: number): number {
  return round * IDS_PER_ROUND;
}

function certificateId(round: number, kind: SignedVote['kind']): number {
  return firstIdOf(round) + ID_OFFSETS[kind];
}

/** The SQL condition that selects the certificates of one kind. */
function whereKindIs(kind: SignedVote['kind']): string {
  return `id % ${IDS_PER_ROUND} = ${ID_OFFSETS[kind]}`;
}

function parseVotes(json: string): SignedVote[] {
  return JSON.parse(json) as SignedVote[];
}

function prepareStatements(database: Database) {
  return {
    save: database.prepare<[id: number, votes: string]>('REPLACE INTO past_votes (id, votes) VALUES (?, ?)'),
    version: database.prepare<[], string>("SELECT value FROM meta WHERE key = 'member_votes_of'").pluck(),
    saveVersion: database.prepare<[id: string]>("REPLACE INTO meta (key, value) VALUES ('member_votes_of', ?)"),
    dropAll: database.prepare('DELETE FROM past_votes'),
    dropBefore: database.prepare<[id: number]>('DELETE FROM past_votes WHERE id < ?'),
    firstTwoFrom: database
      .prepare<[id: number], string>('SELECT votes FROM past_votes WHERE id >= ? ORDER BY id LIMIT 2')
      .pluck(),
    lastCommits: database
      .prepare<[], string>(`SELECT votes FROM past_votes WHERE ${whereKindIs('commit')} ORDER BY id DESC LIMIT 1`)
      .pluck(),
  };
}
