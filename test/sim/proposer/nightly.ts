import type { CaseName } from './cases.js';
import type { FaultName } from './faults.js';

/** Variants of the faults that proposer.spec.ts plays in every run. */
export const NIGHTLY_FAULTS: readonly FaultName[] = [
  'none',
  'empty blocks',
  'censoring with unproposed blocks',
  'censoring with rival blocks',
  'censoring with hidden votes',
  'censoring with full blocks',
  'partial sends',
  'slow clock',
  'backdating',
];

export const NIGHTLY_CASES: readonly CaseName[] = [
  'blocks from a long split without a quorum become final',
  'a former proposer keeps old blocks if the rule turns on before the certificate arrives',
  'a chain that is dated far ahead keeps growing',
  'links of one second',
];
