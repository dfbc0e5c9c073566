import { cpSync } from 'node:fs';
import type { Block } from '../../../src/consensus/block.js';
import { createParams } from '../../../src/consensus/params.js';
import { systemClock } from '../../../src/node/base/common/time/clock.js';
import { acceptBatch, genesisNode, mineOn, nodeOf, openChain } from '../../support/chain-builders.js';
import { SeededRandom } from '../../../src/playground/simulation/seeded-random.js';
import { waitFor } from '../../support/wait.js';

/** The two lengths of every case that depends on the chain. */
export const LENGTHS = [2_000, 20_000];

const PARAMS = createParams({ network: 'minichain', difficulty: 0 });
const BATCH = 256;
const ENTRIES_PER_BLOCK = [0, 0, 0, 1, 1, 1, 1, 1, 2, 5];
const WORDS = ['Ada', 'Ben', 'pays', 'lends', 'returns', 'a', 'book', 'bicycle', 'ticket', 'café', 'today', '図書館'];
/** Keeps every entry longer than 64 bytes, a size that the rules forbid. */
const MIN_TEXT_LENGTH = 65;

export function randomText(random: SeededRandom): string {
  const words = Array.from({ length: 1 + random.below(40) }, () => random.pick(WORDS));
  return words.join(' ').padEnd(MIN_TEXT_LENGTH, '.');
}

/**
 * Stores a chain of difficulty 0 in `dataDir`, and returns that folder. For one seed, the main chain has the same texts
 * with and without side blocks.
 * @param sideBlocks `true` puts an empty side block at every second height.
 */
export function generateChain(dataDir: string, seed: number, length: number, { sideBlocks = false } = {}): string {
  const random = new SeededRandom(seed);
  const blocks: Block[] = [];
  for (let tip = genesisNode(PARAMS); tip.height < length;) {
    const texts = Array.from({ length: random.pick(ENTRIES_PER_BLOCK) }, () => randomText(random));
    const block = mineOn(tip, texts);
    blocks.push(block);
    if (sideBlocks && tip.height % 2 === 0) blocks.push(mineOn(tip));
    tip = nodeOf(block, tip);
  }
  const node = openChain({ dataDir, params: PARAMS, clock: systemClock });
  try {
    for (let at = 0; at < blocks.length; at += BATCH) {
      const { error } = acceptBatch(node.chain, blocks.slice(at, at + BATCH));
      if (error !== undefined) throw error;
    }
  } finally {
    node.close();
  }
  return dataDir;
}

export function copyChain(chain: string, dataDir: string): void {
  cpSync(chain, dataDir, { recursive: true });
}

/** A generated chain lacks the history index. A node builds it in the background, which would distort the timings. */
export async function waitForIndex(urls: readonly string[]): Promise<void> {
  for (const url of urls) {
    await waitFor(`${url} has indexed its chain`, async () => {
      const { height } = (await (await fetch(`${url}/status`)).json()) as { height: number };
      const history = (await (await fetch(`${url}/history?key=none`)).json()) as { indexedHeight: number };
      return history.indexedHeight === height;
    });
  }
}
