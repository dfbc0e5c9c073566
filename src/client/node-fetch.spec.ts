import { afterAll, afterEach, beforeAll, expect, it, vi } from 'vitest';
import { startRestApp, type RestApp } from '../../test/support/rest-app.js';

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
