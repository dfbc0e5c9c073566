import { expect, it } from 'vitest';
import { RecordRebuild } from './record-rebuild.js';

const LOST = { name: 'rebuilding', gap: 'missing or old' } as const;
const known = (certifiedRound: number, othersRound: number) => ({ lacksBlocks: false, certifiedRound, othersRound });

it('sits out only the round that was open when the others responded', () => {
  const rebuild = new RecordRebuild({ names: ['ann', 'bob', 'cyd'] }, 'ann', LOST);
  for (const name of ['bob', 'cyd']) rebuild.noteResponse(name, false);
  expect(rebuild.tryToComplete(known(7, 8))).toBeUndefined();
  expect(rebuild.problem).toContain('for bob and cyd to agree on a block');
  expect(rebuild.tryToComplete(known(8, 9))).toEqual(LOST);
});

it('stops relying on a member that finds out that it has lost votes too', () => {
  const rebuild = new RecordRebuild({ names: ['ann', 'bob', 'cyd', 'dan'] }, 'ann', LOST);
  rebuild.noteResponse('bob', false);
  rebuild.noteResponse('bob', true);
  rebuild.noteResponse('dan', false);
  expect(rebuild.tryToComplete(known(0, 0))).toBeUndefined();
  expect(rebuild.problem).toContain('for cyd to respond, because bob lost votes too');
});
