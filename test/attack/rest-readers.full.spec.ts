// @alone: an attack gets only spare CPU time.
import { beforeAll, describe, expect, it } from 'vitest';
import type { NodeProcess } from '../support/node-process.js';
import { waitFor } from '../support/wait.js';
import { peakMemoryMiB, readMetric, useHonestPair } from './support/honest-pair.js';
import { probeWhile } from './support/probe.js';
import { IS_LONG, scaled } from '../support/scale.js';
import { getRequest, newHosts, useSockets } from './support/sockets.js';

const ENTRY_BYTES = 16_000;
const ENTRIES_PER_BLOCK = 64;
/**
 * Enough blocks to exceed both the block cache and the system's socket buffers. A 3 MiB response would complete even if
 * the client never read it.
 */
const LARGE_BLOCKS = scaled(12, 30);
const CLIENTS = 50;
const LIMIT_MS = scaled(60_000, 300_000);
/**
 * Memory that the attack may add: the responses being sent, plus several times as much in abandoned responses that are
 * not yet collected. Buffering a block and its JSON for each of 800 unread responses would exceed this limit.
 */
const MAX_ADDED_MIB = 768;

/** Mines one block of small entries and returns their ids. */
async function mineOrdinaryEntries(node: NodeProcess, entries: number): Promise<string[]> {
  const ids: string[] = [];
  while (ids.length < entries) {
    const data = Array.from({ length: Math.min(1_000, entries - ids.length) }, (_, n) => `post ${ids.length + n}`);
    ids.push(...(await node.post<{ ids: string[] }>('/blocks', { data })).ids);
  }
  await node.post('/mine', { blocks: 1 });
  return ids;
}

/** Mines full blocks of 16,000-byte entries and returns the ids of the entries. */
async function mineLargeBlocks(node: NodeProcess, blocks: number): Promise<string[]> {
  const ids: string[] = [];
  for (let block = 0; block < blocks; block++) {
    const data = Array.from({ length: ENTRIES_PER_BLOCK }, (_, n) => `${block} ${n} `.padEnd(ENTRY_BYTES, 'x'));
    for (let n = 0; n < data.length; n += 32) {
      ids.push(...(await node.post<{ ids: string[] }>('/blocks', { data: data.slice(n, n + 32) })).ids);
    }
    await node.post('/mine', { blocks: 1 });
  }
  return ids;
}

