import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';

// The mutants patch source text, so a rename can break them long before anyone runs `npm run sim:mutants`.
it('every mutant applies to the current source', () => {
  const { status, stderr } = spawnSync(process.execPath, ['test/sim/mutants.mjs', '--check'], { encoding: 'utf8' });
  expect({ status, stderr }).toEqual({ status: 0, stderr: '' });
});
