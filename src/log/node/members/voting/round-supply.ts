import { MAX_ROUND } from '../../../consensus/membership/finality.js';

/**
 * The last rounds of a list version are kept for the handover to the next version, in which rounds start again. A
 * handover needs only a few, so this many leave a wide margin.
 */
export const RESERVED_ROUNDS = 1_000_000;

/** A member casts no votes while the remaining rounds are `reserved`. */
export type RoundSupply = 'available' | 'reserved' | 'used up';

export function roundSupplyOf(round: number, hasHandover: boolean): RoundSupply {
  if (round >= MAX_ROUND) return 'used up';
  return round < MAX_ROUND - RESERVED_ROUNDS || hasHandover ? 'available' : 'reserved';
}

const ROUNDS_MANUAL = 'see "Restart the rounds" in docs/log/member-changes.md';

export const ROUND_PROBLEMS: Readonly<Record<Exclude<RoundSupply, 'available'>, string>> = {
  reserved: `the remaining voting rounds are reserved for a new version of the member list: ${ROUNDS_MANUAL}`,
  'used up': `the voting rounds are used up, so the members must run \`minichain member recover\`: ${ROUNDS_MANUAL}`,
};
