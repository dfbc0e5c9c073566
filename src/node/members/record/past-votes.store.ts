import type { Hash } from '../../../consensus/codec.js';
import type { Certificate } from '../../../consensus/finality.js';
import type { SignedVote } from '../../../consensus/vote.js';
import type { Database } from '../../base/storage/database.js';
import { openStoredText } from '../../base/storage/stored-text.js';
import { createTransact } from '../../base/storage/transact.js';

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
  /** Prepares are written only with the next certificate, which saves a commit per round. */
  keep(certificate: Certificate<SignedVote>): void;
  /** Returns the votes of the first two certificates at or after this round. */
  from(round: number): SignedVote[];
  /** The commits of the last final block. */
  lastFinal(): SignedVote[];
  /**
   * Stores the final block with which the node leaves this version. The certificates may not show that block, because
   * a failed write is not retried, and the first block of a version is final without commits.
   */
  saveEnd(final: Hash): void;
  /** The blocks of the last commits and of the last `saveEnd`, each only if it belongs to one of these versions. */
  finalBlocksIn(versionIds: readonly string[]): Hash[];
}

/**
 * Opens the store for one list version. Round numbers restart with each version, so the table contains the certificates
 * of only one version.
 */
export function openPastVotes(database: Database, versionId: string, genesis: Hash): PastVotes {
  const statements = prepareStatements(database);
  const transact = createTransact(database);
  const end = openStoredText(database, 'member_version_end');
  const seen = new WeakSet<Certificate<SignedVote>>();
  const isOfThisVersion = (): boolean => (statements.version.get() ?? genesis) === versionId;
  /** At most one certificate of prepares. */
  let unwritten: Certificate<SignedVote>[] = [];
  const write = (certificates: readonly Certificate<SignedVote>[]): void => {
    if (!isOfThisVersion()) {
      statements.dropAll.run();
      statements.saveVersion.run(versionId);
    }
    for (const { round, votes } of certificates) {
      statements.save.run(certificateId(round, votes[0]!.kind), JSON.stringify(votes));
      statements.dropBefore.run(firstIdOf(round - (round % DROPPED_ROUNDS) - KEPT_ROUNDS));
    }
  };
  return {
    keep(certificate) {
      const { round, votes } = certificate;
      const [vote] = votes;
      if (seen.has(certificate) || round === 0 || vote === undefined) return;
      // Mark the certificate before writing it, so that a failed write is not retried and an unwritable database does
      // not stop the voting.
      seen.add(certificate);
      const due = vote.kind === 'prepare' ? unwritten : [...unwritten, certificate];
      unwritten = vote.kind === 'prepare' ? [certificate] : [];
      if (due.length > 0) transact(() => write(due), 'soon');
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
