import { describe, expect, it } from 'vitest';
import { failEachWrite } from './failed-writes.js';

// failed-writes.full.spec.ts has all chapters, and refusals too.
describe.each([
  ['blocks/winner', '1 /mine 2'],
  ['blocks/cut', '2 /lab/mining 2'],
])('%s ends with a true conclusion or with none', (address, lateWrite) => {
  it.each(['lost on its way', 'lost after it has arrived'] as const)('if a write is %s', async (failure) => {
    expect(await failEachWrite(address, failure)).toContain(lateWrite);
  });
});
