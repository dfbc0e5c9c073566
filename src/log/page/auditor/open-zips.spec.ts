import { expect, it } from 'vitest';
import { openZips } from './open-zips.js';

it('asks for a large zip again if it has been moved', async () => {
  const open = (): Promise<File> => Promise.reject(new DOMException('gone', 'NotFoundError'));
  const { failures } = await openZips([{ path: 'proof.zip', sha256: Buffer.alloc(32), bytes: undefined, open }]);
  expect(failures).toMatchObject([
    { folder: 'proof.zip', error: { message: expect.stringContaining('add it again') } },
  ]);
});
