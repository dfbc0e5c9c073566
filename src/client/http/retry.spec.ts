import { buffer } from 'node:stream/consumers';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { MinichainClient, MinichainError, prepareEntry, type Fetch } from '../client.js';
import { pollDelay, retryDelay } from './retry.js';

interface Reply {
  readonly status?: number;
  readonly headers?: Record<string, string>;
  readonly body?: unknown;
}

/**
 * Returns a client whose node gives these responses in order and then repeats the last. An Error simulates a broken
 * connection.
 */
function clientOf(...replies: readonly (Reply | Error)[]): { client: MinichainClient; sent: string[] } {
  const sent: string[] = [];
  const fetch: Fetch = async (_url, { body }) => {
    sent.push(body ?? '');
    const reply = replies[Math.min(sent.length, replies.length) - 1]!;
    if (reply instanceof Error) throw reply;
    const { status = 200, headers = {}, body: answer } = reply;
    return new Response(JSON.stringify(answer), { status, headers });
  };
  return { client: new MinichainClient('http://node', { fetch }), sent };
}

const entry = prepareEntry('once', { timestampMs: 0, salt: new Uint8Array(3) });
const accepted: Reply = { status: 202, body: { id: entry.id, status: 'pending' } };
const full: Reply = { status: 503, headers: { 'retry-after': '0' }, body: { code: 'mempool-full', detail: 'full' } };
const limited: Reply = {
  status: 429,
  headers: { 'Retry-After': '0' },
  body: { code: 'too-many-requests', detail: 'slow' },
};
const broken = new TypeError('fetch failed', { cause: Object.assign(new Error('reset'), { code: 'ECONNRESET' }) });

describe('delays', () => {
  it('waits for the longer of the back-off and Retry-After, each within its own limit', () => {
    const random = vi.spyOn(Math, 'random').mockReturnValue(1);
    onTestFinished(() => random.mockRestore());
    expect([0, 1, 2, 2_000].map((failures) => retryDelay({}, failures))).toEqual([100, 200, 400, 5_000]);
    expect(retryDelay({ retryAfterMs: 50 }, 9, { maxBackOffMs: 1_000 })).toBe(1_000);
    expect(retryDelay({ retryAfterMs: 90_000 }, 9, { maxBackOffMs: 1_000 })).toBe(90_000);
    expect(retryDelay({ retryAfterMs: 90_000 }, 9, { maxRetryAfterMs: 60_000 })).toBe(60_000);
  });

  it('polls less often during a long wait, but at least once a second', () => {
    expect([0, 1, 2, 6, 2_000].map(pollDelay)).toEqual([100, 150, 225, 1_000, 1_000]);
  });
});

describe('submit', () => {
  it('resends the identical request after a 503, a 429, a proxy error and a lost response', async () => {
    const { client, sent } = clientOf(full, limited, { status: 502 }, broken, accepted);
    const reported: string[] = [];
    await client.submit(entry, { onRetry: ({ code }) => reported.push(code) });
    expect(sent).toEqual(Array(5).fill(JSON.stringify(entry.body)));
    expect(reported).toEqual(['mempool-full', 'too-many-requests', 'http-502', 'unreachable']);
  });

  it('chooses the timestamp and salt once for all attempts', async () => {
    const { client, sent } = clientOf(full, broken, { status: 202, body: { id: 'other' } });
    await expect(client.submit('text')).rejects.toMatchObject({ code: 'other-id' });
    expect(new Set(sent).size).toBe(1);
    expect(JSON.parse(sent[0]!)).toMatchObject({ data: 'text', salt: expect.stringMatching(/^[0-9a-f]{32}$/) });
  });

  it('does not retry a permanent refusal', async () => {
    for (const status of [400, 401, 404, 413, 422, 500]) {
      const { client, sent } = clientOf({ status, body: { code: 'no', detail: 'no' } });
      await expect(client.submit(entry)).rejects.toMatchObject({ code: 'no', status });
      expect(sent).toHaveLength(1);
    }
  });

  it('throws the last error if the next attempt would start after the timeout', async () => {
    const { client, sent } = clientOf({ ...full, headers: { 'retry-after': '60' } });
    const refused = client.submit(entry, { timeoutMs: 59_000 });
    await expect(refused).rejects.toMatchObject({ code: 'mempool-full', retryAfterMs: 60_000 });
    expect(sent).toHaveLength(1);
    const date = new Date(Date.now() + 600_000).toUTCString();
    const later = clientOf({ ...full, headers: { 'retry-after': date } });
    await expect(later.client.submit(entry, { timeoutMs: 1_000 })).rejects.toMatchObject({ code: 'mempool-full' });
    expect(later.sent).toHaveLength(1);
    const gone = clientOf(broken);
    await expect(gone.client.submit(entry, { timeoutMs: 500 })).rejects.toMatchObject({
      code: 'unreachable',
      detail: 'no node reachable at http://node (connection lost)',
    });
    expect(gone.sent.length).toBeGreaterThan(1);
  });

  it('stops when its signal is aborted, even between attempts', async () => {
    const stop = new AbortController();
    const { client, sent } = clientOf({ ...full, headers: { 'retry-after': '20' } });
    const onRetry = (): void => void setTimeout(() => stop.abort(new Error('enough')));
    await expect(client.submit(entry, { signal: stop.signal, onRetry })).rejects.toThrow('enough');
    expect(sent).toHaveLength(1);
    await expect(client.submit(entry, { signal: stop.signal })).rejects.toThrow('enough');
  });

  it('rethrows an error from onRetry and stops', async () => {
    const { client, sent } = clientOf(full);
    const onRetry = (): void => {
      throw new Error('not now');
    };
    await expect(client.submit(entry, { onRetry })).rejects.toThrow('not now');
    expect(sent).toHaveLength(1);
  });

  it('checks every id of a list', async () => {
    const { client } = clientOf({ status: 202, body: { ids: ['a', 'b'], status: 'pending' } });
    await expect(client.submitAll(['one', 'two'])).rejects.toMatchObject({ code: 'other-id' });
  });
});

