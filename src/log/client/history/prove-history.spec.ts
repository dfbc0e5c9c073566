import { expect, it } from 'vitest';
import { MinichainClient } from '../../../client/client.js';

const ID = 'cd'.repeat(32);

it('lets each of several nodes hold a request for less than its share of the time', async () => {
  const holdsMs: number[] = [];
  const urls = [1, 2, 3, 4].map((port) => `http://127.0.0.1:${port}`);
  const client = new MinichainClient(urls, {
    fetch: (address, { method }) => {
      const { pathname, searchParams } = new URL(address);
      if (pathname === '/network') return Promise.resolve(Response.json({ name: 'test', genesis: ID }));
      if (method === 'POST') return Promise.resolve(Response.json({ id: ID, detail: 'pending' }, { status: 202 }));
      holdsMs.push(Number(searchParams.get('timeoutMs')));
      return Promise.resolve(Response.json({ code: 'bad-request', detail: 'stop here' }, { status: 400 }));
    },
  });
  await expect(client.proveHistory({ key: 'k' }, { timeoutMs: 30_000 })).rejects.toThrow('stop here');
  expect(holdsMs.splice(0)).toEqual([2_000]);
  await expect(client.proveHistory({ key: 'k' }, { timeoutMs: 6_000 })).rejects.toThrow('stop here');
  expect(holdsMs[0]).toBeLessThanOrEqual(1_000);
});
