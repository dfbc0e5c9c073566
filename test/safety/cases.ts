import type { Block } from './blocks.js';
import * as edits from './edits.js';
import type { Edit } from './rules.js';
import type { Scenario } from './scenario.js';
import type { Violation } from './search.js';

const NONE: Block[] = [];
const LEFT: Block[] = ['left'];
const RIGHT: Block[] = ['right'];
const BOTH: Block[] = ['left', 'right'];
const ALL: Block[] = ['trunk', 'left', 'right'];

const ONE_FAULTY: Scenario = { members: 4, faulty: 1, rounds: [BOTH, BOTH] };
const RETREAT_TO_TRUNK: Scenario = { members: 4, faulty: 1, rounds: [LEFT, ['trunk', 'left'], RIGHT] };
const THERE_AND_BACK: Scenario = { members: 4, faulty: 1, rounds: [RIGHT, LEFT, RIGHT] };
const ONE_LOSS_OF_THREE: Scenario = { members: 3, losses: 1, hasSlowResponses: true, rounds: [LEFT, RIGHT, RIGHT] };
/** A rebuilt member skips the round after the last one that it has heard of, so round 2 can stay empty. */
const TWO_LOSSES_OF_FOUR: Scenario = { members: 4, losses: 2, hasSlowResponses: true, rounds: [LEFT, NONE, RIGHT] };
const WITHOUT_LATE_VOTES: Scenario = { ...TWO_LOSSES_OF_FOUR, dropsLateVotes: true };
/** Only a faulty member can offer `trunk` in a round that the rebuilt member does not skip. */
const TRUNK_AFTER_LOSS: Scenario = { members: 4, faulty: 1, losses: 1, rounds: [LEFT, NONE, ['trunk']] };

export const SAFE: readonly Scenario[] = [
  { members: 3, rounds: [ALL, ALL] },
  { members: 4, faulty: 1, rounds: [ALL, ALL] },
  ONE_FAULTY,
  RETREAT_TO_TRUNK,
  THERE_AND_BACK,
  ONE_LOSS_OF_THREE,
  { members: 3, losses: 1, hasSlowResponses: true, rounds: [BOTH, BOTH] },
  // A member that sits out round 2 also skips round 3, so it takes four rounds to see it vote again.
  { members: 3, losses: 1, rounds: [LEFT, RIGHT, RIGHT, RIGHT] },
  { members: 4, losses: 1, rounds: [LEFT, RIGHT, RIGHT] },
  WITHOUT_LATE_VOTES,
  TRUNK_AFTER_LOSS,
];

export const SAFE_AND_LARGE: readonly Scenario[] = [
  { members: 3, rounds: [ALL, ALL, ALL] },
  { members: 4, faulty: 1, rounds: [ALL, ALL, ALL] },
  { members: 3, losses: 1, hasSlowResponses: true, rounds: [BOTH, BOTH, BOTH] },
  { members: 4, losses: 1, hasSlowResponses: true, rounds: [BOTH, BOTH] },
  { members: 3, losses: 1, hasSlowResponses: true, rounds: [LEFT, RIGHT, RIGHT, RIGHT] },
  { members: 4, losses: 1, hasSlowResponses: true, rounds: [LEFT, RIGHT, RIGHT] },
  { members: 4, losses: 2, dropsLateVotes: true, rounds: [LEFT, RIGHT, RIGHT] },
];

/** Faults that the rules do not tolerate, with the length of the shortest way to a conflict. */
export const KNOWN_LIMITS: readonly { scenario: Scenario; steps: number }[] = [
  { scenario: { members: 3, faulty: 1, rounds: [ALL, ALL] }, steps: 2 },
  { scenario: { members: 4, faulty: 2, rounds: [ALL, ALL] }, steps: 2 },
  { scenario: { members: 3, losses: 2, rounds: [LEFT, RIGHT] }, steps: 9 },
  { scenario: { members: 3, losses: 2, dropsLateVotes: true, rounds: [LEFT, RIGHT] }, steps: 10 },
  { scenario: TWO_LOSSES_OF_FOUR, steps: 14 },
  { scenario: { members: 4, faulty: 1, losses: 1, rounds: [LEFT, RIGHT] }, steps: 8 },
  { scenario: { members: 4, faulty: 1, losses: 1, dropsLateVotes: true, rounds: [LEFT, RIGHT] }, steps: 8 },
];

export interface RemovedRule {
  readonly rule: string;
  readonly edits: readonly Edit[];
  /** One of `SAFE`, which shows that the edits cause the violation. */
  readonly scenario: Scenario;
  readonly violation: Violation;
}

const conflict = (rule: string, scenario: Scenario, ...removed: (readonly Edit[])[]): RemovedRule => ({
  rule,
  edits: removed.flat(),
  scenario,
  violation: 'conflict',
});

export const REMOVED_RULES: readonly RemovedRule[] = [
  conflict('two quorums share two members', ONE_FAULTY, edits.SMALLER_QUORUM),
  conflict('a certificate is for one block', ONE_FAULTY, edits.ANY_BLOCK_COUNTS),
  conflict('a certificate is from one round', ONE_FAULTY, edits.ANY_ROUND_COUNTS),
  conflict('prepares make nothing final', ONE_FAULTY, edits.PREPARES_MAKE_FINAL),
  conflict('a later prepare rules out a commit', ONE_FAULTY, edits.COMMIT_AFTER_LATER_PREPARE),
  conflict('the chosen block must extend the certified block', ONE_FAULTY, edits.PREPARE_ON_ANY_BRANCH),
  conflict('a member prepares nothing below the certified block', RETREAT_TO_TRUNK, edits.CHOOSE_ANY_ANCESTOR),
  // The next three cases remove two rules each, because either rule covers for the other in these scenarios.
  conflict(
    'the certificate survives a restart, and the own commit binds',
    ONE_FAULTY,
    edits.CERTIFICATE_NOT_RESTORED,
    edits.OWN_COMMIT_IGNORED,
  ),
  conflict(
    'the latest certificate is kept, and the own commit binds',
    THERE_AND_BACK,
    edits.OLDER_CERTIFICATE_REPLACES,
    edits.OWN_COMMIT_IGNORED,
  ),
  conflict(
    'the latest certificate is kept, and a member prepares once per round',
    ONE_FAULTY,
    edits.OLDER_CERTIFICATE_REPLACES,
    edits.SECOND_PREPARE,
  ),
  conflict('a rebuild hears from a member of every quorum', ONE_LOSS_OF_THREE, edits.ONE_RESPONSE_FEWER),
  conflict('a rebuild among three members sits out an open round', ONE_LOSS_OF_THREE, edits.NO_SITTING_OUT),
  conflict('a rebuild does not rely on members with lost votes', WITHOUT_LATE_VOTES, edits.UNRELIABLE_RESPONSES_COUNT),
  conflict('a rebuild waits for the certified block', WITHOUT_LATE_VOTES, edits.NO_WAIT_FOR_BLOCKS),
  {
    rule: 'a member prepares nothing below its own commit',
    edits: edits.CHOOSE_BELOW_OWN_COMMIT,
    scenario: TRUNK_AFTER_LOSS,
    violation: 'abandoned commit',
  },
];
