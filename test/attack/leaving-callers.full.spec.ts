// @alone: an attack gets only spare CPU time.
import { request } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import type { NodeProcess } from '../support/node-process.js';
import { peakMemoryMiB, useHonestPair } from './support/honest-pair.js';
import { probeWhile } from './support/probe.js';
import { scaled } from '../support/scale.js';
import { hostAddress } from './support/sockets.js';

const BLOCKS = scaled(2, 12);
const ENTRIES = 9_000;
/** Number of requests that the client sends and abandons. */
const REQUESTS = scaled(150, 4_000);
const EVERY_MS = 10;
const CLIENT_TIMEOUT_MS = 400;
/** Memory that the attack may add. Each proof in progress keeps a 1 MiB block in memory. */
const MAX_ADDED_MIB = 250;

/** Mines full blocks and returns the id of one entry from each. */
async function mineFullBlocks(node: NodeProcess): Promise<string[]> {
  const ids: string[] = [];
  for (let block = 0; block < BLOCKS; block++) {
    let id = '';
    for (let part = 0; part < ENTRIES; part += 1_000) {
      const data = Array.from({ length: 1_000 }, (_, n) => `${block} ${part + n} `.padEnd(90, 'x'));
      id = (await node.post<{ ids: string[] }>('/blocks', { data })).ids[0]!;
    }
    await node.post('/mine', { blocks: 1 });
    ids.push(id);
  }
  return ids;
}

describe('clients that disconnect before the response', () => {
  const pair = useHonestPair();

  it('leave no work behind, and do not starve other readers', async () => {
    const honest = pair();
    const { victim } = honest;
    const ids = await mineFullBlocks(victim);
    const paths = ids.map((id) => `/transactions/${id}/proof?format=merkleblock`);
    const beforeMiB = peakMemoryMiB(victim);
    const attack = async (): Promise<void> => {
      const port = victim.httpPort;
      for (let n = 0; n < REQUESTS; n++) {
        const path = paths[n % paths.length]!;
        const outgoing = request({ host: '127.0.0.1', port, path, localAddress: hostAddress(0), agent: false });
        outgoing.on('error', () => {}).end();
        outgoing.on('response', (response) => response.on('error', () => {}).resume());
        setTimeout(() => outgoing.destroy(), CLIENT_TIMEOUT_MS);
        await sleep(EVERY_MS);
      }
      // Another client still gets its proof.
      expect((await fetch(victim.url + paths[0]!)).status).toBe(200);
      await honest.confirmsEntries();
    };
    (await probeWhile(victim, attack)).expectHealthy('clients that disconnect early');
    console.log(`peak memory ${beforeMiB.toFixed()} MiB before, ${peakMemoryMiB(victim).toFixed()} after`);
    expect(peakMemoryMiB(victim)).toBeLessThan(beforeMiB + MAX_ADDED_MIB);
  });
});
