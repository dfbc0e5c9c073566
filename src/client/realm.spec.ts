import { runInNewContext } from 'node:vm';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { startRestApp, type RestApp } from '../../test/support/rest-app.js';
import { MinichainClient, trustHeaders, verifyOtsProof, verifyReceipt } from './client.js';

let rest: RestApp;
beforeAll(async () => void (rest = await startRestApp({ MINICHAIN_BLOCKCHAIN_DIFFICULTY: '1' })));
afterAll(() => rest.close());

/** Copies bytes into another realm. In Jest, `readFile` returns a different Uint8Array class than the library sees. */
const foreign = runInNewContext('(bytes) => Uint8Array.from(bytes)') as (bytes: Uint8Array) => Uint8Array;

describe('with objects of another realm, as in Jest', () => {
  it('the client verifies receipts and proofs', async () => {
    const client = new MinichainClient(`http://127.0.0.1:${rest.port}`);
    const { id } = await client.submit('kept', { salt: foreign(new Uint8Array(8)) });
    await client.mine(1);
    const headers = foreign(await client.headerFile());
    expect(headers).not.toBeInstanceOf(Uint8Array);
    const receipt = await client.receipt(id);
    expect(verifyReceipt(receipt, headers).id).toBe(id);
    expect(verifyReceipt(receipt, trustHeaders([headers])).id).toBe(id);
    expect(verifyOtsProof(foreign(await client.otsProof(id)), trustHeaders([headers])).id).toBe(id);
  });

  it('the client finds the reason why a connection failed', async () => {
    const failure = runInNewContext(`
      const refused = Object.assign(new Error('connect'), { code: 'ECONNREFUSED' });
      new TypeError('fetch failed', { cause: new AggregateError([refused]) })`) as Error;
    const client = new MinichainClient('http://localhost', { fetch: () => Promise.reject(failure) });
    await expect(client.status()).rejects.toThrow('no node reachable at http://localhost (connection refused)');
  });
});
