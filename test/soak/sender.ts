import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { MinichainClient } from '../../src/client/client.js';
import type { SeededRandom } from '../../src/playground/simulation/seeded-random.js';
import { PATIENCE_MS } from './members.js';
import { keyOf, recordText, type Sent } from './recording.js';

const MAX_BATCH = 8;
const REQUEST_MS = 30_000;
const RETRY_MS = 1_000;
const REPLAYED_SHARE = 0.1;

interface LogRecord {
  readonly key: string;
  readonly text: string;
}

interface Route {
  readonly path: string;
  readonly hasKey: boolean;
  readonly bodyOf: (records: readonly LogRecord[]) => object;
}

/** These need an upgraded node. */
export const ROUTES: Readonly<Record<string, Route>> = {
  ingest: { path: '/ingest', hasKey: false, bodyOf: (records) => records },
  'ingest-once': { path: '/ingest', hasKey: true, bodyOf: (records) => records },
  'blocks-once': { path: '/blocks', hasKey: true, bodyOf: (records) => ({ data: textsOf(records) }) },
  'otlp-once': { path: '/v1/logs', hasKey: true, bodyOf: otlpOf },
};

/** Resolves when the records are acknowledged, with the number of copies that the log may contain. */
export type Deliver = (records: readonly LogRecord[]) => Promise<number>;

type OnFullMempool = (retryAfter: string | null) => Promise<void>;

export function sendBatch(sent: Sent, deliver: Deliver, random: SeededRandom): Promise<void> {
  return sendRecords(sent, deliver, 1 + random.below(MAX_BATCH));
}

export async function sendRecords({ sender, maxCopies }: Sent, deliver: Deliver, count: number): Promise<void> {
  const numbers = Array.from({ length: count }, (_, at) => maxCopies.length + at);
  const copies = await deliver(numbers.map((at) => ({ key: keyOf(sender, at), text: recordText(sender, at) })));
  maxCopies.push(...numbers.map(() => copies));
}

export function byClient(url: string): Deliver {
  const client = new MinichainClient(url);
  return async (records) => {
    await client.submitAll(textsOf(records), { timeoutMs: PATIENCE_MS });
    return 1;
  };
}

export function byRoute(
  url: string,
  { path, hasKey, bodyOf }: Route,
  random: SeededRandom,
  onFull?: OnFullMempool,
): Deliver {
  let previous: RequestInit | undefined;
  return async (records) => {
    const headers = { 'content-type': 'application/json', ...(hasKey && { 'idempotency-key': randomUUID() }) };
    const request = { method: 'POST', headers, body: JSON.stringify(bodyOf(records)) };
    const attempts = await postUntilStored(url + path, request, onFull);
    if (!hasKey) return attempts;
    // A kill rarely falls between storing and responding, so act as if the last response before an outage was lost.
    if (previous && (attempts > 1 || random.next() < REPLAYED_SHARE)) await postUntilStored(url + path, previous);
    previous = request;
    return 1;
  };
}

/** Returns the number of attempts that may have been stored. */
async function postUntilStored(url: string, request: RequestInit, onFull?: OnFullMempool): Promise<number> {
  const endMs = performance.now() + PATIENCE_MS;
  let unanswered = 0;
  while (performance.now() < endMs) {
    const response = await fetch(url, { ...request, signal: AbortSignal.timeout(REQUEST_MS) }).catch(() => undefined);
    const text = await response?.text().catch(String);
    if (response === undefined) unanswered++;
    else if (response.ok) return unanswered + 1;
    else if (![429, 503].includes(response.status)) throw new Error(`${response.status} ${text}`);
    else if (response.status === 503 && text?.includes('mempool-full'))
      await onFull?.(response.headers.get('retry-after'));
    await sleep(Number(response?.headers.get('retry-after')) * 1000 || RETRY_MS);
  }
  throw new Error(`no acknowledgement within ${PATIENCE_MS} ms`);
}

function textsOf(records: readonly LogRecord[]): string[] {
  return records.map((record) => JSON.stringify(record));
}

function otlpOf(records: readonly LogRecord[]): object {
  const logRecords = records.map(({ key, text }) => ({
    body: { stringValue: text },
    attributes: [{ key: 'key', value: { stringValue: key } }],
  }));
  return { resourceLogs: [{ scopeLogs: [{ logRecords }] }] };
}
