import { SeededRandom } from '../../../src/playground/simulation/seeded-random.js';
import { latencyMs, regionOf } from './world.js';

interface Link {
  readonly to: number;
  readonly delayMs: number;
}

/**
 * Models gossip in networks that are too large to run. Each node is linked to up to `sessions` random nodes, and
 * forwards a block to all of them immediately.
 * @returns for each block, the delays of all nodes in ascending order. The first delay is the miner's.
 */
export function floodDelays(size: number, sessions: number, blocks: number, seed: number): number[][] {
  const random = new SeededRandom(seed);
  const links: Link[][] = Array.from({ length: size }, () => []);
  const degree = Math.min(sessions, size - 1);
  for (const [from, own] of links.entries()) {
    for (let tries = 0; own.length < degree && tries < 20 * degree; tries++) {
      const to = random.below(size);
      if (to === from || links[to]!.length >= degree || own.some((link) => link.to === to)) continue;
      const [low, high] = latencyMs(regionOf(from), regionOf(to));
      const delayMs = low + random.next() * (high - low);
      own.push({ to, delayMs });
      links[to]!.push({ to: from, delayMs });
    }
  }
  return Array.from({ length: blocks }, () => arrivals(links, random.below(size)).sort((a, b) => a - b));
}

/** Returns the arrival time at each node, which is the shortest path from the miner (Dijkstra). */
function arrivals(links: readonly (readonly Link[])[], miner: number): number[] {
  const times = links.map(() => Infinity);
  const open = new Set(links.keys());
  times[miner] = 0;
  while (open.size > 0) {
    const next = [...open].reduce((best, node) => (times[node]! < times[best]! ? node : best));
    open.delete(next);
    for (const { to, delayMs } of links[next]!) times[to] = Math.min(times[to]!, times[next]! + delayMs);
  }
  return times;
}
