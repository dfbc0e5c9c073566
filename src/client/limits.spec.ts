import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { MinichainClient, prepareEntry, type Fetch } from './client.js';
import { pause } from './http/retry.js';

const ONE = 'http://one';
const BOTH = [ONE, 'http://two'];
const entries = ['a', 'b'].map((text) => prepareEntry(text));
const ids = entries.map(({ id }) => id);
const blocks = [4, 5].map((index) => ({ index, hash: `hash${index}` }));
const finalList = { ids, status: 'confirmed', final: true, block: blocks[1], confirmations: 1, blocks };
const acks = ids.map((id, at) => ({ id, status: 'confirmed', final: true, block: blocks[at], confirmations: 2 - at }));

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Runs the fake clock until the call ends. */
async function outcomeOf(call: Promise<unknown>): Promise<{ result: unknown; ms: number }> {
  const outcome = call.catch((error: unknown) => error).then((result) => ({ result, ms: performance.now() }));
  await vi.advanceTimersByTimeAsync(100_000);
  return outcome;
}

/** Submits both entries at once, and records the requests as "second method host/path". */
async function submitBoth(
  urls: string | string[],
  respond: (url: URL) => Response,
): Promise<{ result: unknown; sent: string[] }> {
  const sent: string[] = [];
  const fetch: Fetch = async (address, { method }) => {
    const url = new URL(address);
    if (url.pathname === '/network') return Response.json({ genesis: 'g' });
    sent.push(`${Math.floor(performance.now() / 1_000)} ${method} ${url.host}${url.pathname}`);
    return respond(url);
  };
  const client = new MinichainClient(urls, { fetch });
  const { result } = await outcomeOf(Promise.all(entries.map((entry) => client.submit(entry, { final: true }))));
  return { result, sent };
}

const busy = (status: number, after: string, code = 'busy'): Response =>
  Response.json({ code }, { status, headers: { 'retry-after': after, date: 'Sun, 06 Nov 1994 08:49:37 GMT' } });

describe('combined posts', () => {
  it.each([
    [429, '2'],
    [503, 'Sun, 06 Nov 1994 08:49:39 GMT'],
    [503, 'Sun Nov  6 08:49:39 1994'],
  ])('wait after %i with Retry-After: %s, and stay combined', async (status, after) => {
    const respond = (): Response => (performance.now() < 2_000 ? busy(status, after) : Response.json(finalList));
    expect(await submitBoth(ONE, respond)).toEqual({ result: acks, sent: ['0 POST one/blocks', '2 POST one/blocks'] });
  });

  it.each(['busy', 'mempool-full', 'too-many-waiting'])('fail if %s outlasts the timeout', async (code) => {
    const outcome = await submitBoth(ONE, () => busy(503, '60', code));
    expect(outcome).toMatchObject({ result: { code }, sent: ['0 POST one/blocks'] });
  });

  it('stay combined and in order without Retry-After', async () => {
    let failures = 3;
    const respond = (): Response => (failures-- > 0 ? new Response('', { status: 502 }) : Response.json(finalList));
    expect(await submitBoth(ONE, respond)).toEqual({ result: acks, sent: Array(4).fill('0 POST one/blocks') });
  });

  it('wait for a quota that is renewed in time', async () => {
    const { sent } = await submitBoth(ONE, () => busy(429, '20', 'quota-exceeded'));
    expect(sent).toEqual(['0 POST one/blocks', '20 POST one/blocks', '20 POST one/blocks']);
  });

  it('fail over after a lost response', async () => {
    const outcome = await submitBoth(BOTH, ({ host }) => {
      if (host === 'one') throw new TypeError('fetch failed');
      return Response.json(finalList);
    });
    expect(outcome).toEqual({ result: acks, sent: ['0 POST one/blocks', '0 POST two/blocks'] });
  });

  it("obey each node's own Retry-After", async () => {
    const outcome = await submitBoth(BOTH, ({ host }) => {
      if (host === 'one') return busy(503, '60');
      return performance.now() < 2_000 ? busy(429, '2') : Response.json(finalList);
    });
    expect(outcome).toEqual({ result: acks, sent: ['0 POST one/blocks', '0 POST two/blocks', '2 POST two/blocks'] });
  });
});

