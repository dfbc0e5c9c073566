import { MinichainClient } from '../../src/client/client.js';
import type { SeededRandom } from '../../src/playground/simulation/seeded-random.js';
import type { Overload, Refusal, Sent } from './recording.js';
import { byRoute, ROUTES, sendRecords } from './sender.js';

const REQUEST_RECORDS = 10_000;
const REFUSALS = 3;
/** Six times the default mempool. The test keeps every record in memory, so a flood must end even without refusals. */
const MAX_RECORDS = 300_000;

/** Posts large requests, pausing only for Retry-After, until the node has refused several for its full mempool. */
export async function flood(url: string, sent: Sent, random: SeededRandom): Promise<Overload> {
  const client = new MinichainClient(url);
  const refusals: Refusal[] = [];
  const deliver = byRoute(url, ROUTES['ingest-once']!, random, async (retryAfter) => {
    const { final } = await client.status();
    refusals.push({ retryAfter, finalHeight: final?.height ?? 0 });
  });
  while (refusals.length < REFUSALS && sent.maxCopies.length < MAX_RECORDS) {
    await sendRecords(sent, deliver, REQUEST_RECORDS);
  }
  return { sender: sent.sender, refusals };
}
