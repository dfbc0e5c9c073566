import type { Edit } from './rules.js';

/* Each list of edits removes one rule from the source. */

const inFinality = (from: string, to: string): Edit[] => [{ file: 'finality', from, to }];
const inRebuild = (from: string, to: string): Edit[] => [{ file: 'rebuild', from, to }];

const SAME_BALLOT = 'vote.round === round && vote.hash === hash';
const CHOICE_KEEPS_LOCKS = 'this.#keepsLocks(block)';

export const SMALLER_QUORUM = inFinality('members % 2 === 1 ? 2 : 1', 'members % 2 === 1 ? 1 : 0');
export const ANY_BLOCK_COUNTS = inFinality(SAME_BALLOT, 'vote.round === round');
export const ANY_ROUND_COUNTS = inFinality(SAME_BALLOT, 'vote.hash === hash');
export const PREPARES_MAKE_FINAL = inFinality("if (kind === 'commit') this.#final = found;", 'this.#final = found;');
export const COMMIT_AFTER_LATER_PREPARE = inFinality("round < (this.#own('prepare')?.round ?? 0)", 'false');
export const PREPARE_ON_ANY_BRANCH = inFinality(CHOICE_KEEPS_LOCKS, 'true');
export const CHOOSE_ANY_ANCESTOR = inFinality(CHOICE_KEEPS_LOCKS, 'chain.contains(chain.tip, block)');
export const CERTIFICATE_NOT_RESTORED = inFinality('record?.certified ?? start', 'start');
export const OWN_COMMIT_IGNORED = inFinality('[hash, commit.hash]', '[hash]');
export const SECOND_PREPARE = inFinality('Math.max(last + 1, decided + 1, open)', 'Math.max(last, decided + 1, open)');
export const OLDER_CERTIFICATE_REPLACES = [
  ...inFinality('const isOld = round <=', "const isOld = kind === 'commit' && round <="),
  ...inFinality('if (round > this.#certified.round) this.#certified = found;', 'this.#certified = found;'),
];

export const CHOOSE_BELOW_OWN_COMMIT = inFinality(CHOICE_KEEPS_LOCKS, 'this.#has(block, this.#certified.hash)');
export const UNRELIABLE_RESPONSES_COUNT = inRebuild('if (hasLostVotes) this.#reliable', 'if (false) this.#reliable');
export const ONE_RESPONSE_FEWER = inRebuild('members - quorumOf(members) + 1', 'members - quorumOf(members)');
export const NO_SITTING_OUT = inRebuild('hasOpenRound && this.#mustSitOutOpenRound', 'false');
export const NO_WAIT_FOR_BLOCKS = inRebuild('this.hasGap && lacksBlocks', 'false');
