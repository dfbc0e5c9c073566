import { join } from 'node:path';
import type { ListVersions } from '../../../consensus/membership/version.js';
import { ConfigError, type NodeConfig } from '../../../../node/base/config/node-config.js';
import type { WriteSoon } from './write-batch.js';
import type { MemberDeps } from '../member-deps.js';
import { openPastVotes } from './past-votes.store.js';
import { RecordKeeper } from './record-keeper.js';
import type { RebuildState } from './record-rebuild.js';
import { openSaveCounter } from './save-counter.store.js';
import { UnfinishedInstall } from './unfinished-install.js';
import { VoteFile, type KeptVotes } from './vote-file.js';

/**
 * Returns the file of the vote record. A follower (a node without a member) keeps its record in the data directory. If
 * its database is in memory, it has no such file.
 */
export function voteFileOf({ members: { votesPath }, node: { dataDir } }: NodeConfig): VoteFile | undefined {
  if (votesPath !== undefined) return new VoteFile(votesPath);
  return dataDir === ':memory:' ? undefined : new VoteFile(join(dataDir, 'final.json'));
}

/**
 * Loads the vote record, and decides whether the member can rely on it.
 * @param versions undefined in version 0.
 * @throws ConfigError if the record is corrupt, or a recovery is only partly installed.
 */
export function openRecord(
  deps: Pick<MemberDeps, 'chain' | 'config' | 'database' | 'log'>,
  versions: ListVersions | undefined,
  writeSoon: WriteSoon,
): { keeper: RecordKeeper; state: RebuildState } {
  const { chain, config, database, log } = deps;
  if (new UnfinishedInstall(database).versionId !== undefined) {
    throw new ConfigError(['`minichain member recover --install` was interrupted: run it again with the same file']);
  }
  const network = chain.genesis.hash;
  const file = voteFileOf(config);
  const kept = file?.load(network);
  const counter = openSaveCounter(database, writeSoon);
  const isCurrent = (record: KeptVotes): boolean => {
    const isOfKnownVersion = record.genesis === network || versions?.some(({ id }) => id === record.genesis) === true;
    if (!isOfKnownVersion || (record.isRecovering ?? record.own.length === 0)) return false;
    // Records of minichain 0.2 have no save counter, so an old copy needs another test: the record is old if the
    // database has a later final block than the record does.
    const lastFinal = openPastVotes(database, record.genesis, network).lastFinal();
    if (lastFinal.some(({ round }) => round > record.final.round)) return false;
    // Such a record also looks old if the database has a save counter. Normally the other members would supply the
    // missing votes. A sole member has no one to ask, so its record is accepted.
    const isLoneAndReleased = record.saves === undefined && record.lists.flat().length === 1;
    return isLoneAndReleased || (record.saves ?? 0) >= counter.load();
  };
  const stateOf = (): RebuildState => {
    if (config.members.key === undefined) return { name: 'complete' };
    if (kept === 'new') return { name: 'rebuilding', gap: 'new' };
    return kept !== undefined && isCurrent(kept)
      ? { name: 'confirming' }
      : { name: 'rebuilding', gap: 'missing or old' };
  };
  return {
    keeper: new RecordKeeper({ chain, counter, file, log }, kept === 'new' ? undefined : kept),
    state: stateOf(),
  };
}