describe('waitFor', () => {
  const pending = { body: { status: 'pending', block: null, confirmations: 0 } };
  const unknown = { status: 404, body: { code: 'transaction-not-found', detail: 'unknown' } };
  const confirmed = { body: { status: 'confirmed', block: { index: 1, hash: 'h' }, confirmations: 2 } };

  it('keeps waiting while the node is down or a reorganisation moves the entry', async () => {
    const { client, sent } = clientOf(
      pending,
      broken,
      full,
      { body: { ...confirmed.body, confirmations: 1 } },
      unknown,
      confirmed,
    );
    const away: string[] = [];
    const { block } = await client.waitFor('id', { confirmations: 2, onRetry: ({ code }) => away.push(code) });
    expect([block.index, away, sent.length]).toEqual([1, ['unreachable', 'mempool-full'], 6]);
  });

  it('reports the last failure as the cause of a timeout', async () => {
    const { client } = clientOf(pending, broken);
    const waiting = client.waitFor('id', { timeoutMs: 300 });
    await expect(waiting).rejects.toMatchObject({ code: 'not-confirmed', cause: expect.any(MinichainError) });
  });
});

describe('a request', () => {
  it('times out after timeoutMs, except for mining, which has no default limit', async () => {
    const fetch: Fetch = (_url, { signal }) =>
      new Promise((resolve, reject) => {
        signal.addEventListener('abort', () => reject(signal.reason as Error));
        setTimeout(() => resolve(new Response('{"blocks":[]}')), 300);
      });
    const client = new MinichainClient('http://node', { fetch, timeoutMs: 5 });
    await expect(client.status()).rejects.toMatchObject({ code: 'timeout', isTransient: true });
    expect(await client.mine(3)).toEqual({ blocks: [] });
  });

  it('tolerates a slow response that keeps arriving, unless an explicit timeout covers the whole request', async () => {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    const parts = ['{"height"', ':', '7', '}'];
    const fetch: Fetch = async (_url, { signal }) => {
      let at = 0;
      const pull = async (stream: ReadableStreamDefaultController<Uint8Array>): Promise<void> => {
        await vi.advanceTimersByTimeAsync(9_000);
        if (signal.aborted) stream.error(signal.reason);
        else if (at < parts.length) stream.enqueue(new TextEncoder().encode(parts[at++]));
        else stream.close();
      };
      return new Response(new ReadableStream<Uint8Array>({ pull }, { highWaterMark: 0 }));
    };
    expect(await new MinichainClient('http://node', { fetch }).status()).toEqual({ height: 7 });
    const limited = new MinichainClient('http://node', { fetch, timeoutMs: 10_000 });
    await expect(limited.status()).rejects.toMatchObject({ code: 'timeout' });
    // This timeout exceeds the maximum delay of a timer.
    expect(await limited.status({ timeoutMs: 2 ** 32 })).toEqual({ height: 7 });
  });

  it('strips a trailing line break from the token', async () => {
    const sent: unknown[] = [];
    const fetch: Fetch = async (_url, { headers }) => (sent.push(headers['authorization']), new Response('{}'));
    for (const token of ['secret\n', 'secret\r\n']) await new MinichainClient('http://node', { fetch, token }).status();
    expect(sent).toEqual(['Bearer secret', 'Bearer secret']);
    expect(() => new MinichainClient('http://node', { fetch, token: 'two\nlines' })).toThrow(/bad-token/);
  });

  it('fails with not-a-node if another kind of server responds', async () => {
    const fetch: Fetch = async () => new Response('<html>');
    await expect(new MinichainClient('http://node', { fetch }).status()).rejects.toMatchObject({ code: 'not-a-node' });
  });
});

it('repeats a read once if its response ends early, and then reports the failure', async () => {
  const fetch = vi.fn<Fetch>(async () => new Response(new ReadableStream({ pull: (body) => body.error(broken) })));
  await expect(new MinichainClient('http://node', { fetch }).chain()).rejects.toMatchObject({
    code: 'unreachable',
    detail: 'the response of the node at http://node ended early (connection lost)',
  });
  expect(fetch).toHaveBeenCalledTimes(2);
});

it('rejects a streamed proof that ends regularly at any byte before its last', async () => {
  const whole = Buffer.from(JSON.stringify({ network: { name: 'é"]}\\', list: [] }, headers: ['00', '11'] }));
  const read = async (length: number): Promise<Buffer> => {
    const bytes = [...whole.subarray(0, length)].map((byte) => Uint8Array.of(byte));
    const fetch: Fetch = async () => new Response(ReadableStream.from(bytes));
    return buffer(new MinichainClient('http://node', { fetch }).proofParts(entry.id));
  };
  for (let length = 1; length < whole.length; length++) await expect(read(length)).rejects.toThrow(/ended early/);
  expect(await read(whole.length)).toEqual(whole);
});
