import { versionZero, type Version } from '../../src/log/consensus/membership/version.js';
import type { MemberState } from '../../src/log/node/members/proposer/presence.js';
import { testKey } from './signing.js';

export const memberKeyOf = (name: string): string => Buffer.from(testKey(name).publicKey).toString('hex');

/** Returns a version of the member list, with an id such as "version 1". */
export function listOf(names: readonly string[], number = 1): Version {
  const members = names.map((name) => ({ name, key: memberKeyOf(name) }));
  return { ...versionZero(`version ${number}`, members), number };
}

/** The presence message of a member that is ready to vote in version 1. */
export const HEALTHY: MemberState = {
  digest: 'version 1',
  hasFinalBlock: true,
  hasLostVotes: false,
  fileFingerprint: 'file',
  clockMs: 0,
  release: '0.4.0',
  finalHeight: 0,
  lastVoteRound: 0,
  canVote: true,
  mines: true,
  isRuleOn: false,
  hasUncertifiedBranch: false,
  hasOverdueEntries: false,
  complainsFor: undefined,
};
