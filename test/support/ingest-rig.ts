import { afterAll, beforeAll } from 'vitest';
import { entryText } from './entry-text.js';
import { startRestApp, type RestApp } from './rest-app.js';

export const JSON_TYPE = { 'content-type': 'application/json; charset=utf-8' };
export const PROTOBUF = { 'content-type': 'application/x-protobuf' };
export const GZIP = { 'content-encoding': 'gzip' };

/** Starts a node that the tests of the file share. */
export function useIngestNode() {
  let shared: RestApp;
  beforeAll(async () => void (shared = await startRestApp()));
  afterAll(() => shared.close());

  /** Returns the response, and the envelopes that the request added. */
  async function send(path: string, body: string | Buffer, headers = {}, rest = shared) {
    const { size } = rest.node.mempool;
    const answer = await rest.fetch(path, { method: 'POST', body: Buffer.from(body), headers });
    const stored = rest.node.mempool.list(size, 50_000).map((item) => JSON.parse(entryText(item)));
    return { ...answer, stored, lines: stored.map(({ line }) => line), keys: stored.map(({ key }) => key) };
  }

  return { send, shared: () => shared };
}
