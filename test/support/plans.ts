import type { BlockNode } from '../../src/consensus/block-tree.js';
import { planByWork, planWithProposer } from '../../src/log/node/members/voting/plan.js';
import type { Facts, Plan, ProposerFacts, WorkFacts } from '../../src/log/node/members/voting/plan.js';
import { genesisNode } from './chain-builders.js';

export type GivenFacts = Partial<ProposerFacts & WorkFacts> & { readonly isOn?: boolean };

/** The block became final in round 5, and nothing has happened since. */
export function standingAt(finalBlock: BlockNode): Facts['standing'] {
  const nothingMissing = { missingBlock: undefined, missingFinalBlock: undefined };
  return { finalBlock, finalRound: 5, certifiedHash: finalBlock.hash, certifiedRound: 5, ...nothingMissing };
}

const MEMBERS = ['acme', 'bolt', 'corp'];
const IDLE: ProposerFacts & WorkFacts = {
  standing: standingAt(genesisNode()),
  finalBlockWaitMs: 0,
  self: 'bolt',
  miners: MEMBERS,
  reports: [],
  voteRounds: new Map(MEMBERS.map((name) => [name, 5])),
  blockBytes: 32_768,
  timeoutMs: 1_000,
  proposer: 'acme',
  proposals: [],
  needsOwnBlock: false,
  vouchedHeight: 0,
  ruleState: 'no-quorum',
  roundSupply: 'available',
  turnMs: 1_000,
};

/** Returns bolt's plan. Unless `given` says otherwise, acme, bolt and corp are idle, the rule is on, and acme proposes. */
export function planOf({ isOn = true, ...given }: GivenFacts = {}): Plan {
  return (isOn ? planWithProposer : planByWork)({ ...IDLE, ...given });
}
