// @alone: an attack gets only spare CPU time.
import { describe, expect, it } from 'vitest';
import type { NodeProcess } from '../support/node-process.js';
import { peakMemoryMiB, readMetric, useHonestPair, type HonestPair } from './support/honest-pair.js';
import { helloOf, internal } from './support/network.js';
import { probeWhile } from './support/probe.js';
import { frameOf, useRawPeers, type RawMessage, type RawPeer } from './support/raw-peer.js';
import { scaled } from '../support/scale.js';
import { newHosts } from './support/sockets.js';

const MIB = 1024 * 1024;
const SESSIONS = 8;
/** Number of requests that each session keeps in flight. */
const DEPTH = 32;
const BLOCKS = 12;
/** The node's budget for bytes served. The test allows `slack` times as much, in case the machine is busy. */
const SERVED = { burst: 40 * MIB, perSecond: 20 * MIB, slack: 2 };
/**
 * Memory limit with sessions that never read: about 6 MiB per session, several times that in uncollected garbage, and
 * the node itself.
 */
const MAX_MEMORY_MIB = 700;

/** Mines blocks of about 1 MiB each. */
async function fill(node: NodeProcess): Promise<void> {
  for (let block = 0; block < BLOCKS; block++) {
    await node.post('/blocks', { data: Array.from({ length: 62 }, (_, n) => `${block} ${n} `.padEnd(16_000, 'x')) });
    await node.post('/mine', { blocks: 1 });
  }
}

describe('peers that request as much as they can', () => {
  const pair = useHonestPair();
  const peers = useRawPeers();

  /** Repeats `requestOf(n)` on the n-th session while the honest nodes work. Each session comes from its own host. */
  const attack = async (honest: HonestPair, requestOf: (n: number) => RawMessage, reads = true) => {
    const { victim } = honest;
    const over = new AbortController();
    const host = newHosts(SESSIONS);
    const keepRequesting = async (n: number): Promise<void> => {
      while (!over.signal.aborted) {
        const peer: RawPeer = peers.dial(victim.p2pPort, host(n));
        const frame = frameOf({ id: 1, ...requestOf(n) });
        if (await peer.greet(helloOf(`reader-${n}`))) {
          peer.onMessage = () => void peer.write(frame);
          for (let request = 0; request < DEPTH; request++) peer.write(frame);
          if (!reads) peer.stopReading();
          await peer.closed();
        }
        peer.close();
      }
    };
    const sentBytes = (): Promise<number> =>
      readMetric(victim, 'minichain_peer_message_bytes_total', 'direction="sent"');
    const [startMs, before] = [performance.now(), await sentBytes()];
    const results = await probeWhile(victim, async () => {
      const requesting = Array.from({ length: SESSIONS }, (_, n) => keepRequesting(n));
      await honest.confirmsEntries();
      await honest.keepsWorking();
      over.abort();
      const seconds = (performance.now() - startMs) / 1000;
      const bytes = (await sentBytes()) - before;
      const cpu = await readMetric(victim, 'process_cpu_seconds_total');
      const rate = `${Math.round(bytes / MIB)} MiB in ${seconds.toFixed(1)} s`;
      console.log(`${rate}, ${cpu.toFixed(1)} s of CPU, peak ${Math.round(peakMemoryMiB(victim))} MiB`);
      expect(bytes).toBeLessThan((SERVED.burst + SERVED.perSecond * seconds) * SERVED.slack);
      peers.closeAll();
      await Promise.all(requesting);
    });
    return results;
  };

  it.each([true, false])('are throttled when they request blocks (responses read: %s)', async (reads) => {
    const honest = pair();
    if (reads) await fill(honest.victim);
    const results = await attack(honest, () => ({ get_blocks: { start_index: 1, limit: 2 } }), reads);
    results.expectHealthy(`block requests, responses read: ${reads}`);
    expect(peakMemoryMiB(honest.victim)).toBeLessThan(MAX_MEMORY_MIB);
  });

  it('are throttled when they request headers', async () => {
    const honest = pair();
    for (let round = 0; round < scaled(1, 4); round++) await honest.victim.post('/mine', { blocks: 500 });
    const { blocks } = await honest.victim.get<{ blocks: readonly { hash: string }[] }>('/chain?limit=1&from=0');
    const locator = [internal(blocks[0]!.hash)];
    (await attack(honest, () => ({ get_headers: { locator } }))).expectHealthy('readers of headers');
  });

  it('are throttled when they request pending entries', async () => {
    const honest = pair();
    const ids: Buffer[] = [];
    for (let n = 0; n < 100; n++) ids.push(internal(await honest.victim.submit(`${n} `.padEnd(16_000, 'x'))));
    const results = await attack(honest, () => ({ get_transactions: { ids } }));
    results.expectHealthy('readers of pending entries');
  });
});
