import { afterEach, expect, it, vi } from 'vitest';
import { freePort } from '../support/node-process.js';

afterEach(() => vi.restoreAllMocks());

it('calls at the same time get different ports, however often they draw the same number', async () => {
  const random = vi.spyOn(Math, 'random');
  for (let draw = 0; draw < 10; draw++) random.mockReturnValueOnce(0.5);
  const [one, other] = await Promise.all([freePort(), freePort()]);
  expect(one).not.toBe(other);
});
