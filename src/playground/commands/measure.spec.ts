import { expect, it } from 'vitest';
import { run } from '../../../test/support/cli-rig.js';

const many = Array.from({ length: 40 }, (_, i) => i + 1).join();

it.each([
  ['double-spend --trials 1,000', 'Write 1000, not 1,000'],
  ['double-spend --share 0,3', 'from 0.001 to 0.49'],
  ['double-spend --share 30%', 'Write 0.3'],
  ['double-spend --confirmations 1.5', 'whole numbers from 1 to 100'],
  ['double-spend --share 0.1,', 'with commas between them'],
  ['double-spend --share 0.1,0.49', 'the row with share 0.49 would store about'],
  [`double-spend --confirmations ${many} --premined ${many}`, '8,000 rows, and the limit is 1,000'],
  ['selfish --blocks 200', 'from 1000 to'],
  ['selfish --share 0.45', 'needs --blocks 8000 or more'],
  ['selfish --seconds 5', 'has no effect without --strategy'],
  ['selfish --strategy true --interval 5', 'a strategy knows only two branches: give shorter delays, or --interval 10'],
  ['stale --share equal,0.3 --blocks 100000', 'the row with interval 1 and share equal would store about 1,000,000'],
  ['retarget --csv --json', 'cannot be used with'],
])('measure %s is refused before any work', async (line, reason) => {
  const { code, out, err } = await run(['measure', ...line.split(' ')]);
  expect({ code, out, err }).toEqual({ code: 2, out: '', err: expect.stringContaining(reason) });
});
