import { afterEach, expect, it, vi } from 'vitest';
import { freePort } from '../support/free-port.js';

afterEach(() => vi.restoreAllMocks());

it('concurrent calls get different ports, even if they draw the same random numbers', async () => {
  const random = vi.spyOn(Math, 'random');
  for (let draw = 0; draw < 10; draw++) random.mockReturnValueOnce(0.5);
  const [one, other] = await Promise.all([freePort(), freePort()]);
  expect(one).not.toBe(other);
});
