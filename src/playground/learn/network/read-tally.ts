import { request } from '../../../page/model/rest.js';
import type { LiveNode } from '../world.js';
import type { Rest } from './rests.js';
import { tallyOf, type FoundBlock, type Tally } from './stale-share.js';

/**
 * Asks each node once for its blocks at these heights. The page's own blocks would not do, because it draws them late,
 * and not at all in a hidden tab.
 * @param to by default the greatest height.
 * @throws MinichainError
 */
export async function readTally(
  nodes: readonly LiveNode[],
  from: number,
  to?: number,
  rests?: readonly Rest[],
): Promise<Tally> {
  const query = { from, to, runs: false };
  const answers = await Promise.all(
    nodes.map(async (node) => ({ node, ...(await request(node.url, 'GET /forks', { query })) })),
  );
  const best = answers.reduce((one, other) => (other.tip.height > one.tip.height ? other : one));

  const found = new Map<string, FoundBlock>();
  for (const { node, blocks } of answers) {
    for (const { hash, height, miner, receivedMs: ms } of blocks) {
      const receivedMs = new Map(found.get(hash)?.receivedMs).set(node.nodeId, ms);
      found.set(hash, { hash, height, miner: miner ?? '', receivedMs });
    }
  }
  const chain = best.blocks.flatMap(({ hash, status }) => (status === 'active' ? hash : []));
  return tallyOf([...found.values()], new Set(chain), rests);
}
