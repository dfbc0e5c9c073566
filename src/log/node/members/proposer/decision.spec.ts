import { describe, expect, it } from 'vitest';
import { genesisNode, mineOn, nodeOf } from '../../../../../test/support/chain-builders.js';
import { decide, type Candidate, type Decision, type Situation } from './decision.js';

const NOW = 100_000;
const certified = genesisNode();
const block = nodeOf(mineOn(certified), certified);
const timely: Candidate = { block, rating: 'timely', isOwn: false };

const resignation: Candidate = { block: certified, rating: 'unfit', isOwn: false };

interface Given extends Partial<Situation> {
  readonly isEmpty?: boolean;
  /** Whether entries wait that `block` lacks. */
  readonly lacksEntries?: boolean;
  readonly complaintForMs?: number;
  readonly hasServed?: boolean;
  readonly termForMs?: number;
  readonly certifiedForMs?: number;
}

/** By default, entries wait in a network of four members, and another member is the proposer. */
function situationOf({
  isEmpty = false,
  lacksEntries = false,
  complaintForMs = -Infinity,
  hasServed = true,
  termForMs = NOW,
  certifiedForMs = NOW,
  ...rest
}: Given): Situation {
  return {
    nowMs: NOW,
    timeoutMs: 1_000,
    round: 5,
    base: { block: certified, round: 4 },
    isBaseFinal: true,
    progress: {
      certified: { hash: certified.hash, sinceMs: NOW - certifiedForMs },
      reached: { round: 4, sinceMs: 0 },
      term: { number: 5, sinceMs: NOW - termForMs, hasBlock: hasServed },
    },
    waitingSinceMs: undefined,
    proposer: 'other',
    presence: { canVote: true, mines: true },
    proposal: undefined,
    next: undefined,
    hasEntries: true,
    complaintsSinceMs: complaintForMs >= 0 ? [NOW - complaintForMs] : [],
    hasRecentComplaint: complaintForMs >= 0,
    isPassedOver: false,
    entries: { existAfter: () => lacksEntries, isEmpty: () => isEmpty },
    memberCount: 4,
    preparedCount: 0,
    ...rest,
  };
}

const prepares: Decision = { prepare: block, suspicion: 'no-quorum' };
const pauses: Decision = { wakeAtMs: NOW + 150, suspicion: 'no-quorum' };
const waits: Decision = { wakeAtMs: NOW + 1_000, waitingSinceMs: NOW, mines: false, suspicion: 'no-block' };
const mines: Decision = { ...waits, mines: true };
const refuses: Decision = { prepare: certified, suspicion: 'omitted-entry' };
const handsOver: Decision = { prepare: certified };
const passes: Decision = { prepare: certified, waitingSinceMs: NOW };