it('a node whose quota refused a list is still asked for one entry', async () => {
  const fetch: Fetch = async (url, { body }) => {
    if (!url.startsWith(ONE)) throw new TypeError('fetch failed');
    return body?.includes('[') ? busy(429, '9999', 'quota-exceeded') : Response.json({ genesis: 'g', id: ids[0] });
  };
  const client = new MinichainClient(BOTH, { fetch });
  await outcomeOf(client.submitAll(entries));
  expect((await outcomeOf(client.submit(entries[0]!))).result).toMatchObject({ id: ids[0] });
});

it.each([
  ['other.in0 ours.in600 ours.in700', { genesis: 'ours' }, { genesis: 'ours' }],
  ['other.in0 ours.in1500 ours.in1600', { code: 'timeout' }, { genesis: 'ours' }],
  ['ours.in60000 ours.in0', { genesis: 'ours' }, { genesis: 'ours' }],
  ['ours.in60000 ours.in70000 ours.in0', { code: 'timeout' }, { genesis: 'ours' }],
])('a short timeout does not let a fast minority choose the network: %s', async (hosts, first, later) => {
  const fetch: Fetch = async (url, { signal }) => {
    const [genesis, delayMs] = new URL(url).host.split('.in');
    if (url.endsWith('/network')) await pause(Number(delayMs), signal);
    return Response.json({ genesis });
  };
  const urls = hosts.split(' ').map((host) => `http://${host}`);
  const client = new MinichainClient(urls, { fetch });
  for (const result of [first, later])
    expect(await outcomeOf(client.status({ timeoutMs: 1_000 }))).toMatchObject({ result });
});

describe.each([[ONE], [BOTH]])('timeoutMs with %s', (urls) => {
  const limit = { timeoutMs: 1_000 };
  const calls: Record<string, (client: MinichainClient) => Promise<unknown>> = {
    submit: (client) => client.submit('a', { final: true, ...limit }),
    submitAll: (client) => client.submitAll(['a'], limit),
    waitFor: (client) => client.waitFor('id', limit),
    tlogProof: (client) => client.tlogProof('id', limit),
    mine: (client) => client.mine(1, limit),
    postPayment: (client) => client.postPayment({ id: 'id', body: { payment: '04' } }, limit),
    headerFile: (client) => client.headerFile(undefined, limit),
    allHeaders: (client) => client.allHeaders(limit),
  };

  describe.each([200, 900, 60_000])('and responses that take %i ms', (delayMs) => {
    const fetch: Fetch = async (url, { signal }) => {
      await pause(delayMs, signal);
      if (url.includes('wait=')) return busy(503, '1', 'too-many-waiting');
      if (url.includes('/proof')) return Response.json({ code: 'block-unsigned' }, { status: 409 });
      if (/mine|blocks|payments/.test(url)) return busy(502, '5');
      return Response.json({ genesis: 'g', final: {}, status: 'pending', length: 50, headers: ['00'.repeat(80)] });
    };

    it.each(Object.keys(calls))('covers all of %s', async (name) => {
      const { result, ms } = await outcomeOf(calls[name]!(new MinichainClient(urls, { fetch })));
      expect(result).toMatchObject({ name: 'MinichainError' });
      expect(ms).toBeLessThanOrEqual(1_500);
    });
  });
});

it('a streamed proof times out if the node falls silent', async () => {
  const fetch: Fetch = async () =>
    new Response(new ReadableStream({ start: (body) => body.enqueue(Buffer.from('{')) }));
  const parts = new MinichainClient(ONE, { fetch }).proofParts('id')[Symbol.asyncIterator]();
  await parts.next();
  expect(await outcomeOf(parts.next())).toMatchObject({ result: { code: 'timeout' }, ms: 10_000 });
});
