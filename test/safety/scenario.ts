import { plural } from '../../src/common/text/words.js';
import type { Block } from './blocks.js';

/** The bounds of one search. */
export interface Scenario {
  readonly members: number;
  /** The blocks that may get votes in each round, starting with round 1. */
  readonly rounds: readonly (readonly Block[])[];
  /** How many of the members sign every possible vote, and hide all votes when they respond. */
  readonly faulty?: number;
  /** How often honest members may lose their vote record, in total. */
  readonly losses?: number;
  /** Whether a response may be as old as the loss. Otherwise it shows the responder's state when the rebuild ends. */
  readonly hasSlowResponses?: boolean;
  /** Whether a member's votes vanish with its record, except from the certificates that other members have stored. */
  readonly dropsLateVotes?: boolean;
}

export function describeScenario(scenario: Scenario): string {
  const { members, rounds, faulty = 0, losses = 0, hasSlowResponses, dropsLateVotes } = scenario;
  const faults = [
    plural(members, 'member'),
    faulty > 0 && `${faulty} faulty`,
    losses > 0 && plural(losses, 'lost record'),
    hasSlowResponses && 'slow responses',
    dropsLateVotes && 'no late votes',
  ];
  const blocks = rounds.map((round) => round.map((block) => block.charAt(0).toUpperCase()).join('') || '-');
  return `${faults.filter(Boolean).join(', ')}, rounds ${blocks.join(' ')}`;
}