describe('REST clients', () => {
  const pair = useHonestPair();
  const sockets = useSockets();
  let entries: string[];
  beforeAll(async () => {
    entries = await mineLargeBlocks(pair().victim, LARGE_BLOCKS);
  });
  const durationMs = scaled(500, 20_000);

  /** Returns an attack in which each client reads complete responses, one after another. */
  const readers = (node: NodeProcess, pathOf: () => string) => async (): Promise<void> => {
    const endMs = performance.now() + durationMs;
    const outcomes = new Map<number | string, number>();
    const read = async (): Promise<void> => {
      do {
        const response = await fetch(node.url + pathOf());
        // The node may abort a long response to a slow client in order to serve others.
        const end = await response.arrayBuffer().then(
          () => response.status,
          () => 'a partial response',
        );
        outcomes.set(end, (outcomes.get(end) ?? 0) + 1);
      } while (performance.now() < endMs);
    };
    await Promise.all(Array.from({ length: CLIENTS }, read));
    console.log(
      `${CLIENTS} readers got ${[...outcomes].map(([status, count]) => `${count} times ${status}`).join(', ')}`,
    );
  };

  it('that never read their long responses use little memory, yield to others, and are disconnected', async () => {
    const honest = pair();
    const { victim } = honest;
    const host = newHosts(100);
    const beforeMiB = peakMemoryMiB(victim);
    let refused = 0;
    const attack = async (): Promise<void> => {
      const port = victim.httpPort;
      const clients = await Promise.all(
        Array.from({ length: scaled(100, 800) }, (_, n) =>
          sockets.open({ port, from: host(n), text: getRequest(`/chain?limit=${LARGE_BLOCKS}`) }),
        ),
      );
      const begun = (): boolean => clients.every((each) => each.peek().status !== undefined);
      await waitFor('every client has the start of a response', begun, LIMIT_MS);
      refused = clients.filter(({ status }) => status === 503).length;
      for (const { received } of clients) expect(received).toMatch(/^HTTP\/1\.1 (200|503 .*Retry-After: 5)/is);
      await honest.confirmsEntries();
      await waitFor(
        'another client gets its response',
        async () => (await fetch(`${victim.url}/blocks/2`)).ok,
        LIMIT_MS,
      );
      // The node drops a client that reads nothing for 20 s. The short run skips this;
      // src/node/api/http/long-answers.spec.ts covers it on a virtual clock.
      if (!IS_LONG) return;
      const left = () => readMetric(victim, 'minichain_long_answers');
      await waitFor('no response is in progress', async () => (await left()) === 0, LIMIT_MS);
    };
    (await probeWhile(victim, attack)).expectHealthy('responses that are never read');
    console.log(
      `${refused} were refused; peak memory ${beforeMiB.toFixed()} MiB before, ${peakMemoryMiB(victim).toFixed()} after`,
    );
    expect(refused).toBeGreaterThan(0);
    expect(await readMetric(victim, 'minichain_long_answers_ended_total')).toBeGreaterThan(scaled(0, 32));
    expect(peakMemoryMiB(victim)).toBeLessThan(beforeMiB + MAX_ADDED_MIB);
  });

  it('that poll entries of one block do not starve other clients', async () => {
    const honest = pair();
    const { victim } = honest;
    const one = await mineOrdinaryEntries(victim, 9_000);
    const ofOne = readers(victim, () => `/transactions/${one[Math.floor(Math.random() * one.length)]}`);
    (await probeWhile(victim, ofOne)).expectHealthy('pollers of one block with 9,000 entries');
    await honest.confirmsEntries();
  });

  it('that poll or download many large blocks do not starve other clients', async () => {
    const honest = pair();
    const { victim } = honest;
    const ofMany = readers(victim, () => `/transactions/${entries[Math.floor(Math.random() * entries.length)]}`);
    (await probeWhile(victim, ofMany)).expectHealthy('pollers of many large blocks');
    (
      await probeWhile(
        victim,
        readers(victim, () => `/chain?from=1&limit=${scaled(2, 1_000)}`),
      )
    ).expectHealthy('readers of large blocks');
    await honest.confirmsEntries();
  });

  it('that read long pages do not starve other clients', async () => {
    const honest = pair();
    const { victim } = honest;
    await victim.post('/mine', { blocks: 1_000 });
    for (const path of ['/chain?limit=1000', '/headers', '/metrics']) {
      (
        await probeWhile(
          victim,
          readers(victim, () => path),
        )
      ).expectHealthy(`readers of ${path}`);
    }
    await honest.confirmsEntries();
  });

  it('that pipeline all their requests do not starve other clients', async () => {
    const honest = pair();
    const { victim } = honest;
    const requests = [getRequest('/headers'), getRequest('/chain?limit=1000', 'HEAD'), getRequest('/health/live')];
    const from = newHosts(1)(0);
    const attack = async (): Promise<void> => {
      const end = new AbortController();
      const flood = async (): Promise<void> => {
        for (let n = 0; n < scaled(1, 150) || !end.signal.aborted; n++) {
          const text = requests[n % 3]!.repeat(1_000);
          const client = await sockets.open({ port: victim.httpPort, from, text });
          await client.closed();
          client.socket.destroy();
        }
      };
      const floods = Array.from({ length: 10 }, flood);
      await honest.keepsWorking();
      end.abort();
      await Promise.all(floods);
    };
    (await probeWhile(victim, attack)).expectHealthy('1,000 pipelined requests per connection');
  });
});
