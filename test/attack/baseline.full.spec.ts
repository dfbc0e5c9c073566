// @alone: an attack gets only spare CPU time.
import { describe, it } from 'vitest';
import { BASELINE_PHASE } from '../support/attack-latencies.js';
import { useHonestPair } from './support/honest-pair.js';
import { probeWhile } from './support/probe.js';

describe('a node that is not under attack', () => {
  const pair = useHonestPair();

  it('answers every probe while it mines entries', async () => {
    const honest = pair();
    (await probeWhile(honest.victim, () => honest.keepsWorking())).expectHealthy(BASELINE_PHASE);
  });
});