describe.each<[string, Given, [string, Given, Decision][]]>([
  [
    'a member without a proposal',
    {},
    [
      ['waits for one timeout', {}, waits],
      ['keeps the start of its wait', { nowMs: NOW + 999, waitingSinceMs: NOW }, waits],
      [
        'then passes the role on',
        { nowMs: NOW + 1_000, waitingSinceMs: NOW },
        { ...passes, mines: false, suspicion: 'no-block' },
      ],
      ['does not wait for a dead proposer', { presence: undefined }, { ...passes, suspicion: 'no-heartbeat' }],
      [
        'does not wait for one that cannot vote',
        { presence: { canVote: false, mines: true } },
        { ...passes, suspicion: 'cannot-propose' },
      ],
      [
        'does not wait for one that does not mine',
        { presence: { canVote: true, mines: false } },
        { ...passes, suspicion: 'cannot-propose' },
      ],
      ['does not prepare an unproposed block', { next: timely }, waits],
      [
        'blames nobody if it lacks the certified block',
        { proposer: 'unknown' },
        { wakeAtMs: NOW + 1_000, waitingSinceMs: NOW },
      ],
    ],
  ],
  [
    'a member without entries',
    { hasEntries: false },
    [
      ['runs no timer, and forgets its wait', { waitingSinceMs: 0 }, {}],
      ['leaves the role with a dead proposer', { presence: undefined }, {}],
      ['ignores the vote of one member', { preparedCount: 1 }, {}],
      ['joins a round in which two have voted', { preparedCount: 2 }, waits],
      ['goes on until the certified block is final', { isBaseFinal: false }, waits],
      [
        'expects any proposer to take a mined block',
        { next: timely, presence: { canVote: true, mines: false } },
        waits,
      ],
      ['ignores a misdated block', { next: { ...timely, rating: 'wrong' } }, {}],
    ],
  ],
  [
    'a member with a proposal',
    { proposal: timely, certifiedForMs: 50 },
    [
      ['prepares it at once', {}, prepares],
      ['prepares it even if the presence message has expired', { presence: undefined }, prepares],
      ['pauses before an empty block', { isEmpty: true }, pauses],
      ['pauses before a block with a forced time', { proposal: { ...timely, rating: 'forced' } }, pauses],
      ['prepares after the pause', { isEmpty: true, certifiedForMs: 200 }, prepares],
      ['waits if it is misdated', { proposal: { ...timely, rating: 'wrong' } }, { ...waits, suspicion: 'wrong-time' }],
      ['waits if it is unfit', { proposal: { ...timely, rating: 'unfit' } }, waits],
    ],
  ],
  [
    'a member that has heard a complaint',
    { certifiedForMs: 0, complaintForMs: 60_000 },
    [
      ['leaves the proposer time to resign', { proposal: timely, complaintForMs: 4_999 }, prepares],
      ['refuses a block after five timeouts', { proposal: timely, complaintForMs: 5_000 }, refuses],
      [
        'lengthens the term of an old complaint',
        { proposal: timely, complaintForMs: 16_999, termForMs: 8_999 },
        prepares,
      ],
      ['refuses its block after that', { proposal: timely, complaintForMs: 17_000, termForMs: 9_000 }, refuses],
      ['gives a later proposer more time', { proposal: timely, termForMs: 12_999 }, prepares],
      ['gives no proposer thirteen timeouts', { proposal: timely, termForMs: 13_000 }, refuses],
      [
        'does not change its mind within a round',
        { proposal: timely, complaintForMs: 5_100, certifiedForMs: 200 },
        prepares,
      ],
      ['does not blame a proposer whose term has no certificate', { proposal: timely, round: 6 }, prepares],
      ['follows a resignation at once, and blames nobody', { proposal: resignation }, handsOver],
      ['follows it without entries of its own', { proposal: resignation, hasEntries: false }, handsOver],
      ['does not take a failed first round for a resignation', { proposal: resignation, hasServed: false }, waits],
      ['suspects nothing while a resignation may be on its way', {}, { ...waits, suspicion: undefined }],
      [
        'suspects a proposer that stays silent',
        { waitingSinceMs: NOW - 1_000 },
        { ...passes, waitingSinceMs: NOW - 1_000, mines: false, suspicion: 'no-block' },
      ],
      ['passes over the member that complains', { isPassedOver: true, hasServed: false, proposal: timely }, handsOver],
      ['lets that member finish a term', { isPassedOver: true, proposal: timely, termForMs: 3_000 }, prepares],
      ['casts no vote while it is idle', { isPassedOver: true, hasServed: false, hasEntries: false }, {}],
    ],
  ],
  [
    'the proposer',
    { proposer: 'self' },
    [
      ['mines when entries wait', {}, mines],
      [
        'keeps the role during a short complaint',
        { certifiedForMs: 0, complaintForMs: 3_999 },
        { ...mines, suspicion: undefined },
      ],
      ['resigns after four timeouts', { certifiedForMs: 0, complaintForMs: 4_000 }, handsOver],
      [
        'resigns after four timeouts of a new complaint, although an old one gives it more time',
        { certifiedForMs: 0, termForMs: 6_000, complaintsSinceMs: [NOW - 60_000, NOW - 4_000] },
        handsOver,
      ],
      ['passes its turn if it complains itself', { isPassedOver: true, hasServed: false }, handsOver],
      ['rests when none wait', { hasEntries: false }, {}],
      [
        'proposes its own block although more entries wait',
        { next: { ...timely, isOwn: true }, lacksEntries: true },
        prepares,
      ],
      ["proposes another miner's block that has all entries", { next: timely }, prepares],
      ['mines if that block lacks an entry', { next: timely, lacksEntries: true }, mines],
      ['mines if that block is misdated', { next: { ...timely, rating: 'wrong' } }, mines],
      ['proposes an empty block if no entries wait', { next: timely, hasEntries: false, isEmpty: true }, prepares],
      [
        'passes the role on if it does not mine',
        { presence: { canVote: true, mines: false } },
        { ...passes, suspicion: 'cannot-propose' },
      ],
    ],
  ],
])('%s', (_who, common, cases) => {
  it.each(cases)('%s', (_what, given, expected) => {
    const situation = Object.freeze(situationOf({ ...common, ...given }));
    expect(decide(situation)).toEqual(expected);
  });
});
