import type { LabView } from '../../src/playground/lab/in-node/lab-schemas.js';

/** Reports whether no lesson owns the lab, and no change of chain is in progress. */
export function isIdle({ owner, chains }: Pick<LabView, 'owner' | 'chains'>): boolean {
  return owner === undefined && chains?.every(({ isStarting }) => !isStarting) === true;
}
