// @alone: an attack gets only spare CPU time.
import { join } from 'node:path';
import Sqlite from 'better-sqlite3';
import { describe, expect, it } from 'vitest';
import { waitFor } from '../support/wait.js';
import { useHonestPair } from './support/honest-pair.js';
import { IS_LONG, scaled } from '../support/scale.js';
import { getRequest, newHosts, useSockets } from './support/sockets.js';

/** Long enough for the log limiter's one-minute period to end. */
const SUMMARY_LIMIT_MS = 100_000;

describe('log lines that unknown clients cause through REST', () => {
  const pair = useHonestPair();
  const sockets = useSockets();

  it('are not written for clients that disconnect or send invalid requests', async () => {
    const honest = pair();
    const { victim } = honest;
    for (let block = 0; block < 2; block++) {
      await victim.post('/blocks', { data: Array.from({ length: 60 }, (_, n) => `${block} ${n}`.padEnd(16_000, 'x')) });
      await victim.post('/mine', { blocks: 1 });
    }
    const host = newHosts(1_000);
    for (let n = 0; n < scaled(40, 1_000); n++) {
      const text = [getRequest('/chain'), 'nonsense\r\n\r\n', getRequest('/nope'), getRequest('/blocks/x')][n % 4]!;
      const client = await sockets.open({ port: victim.httpPort, from: host(n), text });
      await new Promise((resolve) => client.socket.once('readable', resolve).once('close', resolve));
      client.socket.destroy();
    }
    const lines = victim.output.split('\n').filter((line) => /request|WARN|ERROR/.test(line));
    expect(lines).toEqual([]);
    await honest.confirmsEntries();
  });

  it('are limited per host, with a count of the suppressed lines', async () => {
    const { victim } = pair();
    const host = newHosts(2);
    const hosts = [host(0), host(1)];
    const id = '11'.repeat(32);
    // Makes the lookup fail for every id that the node has not seen yet.
    const database = new Sqlite(join(victim.dataDir, 'node.db'));
    database.exec('ALTER TABLE entries RENAME TO entries_gone');
    database.close();
    const requests = scaled(15, 1_000);
    for (const from of hosts) {
      for (let n = 0; n < requests; n++) {
        const text = getRequest(`/transactions/${id}`).replace('Host:', 'Connection: close\r\nHost:');
        const client = await sockets.open({ port: victim.httpPort, from, text, reads: true });
        await client.closed();
        expect(client.status).toBe(500);
      }
    }
    const lines = (): string[] => victim.output.split('\n');
    expect(lines().filter((line) => /request failed/.test(line))).toHaveLength(20);
    // The short run cannot wait a minute for the summary; src/node/base/common/logging/log-limiter.spec.ts covers it on
    // a virtual clock.
    if (!IS_LONG) return;
    for (const from of hosts) {
      const summary = `Suppressed ${(requests - 10).toLocaleString('en')} more lines about failed requests from ${from}`;
      await waitFor(summary, () => lines().some((line) => line.includes(summary)), SUMMARY_LIMIT_MS);
    }
  });
});
