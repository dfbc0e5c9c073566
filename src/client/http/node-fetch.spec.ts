import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { startRestApp, type RestApp } from '../../../test/support/rest-app.js';
import { Http } from './http.js';
import { nodeFetch } from './node-fetch.js';

let rest: RestApp;
beforeAll(async () => void (rest = await startRestApp()));
afterAll(() => rest.close());
afterEach(() => vi.unstubAllGlobals());

async function loadDefaultFetch(): Promise<() => Promise<unknown>> {
  vi.resetModules();
  const { defaultFetch } = await import('./node-fetch.js');
  const init = { method: 'GET', headers: {}, redirect: 'manual', signal: new AbortController().signal } as const;
  return () => defaultFetch(`http://127.0.0.1:${rest.port}/status`, init);
}

it('bypasses fetch for a node on the same machine', async () => {
  const answer = await (await loadDefaultFetch())();
  expect(answer).toMatchObject({ status: 200 });
  expect(answer).not.toBeInstanceOf(Response);
});

it('uses a global fetch that the program replaced before or after the import', async () => {
  const loadedBefore = await loadDefaultFetch();
  vi.stubGlobal('fetch', () => Promise.resolve('replaced'));
  const loadedAfter = await loadDefaultFetch();
  expect([await loadedBefore(), await loadedAfter()]).toEqual(['replaced', 'replaced']);
});

describe('a connection that is reset before the response', () => {
  /** Starts a server that responds to this many requests on each connection, and resets it at the next one. */
  async function resettingAfter(count: number): Promise<{ http: Http; received: string[] }> {
    const received: string[] = [];
    const served = new WeakMap<object, number>();
    const server = createServer(({ method, socket }, response) => {
      received.push(method!);
      served.set(socket, (served.get(socket) ?? 0) + 1);
      if (served.get(socket)! > count) socket.resetAndDestroy();
      else response.end('{}');
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => server.close().closeAllConnections());
    const { port } = server.address() as AddressInfo;
    return { http: new Http(`http://127.0.0.1:${port}`, { fetch: nodeFetch }), received };
  }

  it('does not fail a GET if the connection was kept from an earlier request', async () => {
    const { http, received } = await resettingAfter(1);
    await http.json('GET', '/');
    expect((await http.json('GET', '/')).body).toEqual({});
    expect(received).toEqual(['GET', 'GET', 'GET']);
  });

  it('fails a POST, and does not send it twice', async () => {
    const { http, received } = await resettingAfter(1);
    await http.json('GET', '/');
    await expect(http.json('POST', '/', {})).rejects.toThrow('connection lost');
    expect(received).toEqual(['GET', 'POST']);
  });

  it('fails a GET if the connection was new', async () => {
    const { http, received } = await resettingAfter(0);
    await expect(http.json('GET', '/')).rejects.toThrow('connection lost');
    expect(received).toEqual(['GET']);
  });
});
